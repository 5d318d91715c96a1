/** Tests Debian's `fence_sbd`, called as the fencer calls it, on a disk that Holdfast initialized. */
import { spawnSync } from 'node:child_process';
import { missing } from '@holdfast/base/test/needs.js';
import { createSbdDisk } from '@holdfast/sbd';
import t from 'tap';
import { loop, run, SBD, TIMES } from './support/loop.js';

const FENCE_SBD = '/usr/sbin/fence_sbd';
const skip = missing({ packages: ['sbd', 'fence-agents'], root: true, loopDevices: true });

void t.test(
  "Debian's fence_sbd reboots with one message and returns after msgwait",
  { skip },
  async (t) => {
    const path = loop(t);
    await createSbdDisk(path, TIMES);
    run(SBD, '-d', path, 'allocate', 'hatwo');
    for (const [action, word] of [
      ['reboot', 'reset'],
      ['reboot', 'reset'],
      ['off', 'off'],
    ] as const) {
      // A node with a pending fencing message already counts as off, so an "off" would do nothing. Clear the slot
      // first.
      if (action === 'off') run(SBD, '-d', path, 'message', 'hatwo', 'clear');
      const since = performance.now();
      const input = `action=${action}\nplug=hatwo\ndevices=${path}\n`;
      const done = spawnSync(FENCE_SBD, { input, encoding: 'utf8', timeout: 60_000 });
      t.equal(done.status, 0, done.stderr);
      t.ok(
        performance.now() - since >= TIMES.msgwaitMs,
        'the agent does not return before msgwait',
      );
      t.match(run(SBD, '-d', path, 'list'), new RegExp(`hatwo\t${word}`));
    }
  },
);
