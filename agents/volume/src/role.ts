/** Promotes and demotes the local copy. The copy is promoted only if no data would be lost or the loss is accepted. */
import { failed, notRunning, type Outcome, success } from '@holdfast/agent';
import { DRBD_DEFAULT_PING_TIMEOUT, type DrbdResource, type DrbdStatus } from '@holdfast/drbd';
import { assessCopy } from './assessment.ts';
import { addOwnConstraint } from './constraint.ts';
import { findRenamedResource } from './device-identity.ts';
import { forgetDivergence } from './divergence.ts';
import { noteAloneTime, readCopyStatus, runDrbdadm, runDrbdsetup } from './drbdadm.ts';
import { joinHandover } from './handover.ts';
import type { VolumeContext } from './parameters.ts';
import { isConsistentOnly, pacer, readSettledStatus } from './wait.ts';

/**
 * How long to retry a promotion. A peer that has just failed still counts as primary until DRBD detects the failure.
 */
const PROMOTE_MS = 60_000;
/** In a handover, only the peer's `allow-two-primaries` may still be on its way. */
const HANDOVER_MS = 3000;
/** How long to retry a demotion. A service that has just been stopped may briefly keep the device open. */
const DEMOTE_MS = 30_000;

export async function promoteCopy(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<Outcome> {
  const isHandover = context.meta['handover'] === 'true';
  const pause = pacer(context, isHandover ? HANDOVER_MS : PROMOTE_MS);
  for (;;) {
    const status = await readSettledStatus(context, resource);
    if (status === undefined) return notRunning(`${resource.name} is not up`);
    if (status.role === 'Primary') return success;
    // Check again, because the score on which the cluster based its decision may be several seconds old.
    const { score, trust } = await assessCopy(context, resource, status);
    if (!score.ok) {
      if (isConsistentOnly(status) && (await pause())) continue;
      await context.promotionScore.remove();
      return failed(`cannot promote ${resource.name}: ${score.fault}`);
    }
    const promote = (): Promise<string | undefined> =>
      makePrimary(context, resource, trust !== undefined);
    const failure = isHandover
      ? ((await joinHandover(context, status)) ?? (await promote()))
      : await withShortPing(context, resource, status, promote);
    if (failure === undefined) {
      await noteAloneTime(context, resource, await readCopyStatus(context, resource));
      return success;
    }
    if (!(await pause())) return failed(failure);
  }
}

/**
 * Runs `promote`, with DRBD's default `ping-timeout` if the peer still counts as primary. DRBD then pings it and waits
 * for the whole timeout. A long one bridges interruptions, but the cluster has already confirmed that this peer is
 * gone. A peer that does answer still prevents the promotion.
 */
async function withShortPing(
  context: VolumeContext,
  resource: DrbdResource,
  { peers }: DrbdStatus,
  promote: () => Promise<string | undefined>,
): Promise<string | undefined> {
  const { pingTimeout = DRBD_DEFAULT_PING_TIMEOUT } = resource;
  const hasPrimary = peers.some(({ role }) => role === 'Primary');
  if (!hasPrimary || pingTimeout <= DRBD_DEFAULT_PING_TIMEOUT) return promote();
  const setPingTimeout = async (tenths: number): Promise<void> => {
    const failure = await runDrbdadm(context, `net-options --ping-timeout=${tenths}`, resource);
    if (failure !== undefined) context.log('warning', failure);
  };
  await setPingTimeout(DRBD_DEFAULT_PING_TIMEOUT);
  try {
    return await promote();
  } finally {
    await setPingTimeout(pingTimeout);
  }
}

/** `isVouchedFor` means that the cluster trusts a copy that DRBD would refuse. Returns the error, if any. */
async function makePrimary(
  context: VolumeContext,
  resource: DrbdResource,
  isVouchedFor: boolean,
): Promise<string | undefined> {
  await forgetDivergence(context);
  // LINBIT's handler creates no constraint for a disk that is not UpToDate, even if the peer has been fenced. Without
  // one, the peer could later be taken for current.
  if (isVouchedFor && resource.safety?.hasConstraintHandler === true)
    await addOwnConstraint(context);
  return runDrbdadm(context, isVouchedFor ? 'primary --force' : 'primary', resource);
}

export async function demoteCopy(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  const status = await readCopyStatus(context, resource);
  const renamed = status === undefined ? await findRenamedResource(context, resource) : undefined;
  if (renamed !== undefined) return demoteCopy(context, renamed);
  // A resource that is down does not need to be demoted, but the cluster still requests a demotion after a failed
  // start.
  const failure =
    status?.role === 'Primary' ? await releaseCopy(context, resource, status) : undefined;
  if (failure !== undefined) return failed(failure);
  await noteAloneTime(context, resource, undefined);
  return success;
}

/** Makes the copy secondary. Returns the reason why it is still primary, or undefined on success. */
export async function releaseCopy(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<string | undefined> {
  // The copy may have been running without its peer until now.
  await noteAloneTime(context, resource, status);
  const pause = pacer(context, DEMOTE_MS);
  for (;;) {
    const failure = await runDrbdsetup(context, 'secondary', resource, status);
    // With auto-promote, any process that opens the device for writing makes the copy primary again.
    if (failure === undefined && (await readCopyStatus(context, resource))?.role !== 'Primary')
      return undefined;
    if (!(await pause())) return failure ?? `${resource.name} is still primary; close its device`;
  }
}
