/**
 * Makes the DC wait for a new term. This applies only in rings that include members running older versions
 * (`view/older-members.ts`).
 *
 * A DC that has requested a term makes no decisions until the term is delivered. Otherwise, if the ring broke, an
 * action sent right after the request could be executed even though some member had received neither the request nor
 * the action.
 *
 * If one member is new and another node is absent, the DC also waits until the term is on disk. The absent node may
 * hold a replica that lists the new member as down, and only the term prevents that replica from overriding the state
 * of a member that restarts.
 */
import {
  formatDuration,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeId,
} from '@holdfast/base';
import { logEvent } from '../emit-effects.ts';
import {
  type ControllerState,
  hasOtherMembers,
  membersWithoutStoredTerm,
  nodeNameOf,
} from '../state.ts';
import { hasMemberBefore } from '../releases.ts';

type AgreedView = ControllerState['view'] & { readonly kind: 'agreed' };

/** Maximum time to wait for the members to store the term. A full or hung disk must not keep services down. */
const DISK_WAIT_MAX = milliseconds(10_000);

export function isTermAwaited(state: ControllerState): boolean {
  const { view, ring } = state;
  if (view.kind !== 'agreed' || !hasOtherMembers(state) || !hasMemberBefore(state, '0.3.0'))
    return false;
  if (view.authoritative) return termStorageDeadline(state) !== undefined;
  return ring.isTermRequested;
}

/** Returns the deadline for storing the term, or undefined if this node is not waiting for the members to store one. */
export function termStorageDeadline({ view, termStorage }: ControllerState): Instant | undefined {
  return view.kind === 'agreed' && termStorage.view === view.id ? termStorage.until : undefined;
}

/**
 * Tracks which members have stored the term. Every member calls this at the end of each step, because any of them may
 * be the DC of the next view.
 */
export function trackTermStorage(state: ControllerState, now: Instant): void {
  const { view, termStorage } = state;
  if (view.kind !== 'agreed' || !view.authoritative) return;
  if (termStorage.view !== view.id) beginTermStorage(state, view, now);
  if (termStorage.until === undefined) return;
  const late = membersWithoutStoredTerm(state).map((id) => nodeNameOf(state, id));
  if (late.length > 0) {
    if (now < termStorage.until) return;
    const text = `the new term has still not been stored on ${late.join(', ')} after ${formatDuration(DISK_WAIT_MAX)}; the cluster is continuing anyway: on each node listed, check the disk that holds the state directory`;
    logEvent(state, 'warning', 'term-not-stored', text);
  }
  termStorage.until = undefined;
  termStorage.incarnations = incarnationsOf(state, view.members);
}

function beginTermStorage(state: ControllerState, { id, members }: AgreedView, now: Instant): void {
  const { termStorage, config } = state;
  const incarnations = incarnationsOf(state, members);
  const isAnyNew = incarnations.some((each) => !termStorage.incarnations.includes(each));
  const isAnyAbsent = [...config.names.keys()].some((node) => !members.includes(node));
  termStorage.view = id;
  if (isAnyNew && isAnyAbsent && hasOtherMembers(state) && hasMemberBefore(state, '0.3.0')) {
    // Continue an unfinished wait from the previous view, so that a node that keeps rejoining cannot prolong the wait.
    if ((termStorage.until ?? now) <= now) termStorage.until = instantAfter(now, DISK_WAIT_MAX);
    return;
  }
  termStorage.until = undefined;
  termStorage.incarnations = incarnations;
}

function incarnationsOf(
  state: ControllerState,
  members: readonly NodeId[],
): readonly (string | undefined)[] {
  return members.map((id) => state.replica.incarnations.get(nodeNameOf(state, id)));
}
