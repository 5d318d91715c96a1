/**
 * Fences begun before a new view, against nodes that are members again. One that has not reached a device
 * is withdrawn. While one may still switch a member off, the node that runs it says so in its offer, and
 * nothing is decided until it has ended: a node with a pending fence is not re-admitted.
 */
import type { NodeName } from '@holdfast/base';
import type { ClusterCommand, FenceHistoryEntry, ViewOffer } from '../commands.ts';
import { isFenceRunning, reassignFence } from './fence-lifecycle.ts';
import { answerForgottenFences } from './fence-answers.ts';
import {
  changePendingFences,
  recordFenceEnds,
  mergeFenceRecords,
  pendingFences,
} from './fence-history.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import {
  type ControllerState,
  type FenceInFlight,
  isViewMember,
  nodeNameOf,
  localNodeName,
  controllerWallClockMs,
} from '../state.ts';
import { emitControllerEffect, multicastClusterCommand } from '../emit-effects.ts';

/** Targets that something on its way from here may still switch off: said in the offer. */
export function targetsBeingFenced({ local }: ControllerState): readonly NodeName[] {
  return [...local.jobs]
    .filter(([, { fencingInFlight: isShooting }]) => isShooting)
    .map(([target]) => target);
}

/** A new view is agreed on; `atMs`: the time all members date it by. */
export function restoreFences(
  state: ControllerState,
  offers: ReadonlyMap<NodeName, Pick<ViewOffer, 'shooting' | 'ended'>>,
  atMs: number,
): void {
  state.fencesInFlight = [...offers].flatMap(([holder, { shooting }]) =>
    shooting
      .filter((target) => isViewMember(state, target))
      .map((target): FenceInFlight => ({ executor: holder, target })),
  );
  state.expectedFenceEnds = new Set([...offers.values()].flatMap(({ ended }) => ended));
  state.supersededFences.clear();
  state.agreedAtMs = atMs;
  endPointless(state, pendingFences(state.replica));
  withdrawOwn(state);
  answerForgottenFences(state);
  resendFenceEnds(state);
  for (const command of state.local.fenceEnds) multicastClusterCommand(state, command);
}

/**
 * The replica that won does not know that a fence of ours has ended: it is said again. Where another member
 * has taken the fence over, our failure is known.
 */
function resendFenceEnds(state: ControllerState): void {
  const { local, replica } = state;
  const self = localNodeName(state);
  const again = local.deliveredFenceEnds.filter(({ ids, outcome }) =>
    pendingFences(replica).some(
      ({ id, tried }) => ids.includes(id) && (outcome === 'fenced' || !tried.includes(self)),
    ),
  );
  local.deliveredFenceEnds = local.deliveredFenceEnds.filter((each) => !again.includes(each));
  local.fenceEnds = [...local.fenceEnds, ...again];
}

/** What nobody runs any more, and what is pointless since its target is here: the same for all. */
function endPointless(state: ControllerState, fences: readonly FenceHistoryEntry[]): void {
  const { agreedAtMs } = state;
  for (const fence of fences) {
    const isEnding = state.expectedFenceEnds.has(fence.id);
    if (!isEnding && !isFenceRunning(state, fence)) takeOver(state, fence, agreedAtMs);
    else if (!isOver(state, fence)) continue;
    else if (isEnding || isHeld(state, fence)) state.supersededFences.add(fence.id);
    else endUnproven(state, fence, `${fence.target} rejoined before it was fenced`, agreedAtMs);
  }
}

/** What a member remembers that the snapshot of this view did not have. */
export function onFenceRecords(
  state: ControllerState,
  from: NodeName,
  news: ClusterCommand & { kind: 'fence-news' },
): void {
  const known = new Set(state.replica.fences.map(({ id }) => id));
  mergeFenceRecords(state.replica, news, from);
  const merged = pendingFences(state.replica).filter(({ id }) => !known.has(id));
  endPointless(state, merged);
}

/** Its target is a member again. One that an operator asked for is over only if the target has restarted. */
function isOver(state: ControllerState, { target, byHand, life }: FenceHistoryEntry): boolean {
  if (!isViewMember(state, target)) return false;
  return !byHand || life !== state.replica.incarnations.get(target);
}

function isHeld(
  { fencesInFlight: held }: ControllerState,
  { origin, target }: FenceHistoryEntry,
): boolean {
  return held.some((hold) => hold.executor === origin && hold.target === target);
}

