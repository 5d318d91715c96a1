/**
 * Plans `crm volume grow`. Each layer is grown only if it is smaller than the one below it. In each pair, the primary
 * comes first.
 */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { isDrbdVerifying } from '@holdfast/drbd';
import type { CrmShell } from '../../../core/shell.ts';
import { probeNode, runScript } from '../../../change/nodes.ts';
import { followProgress, type Progress } from '../../../change/progress.ts';
import { volumeCapacityBytes } from '../replacement.ts';
import { formatVolumeBytes } from '../text.ts';
import { findGuestOf } from './cluster.ts';
import { inspectLayers, type Layers } from './grow-facts.ts';
import {
  type CopyPair,
  findMigrationObstacle,
  isPrimary,
  onBothCopies,
  primaryFirst,
  PRINT_VOLUME_BYTES,
  readPair,
} from './pair.ts';
import { describeProblem, followResync, problemsOf } from './resync.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type PlanOutcome,
  optionWords,
  unfinishedRecord,
} from '../../../change/plan.ts';
import { commandsStep, guarded, volumeChange } from './steps.ts';

type GrowRequest = {
  readonly resource: string;
  readonly size: string | undefined;
  readonly sizeBytes: number | undefined;
  readonly volume: number | undefined;
  readonly noWait: boolean;
};

/** The layers of a node, with the size that its disk will have. */
type Side = Layers & { readonly newBytes: number };
type Sides = readonly [Side, Side];

/** Smaller differences between two layers result from alignment. */
const SLACK_BYTES = 1024 * 1024;
const RESIZE_MS = 2 * 60_000;

/** A relative size is refused, because a repeated command would add it again. */
export function parseDiskSize(text: string): Result<number, string> {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([MGT])(?:iB)?$/i.exec(text) ?? [];
  const bytes = Math.ceil(Number(number) * 1024 ** ('MGT'.indexOf(unit.toUpperCase()) + 2));
  return Number.isSafeInteger(bytes) && bytes > 0
    ? ok(bytes)
    : fail(`--size ${text}: expected the new total size with the unit M, G or T, such as 200G`);
}

export async function planGrowth(
  context: ChangeContext,
  request: GrowRequest,
): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const read = await readPair(nodes, request.resource);
  if (!read.ok) return fail([read.fault]);
  const pair = primaryFirst(read.value);
  const obstacle = findRoleObstacle(pair) ?? findSyncObstacle(pair, 'resynchronizing');
  if (obstacle !== undefined) return fail([obstacle]);
  const sides = await onBothCopies(pair, async (copy) => {
    const layers = await inspectLayers(copy, request.volume);
    return layers.ok ? planDiskSize(layers.value, request.sizeBytes) : layers;
  });
  if (!sides.ok) return fail([sides.fault]);
  const error = findLayerError(sides.value, request.sizeBytes);
  if (error !== undefined) return fail([error]);
  const isRaw = sides.value[0].filesystem === undefined;
  return planLayers(
    context,
    sides.value,
    request,
    isRaw ? await findGuestOf(shell, request.resource) : undefined,
  );
}

function findRoleObstacle(pair: CopyPair): string | undefined {
  const [primary] = pair;
  return isPrimary(primary)
    ? findMigrationObstacle(pair)
    : `${primary.resource.name} is not promoted on ${primary.node.name}; the service must run, and stay on one node, while its volume grows`;
}

function findSyncObstacle([primary]: CopyPair, tolerated?: 'resynchronizing'): string | undefined {
  const { name } = primary.resource;
  const problem = problemsOf(primary).find(({ kind }) => kind !== tolerated);
  if (problem !== undefined)
    return `${name} can grow only while it is in sync: ${describeProblem(primary, problem)}`;
  return primary.status !== undefined && isDrbdVerifying(primary.status)
    ? `the copies of ${name} are being compared; wait for the result with crm volume verify ${name}`
    : undefined;
}

function findResizeObstacle(pair: CopyPair): string | undefined {
  return findRoleObstacle(pair) ?? findSyncObstacle(pair);
}

function planDiskSize(layers: Layers, sizeBytes = 0): Result<Side, string> {
  const { diskBytes, lvm, disk, copy } = layers;
  if (diskBytes >= sizeBytes) return ok({ ...layers, newBytes: diskBytes });
  if (lvm === undefined)
    return fail(
      `${describeDisk(layers)} and is not a logical volume; enlarge it yourself, or use crm volume replace-disk`,
    );
  const newBytes = Math.ceil(sizeBytes / lvm.extentBytes) * lvm.extentBytes;
  return newBytes - diskBytes <= lvm.freeBytes
    ? ok({ ...layers, newBytes })
    : fail(
        `${copy.node.name}: ${disk} needs another ${formatVolumeBytes(newBytes - diskBytes)}, but its volume group has ${formatVolumeBytes(lvm.freeBytes)} free; add a disk with vgextend`,
      );
}

function findLayerError(sides: Sides, sizeBytes = Infinity): string | undefined {
  const [{ filesystem, copy }] = sides;
  if (
    sides.every(({ diskBytes, lvm }) => diskBytes - sizeBytes >= (lvm?.extentBytes ?? SLACK_BYTES))
  )
    return `--size is less than both disks have (${sides.map(describeDisk).join(', ')}), and a volume cannot shrink; omit --size to fill the disks`;
  return filesystem?.isWritable === false
    ? `${copy.node.name}: the filesystem of ${copy.resource.name} is read-only and cannot grow; see dmesg there`
    : undefined;
}

