/**
 * Allows a second primary for the duration of a live migration. See decision 36.
 *
 * Only the current primary sets `allow-two-primaries`, which DRBD passes to a connected peer. The option is never
 * written to drbd.conf, so DRBD itself refuses a second primary that the first one has not agreed to.
 */
import {
  errorMessage,
  handoverAttribute,
  type Identity,
  resourceIdentity,
  type Warning,
} from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  drbdYieldPath,
  hasDrbdTwoPrimaries,
  isDrbdAwaitingFence,
  isDrbdConnected,
  isDrbdUpToDate,
} from '@holdfast/drbd';
import { nodeRoot, readCopyStatus, runDrbdadm } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';
import { scheduleReconnect } from './reconnect.ts';
import { withTimeLimit } from './wait.ts';

/** How long the option stays set if the transition is aborted before the promotion. */
const LEASE_MS = 60_000;
/** Within this time, DRBD on either node notices a failed connection, and its handler has a chance to run. */
const DETECTION_MS = 30_000;
/** A handover causes at most two refusals. Further ones have another cause, such as a split brain. */
const RECONNECTS_MAX = 3;
const COMMAND_SHARE = 0.25;

type HandoverRecord = {
  readonly leaseEndMs?: number;
  /** When the option was cleared over the current connection. */
  readonly clearedMs?: number;
  readonly suspendedMs?: number;
  readonly reconnects?: number;
};

/** Exists on both nodes until they have been seen connected without the option. */
function recordOf(context: VolumeContext): Identity<HandoverRecord> {
  return resourceIdentity(context, 'handover');
}

function yieldPath(context: VolumeContext): string {
  return drbdYieldPath(context.parameters.drbd_resource, nodeRoot(context));
}

/** Returns true if this primary should let its peer continue, because the peer is expected to have the guest. */
export async function isYielding(context: VolumeContext): Promise<boolean> {
  return (await context.files.read(yieldPath(context))) !== undefined;
}

/** Returns the reason why this copy cannot take part in a handover, whatever the state of the connection. */
function findHandoverObstacle(
  { system }: VolumeContext,
  { isGuarded, hosts, safety }: DrbdResource,
  { volumes }: DrbdStatus,
): string | undefined {
  if (!isGuarded || hosts.length !== 2 || safety?.hasConstraintHandler !== true)
    return 'that requires two hosts, protocol C and "fencing resource-and-stonith" with crm-fence-peer';
  if (system === undefined) return undefined;
  const mounts = system.read('/proc/self/mountinfo') ?? '';
  // The entries in /sys also show a filesystem that is mounted in another namespace.
  const isClaimed = (minor: number): boolean =>
    new RegExp(` (147:|/dev/drbd)${minor} `).test(mounts) ||
    [`block/drbd${minor}/holders`, `fs/ext4/drbd${minor}`, `fs/xfs/drbd${minor}`].some(
      (path) => system.list(`/sys/${path}`).length > 0,
    );
  const claimed = volumes.flatMap(({ minor }) => minor ?? []).find(isClaimed);
  return claimed === undefined
    ? undefined
    : `/dev/drbd${claimed} is mounted or used by device-mapper`;
}

