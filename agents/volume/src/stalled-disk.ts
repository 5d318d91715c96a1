/** Watches the progress of I/O from one monitor to the next, and continues without a disk that hangs. */
import { type Identity, resourceIdentity, type Warning } from '@holdfast/agent';
import {
  chooseDrbdStallAction,
  describeDrbdProblem,
  drbdInFlightPath,
  type DrbdProblem,
  type DrbdResource,
  type DrbdStatus,
  type DrbdWait,
  findDrbdStalls,
  hasDrbdWritesInFlight,
  isDrbdDiskAbandoned,
  isDrbdDiskLost,
  watchDrbdProgress,
} from '@holdfast/drbd';
import {
  type DiskReport,
  failedDiskReport,
  publishDiskReport,
  readPeerDiskCondition,
} from './disk-report.ts';
import { testDisks } from './disk-test.ts';
import { readCopyStatus, runDrbdadm, runDrbdsetup } from './drbdadm.ts';
import { readFailedDisk, writeFailedDisk } from './failed-disk.ts';
import { isYielding } from './handover.ts';
import type { VolumeContext } from './parameters.ts';
import { scheduleReconnect } from './reconnect.ts';
import { countHang, detachIfUnreliable } from './unreliable-disk.ts';
import { withTimeLimit } from './wait.ts';

type Tended = {
  readonly status: DrbdStatus;
  readonly warnings: readonly Warning[];
};

/** After a pause of the whole machine, the disk gets this much time to catch up. */
const CONFIRM_MS = 1000;
const ACTION_SHARE = 0.25;

function watchOf(context: VolumeContext): Identity<{ readonly waits: readonly DrbdWait[] }> {
  return resourceIdentity(context, 'progress');
}

function givenUp(context: VolumeContext): Identity<{ readonly sinceMs: number }> {
  return resourceIdentity(context, 'given-up');
}

/** Records a sample, and returns the longest wait. */
export async function sampleProgress(
  context: VolumeContext,
  status: DrbdStatus,
): Promise<DrbdWait | undefined> {
  const { waits: before = [] } = (await watchOf(context).recall()) ?? {};
  const waits = watchDrbdProgress(before, status, context.monotonicNow(), ({ minor }) =>
    isWriting(context, minor),
  );
  if (waits.length + before.length > 0) await watchOf(context).remember({ waits });
  return waits[0];
}

function isWriting({ system }: VolumeContext, minor: number | undefined): boolean {
  return minor !== undefined && hasDrbdWritesInFlight(system?.read(drbdInFlightPath(minor)));
}

/**
 * Returns true if a stall rules out the promoted role. A primary keeps that role, because its demotion would hang,
 * unless its disk should have been detached and was not. The move then ends with fencing.
 */
export async function isDisqualifiedByStall(
  context: VolumeContext,
  status: DrbdStatus,
): Promise<boolean> {
  const wait = await sampleProgress(context, status);
  if (!isStalled(context, wait)) return false;
  return status.role !== 'Primary' || (await givenUp(context).recall())?.sinceMs === wait?.sinceMs;
}

export function isStalled(context: VolumeContext, wait: DrbdWait | undefined): boolean {
  return wait !== undefined && findDrbdStalls([wait], context.monotonicNow()).length > 0;
}

