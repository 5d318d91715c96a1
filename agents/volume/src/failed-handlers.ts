/**
 * Completes the work of DRBD's handlers. DRBD calls each of them only once. If the fence-peer handler fails, I/O stays
 * suspended. If the unfence handler fails, its constraint prevents the next failover.
 *
 * Each step is also safe while the handler is still running.
 */
import { errorMessage, hasNodeStartedAlone, resourceIdentity, type Warning } from '@holdfast/agent';
import { readNodeStates } from '@holdfast/agent/xml';
import {
  type DrbdResource,
  type DrbdStatus,
  hasDrbdGoodPeer,
  hasDrbdOutlivedPeerDisk,
  isDrbdAwaitingFence,
  isDrbdConnected,
  isDrbdDiskLost,
  isDrbdUpToDate,
} from '@holdfast/drbd';
import {
  addOwnConstraint,
  awaitStoredConstraints,
  type Constraints,
  createConstraint,
  deleteConstraint,
  mayHaveConstraints,
  readConstraints,
} from './constraint.ts';
import { readCopyStatus, runDrbdsetup } from './drbdadm.ts';
import { isPeerPromotable, readFailedDisk } from './failed-disk.ts';
import { isYielding } from './handover.ts';
import type { VolumeContext } from './parameters.ts';
import { type LimitedContext, pacer, withTimeLimit } from './wait.ts';

type Completion = { readonly status: DrbdStatus; readonly warnings: readonly Warning[] };

/** A change waits for as long as a dead peer counts as a member. The operation must not time out meanwhile. */
const BUDGET_SHARE = 0.5;
/** How long a running fence-peer handler may take to notice that the peer has been fenced. */
const HANDLER_MS = 5000;

/** Returns the status afterward. An error is only a warning, because demoting a suspended device would hang. */
export async function completeHandlers(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  { isMonitor }: { readonly isMonitor: boolean },
): Promise<Completion> {
  // With more copies, the constraint names several nodes.
  if (resource.safety?.hasConstraintHandler !== true || resource.hosts.length !== 2)
    return { status, warnings: [] };
  const limited = withTimeLimit(context, BUDGET_SHARE);
  try {
    if (isDrbdAwaitingFence(status))
      return { status: (await resumeIo(limited, resource)) ?? status, warnings: [] };
    // The lost disk may work again after a blackout, with metadata that does not show what it has missed.
    if (hasDrbdOutlivedPeerDisk(status)) await addOwnConstraint(limited);
    else if (await isHandingOver(context, status)) await removeOwnConstraint(limited);
    else if (isMonitor) await reviewConstraint(limited, resource, status);
    return { status, warnings: [] };
  } catch (cause) {
    return { status, warnings: [{ code: 'recovery', message: errorMessage(cause) }] };
  }
}

async function isHandingOver(context: VolumeContext, status: DrbdStatus): Promise<boolean> {
  if (!status.volumes.some(isDrbdDiskLost) || !hasDrbdGoodPeer(status)) return false;
  return (await readFailedDisk(context))?.isSuperseded === true;
}

/** A constraint that is left from the last resynchronization would keep the only good copy from being promoted. */
async function removeOwnConstraint(context: VolumeContext): Promise<void> {
  const constraints = await readConstraints(context);
  for (const kind of ['original', 'copy'] as const)
    if (constraints.owners[kind] === context.node)
      await deleteConstraint(context, constraints, kind);
}