/** Tells the scheduler whether it may plan a handover. This must precede the promotion score, which permits a move. */
export async function offerHandover(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<readonly Warning[]> {
  const isWanted = context.parameters.allow_migration;
  const obstacle = isWanted ? findHandoverObstacle(context, resource, status) : undefined;
  await publishOffer(context, isWanted && obstacle === undefined);
  if (obstacle === undefined) return [];
  const message = `a move stops and starts the guest, because ${resource.name} cannot have two primaries: ${obstacle}`;
  return [{ code: 'no-live-migration', harmless: true, message }];
}

/** An error is only logged, because each monitor publishes the offer again. */
async function publishOffer(context: VolumeContext, isOffered: boolean): Promise<void> {
  const offered = resourceIdentity<object>(context, 'handover-offered');
  try {
    if (isOffered) {
      await offered.remember({});
      await context.attributes.set(handoverAttribute(context.resource), 'true');
    } else if ((await offered.recall()) !== undefined) {
      await context.attributes.remove(handoverAttribute(context.resource));
      await offered.forget();
    }
  } catch (cause) {
    context.log('warning', errorMessage(cause));
  }
}

/** Handles the notification before a promotion. In any move but a handover, both copies are secondary by then. */
export async function prepareHandover(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<void> {
  const status = await readCopyStatus(context, resource);
  if (status === undefined || !isDrbdUpToDate(status)) return;
  if (![status, ...status.peers].some(({ role }) => role === 'Primary')) return;
  await recordOf(context).remember({ leaseEndMs: context.monotonicNow() + LEASE_MS });
  const isLeaving = context.instances?.demote.some(({ node }) => node === context.node) === true;
  if (status.role !== 'Primary' || !isLeaving) return;
  const obstacle =
    findHandoverObstacle(context, resource, status) ??
    (await runDrbdadm(context, 'net-options --allow-two-primaries=yes', resource));
  if (obstacle === undefined) return;
  context.log('warning', `${resource.name} cannot have two primaries: ${obstacle}`);
  await publishOffer(context, false);
}

/** Call this before each attempt to become the second primary. Returns the reason why this copy must not. */
export async function joinHandover(
  context: VolumeContext,
  status: DrbdStatus,
): Promise<string | undefined> {
  if (!isDrbdUpToDate(status)) return 'a live migration requires two connected and current copies';
  await recordOf(context).remember({});
  await context.files.write(yieldPath(context), '');
  return undefined;
}

/** A reboot erases the record, but the peer may still have the option, and then refuses the first connection. */
export async function assumeInterruptedHandover(
  context: VolumeContext,
  status: DrbdStatus,
): Promise<void> {
  if (context.parameters.allow_migration && !isDrbdConnected(status))
    await recordOf(context).remember({});
}

/** Undoes the preparations as soon as the copies are no longer two connected primaries. */
export async function settleHandover(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<void> {
  const record = await recordOf(context).recall();
  if (record === undefined) return;
  if (hasDrbdTwoPrimaries(status)) await recordOf(context).remember({});
  else if (isDrbdConnected(status)) await settleConnected(context, resource, record);
  else await settleDisconnected(context, resource, status, record);
}

async function settleConnected(
  context: VolumeContext,
  resource: DrbdResource,
  { leaseEndMs = 0, clearedMs }: HandoverRecord,
): Promise<void> {
  const nowMs = context.monotonicNow();
  if (!isAfterDemotion(context) && nowMs < leaseEndMs) return;
  await context.files.remove(yieldPath(context));
  // The change has reached the peer only if the connection outlasts it.
  if (clearedMs === undefined) {
    if (await clearOption(context, resource))
      await recordOf(context).remember({ clearedMs: nowMs });
  } else if (nowMs >= clearedMs + DETECTION_MS) await recordOf(context).forget();
}

async function settleDisconnected(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  record: HandoverRecord,
): Promise<void> {
  const nowMs = context.monotonicNow();
  const { suspendedMs = nowMs, reconnects = 0 } = record;
  const isSuspended = isDrbdAwaitingFence(status);
  // A peer that has not resumed by now may have rebooted. If it has resumed, its constraint keeps this copy suspended.
  if (!isSuspended || isAfterDemotion(context) || nowMs >= suspendedMs + DETECTION_MS)
    await context.files.remove(yieldPath(context));
  await recordOf(context).remember({ reconnects, ...(isSuspended && { suspendedMs }) });
  const isStandAlone = status.peers.some(({ connection }) => connection === 'StandAlone');
  if (!isStandAlone || (await hasKeptOption(context, resource)))
    await clearOption(context, resource);
  // DRBD gives up a connection if the option differs, or if the copy that must be overwritten is still primary. Another
  // attempt by that primary would only suspend its peer again.
  if (isStandAlone && !isSuspended) await retryConnection(context, reconnects);
}

async function retryConnection(context: VolumeContext, reconnects: number): Promise<void> {
  if (context.notification !== undefined || reconnects >= RECONNECTS_MAX) return;
  await recordOf(context).remember({ reconnects: reconnects + 1 });
  await scheduleReconnect(context);
}

/**
 * DRBD 8.4 discards the network options with the connection, and refuses to change them while StandAlone. DRBD 9 keeps
 * them until the resource is down, and its `connect` does not read them from drbd.conf again.
 */
async function hasKeptOption(context: VolumeContext, { name }: DrbdResource): Promise<boolean> {
  const { stdout } = await withTimeLimit(context, COMMAND_SHARE).run(['drbdsetup', 'show', name]);
  return /\ballow-two-primaries\s+yes\b/.test(stdout);
}

function isAfterDemotion({ notification }: VolumeContext): boolean {
  return notification?.operation === 'demote';
}

async function clearOption(context: VolumeContext, resource: DrbdResource): Promise<boolean> {
  const limited = withTimeLimit(context, COMMAND_SHARE);
  const failure = await runDrbdadm(limited, 'net-options --allow-two-primaries=no', resource);
  if (failure !== undefined) context.log('warning', failure);
  return failure === undefined;
}
