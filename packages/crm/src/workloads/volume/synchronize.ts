/**
 * Performs the first synchronization of a DRBD resource.
 *
 * Every part of the procedure first looks at the current state, so it can be repeated after an interruption or a
 * reboot. Promotion is forced only while neither disk has valid data, and a filesystem is created only on a device
 * that has none.
 *
 * Two blank disks are already identical, so nothing is copied. Otherwise, a new filesystem is handed to the cluster
 * while the copy continues, because DRBD resumes it and the agent never promotes an incomplete copy.
 */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import {
  type DrbdStatus,
  findDrbdProblems,
  hasMarkCommand,
  isDrbdConnected,
  type MarkedDisk,
  readDrbdResources,
  readDrbdStatus,
} from '@holdfast/drbd';
import { posix } from 'node:path';
import type { CrmShell } from '../../core/shell.ts';
import { drbdHostOf } from './copies.ts';
import { resyncProgress, STALL_MS } from './maintenance/resync.ts';
import { type NodePair, onBothNodes, type RecipeNode, runScript } from '../../change/nodes.ts';
import { followCopy, followProgress, type Progress } from '../../change/progress.ts';
import { fillVolume, watchFill } from './data/fill.ts';
import type { StepKind } from '../common/workload.ts';
import type { StepPlace } from '../common/host-steps.ts';
import type { DataCopy } from '../common/application.ts';

export type SynchronizeStep = {
  readonly kind: 'synchronize';
  /** The node whose disk is copied. */
  readonly node: string;
  readonly resource: string;
  readonly device: string;
  readonly port: number;
  /** The command that creates the filesystem. Absent if an existing filesystem is kept, or none is needed. */
  readonly mkfs?: string;
  /** Whether both disks were read completely and contain only zeros, so that nothing has to be copied. */
  readonly isBlank?: boolean;
  /** Absent in a plan of release 0.3.0. */
  readonly disks?: readonly MarkedDisk[];
  readonly copies?: readonly DataCopy[];
  /** The step ends when the disks are connected. It precedes those that stop a service, and another one copies. */
  readonly onlyConnects?: boolean;
};

export type StoppedVolume = Pick<SynchronizeStep, 'resource' | 'device' | 'disks'> & {
  readonly port?: number;
};

type ReadStatus = () => Promise<Result<DrbdStatus, string>>;

const CONNECT_MS = 90_000;
const MKFS_TIMEOUT_MS = 60 * 60_000;
/** The exit code of `blkid` if it finds no signature. */
const BLKID_NOT_FOUND = 2;

export const SYNCHRONIZE: StepKind<SynchronizeStep> = {
  text: (step) => ({ title: synchronizeTitle(step), details: synchronizeDetails(step) }),
  run: synchronizeDisks,
  undo: ({ nodes }, { resource }) =>
    onBothNodes(nodes, (node) =>
      runScript(node, '[ ! -e /proc/drbd ] || drbdadm down "$1"', { args: [resource] }),
    ),
  isResumable: ({ onlyConnects }) => onlyConnects !== true,
};

function synchronizeTitle(step: SynchronizeStep): string {
  if (step.onlyConnects === true) return 'connect the disks while the service is still running';
  if ((step.copies ?? []).length > 0)
    return `create the filesystem, and copy the existing files of ${step.node} to it`;
  return step.isBlank === true
    ? `connect the blank disks${step.mkfs === undefined ? '' : ' and create the filesystem'}`
    : `copy the disk of ${step.node} to the other node`;
}