/** Only a fence that an operator asked for is given to another member; others are decided again. */
function takeOver(state: ControllerState, fence: FenceHistoryEntry, atMs: number): void {
  const why = `its executor ${fence.origin} has left`;
  const isWanted = fence.byHand && !isOver(state, fence);
  if (isWanted && reassignFence(state, fence, why)) return;
  endUnproven(state, fence, why, atMs);
}

/** Own jobs that nobody wants in this view: at members, or unknown to the replica that won. */
function withdrawOwn(state: ControllerState): void {
  const self = localNodeName(state);
  const news = state.local.unsharedFenceRecords.fences.filter((fence) => fence.state === 'pending');
  const own = [...pendingFences(state.replica), ...news].filter(({ origin }) => origin === self);
  for (const target of state.local.jobs.keys()) {
    if (own.some((fence) => fence.target === target && !isOver(state, fence))) continue;
    const why = isViewMember(state, target)
      ? `${target} has rejoined the cluster`
      : 'the current membership has no record of the request';
    emitControllerEffect(state, { kind: 'fence-withdraw', target, why });
  }
}

function endUnproven(
  { replica }: ControllerState,
  { id }: FenceHistoryEntry,
  detail: string,
  atMs: number,
): void {
  recordFenceEnds(replica, [id], { state: 'withdrawn', detail, devices: [], endedAtMs: atMs });
}

/** Without quorum this partition may not fence any more, except where an operator asked for it. */
export function withdrawFencesWithoutQuorum(state: ControllerState): void {
  const own = pendingFences(state.replica).filter(({ origin }) => origin === localNodeName(state));
  for (const target of state.local.jobs.keys()) {
    const wanted = own.filter((fence) => fence.target === target);
    if (wanted.length === 0 || wanted.some(({ byHand }) => byHand)) continue;
    emitControllerEffect(state, {
      kind: 'fence-withdraw',
      target,
      why: 'this partition has lost quorum',
    });
  }
}

/** The fencer here has got on with a target, or has done with it. */
export function onFencerProgress(
  state: ControllerState,
  { target, progress }: ControllerInput & { kind: 'fence-progress' },
): void {
  const { jobs } = state.local;
  const wasShooting = jobs.get(target)?.fencingInFlight === true;
  if (progress === undefined) jobs.delete(target);
  else {
    const untilMs =
      progress.until === undefined ? null : controllerWallClockMs(state, progress.until);
    const told = { words: progress.words, untilMs };
    jobs.set(target, { progress: told, fencingInFlight: progress.fencingInFlight });
    if (progress.fencingInFlight)
      multicastClusterCommand(state, { kind: 'fence-progress', target, progress: told });
  }
  if (!wasShooting || jobs.get(target)?.fencingInFlight === true) return;
  const self = localNodeName(state);
  const isHeld = state.fencesInFlight.some(
    (hold) => hold.executor === self && hold.target === target,
  );
  if (isHeld || state.view.kind === 'joining')
    multicastClusterCommand(state, { kind: 'fence-released', target });
}

/** Shown with every fence of the target that the sender runs. */
export function onFenceProgress(
  state: ControllerState,
  from: NodeName,
  { target, progress }: ClusterCommand & { kind: 'fence-progress' },
): void {
  const own = pendingFences(state.replica).filter(
    (each) => each.target === target && each.origin === from,
  );
  const ids = own.map(({ id }) => id);
  changePendingFences(state.replica, ids, (each) => ({ ...each, progress }));
}

export function onFenceReleased(
  state: ControllerState,
  holder: NodeName,
  { target }: ClusterCommand & { kind: 'fence-released' },
): void {
  const before = state.fencesInFlight.length;
  state.fencesInFlight = state.fencesInFlight.filter(
    (hold) => hold.executor !== holder || hold.target !== target,
  );
  if (state.fencesInFlight.length === before) return;
  if (state.fencesInFlight.length === 0)
    state.transitionRunner.dirty ??= 'no member is being fenced any longer';
}

/** Members that are held, for those who look. */
export function membersBeingFenced(state: ControllerState): readonly NodeName[] {
  const held = new Set(state.fencesInFlight.map(({ target }) => target));
  const { view } = state;
  if (view.kind !== 'agreed') return [];
  return view.members.map((id) => nodeNameOf(state, id)).filter((name) => held.has(name));
}
