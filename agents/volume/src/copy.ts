/** Starts, monitors and stops the copy on this node, and computes its promotion score. */
import {
  errorMessage,
  failed,
  type Identity,
  notRunning,
  type Outcome,
  promoted,
  resourceIdentity,
  success,
  UnknownStateError,
  type Warning,
  withWarnings,
} from '@holdfast/agent';
import {
  type DrbdFailedDisk,
  type DrbdResource,
  type DrbdStatus,
  isDrbdConnected,
  isDrbdDiskAbandoned,
  isDrbdDiskLost,
} from '@holdfast/drbd';
import { assessCopy } from './assessment.ts';
import { findRenamedResource, rememberDevice } from './device-identity.ts';
import { failedDiskReport, publishDiskReport } from './disk-report.ts';
import { forgetDivergence } from './divergence.ts';
import {
  bringUp,
  describeFailedDisk,
  isAttachDue,
  mayAttach,
  mayStartWith,
  noteFailedDisk,
  postponeAttach,
} from './failed-disk.ts';
import { completeHandlers } from './failed-handlers.ts';
import { noteAloneTime, readCopyStatus } from './drbdadm.ts';
import { assumeInterruptedHandover, offerHandover, settleHandover } from './handover.ts';
import type { VolumeContext } from './parameters.ts';
import { reconnectIfScheduled } from './reconnect.ts';
import { releaseCopy } from './role.ts';
import { abandonedDiskWarnings, tendStall } from './stalled-disk.ts';
import { DOWN_SHARE, takeDown } from './take-down.ts';
import { pacer, readSettledStatus, readStatusAfter, withTimeLimit } from './wait.ts';
import { volumeWarnings } from './warnings.ts';

/** How long a start waits for the peer, because promotion may depend on the peer's state. */
const CONNECT_MS = 10_000;

/**
 * Records whether the instance is running if the kernel's state does not show it. An instance `without-disk` runs even
 * if DRBD is down. An instance that was `left` is stopped, although DRBD could not be taken down.
 */
function presence(context: VolumeContext): Identity<{ readonly state: 'without-disk' | 'left' }> {
  return resourceIdentity(context, 'presence');
}

export async function startCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  await presence(context).forget();
  const before = await readCopyStatus(context, resource);
  const known = await noteFailedDisk(context, before);
  if (before === undefined && (await mayStartWith(context, resource, known))) {
    const failure = await bringUp(context, resource, { isRetry: false });
    if (failure !== undefined) return failed(failure);
  }
  const status = await readStatusAfter(context, resource, isComingUp, pacer(context, CONNECT_MS));
  const record = await noteFailedDisk(context, status);
  if (status === undefined)
    return record === undefined
      ? failed(`${resource.name} did not stay up`)
      : runWithoutDisk(context, resource, record);
  await rememberDevice(context, resource);
  await assumeInterruptedHandover(context, status);
  const ofHandover = await offerHandover(context, resource, status);
  return withWarnings(success, [...ofHandover, ...(await rate(context, resource, status))]);
}

async function runWithoutDisk(
  context: VolumeContext,
  resource: DrbdResource,
  record: DrbdFailedDisk,
): Promise<Outcome> {
  await presence(context).remember({ state: 'without-disk' });
  await tellScore(context, undefined);
  // A device that is only late gets until the first retry before the peer continues without it.
  if (record.isAbsent !== true || (await isAttachDue(context)))
    await publishDiskReport(context, failedDiskReport(record));
  return withWarnings(success, [await describeFailedDisk(context, resource, record)]);
}

function isComingUp({ peers, volumes }: DrbdStatus): boolean {
  return (
    peers.some(({ connection }) => connection === 'Connecting') ||
    volumes.some(({ disk }) => /^(Attach|Negotiat)ing$/.test(disk))
  );
}

export async function monitorCopy(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<Outcome> {
  // This query has no time limit of its own, so a DRBD that hangs still fails the monitor.
  const found = await readSettledStatus(context, resource).catch((cause: unknown) => {
    throw new UnknownStateError(errorMessage(cause));
  });
  const { state } = (await presence(context).recall()) ?? {};
  if (state === 'left' && found?.role === 'Secondary') return notRunning();
  if (found === undefined && state !== 'without-disk') return monitorAbsentCopy(context, resource);
  const status = (await retryDisk(context, resource, found))
    ? await readCopyStatus(context, resource)
    : found;
  const record = await noteFailedDisk(context, status);
  if (status === undefined)
    return record === undefined ? notRunning() : runWithoutDisk(context, resource, record);
  // An administrator may take DRBD down to repair the disk.
  await (record === undefined
    ? presence(context).forget()
    : presence(context).remember({ state: 'without-disk' }));
  return monitorRunningCopy(context, resource, status);
}

async function monitorAbsentCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  const renamed = await findRenamedResource(context, resource);
  return renamed === undefined
    ? notRunning()
    : failed(`${resource.name} was renamed to ${renamed.name}; set drbd_resource=${renamed.name}`);
}