/** Remembers that this node owns the constraint, until a monitor finds that it is no longer needed. */
async function reviewConstraint(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<void> {
  const ownership = resourceIdentity<{ readonly isOwner: true }>(context, 'constraint');
  const found = (await mayHaveConstraints(context)) ? await readConstraints(context) : undefined;
  const owner = found?.owners.original ?? found?.owners.copy;
  const isMissing =
    owner === undefined &&
    isWritingAlone(status) &&
    ((await ownership.recall()) !== undefined || (await mayPeerSeemCurrent(context)));
  if (isMissing) await restoreConstraint(context, resource);
  else if (found !== undefined) await removeStaleConstraint(context, resource, status, found);
  if (isMissing || owner === context.node) await ownership.remember({ isOwner: true });
  else await ownership.forget();
}

/** Resumes I/O once the peer cannot be promoted. Returns the new status, or undefined if that is not proven yet. */
async function resumeIo(
  context: LimitedContext,
  resource: DrbdResource,
): Promise<DrbdStatus | undefined> {
  if ((await hasUncleanNode(context)) || (await mustLetPeerResume(context))) return undefined;
  if (await awaitHandler(context, resource)) {
    const status = await readCopyStatus(context, resource);
    if (status === undefined || !isDrbdAwaitingFence(status)) return status;
  }
  await addOwnConstraint(context);
  await awaitStoredConstraints(context);
  // A node that is still a member has stored the change. If it has rejoined, its configuration may have replaced ours.
  if (await hasUncleanNode(context)) return undefined;
  if ((await readConstraints(context)).owners.original !== context.node) return undefined;
  const status = await readCopyStatus(context, resource);
  if (status === undefined || !isDrbdAwaitingFence(status)) return status;
  const failure = await runDrbdsetup(context, 'resume-io', resource, status);
  if (failure !== undefined) throw new Error(failure);
  context.log(
    'warning',
    `resumed I/O on ${resource.name}: the fence-peer handler has not succeeded, but the peer can no longer be promoted`,
  );
  return readCopyStatus(context, resource);
}

/**
 * Waits briefly for the fence-peer handler, and returns true if it was running. It usually starts before the peer is
 * fenced. If the agent created the constraint first, the handler would fail and log that the data is at risk.
 */
async function awaitHandler(context: LimitedContext, { name }: DrbdResource): Promise<boolean> {
  const { system } = context;
  if (system === undefined) return false;
  // Unlike `cmdline`, `comm` can be read even if the process hangs on the suspended device.
  const isHandler = (pid: string): boolean =>
    system.read(`/proc/${pid}/comm`)?.startsWith('crm-fence-peer') === true &&
    system.read(`/proc/${pid}/environ`)?.split('\0').includes(`DRBD_RESOURCE=${name}`) === true;
  const pids = system.list('/proc').filter((each) => /^\d+$/.test(each) && isHandler(each));
  const pause = pacer(context, HANDLER_MS);
  while (pids.some(isHandler) && !context.isExpired() && (await pause()));
  return pids.length > 0;
}

/** A primary that has lost its disk writes nothing alone, and its constraint would bar the only good copy. */
function isWritingAlone(status: DrbdStatus): boolean {
  const hasDisks = status.volumes.every(({ disk }) => disk === 'UpToDate');
  return status.role === 'Primary' && hasDisks && !isDrbdConnected(status);
}

/** A peer that has disconnected in an orderly way has outdated its disk, and needs no constraint. */
async function mayPeerSeemCurrent(context: VolumeContext): Promise<boolean> {
  return (await hasNodeStartedAlone(context.attributes)) || isPeerPromotable(context);
}

/**
 * The handler creates no constraint when an administrator forces a promotion. The unfence handler removes it regardless
 * of its owner, even if the connection has failed again since the resynchronization, and the peer has no score yet.
 *
 * An administrator's deletion is undone too. It can only serve to promote the peer, for which this copy must be demoted
 * anyway, and a secondary restores nothing.
 */
async function restoreConstraint(context: VolumeContext, { name }: DrbdResource): Promise<void> {
  const { node = 'NODE' } = context;
  await addOwnConstraint(context);
  context.log(
    'warning',
    `created the missing fence-peer constraint, because ${node} writes to ${name} alone, and promoting its peer would lose these writes; to give them up, run crm --wait node standby ${node} before you delete the constraint`,
  );
}

/** Of two suspended primaries, the one with the guest should continue, unless its node is gone. */
async function mustLetPeerResume(context: VolumeContext): Promise<boolean> {
  if (!(await isYielding(context))) return false;
  return ![...(await readNodeStates(context)).values()].includes('down');
}

async function hasUncleanNode(context: VolumeContext): Promise<boolean> {
  return [...(await readNodeStates(context)).values()].includes('unclean');
}

/**
 * If the connection fails just before the removal, the fence-peer handler finds the constraint in place and lets the
 * primary write alone. A copy therefore stays until DRBD has been seen in sync after the removal. Only the owner does
 * this, because its peer may notice a failed connection later.
 */
async function removeStaleConstraint(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  constraints: Constraints,
): Promise<void> {
  const { original, copy } = constraints.owners;
  if (original === context.node && isDrbdUpToDate(status)) {
    await createConstraint(context, constraints, 'copy');
    await deleteConstraint(context, constraints, 'original');
  } else if (copy !== context.node) return;
  const after = await readCopyStatus(context, resource);
  const isStale = after !== undefined && isDrbdUpToDate(after);
  if (!isStale) await addOwnConstraint(context);
  await deleteConstraint(context, await readConstraints(context), 'copy');
  if (isStale)
    context.log('notice', `removed the fence-peer constraint, because ${resource.name} is in sync`);
}