function synchronizeDetails(step: SynchronizeStep): readonly string[] {
  const { resource, isBlank, mkfs, copies = [] } = step;
  const when = copiesInBackground(step)
    ? 'the copy continues while the service runs'
    : 'when both copies are up to date';
  const connect = `drbdadm adjust ${resource}  # on both nodes`;
  if (step.onlyConnects === true) return [connect];
  return [
    connect,
    ...(isBlank === true ? [`drbdadm new-current-uuid --clear-bitmap ${resource}/0`] : []),
    `drbdadm primary --force ${resource}`,
    ...(mkfs === undefined ? [] : [mkfs]),
    ...copies.map(
      ({ from, to }) =>
        `${shellLine('copy_files', from, posix.join('VOLUME', to))}  # and verify the copy`,
    ),
    `drbdadm secondary ${resource}  # ${when}`,
    `drbdadm down ${resource}  # on both nodes`,
  ];
}

async function synchronizeDisks(
  { shell, nodes }: StepPlace,
  step: SynchronizeStep,
): Promise<Result<unknown, string>> {
  const [source] = nodes;
  const connected = await connectDisks(shell, nodes, step);
  if (!connected.ok || step.onlyConnects === true) return connected;
  const promoted = await runScript(source, promotionScript(connected.value, step), {
    args: [step.resource, step.device],
    timeoutMs: MKFS_TIMEOUT_MS,
  });
  if (!promoted.ok) return promoted;
  const filled = await copyFiles(shell, nodes, step);
  if (!filled.ok) return filled;
  if (copiesInBackground(step)) return releaseDisks(nodes, step.resource);
  const readStatus = statusReader(source, step.resource);
  const synchronized = await followProgress(shell, STALL_MS, async () =>
    syncProgress(await readStatus()),
  );
  if (!synchronized.ok) return synchronized;
  shell.io.out('  both copies are up to date\n');
  return releaseDisks(nodes, step.resource);
}

/** Runs `act` while the first node is the primary of a volume that the cluster does not run. */
export async function withPromotedVolume<Value>(
  shell: CrmShell,
  nodes: NodePair,
  volume: StoppedVolume,
  act: () => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  const { resource } = volume;
  const untilInSync = (): Promise<Result<unknown, string>> =>
    followProgress(shell, STALL_MS, () => volumeProgress(nodes, resource));
  const connected = await connectDisks(shell, nodes, volume);
  const current = connected.ok ? await untilInSync() : connected;
  const promoted = current.ok
    ? await runScript(nodes[0], 'drbdadm primary "$1"', { args: [resource] })
    : current;
  const result = promoted.ok ? await act() : promoted;
  const replicated = result.ok ? await untilInSync() : result;
  const released = await releaseDisks(nodes, resource);
  if (!replicated.ok) return replicated;
  return released.ok ? result : released;
}

async function connectDisks(
  shell: CrmShell,
  nodes: NodePair,
  step: StoppedVolume,
): Promise<Result<DrbdStatus, string>> {
  const args = [step.resource];
  const verified = await onBothNodes(nodes, (node) => verifyMark(node, step));
  if (!verified.ok) return verified;
  const up = await onBothNodes(nodes, (node) =>
    runScript(node, 'modprobe drbd; drbdadm adjust "$1"', { args }),
  );
  if (!up.ok) return up;
  const readStatus = statusReader(nodes[0], step.resource);
  return followProgress(shell, CONNECT_MS, async () =>
    connectionProgress(await readStatus(), step.port),
  );
}

function copiesInBackground({ mkfs, isBlank }: SynchronizeStep): boolean {
  return mkfs !== undefined && isBlank !== true;
}

async function copyFiles(
  shell: CrmShell,
  [source]: NodePair,
  { device, copies = [] }: SynchronizeStep,
): Promise<Result<unknown, string>> {
  if (copies.length === 0) return ok(undefined);
  shell.io.out(`  copying and verifying ${copies.map(({ from }) => from).join(', ')}\n`);
  const measure = await watchFill(source, device, copies);
  return followCopy(shell, fillVolume(source, device, copies), measure);
}

/** The step may be resumed after a reboot, when the path can lead to the disk of another volume. */
async function verifyMark(
  node: RecipeNode,
  { disks }: StoppedVolume,
): Promise<Result<unknown, string>> {
  const disk = disks?.find((each) => each.node === node.name);
  if (disk === undefined) return ok(undefined);
  const args = [`${disk.path} is not the disk that this setup has prepared; reconnect that disk`];
  return runScript(node, `${hasMarkCommand(disk)} || { echo "$1" >&2; exit 1; }`, { args });
}

