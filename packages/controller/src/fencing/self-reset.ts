/**
 * Handles the two cases in which a member must reset itself: no other member is left to fence it, or only its watchdog
 * can. A reset confirms nothing. The other nodes treat the member like any lost node.
 */
import {
  earliestInstant,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeName,
} from '@holdfast/base';
import {
  effectiveFenceAction,
  fencePlanFor,
  type FencerResult,
  isPowerSwitch,
  isWatchdogFenceDevice,
  readFencingConfig,
} from '@holdfast/fencing';
import type { FenceHistoryEntry } from '../commands.ts';
import { emitEffect, logEvent, multicastClusterCommand } from '../emit-effects.ts';
import { type ControllerState, hasOtherMembers, isViewMember, localNodeName } from '../state.ts';
import { pendingFences } from './fence-history.ts';
import { requestLocalFencing } from './fence-request.ts';
import { onFencerResult } from './fence-results.ts';
import { lostMemberResetMs, promisedResetMs } from './watchdog-promises.ts';
import { lastVoteCount } from '../quorum-status.ts';
import { DISK_TROUBLE_ATTRIBUTE } from '../fence-limits/node-limits.ts';
import { currentResourceIncident } from '../fence-limits/resource-limits.ts';
import { wouldResumeAfterReboot } from '../resume/facts.ts';
import { persistFences } from './persist-history.ts';

/** The time for a member to reset itself and drop out of the ring. */
const RESET_MS_MAX = milliseconds(120_000);
/** The time for a working node to return after it has been fenced. */
const REBOOT_MS_MAX = 10 * 60_000;

export function resetLocalNode(state: ControllerState, why: string): void {
  logEvent(state, 'error', 'fence-self', `this node is resetting itself, because ${why}`);
  // If this node is alone, no other disk has the incident.
  persistFences(state);
  emitEffect(state, {
    kind: 'fenced-alive',
    reaction: 'panic',
    flushesFirst: !hasOtherMembers(state),
  });
}

/**
 * Takes over an operation that the local node would execute against itself, because no node would be left to switch
 * its outlet on again. Returns false if the devices may be used: they restart the node, or it is meant to stay off.
 */
export function fenceLocalNode(
  state: ControllerState,
  entry: FenceHistoryEntry,
  now: Instant,
): boolean {
  const { id, target, action } = entry;
  const self = localNodeName(state);
  if (target !== self || entry.origin !== self || action === 'on') return false;
  const switches = fencePlanFor(readFencingConfig(state.store.configuration), { target, action })
    .flat()
    .filter(isPowerSwitch);
  if (switches.length === 0 && !hasWatchdogLevel(state, entry)) return false;
  const reason = whyResetIsRefused(state, entry);
  if (reason !== undefined) {
    onFencerResult(
      state,
      { kind: 'fence-failed', ids: [id], target, action, reason, isHopeless: true },
      now,
    );
    return true;
  }
  if (switches.length > 0 && switches.every((each) => effectiveFenceAction(each, action) === 'off'))
    return false;
  resetLocalNode(state, 'it must be fenced and is the only member');
  return true;
}

function whyResetIsRefused(
  state: ControllerState,
  { target, device, byHand, startedAtMs }: FenceHistoryEntry,
): string | undefined {
  if (device !== null) return `there is no other member that could fence ${target}`;
  const { quorate, totalVotes } = lastVoteCount(state.quorum);
  const wouldWait = quorate && state.config.partitionRules.coldStartVotes > totalVotes;
  return wouldWait && !byHand && !isResumptionBetter(state, startedAtMs)
    ? `${target} is the only member and would have no quorum after a reset, so it will be fenced when another node joins`
    : undefined;
}

/** Returns true if the survivor of a pair should reset itself and resume, instead of waiting for its peer. */
function isResumptionBetter(state: ControllerState, atMs: number): boolean {
  const { resume, local, replica, leavingSince } = state;
  const isBounded =
    currentResourceIncident(state, localNodeName(state)) !== undefined &&
    !(DISK_TROUBLE_ATTRIBUTE in local.own.transientAttributes);
  // Tickets would be lost in the reset.
  const wouldServe = leavingSince === undefined && !replica.tickets.some(({ granted }) => granted);
  const peer = resume.settings?.peer;
  return (
    isBounded &&
    wouldServe &&
    peer !== undefined &&
    isPeerDead(state, peer, atMs) &&
    wouldResumeAfterReboot(state)
  );
}

/**
 * A resumption fences the peer. That would cut the power of a peer that an administrator has stopped. A peer that was
 * fenced for a resource is about to return.
 */
function isPeerDead(state: ControllerState, peer: NodeName, atMs: number): boolean {
  const fencedAtMs = currentResourceIncident(state, peer)?.atMs ?? -Infinity;
  return state.witness.fences.has(peer) && Math.abs(atMs - fencedAtMs) > REBOOT_MS_MAX;
}

function hasWatchdogLevel(state: ControllerState, { target, action }: FenceHistoryEntry): boolean {
  const watchdogMs = promisedResetMs(state, target);
  if (watchdogMs === undefined || action === 'on') return false;
  const config = readFencingConfig(state.store.configuration);
  return fencePlanFor(config, { target, action, watchdogMs }).flat().some(isWatchdogFenceDevice);
}

/**
 * Handles a failure of the local fencer. A watchdog never fires on a member that has quorum, so such a member is asked
 * to reset itself, and the operation stays pending until the member has left.
 */
export function onFencerFailure(
  state: ControllerState,
  failure: FencerResult & { kind: 'fence-failed' },
  now: Instant,
): void {
  const { target, ids } = failure;
  const entry = pendingFences(state.replica).find(({ id }) => ids.includes(id));
  const isWanted = entry?.device === null && !state.agreement.supersededFences.has(entry.id);
  const isMember = state.view.kind === 'agreed' && isViewMember(state, target);
  if (!isWanted || !isMember || !hasWatchdogLevel(state, entry)) {
    onFencerResult(state, failure, now);
    return;
  }
  state.local.awaitedResets.push({ failure, until: instantAfter(now, RESET_MS_MAX) });
  const progress = { words: `waiting for ${target} to reset itself`, untilMs: null };
  multicastClusterCommand(state, {
    kind: 'fence-progress',
    target,
    progress,
    device: null,
    resetLife: entry.life,
  });
}

/** Begins the watchdog wait for each member that has left in order to reset itself. Called at the end of every step. */
export function trackAwaitedResets(state: ControllerState, now: Instant): void {
  const { local, quorum } = state;
  if (local.awaitedResets.length === 0) return;
  const isCounted = quorum.kind !== 'pending';
  local.awaitedResets = local.awaitedResets.filter(({ failure, until }) => {
    const entries = pendingFences(state.replica).filter(({ id }) => failure.ids.includes(id));
    const watchdogMs = isCounted ? lostMemberResetMs(state, failure.target) : null;
    if (entries.length === 0) return false;
    if (watchdogMs !== null)
      for (const entry of entries) requestLocalFencing(state, { ...entry, watchdogMs }, 0);
    else if (now < until) return true;
    else onFencerResult(state, failure, now);
    return false;
  });
}

export function awaitedResetDeadline({ local }: ControllerState): Instant | undefined {
  return earliestInstant(...local.awaitedResets.map(({ until }) => until));
}
