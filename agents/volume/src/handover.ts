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
const COMMAND_SHARE = 0.25;

/** Exists on both nodes until they have been seen connected without the option. */
function recordOf(context: VolumeContext): Identity<{ readonly leaseEndMs: number }> {
  return resourceIdentity(context, 'handover');
}

function yieldPath(context: VolumeContext): string {
  return drbdYieldPath(context.parameters.drbd_resource, nodeRoot(context));
}

/** Returns true on the primary that does not run the guest. */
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
  await recordOf(context).remember({ leaseEndMs: 0 });
  await context.files.write(yieldPath(context), '');
  return undefined;
}

/** Undoes the preparations as soon as the copies are no longer two connected primaries. */
export async function settleHandover(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<void> {
  const record = await recordOf(context).recall();
  if (record === undefined || hasDrbdTwoPrimaries(status)) return;
  const isAfterDemotion = context.notification?.operation === 'demote';
  const isConnected = isDrbdConnected(status);
  if (isConnected && !isAfterDemotion && context.monotonicNow() < (record.leaseEndMs ?? 0)) return;
  if (isAfterDemotion || !isDrbdAwaitingFence(status))
    await context.files.remove(yieldPath(context));
  // DRBD gives up a connection if the option differs, or if the copy that must be overwritten is still primary.
  if (status.peers.some(({ connection }) => connection === 'StandAlone'))
    return scheduleReconnect(context);
  const limited = withTimeLimit(context, COMMAND_SHARE);
  const failure = await runDrbdadm(limited, 'net-options --allow-two-primaries=no', resource);
  if (failure !== undefined) context.log('warning', failure);
  else if (isConnected) await recordOf(context).forget();
}