function describeDisk({ copy, disk, diskBytes }: Layers): string {
  return `${disk} on ${copy.node.name} has ${formatVolumeBytes(diskBytes)}`;
}

function planLayers(
  context: ChangeContext,
  sides: Sides,
  request: GrowRequest,
  guest: string | undefined,
): PlanOutcome {
  const { shell } = context;
  const { resource, noWait, sizeBytes } = request;
  const options = optionWords({ '--size': request.size, '--volume': request.volume });
  const change = volumeChange('grow', resource, options);
  const [primary, secondary] = sides;
  const pair = [primary.copy, secondary.copy] as const;
  const { volume, volumeBytes } = primary;
  const capacity = Math.min(
    ...sides.map(({ hasInternalMetadata, newBytes }) =>
      hasInternalMetadata ? volumeCapacityBytes(newBytes) : newBytes,
    ),
  );
  const grows = capacity - volumeBytes >= SLACK_BYTES;
  const obstacle = grows ? findResizeObstacle(pair) : undefined;
  if (obstacle !== undefined) return fail([obstacle]);
  const bytes = grows ? capacity : volumeBytes;
  const below = [
    ...sides.flatMap((side) => extendSteps(shell, side)),
    resizeStep(shell, primary, bytes),
  ];
  const steps = [
    ...(grows ? below : []).map((step) => guarded(step, pair, findResizeObstacle)),
    ...filesystemSteps(shell, primary, bytes).map((step) => guarded(step, pair, findRoleObstacle)),
  ];
  const limits = findLimits(sides, sizeBytes);
  const isIdle =
    steps.length + problemsOf(pair[0]).length === 0 &&
    unfinishedRecord(context, change) === undefined;
  if (isIdle && limits.length > 0) return fail(limits);
  const hint = `${resource} already fills its disks; to grow it, enlarge both disks or use a larger --size`;
  const warnings = isIdle ? [hint] : [...limits, ...findFilesystemWarnings(primary, guest)];
  if (grows) warnings.push('no failover is possible until the new space is synchronized');
  return ok({
    ...{ change, steps, warnings },
    finish: () => Promise.resolve(ok(`${resource} has ${formatVolumeBytes(bytes)}.`)),
    wait: () => followResync(shell, pair[0], { volume, noWait: noWait && !isIdle }),
  });
}

function findLimits([one, other]: Sides, sizeBytes: number | undefined): readonly string[] {
  const [small, large] = one.newBytes < other.newBytes ? [one, other] : [other, one];
  if (large.newBytes - small.newBytes < SLACK_BYTES || sizeBytes !== undefined) return [];
  return [
    `${describeDisk(large)}, but ${describeDisk(small)} and limits the volume; enlarge it too`,
  ];
}

function findFilesystemWarnings(
  { filesystem, copy, minor }: Side,
  guest: string | undefined,
): readonly string[] {
  if (filesystem !== undefined) return [];
  if (guest !== undefined)
    return [`to give the new space to the guest, run crm vm grow ${guest} afterward`];
  return [
    `${copy.node.name}: no ext3, ext4, XFS or btrfs filesystem is mounted from /dev/drbd${minor}; grow its content yourself, or mount it and run this command again`,
  ];
}

function extendSteps(
  shell: CrmShell,
  { copy, lvm, diskBytes, newBytes }: Side,
): readonly ChangeStep[] {
  if (lvm === undefined || newBytes === diskBytes) return [];
  const title = `extend ${lvm.path} to ${formatVolumeBytes(newBytes)}`;
  const command = shellLine('lvextend', '--size', `${newBytes}b`, lvm.path);
  return [commandsStep(shell, copy, title, [command])];
}

/** With DRBD 8.4, the device grows only after the command has returned, when the peer has reported its new size. */
function resizeStep(
  shell: CrmShell,
  { copy, volume, minor, volumeBytes }: Side,
  bytes: number,
): ChangeStep {
  const command = shellLine('drbdadm', 'resize', `${copy.resource.name}/${volume}`);
  const title = `grow the volume from ${formatVolumeBytes(volumeBytes)} to ${formatVolumeBytes(bytes)}`;
  const poll = async (): Promise<Progress<undefined>> => {
    const size = await probeNode(copy.node, PRINT_VOLUME_BYTES, [String(minor)]);
    if (!size.ok) return { kind: 'failed', error: size.fault };
    return Number(size.value.first('bytes')) > volumeBytes
      ? { kind: 'done', value: undefined }
      : { kind: 'pending', text: 'waiting for the new size' };
  };
  return {
    ...commandsStep(shell, copy, title, [command]),
    run: async () => {
      const resized = await runScript(copy.node, command);
      if (!resized.ok) return resized;
      const grown = await followProgress(shell, RESIZE_MS, poll);
      const causes = 'a size setting or external metadata may limit the volume; see dmesg';
      return grown.ok ? grown : fail(`${grown.fault}; ${causes}`);
    },
  };
}

function filesystemSteps(
  shell: CrmShell,
  { copy, filesystem }: Side,
  bytes: number,
): readonly ChangeStep[] {
  if (filesystem === undefined || bytes - filesystem.bytes < SLACK_BYTES) return [];
  return [commandsStep(shell, copy, 'grow the filesystem', [filesystem.growCommand])];
}
