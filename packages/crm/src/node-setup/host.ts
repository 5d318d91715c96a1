/** What can be seen of this host before it becomes a node. */
import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { fail, ok, type Result } from '@holdfast/base';
import {
  type FenceKind,
  type HostAddress,
  type NodeWatchdog,
  type SetupAnswers,
  sharedFenceDisks,
} from '@holdfast/bootstrap';
import { openSbdDisk } from '@holdfast/sbd';
import { hostProcessesNamed } from '../host/processes.ts';
import { nothingRunsInCibFile } from '../shell/cib-file.ts';
import type { CrmShell } from '../shell/shell.ts';

export function hostAddresses(): readonly HostAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([name, list]) =>
    (list ?? []).flatMap(({ address, cidr }) => (cidr === null ? [] : [{ name, address, cidr }])),
  );
}

/** Another cluster manager would answer on the same ports, and start the same services. */
const OTHERS: ReadonlySet<string> = new Set(['corosync', 'pacemakerd', 'sbd']);

/** What stands in the way of a node here, in a sentence. */
export function checkSetupPreconditions({
  options: { root },
  cibFile,
}: CrmShell): string | undefined {
  // The fence device would be configured in the copy alone.
  if (cibFile !== undefined) return nothingRunsInCibFile(cibFile.path).message;
  // A node below another root is one of several on this machine.
  if (root !== '/') return undefined;
  if (process.getuid?.() !== 0) return 'this command requires root: sudo crm cluster …';
  const [other] = hostProcessesNamed(root, OTHERS);
  return other === undefined
    ? undefined
    : `${other.name} is running on this host (PID ${other.pid}); stop it first: systemctl disable --now ${other.name === 'pacemakerd' ? 'pacemaker' : other.name}`;
}

/** The watchdog to arm, and the disks it looks at, where this way to fence or another of the cluster needs them. */
export async function findNodeWatchdog(
  { options: { root } }: CrmShell,
  kind: FenceKind | undefined,
  answers: SetupAnswers,
  isNeededByCluster = false,
): Promise<Result<NodeWatchdog | undefined, string>> {
  const isChosen = kind?.needsWatchdog === true;
  if (!isChosen && !isNeededByCluster) return ok(undefined);
  const device = watchdogDevice(root);
  if (device === undefined)
    return fail(
      `this host has no watchdog device: load its driver, or softdog (modprobe softdog)${isNeededByCluster ? '; a fence device of the cluster needs it' : ', or choose another --fence'}`,
    );
  const disks = sharedFenceDisks(answers);
  for (const path of disks) {
    const disk = await openSbdDisk(path);
    if (!disk.ok) return disk;
    await disk.value.close();
  }
  return ok({ device, disks });
}

/** A node below another root is one of several on this machine, and must not reset it. */
function watchdogDevice(root: string): string | undefined {
  if (root !== '/') return 'stand-in';
  return ['/dev/watchdog0', '/dev/watchdog'].find((path) => existsSync(path));
}

/** What lets the ring through a firewall that is on; undefined: none is known to be. */
export function firewallHint(root: string): string | undefined {
  if (root !== '/') return undefined;
  try {
    if (/^ENABLED=yes/m.test(readFileSync('/etc/ufw/ufw.conf', 'utf8')))
      return 'ufw allow 5405:5406/udp';
  } catch {
    // There is no ufw.
  }
  return hostProcessesNamed(root, new Set(['firewalld'])).length === 0
    ? undefined
    : 'firewall-cmd --permanent --add-service=high-availability && firewall-cmd --reload';
}
