/** The help text of `holdfast`. */
import type { ProgramHelp } from '@holdfast/base';
import { SBD_MESSAGES } from '@holdfast/sbd';

export const HOLDFAST_HELP: ProgramHelp = {
  name: 'holdfast',
  summary: 'prepare a node',
  uses: [
    'holdfast keygen [--root DIR] [--file FILE]',
    'holdfast tools link|unlink [DIR]',
    'holdfast sbd create [--device DISK]… [--watchdog 5s] [--msgwait 10s] [--force]',
    'holdfast sbd allocate NODE | list | dump',
    `holdfast sbd message NODE ${SBD_MESSAGES.join('|')} [--force]`,
    'holdfast arbiter [certificate CLUSTER | import | status]',
    'holdfast web [--root DIR]',
    'holdfast lab FILE',
    'holdfast playground [--cib FILE] [-- COMMAND…]',
  ],
  rows: [
    [
      'keygen',
      'generate a random key for secauth: on, readable only by its owner (mode 0400); copy it to the same path on every node',
    ],
    [
      'tools link',
      'create links for crm_attribute, crm_mon and the other Pacemaker commands in /usr/sbin or DIR, skipping those that already exist',
    ],
    ['tools unlink', 'remove these links'],
    ['sbd create', 'initialize each disk with empty slots, overwriting the start of the disk'],
    ['sbd allocate', 'allocate a slot for a node (its daemon also does this at startup)'],
    [
      'sbd list, dump',
      'show the slots with their owners and messages; show the timeouts that all nodes use',
    ],
    [
      'sbd message',
      "write a message to a node's slot; for a message that stops the node, wait until it is guaranteed to have taken effect",
    ],
    [
      'arbiter',
      'run a quorum device on a third host to break ties in a split cluster; see --help for details',
    ],
    ['web', 'serve the dashboard, metrics and health checks; started by crm web enable'],
    ['lab', 'simulate power devices on real sockets; run without FILE for details'],
    [
      'playground',
      'try a temporary cluster with simulated fence devices, without root; see --help for details',
    ],
    ['--root DIR', 'use DIR/etc instead of /etc'],
    ['--file FILE', 'write the key to FILE (default: authkey next to the corosync.conf in use)'],
    [
      '-d, --device DISK',
      'a shared disk; may be given up to three times (default: SBD_DEVICE in /etc/holdfast/sbd)',
    ],
    ['--watchdog TIME', 'how long a watchdog waits before it resets its node (default: 5s)'],
    [
      '--msgwait TIME',
      'time after which a message is guaranteed to have taken effect (default: twice the watchdog timeout)',
    ],
    ['--force', 'do not ask for confirmation'],
    ['-v, --version', 'show the version'],
    ['-h, --help', 'show this help'],
  ],
};
