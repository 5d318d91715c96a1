/**
 * The paths of a node's files. A single root option relocates them all, so that several nodes can share one machine.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { COROSYNC_CONF_PATH, HOLDFAST_CONF_PATH } from '@holdfast/corosync-conf';

export type DaemonPaths = {
  readonly root: string;
  /** `/etc/holdfast/corosync.conf` if it exists, otherwise `/etc/corosync/corosync.conf`. */
  readonly configuration: string;
  readonly state: string;
  readonly run: string;
  readonly socket: string;
  /** Socket for the commands in `libexec` that agents call. */
  readonly toolSocket: string;
  readonly log: string;
  /** The file that configures this host's watchdog and shared disks. Without it, the host has neither. */
  readonly guard: string;
  readonly guardLog: string;
  /** Search path for OCF agents (`<dir>/<provider>/<type>`). The first match wins. */
  readonly ocf: readonly string[];
  /** Search path for fence agents. */
  readonly fence: readonly string[];
};

export function pathsUnder(root: string, configuration: string | undefined): DaemonPaths {
  const own = join(root, HOLDFAST_CONF_PATH);
  const run = join(root, 'run/holdfast');
  return {
    root,
    configuration: configuration ?? (existsSync(own) ? own : join(root, COROSYNC_CONF_PATH)),
    state: join(root, 'var/lib/holdfast'),
    run,
    socket: join(run, 'holdfast.sock'),
    toolSocket: join(run, 'tools.sock'),
    log: join(root, 'var/log/holdfast/holdfast.log'),
    guard: join(root, 'etc/holdfast/sbd'),
    guardLog: join(root, 'var/log/holdfast/watchdog.log'),
    ocf: [join(root, 'usr/lib/ocf/resource.d'), '/usr/lib/ocf/resource.d'],
    fence: [join(root, 'usr/sbin'), '/usr/sbin'],
  };
}
