/**
 * Waiting proves that a lost node was reset only if that node promised to reset when it loses quorum.
 *
 * The target decides, by its own watchdog, no-quorum-policy and voting rules, and announces the result in its offer
 * and whenever it changes. A withdrawal is a safe message, so no member can miss it while the target acts on it.
 * The promise of an absent node is subject to the witness rule, because it may have been withdrawn elsewhere.
 * Only a daemon that received a promise from the target attests it, so a node that has restarted holds none.
 */
import { milliseconds, type NodeId, type NodeName } from '@holdfast/base';
import { clusterOption, readConfiguration } from '@holdfast/cib';
import { watchdogFencingWaitMs } from '@holdfast/fencing';
import type { ClusterCommand, ViewOffer } from '../commands.ts';
import { emitControllerEffect, multicastClusterCommand } from '../emit-effects.ts';
import { type ControllerState, nodeNameOf } from '../state.ts';
import { hasOlderMembers } from '../view/older-members.ts';
import { absentNodeNames, partitionRulesOf } from '../view/votes.ts';
import type { WatchdogPromise } from '../view/witness-state.ts';
import { isWitnessed } from '../view/witness.ts';

/** Returns how long to wait for a lost node to be reset, or null if waiting proves nothing. */
export function lostMemberResetMs(state: ControllerState, target: NodeName): number | null {
  const timeoutMs = state.witness.watchdogs.get(target);
  if (timeoutMs === undefined || !absentNodeNames(state).includes(target)) return null;
  if (!state.quorum.quorate || !partitionRulesOf(state).isExclusive) return null;
  const { store, config } = state;
  const waitMs = watchdogFencingWaitMs(
    store.configuration,
    milliseconds(timeoutMs),
    config.ringTimes,
  );
  return waitMs ?? null;
}

/** Returns true if this node's watchdog resets it, once engaged, whenever another partition is quorate. */
export function resetsWithoutQuorum(state: ControllerState): boolean {
  if (state.config.watchdogMs === undefined) return false;
  return partitionRulesOf(state).isExclusive && !isQuorumIgnored(state);
}

function isQuorumIgnored({ store }: ControllerState): boolean {
  return clusterOption(store.configuration, 'no-quorum-policy') === 'ignore';
}

function ownPromise(state: ControllerState): WatchdogPromise {
  const { isDisarming, isEngaged } = state.witness;
  if (isDisarming || !resetsWithoutQuorum(state) || isIgnoringPrepared(state)) return 'refused';
  return isEngaged ? 'given' : 'pending';
}

/**
 * A change takes effect on one member as soon as all have prepared it, although the others may never learn that.
 * Promises therefore end when `no-quorum-policy=ignore` is prepared.
 */
function isIgnoringPrepared({ store: { prepared } }: ControllerState): boolean {
  if (prepared === undefined) return false;
  prepared.configuration ??= readConfiguration(prepared.root).configuration;
  return clusterOption(prepared.configuration, 'no-quorum-policy') === 'ignore';
}

/** Returns the promise for this node's offer, and records it as announced. */
export function offerWatchdogPromise(state: ControllerState): WatchdogPromise {
  state.witness.announced = ownPromise(state);
  return state.witness.announced;
}

/** Takes effect on delivery, because the ring may break before the view is agreed. */
export function onOfferedPromise(state: ControllerState, from: NodeId, offer: ViewOffer): void {
  const { watchdogs, secondHand } = state.witness;
  const name = nodeNameOf(state, from);
  if (offer.watchdogPromise === 'given') secondHand.delete(name);
  if (offer.watchdogMs === null || offer.watchdogPromise === 'refused') watchdogs.delete(name);
  else if (offer.watchdogPromise === 'given' || watchdogs.has(name))
    watchdogs.set(name, offer.watchdogMs);
}

export function onWatchdogPromise(
  { witness, replica }: ControllerState,
  from: NodeName,
  { isGiven }: ClusterCommand & { kind: 'watchdog-promise' },
): void {
  const timeoutMs = replica.watchdogs.get(from);
  witness.secondHand.delete(from);
  if (isGiven && timeoutMs !== undefined) witness.watchdogs.set(from, timeoutMs);
  else witness.watchdogs.delete(from);
}

/**
 * Keeps the promises of absent nodes that enough members of a newly agreed view attest. The others must be dropped:
 * with last_man_standing, the quorum could otherwise shrink to the members that missed a withdrawal.
 */
export function judgeAbsentPromises(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
): void {
  if (hasOlderMembers(state)) return;
  // Again, because this member may have ignored quorum until it installed the snapshot.
  for (const [id, offer] of offers) onOfferedPromise(state, id, offer);
  for (const name of absentNodeNames(state)) {
    if (!state.witness.watchdogs.has(name)) state.witness.secondHand.add(name);
    const timeouts = [...offers.values()].map(({ testimony }) => testimony?.watchdogs[name] ?? 0);
    if (isWitnessed(offers, ({ watchdogs }) => watchdogs[name] !== undefined))
      state.witness.watchdogs.set(name, Math.max(...timeouts));
    else state.witness.watchdogs.delete(name);
  }
}

/** Absent nodes made their promise under the previous voting rules, and still count by them. */
export function dropAbsentPromises(state: ControllerState): void {
  for (const name of absentNodeNames(state)) state.witness.watchdogs.delete(name);
}

/** Called at the end of every step. */
export function trackWatchdogPromises(state: ControllerState): void {
  const { view, witness, config, quorum } = state;
  if (config.watchdogMs === undefined && state.replica.watchdogs.size === 0) return;
  const isCounted = view.kind === 'agreed' && view.isCounted;
  if (isCounted && quorum.quorate) engageWatchdog(state);
  if (isQuorumIgnored(state) || isIgnoringPrepared(state)) witness.watchdogs.clear();
  else if (isCounted && hasOlderMembers(state)) assumeMemberPromises(state);
  if (view.kind === 'agreed' && !hasOlderMembers(state)) announceOwnPromise(state);
  trackWatchdogWaits(state);
}

function engageWatchdog(state: ControllerState): void {
  if (state.witness.isEngaged || state.config.watchdogMs === undefined) return;
  state.witness.isEngaged = true;
  emitControllerEffect(state, { kind: 'engage-watchdog' });
}

/** Older members announce no promise. They share this node's rules for as long as they are members. */
function assumeMemberPromises(state: ControllerState): void {
  const { replica, witness } = state;
  for (const [name, timeoutMs] of replica.watchdogs) {
    if (replica.nodes.get(name)?.inCluster !== true) continue;
    witness.secondHand.delete(name);
    if (partitionRulesOf(state).isExclusive) witness.watchdogs.set(name, timeoutMs);
    else witness.watchdogs.delete(name);
  }
}

function announceOwnPromise(state: ControllerState): void {
  const promise = ownPromise(state);
  if (promise === state.witness.announced || promise === 'pending') return;
  state.witness.announced = promise;
  multicastClusterCommand(state, { kind: 'watchdog-promise', isGiven: promise === 'given' });
}

/** A wait counts only if its conditions held throughout: the target stayed away, and this partition kept quorum. */
function trackWatchdogWaits(state: ControllerState): void {
  const { interruptedWaits } = state.witness;
  const { jobs } = state.local;
  for (const target of interruptedWaits) if (!jobs.has(target)) interruptedWaits.delete(target);
  for (const target of jobs.keys())
    if (lostMemberResetMs(state, target) === null) interruptedWaits.add(target);
}