/** Attaches a failed disk again if it may hold the only good copy. Returns whether DRBD's state may have changed. */
async function retryDisk(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus | undefined,
): Promise<boolean> {
  if (context.isProbe || (status !== undefined && !isIdleWithoutDisk(status))) return false;
  const record = await noteFailedDisk(context, status);
  if (record === undefined || !(await mayAttach(context, resource, record))) return false;
  // A stale peer that connected meanwhile would find no newer data, and could take its own for current.
  if (status !== undefined) {
    await takeDown(context, resource, status);
    // The same holds for this copy, so a diskless peer gets time to go down too.
    if (isDrbdConnected(status)) await postponeAttach(context);
  }
  if (!(await isAttachDue(context))) return true;
  const failure = await bringUp(context, resource, { isRetry: true });
  if (failure !== undefined) context.log('warning', failure);
  return true;
}

function isIdleWithoutDisk(status: DrbdStatus): boolean {
  const isInUse = [status, ...status.peers].some(({ role }) => role === 'Primary');
  return (
    status.volumes.some(isDrbdDiskLost) && !isInUse && !status.volumes.some(isDrbdDiskAbandoned)
  );
}

async function monitorRunningCopy(
  context: VolumeContext,
  resource: DrbdResource,
  sampled: DrbdStatus,
): Promise<Outcome> {
  await settleHandover(context, resource, sampled);
  await reconnectIfScheduled(context, resource, sampled);
  const { status: found, warnings: ofStall } = await tendStall(context, resource, sampled);
  await rememberDevice(context, resource);
  await noteAloneTime(context, resource, found);
  const { status, warnings: ofHandlers } = context.isProbe
    ? { status: found, warnings: [] }
    : await completeHandlers(context, resource, found, { isMonitor: true });
  const warnings = [
    ...ofStall,
    ...abandonedDiskWarnings(context, resource, status),
    ...ofHandlers,
    ...(await offerHandover(context, resource, status)),
    ...(await rate(context, resource, status)),
  ];
  // A primary that has lost its disk keeps using the peer's disk until the peer is promoted.
  return withWarnings(status.role === 'Primary' ? promoted : success, warnings);
}

export async function rateCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  const found = await readSettledStatus(context, resource);
  if (found === undefined) return success;
  await settleHandover(context, resource, found);
  // The notification that a fenced peer has stopped arrives sooner than the next monitor.
  const { status, warnings } = await completeHandlers(context, resource, found, {
    isMonitor: false,
  });
  for (const { message } of warnings) context.log('warning', message);
  await rate(context, resource, status);
  return success;
}

export async function stopCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  await forgetDivergence(context);
  await publishDiskReport(context, undefined);
  await presence(context).forget();
  const status = await readCopyStatus(context, resource);
  if (status !== undefined) {
    await noteFailedDisk(context, status);
    const failure =
      status.role === 'Primary' ? await releaseCopy(context, resource, status) : undefined;
    if (failure !== undefined) return failed(failure);
    const obstacle = await takeDown(context, resource, status);
    if (!obstacle.ok) return failed(obstacle.fault);
    if (obstacle.value !== undefined) {
      context.log(
        'warning',
        `${resource.name} stays in the kernel as a secondary: ${obstacle.value}`,
      );
      await presence(context).remember({ state: 'left' });
    }
    await noteAloneTime(context, resource, undefined);
  } else {
    const renamed = await findRenamedResource(context, resource);
    if (renamed !== undefined) return stopCopy(context, renamed);
    // DRBD 8.4 does not list a resource that has no device yet, for example after a partially failed start.
    await withTimeLimit(context, DOWN_SHARE).run(['drbdsetup', 'down', resource.name]);
  }
  await tellScore(context, undefined);
  return success;
}

/** Sets the promotion score, and returns the warnings. */
async function rate(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<readonly Warning[]> {
  const { score, warnings } = await assessCopy(context, resource, status);
  await tellScore(context, score.ok ? score.value : undefined);
  return [...warnings, ...volumeWarnings(context, resource, status, score.ok)];
}

/**
 * Sets or removes the promotion score. A failure is only logged, because it must not take the disk away from a service
 * or get the node fenced. The promote action checks the state again.
 */
async function tellScore(
  { promotionScore, log }: VolumeContext,
  score: number | undefined,
): Promise<void> {
  try {
    await (score === undefined ? promotionScore.remove() : promotionScore.set(score));
  } catch (cause) {
    log('warning', errorMessage(cause));
  }
}