/** Returns the status afterward. A stall never fails the monitor, because the stop that follows would hang too. */
export async function tendStall(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<Tended> {
  const wait = await sampleProgress(context, status);
  await publishDiskReport(context, await chooseReport(context, resource, status, wait));
  const [stall] = findDrbdStalls(wait === undefined ? [] : [wait], context.monotonicNow());
  if (wait !== undefined && stall !== undefined)
    return handleStall(context, resource, status, { wait, stall });
  const isChanged = await detachIfUnreliable(context, resource, status);
  const after = isChanged ? await readCopyStatus(context, resource) : undefined;
  return { status: after ?? status, warnings: [] };
}

async function handleStall(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  { wait, stall }: { readonly wait: DrbdWait; readonly stall: DrbdProblem },
): Promise<Tended> {
  await countHang(context, status, wait);
  const place = {
    resource: resource.name,
    node: context.node ?? 'NODE',
    volumeCount: status.volumes.length,
  };
  const clauses = [describeDrbdProblem(stall, place)];
  if (wait.local > 0 && wait.remote > 0) clauses.push("the cause may be the peer's disk");
  // Two primaries must not both give up their disks.
  const mustAct =
    status.role === 'Primary' && isOverdue(context, wait) && !(await isYielding(context));
  const failure = mustAct ? await recover(context, resource, wait) : undefined;
  const after = mustAct ? await readCopyStatus(context, resource) : undefined;
  const message = clauses.concat(failure ?? []).join('; ');
  return { status: after ?? status, warnings: [{ code: stall.kind, message }] };
}

function isOverdue(
  { parameters, isProbe, monotonicNow }: VolumeContext,
  { sinceMs }: DrbdWait,
): boolean {
  return (
    !isProbe && parameters.disk_timeout > 0 && monotonicNow() - sinceMs >= parameters.disk_timeout
  );
}

async function chooseReport(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  wait: DrbdWait | undefined,
): Promise<DiskReport | undefined> {
  if (status.volumes.some(isDrbdDiskLost)) return failedDiskReport(await readFailedDisk(context));
  if (isStalled(context, wait))
    return { condition: status.role === 'Primary' ? 'waiting' : 'stalled' };
  const hasDisk = status.volumes.some(({ isClient }) => !isClient);
  if (status.role === 'Primary' || !hasDisk) return undefined;
  if ((await readPeerDiskCondition(context)) !== 'waiting') return undefined;
  const condition = await testDisks(context, resource);
  return condition && { condition };
}

/** Returns the reason why the stall continues, if it does. */
async function recover(
  context: VolumeContext,
  resource: DrbdResource,
  first: DrbdWait,
): Promise<string | undefined> {
  const own = first.local > 0 && first.remote > 0 ? await testDisks(context, resource) : undefined;
  const report = await readPeerDiskCondition(context);
  const peer = report === 'working' || report === 'stalled' ? report : undefined;
  await context.sleep(CONFIRM_MS);
  const status = await readCopyStatus(context, resource);
  if (status === undefined) return undefined;
  const wait = await sampleProgress(context, status);
  if (wait === undefined || !isOverdue(context, wait)) return undefined;
  const action = chooseDrbdStallAction(status, wait, { own, peer });
  if (action === 'wait') return 'waiting, because no other copy is known to work';
  if (action === 'disconnect') return dropPeer(context, resource);
  await givenUp(context).remember({ sinceMs: wait.sinceMs });
  return detachDisk(context, resource, status, wait);
}

async function detachDisk(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  { volume }: DrbdWait,
): Promise<string | undefined> {
  // The record comes first, because the kernel panics if an aborted request succeeds later.
  await writeFailedDisk(context, {
    reason: `volume ${volume} stopped responding`,
    isSuperseded: true,
  });
  context.log('warning', `detaching the disk of ${resource.name}/${volume}, which hangs`);
  const volumes = status.volumes.filter((each) => each.volume === volume);
  return runDrbdsetup(withTimeLimit(context, ACTION_SHARE), 'detach --force', resource, {
    ...status,
    volumes,
  });
}

/** Does what DRBD's `ko-count` does, which can be disabled and does not cover the requests of a resynchronization. */
async function dropPeer(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<string | undefined> {
  context.log('warning', `disconnecting ${resource.name} from its peer, which completes no writes`);
  await scheduleReconnect(context);
  return runDrbdadm(withTimeLimit(context, ACTION_SHARE), 'disconnect --force', resource);
}

export function abandonedDiskWarnings(
  { node = 'this node' }: VolumeContext,
  { name }: DrbdResource,
  status: DrbdStatus,
): readonly Warning[] {
  if (!status.volumes.some(isDrbdDiskAbandoned)) return [];
  const message = `the detached disk of ${name} still hangs; reboot ${node}, because its kernel can panic if the disk responds again`;
  return [{ code: 'reboot-required', message }];
}
