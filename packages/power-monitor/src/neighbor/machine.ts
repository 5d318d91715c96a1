/**
 * Lets one node of a pair skip the fencing delay if the kernel of the protected node does not respond.
 *
 * Unanswered probes alone are not safe: a switch that isolates the nodes from each other looks like a hang to both. The
 * protected node therefore waives its delay in advance. The invariant is that, until it has the waiver back, it fences
 * only after its peer would have finished, and that the peer never both uses and returns a waiver while a command may
 * be pending. The probes only decide which node wins, so a wrong or lost one cannot make both fence at once.
 */
import type { PowerMonitorState, PowerPeer, StepContext } from '../state.ts';
import {
  onAnnouncement,
  onProbeResult,
  probeTask,
  reviewApart,
  reviewInContact,
} from './held-waiver.ts';
import {
  listenerTask,
  onListenerResult,
  onWaiverReturned,
  ownWaiverDueAt,
  reviewOwnWaiver,
} from './own-waiver.ts';
import { checkLateness, nextLatenessCheck, onPaused } from './lateness.ts';
import type { NeighborAnnouncement, NeighborInput, NeighborTask } from './protocol.ts';
import { waiverTerms } from './terms.ts';

/** Shorter silences are common on a busy host, and are not worth starting the probe's process. */
const APART_AFTER_MS = 1000;

/** Returns the peer that has been known longest, so that a waiver is still returned after a third node has joined. */
function partnerOf({ peers }: PowerMonitorState): PowerPeer | undefined {
  const [first] = peers.values();
  return first;
}

function apartFrom({ silences }: PowerMonitorState, { id, isMember }: PowerPeer): number {
  return isMember ? (silences.get(id)?.since ?? Infinity) + APART_AFTER_MS : -Infinity;
}

export function onNeighborInput(turn: StepContext, input: NeighborInput): void {
  const { state } = turn;
  const peer = partnerOf(state);
  if (input.kind === 'pair') {
    state.neighbor.facts = input.facts;
    state.neighbor.areFactsOutdated = false;
    if (peer === undefined) return;
    const { own } = peer.pairing;
    const terms = waiverTerms(state, input.facts, peer.name);
    if (terms?.hosts.join() !== own.terms?.hosts.join()) own.nextTrialAt = 0;
    own.terms = terms;
  } else if (input.kind === 'neighbor-result') onResult(turn, input);
  else if (input.kind === 'paused') onPaused(turn);
  else if (input.from === peer?.name) {
    onWaiverReturned(peer.pairing.own, input.announcement.returned);
    onAnnouncement(peer.pairing, input.announcement);
  }
}

function onResult(
  turn: StepContext,
  { id, result }: NeighborInput & { kind: 'neighbor-result' },
): void {
  const { neighbor } = turn.state;
  const peer = partnerOf(turn.state);
  if (peer === undefined || id !== neighbor.taskId) return;
  const isApart = turn.now >= apartFrom(turn.state, peer);
  checkLateness(turn, peer, isApart);
  if (neighbor.task?.kind === 'listen') {
    onListenerResult(turn, peer, result);
    return;
  }
  neighbor.isTaskDone = true;
  // A gap before this result must be noticed before the result closes it.
  if (isApart) reviewApart(turn, peer);
  onProbeResult(turn, peer, result, isApart);
}

/** An announcement may have been lost with the previous view. */
export function onNeighborView({ state, now }: StepContext): void {
  state.neighbor.areFactsOutdated = true;
  for (const { pairing, isMember } of state.peers.values()) {
    pairing.lostAt = isMember ? undefined : (pairing.lostAt ?? now);
    pairing.sent &&= 'outdated';
  }
}

/** Acts on the current state, and returns the time at which it must be reviewed again. */
export function reviewNeighbor(turn: StepContext): number {
  const { state, now } = turn;
  const peer = partnerOf(state);
  if (peer === undefined) {
    setTask(turn, undefined);
    return Infinity;
  }
  checkLateness(turn, peer, now >= apartFrom(state, peer));
  const dueAt = reviewWaivers(turn, peer);
  return Math.min(dueAt, nextLatenessCheck(turn, peer));
}

function reviewWaivers(turn: StepContext, peer: PowerPeer): number {
  const { state, now } = turn;
  const { facts } = state.neighbor;
  // A peer that is known to have no power needs no probes, which would only slow down its failover.
  if (facts === undefined || state.silences.get(peer.id)?.excludedBy !== undefined) {
    setTask(turn, undefined);
    return Infinity;
  }
  peer.pairing.probeFailure ??= facts.hostObstacle;
  const apartAt = apartFrom(state, peer);
  const isApart = now >= apartAt;
  if (isApart) {
    peer.pairing.own.trial = undefined;
    reviewApart(turn, peer);
  } else if (!state.neighbor.areFactsOutdated) {
    reviewInContact(turn, peer);
    reviewOwnWaiver(turn, peer);
    announce(turn, peer);
  }
  setTask(turn, listenerTask(peer, isApart, now) ?? probeTask(peer, isApart, now));
  return Math.min(...[apartAt, ownWaiverDueAt(peer)].filter((at) => at > now));
}

function announce({ effects }: StepContext, { name, pairing }: PowerPeer): void {
  const {
    own: { waiver, obstacle, trial, turns },
    held,
  } = pairing;
  const announcement: NeighborAnnouncement = {
    waiver,
    obstacle,
    turns: (waiver ?? trial?.addresses) && turns,
    trial: trial?.addresses && { token: trial.token, addresses: trial.addresses },
    returned: held?.status === 'returned' ? held.token : undefined,
  };
  const text = JSON.stringify(announcement);
  if (text === (pairing.sent ?? '{}')) return;
  pairing.sent = text;
  effects.push({ kind: 'announce', to: name, announcement });
}

function setTask(
  { state: { neighbor }, effects }: StepContext,
  task: NeighborTask | undefined,
): void {
  if (!neighbor.isTaskDone && JSON.stringify(task) === JSON.stringify(neighbor.task)) return;
  neighbor.task = task;
  neighbor.taskId += 1;
  neighbor.isTaskDone = false;
  effects.push({ kind: 'neighbor-task', id: neighbor.taskId, task });
}
