/** Inspects this host before it becomes a node. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { isSameAddress } from '@holdfast/base/addresses';
import { clientAttachment } from '@holdfast/base/attachments';
import { LINKS_MAX, MCASTPORT_DEFAULT } from '@holdfast/corosync-conf';
import { fail, type IpInterface, ok, type Result } from '@holdfast/base';
import {
  type FenceKind,
  type HostAddress,
  linkCandidates,
  type NodeWatchdog,
  type SetupAnswers,
  sharedFenceDisks,
} from '@holdfast/bootstrap';
import { openSbdDisk } from '@holdfast/sbd';
import { addressParameters, type Cluster, floatingAddresses } from '@holdfast/status';
import { isSoftdog, watchdogRisk } from '@holdfast/watchdog-keeper';
import { hostProcessesNamed } from '../../../host/processes.ts';
import { nothingRunsInCibFile } from '../../../core/cib/file.ts';
import type { CrmShell } from '../../../core/shell.ts';

const IP_MS_MAX = 5000;

export function hostAddresses(): readonly HostAddress[] {
  const local = localBridges();
  return Object.entries(networkInterfaces()).flatMap(([name, list]) =>
    (list ?? []).flatMap(({ address, cidr }) =>
      cidr === null
        ? []
        : { name, address, cidr, ...(local.includes(name) && { isLocalBridge: true }) },
    ),
  );
}

/** Returns the bridges without an uplink. Without `ip`, only their usual names identify them. */
function localBridges(): readonly string[] {
  try {
    const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
    const options = { env, encoding: 'utf8', timeout: IP_MS_MAX, stdio: 'pipe' } as const;
    const listed = execFileSync('ip', ['-json', '-details', 'link', 'show'], options);
    const all = JSON.parse(listed) as readonly IpInterface[];
    return all
      .filter(({ linkinfo }) => linkinfo?.info_kind === 'bridge')
      .map(({ ifname }) => ifname)
      .filter((nic) => clientAttachment(all, { nic })?.ports.includes(nic) === true);
  } catch {
    return [];
  }
}

/** Returns the addresses of this member that could become links. A floating address may move away. */
export function fixedAddresses(cluster: Cluster): readonly HostAddress[] {
  const floating = floatingAddresses(cluster.resources).map(
    (each) => addressParameters(cluster, each).ip,
  );
  return linkCandidates(hostAddresses()).filter(
    ({ address }) => !floating.some((ip) => isSameAddress(ip, address)),
  );
}

/** Daemons of another cluster manager, which would use the same ports and start the same services. */
const OTHERS: ReadonlySet<string> = new Set(['corosync', 'pacemakerd', 'sbd']);

/** Returns the reason why this host cannot be set up as a node, or undefined if it can. */
export function checkSetupPreconditions({
  options: { root },
  cibFile,
}: CrmShell): string | undefined {
  // If a copy of the configuration is in use, the fence device would be configured only in that copy.
  if (cibFile !== undefined) return nothingRunsInCibFile(cibFile.path).message;
  // A node with a non-default root is one of several on this machine.
  if (root !== '/') return undefined;
  if (process.getuid?.() !== 0) return 'this command requires root: sudo crm cluster …';
  const [other] = hostProcessesNamed(root, OTHERS);
  return other === undefined
    ? undefined
    : `${other.name} is running on this host (PID ${other.pid}); stop it first: systemctl disable --now ${other.name === 'pacemakerd' ? 'pacemaker' : other.name}`;
}

type WatchdogWishes = {
  readonly isNeededByCluster?: boolean | undefined;
  /** The device that the user has named. */
  readonly path?: string | undefined;
};

/**
 * Returns the watchdog to arm and the disks to monitor, or undefined if neither the chosen fencing method nor the
 * cluster needs a watchdog.
 */
export async function findNodeWatchdog(
  shell: CrmShell,
  kind: FenceKind | undefined,
  answers: SetupAnswers,
  { isNeededByCluster = false, path: given }: WatchdogWishes = {},
): Promise<Result<NodeWatchdog | undefined, string>> {
  const isChosen = kind?.needsWatchdog === true;
  if (!isChosen && !isNeededByCluster)
    return given === undefined
      ? ok(undefined)
      : fail('--watchdog applies only to --fence sbd and --fence watchdog');
  const device = watchdogDevice(shell.options.root, given);
  if (device === undefined) return fail(noWatchdogText(given, isNeededByCluster));
  const disks = sharedFenceDisks(answers);
  for (const path of disks) {
    const disk = await openSbdDisk(path);
    if (!disk.ok) return disk;
    await disk.value.close();
  }
  return acceptWatchdog({ device, disks }, given !== undefined);
}

/** A watchdog that may fail to reset the host, or may reset it needlessly, is used only if the user has named it. */
function acceptWatchdog(watchdog: NodeWatchdog, isNamed: boolean): Result<NodeWatchdog, string> {
  const { device } = watchdog;
  if (device === 'stand-in') return ok(watchdog);
  const risk = isNamed ? undefined : watchdogRisk(device);
  return risk === undefined ? ok({ ...watchdog, isSoftdog: isSoftdog(device) }) : fail(risk);
}

function noWatchdogText(given: string | undefined, isNeededByCluster: boolean): string {
  return `this host has no watchdog device${given === undefined ? '' : ` ${given}`}: load the watchdog driver or softdog (modprobe softdog)${isNeededByCluster ? '; a fence device of the cluster needs it' : ', or choose another --fence'}`;
}

/**
 * Returns the watchdog device. A node with a non-default root shares its machine with other nodes and must not reset
 * it.
 */
function watchdogDevice(root: string, given: string | undefined): string | undefined {
  if (root !== '/' || given === 'stand-in') return 'stand-in';
  return (given === undefined ? ['/dev/watchdog0', '/dev/watchdog'] : [given]).find((path) =>
    existsSync(path),
  );
}

/** Returns the command that opens the active firewall for cluster traffic, or undefined if no firewall is detected. */
export function firewallHint(root: string): string | undefined {
  if (root !== '/') return undefined;
  try {
    if (/^ENABLED=yes/m.test(readFileSync('/etc/ufw/ufw.conf', 'utf8')))
      return `ufw allow ${MCASTPORT_DEFAULT}:${MCASTPORT_DEFAULT + LINKS_MAX - 1}/udp`;
  } catch {
    // ufw is not installed.
  }
  // An installation from npm has no service file.
  const service = existsSync('/usr/lib/firewalld/services/holdfast.xml')
    ? 'holdfast'
    : 'high-availability';
  return spawnSync('firewall-cmd', ['--state'], { stdio: 'ignore', timeout: 10_000 }).status !== 0
    ? undefined
    : `firewall-cmd --permanent --add-service=${service} && firewall-cmd --reload`;
}
