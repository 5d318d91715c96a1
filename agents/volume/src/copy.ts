/** Starts, monitors and stops the copy on this node, and computes its promotion score. */
import {
  errorMessage,
  failed,
  notRunning,
  type Outcome,
  promoted,
  success,
  type Warning,
  withWarnings,
} from '@holdfast/agent';
import type { DrbdResource, DrbdStatus } from '@holdfast/drbd';
import { assessCopy } from './assessment.ts';
import { findRenamedResource, rememberDevice } from './device-identity.ts';
import { forgetDivergence } from './divergence.ts';
import { completeHandlers } from './failed-handlers.ts';
import { noteAloneTime, readCopyStatus, runDrbdadm, runDrbdsetup } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';
import { releaseCopy } from './role.ts';
import { pacer, readSettledStatus, readStatusAfter } from './wait.ts';
import { volumeWarnings } from './warnings.ts';

/** How long a start waits for the peer, because promotion may depend on the peer's state. */
const CONNECT_MS = 10_000;

export async function startCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  const before = await readCopyStatus(context, resource);
  if (before === undefined || describeLostDisk(before) !== undefined) {
    const failure = await runDrbdadm(context, before === undefined ? 'up' : 'adjust', resource);
    if (failure !== undefined) return failed(`${failure}${describeWayOut(failure, resource)}`);
  }
  const status = await readStatusAfter(context, resource, isComingUp, pacer(context, CONNECT_MS));
  if (status === undefined) return failed(`${resource.name} did not stay up`);
  await rememberDevice(context, resource);
  const lost = describeLostDisk(status);
  if (lost !== undefined) return failed(lost);
  return withWarnings(success, await rate(context, resource, status));
}

function describeWayOut(failure: string, { name }: DrbdResource): string {
  return failure.includes('No valid meta data')
    ? `: on a new disk, create the metadata with drbdadm create-md ${name}; the data is then copied from the other node`
    : '';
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
  const found = await readSettledStatus(context, resource);
  if (found === undefined) {
    const renamed = await findRenamedResource(context, resource);
    return renamed === undefined
      ? notRunning()
      : failed(
          `${resource.name} was renamed to ${renamed.name}; set drbd_resource=${renamed.name}`,
        );
  }
  await rememberDevice(context, resource);
  await noteAloneTime(context, resource, found);
  const { status, warnings: ofHandlers } = context.isProbe
    ? { status: found, warnings: [] }
    : await completeHandlers(context, resource, found, { isMonitor: true });
  const warnings = [...ofHandlers, ...(await rate(context, resource, status))];
  // A primary that has lost its disk keeps using the peer's disk until the peer is promoted.
  if (status.role === 'Primary') return withWarnings(promoted, warnings);
  const lost = describeLostDisk(status);
  return lost === undefined ? withWarnings(success, warnings) : failed(lost);
}

export async function rateCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  const found = await readSettledStatus(context, resource);
  if (found === undefined) return success;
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
  const status = await readCopyStatus(context, resource);
  if (status !== undefined) {
    const isPrimary = status.role === 'Primary';
    const failure =
      (isPrimary ? await releaseCopy(context, resource, status) : undefined) ??
      (await runDrbdsetup(context, 'down', resource, status));
    if (failure !== undefined) return failed(failure);
    if ((await readCopyStatus(context, resource)) !== undefined)
      return failed(`${resource.name} is still up even though drbdsetup down succeeded`);
    await noteAloneTime(context, resource, undefined);
  } else {
    const renamed = await findRenamedResource(context, resource);
    if (renamed !== undefined) return stopCopy(context, renamed);
    // DRBD 8.4 does not list a resource that has no device yet, for example after a partially failed start.
    await context.run(['drbdsetup', 'down', resource.name]);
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

function describeLostDisk({ volumes }: DrbdStatus): string | undefined {
  const lost = volumes.find(({ disk, isClient }) => !isClient && /^(Diskless|Failed)$/.test(disk));
  return lost && `the disk of volume ${lost.volume} is ${lost.disk}; see the kernel log`;
}