/** Returns `done` if the primary's copy and its peer's copy are in sync. */
export async function volumeProgress(
  [primary]: NodePair,
  resource: string,
): Promise<Progress<undefined>> {
  return syncProgress(await statusReader(primary, resource)());
}

function statusReader({ name, access }: RecipeNode, resource: string): ReadStatus {
  const host = drbdHostOf(access);
  const definitions = readDrbdResources(host, resource);
  return async () => {
    const found = await definitions;
    if (!found.ok) return fail(`${name}: ${found.fault}`);
    const [definition] = found.value;
    const status =
      definition === undefined ? ok(undefined) : await readDrbdStatus(host, definition);
    if (!status.ok) return fail(`${name}: ${status.fault}`);
    return status.value === undefined ? fail(`${name}: ${resource} is not up`) : ok(status.value);
  };
}

function connectionProgress(
  status: Result<DrbdStatus, string>,
  port: number | undefined,
): Progress<DrbdStatus> {
  if (!status.ok) return { kind: 'failed', error: status.fault };
  if (status.value.peers.some(({ connection }) => connection === 'StandAlone'))
    return { kind: 'failed', error: 'DRBD has rejected the connection; see dmesg on both nodes' };
  const isKnown = !diskStates(status.value).includes('DUnknown');
  return isDrbdConnected(status.value) && isKnown
    ? { kind: 'done', value: status.value }
    : {
        kind: 'pending',
        text: `waiting for DRBD to connect; firewalls must allow ${port === undefined ? 'its TCP port' : `TCP port ${port}`}`,
      };
}

function promotionScript(status: DrbdStatus, { mkfs, isBlank }: SynchronizeStep): string {
  const isNew = diskStates(status).every((state) => state === 'Inconsistent');
  const promote = `drbdadm primary ${isNew ? '--force ' : ''}"$1" || exit`;
  const skipCopy =
    isNew && isBlank === true ? 'drbdadm new-current-uuid --clear-bitmap "$1/0" || exit' : '';
  if (mkfs === undefined) return `${skipCopy}\n${promote}`;
  return `${skipCopy}
${promote}
blkid -p "$2" >/dev/null
[ $? != ${BLKID_NOT_FOUND} ] || ${mkfs}`;
}

function syncProgress(status: Result<DrbdStatus, string>): Progress<undefined> {
  if (!status.ok) return { kind: 'failed', error: status.fault };
  const problems = findDrbdProblems(status.value);
  const [worst] = problems;
  if (worst === undefined) return { kind: 'done', value: undefined };
  if (worst.kind === 'disk-lost')
    return { kind: 'failed', error: 'DRBD has detached a disk; see dmesg on both nodes' };
  if (worst.kind === 'disconnected')
    return { kind: 'pending', text: 'waiting for DRBD to reconnect' };
  const text = `the volume is not in sync (${worst.kind}); see crm volume status`;
  return resyncProgress(problems) ?? { kind: 'pending', text };
}

function diskStates({ volumes, peers }: DrbdStatus): readonly string[] {
  return [...volumes, ...peers.flatMap((peer) => peer.volumes)].map(({ disk }) => disk);
}

/** Demotes the source before either node disconnects, because a primary that loses its peer calls the fence handler. */
async function releaseDisks(nodes: NodePair, resource: string): Promise<Result<unknown, string>> {
  const [source, target] = nodes;
  const args = [resource];
  // udev may still have the device open after the last write.
  const demote = 'udevadm settle 2>/dev/null; drbdadm secondary "$1" && drbdadm down "$1"';
  const released = await runScript(source, demote, { args });
  return released.ok ? runScript(target, 'drbdadm down "$1"', { args }) : released;
}
