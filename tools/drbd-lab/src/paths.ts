/** The files of the simulated DRBD below a node's root directory. */
import { join } from 'node:path';

export type DrbdPaths = Readonly<
  Record<
    'config' | 'linkCut' | 'image' | 'metadata' | 'log' | 'run' | 'requests' | 'status' | 'proc',
    string
  >
>;

export function drbdPaths(root: string): DrbdPaths {
  const run = join(root, 'run/simulated-drbd');
  return {
    config: join(root, 'etc/simulated-drbd.json'),
    linkCut: join(root, 'etc/simulated-drbd.link-cut'),
    image: join(root, 'var/lib/simulated-drbd/disk.img'),
    metadata: join(root, 'var/lib/simulated-drbd/metadata.json'),
    log: drbdLogPath(root),
    run,
    requests: join(run, 'requests'),
    status: join(run, 'status.json'),
    proc: join(run, 'proc'),
  };
}

/** Returns the directory of the node's look-alike commands. */
export function drbdCommandDirectory(root: string): string {
  return join(root, 'usr/lib/simulated-drbd');
}

/** Returns the path of the node's log, which takes the place of the kernel log. */
export function drbdLogPath(root: string): string {
  return join(root, 'var/log/simulated-drbd.log');
}
