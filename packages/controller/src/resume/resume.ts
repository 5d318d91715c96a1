/** Ends `wait_for_all` on a node that may resume alone, after giving its peer time to appear. */
import {
  earliestInstant,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeName,
} from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { logEvent, multicastClusterCommand } from '../emit-effects.ts';
import { cibNodeRef, type ControllerState, hasOtherMembers } from '../state.ts';
import { isInMaintenance } from '../view/departures.ts';
import { trackRank } from '../view/rank.ts';
import { markNodeDown } from '../view/replica.ts';
import { forgetStoppedNode, witnessNodeDown } from '../view/witness.ts';
import { canFenceAsRequired, peerAnswer, resumeFacts } from './facts.ts';
import { obstacleText, resumedText, waitText } from './messages.ts';
import { trackPrecedence } from './precedence.ts';
import { storeResumeRecord } from './record-file.ts';
import { blankRecord, updateResumeRecord } from './record.ts';
import type { ResumeSettings } from './resume-state.ts';
import { ownSameBootWaitMs, staggered } from './same-boot-wait.ts';
import {
  recordOnResuming,
  resumeGround,
  type ResumeGround,
  mayPeerTimeOut,
  mustKeepPeerOff,
  mustFenceToResume,
  resumeHold,
} from './rules.ts';
import { updateResumeSettings } from './settings.ts';

/** After a power failure, the peer usually finishes booting within this time of the local node. */
const BOOT_DIFFERENCE_MS = 20_000;
const ARBITRATOR_MS_MAX = milliseconds(20_000);
const STORE_MS_MAX = milliseconds(5000);

/** Called at the end of every step. */
export function trackResuming(state: ControllerState, now: Instant): void {
  const { resume, quorum } = state;
  updateResumeSettings(state);
  trackRank(state, now);
  const { settings } = resume;
  if (resume.record?.peer !== settings?.peer) {
    resume.record = undefined;
    resume.isSameBoot = false;
  }
  if (settings === undefined) resume.wait = undefined;
  else {
    if (quorum.kind === 'quorate' && !resume.wasQuorate && !hasOtherMembers(state))
      onQuorumAlone(state, settings);
    updateResumeRecord(state, settings, now);
    trackPrecedence(state, settings.peer);
    retractResumption(state);
    trackDismissal(state, settings);
    trackWait(state, settings, now);
  }
  if (quorum.kind !== 'pending') {
    resume.wasQuorate = quorum.kind === 'quorate';
    if (hasOtherMembers(state) || (resume.retractedIn !== undefined && !resume.wasQuorate)) {
      resume.resumedOn = undefined;
      resume.retractedIn = undefined;
    }
  }
  trackArbitratorWait(state, now);
  storeResumeRecord(state, now);
  orderResumption(state, now);
}

/** `recentUntil` needs no timer, because the clock input arrives twice a minute. */
export function resumeDeadline({ resume: { wait, file } }: ControllerState): Instant | undefined {
  return earliestInstant(
    wait?.phase === 'ordered' ? undefined : wait?.until,
    file.failure?.retryAt,
  );
}

function trackArbitratorWait(
  { resume, config, leavingSince }: ControllerState,
  now: Instant,
): void {
  if (resume.arbitratorWait === 'over') return;
  const until = resume.arbitratorWait ?? instantAfter(now, ARBITRATOR_MS_MAX);
  const isAwaited = config.quorumDevice !== undefined && resume.listing === undefined;
  const mayResume = resume.record !== undefined && !resume.wasQuorate && leavingSince === undefined;
  resume.arbitratorWait = isAwaited && mayResume && now < until ? until : 'over';
}

/** Gives up the quorum, and with it the fencing, if the peer answers before it has been fenced. */
function retractResumption(state: ControllerState): void {
  const { resume, quorum, view } = state;
  if (resume.resumedOn === undefined || quorum.kind !== 'quorate' || hasOtherMembers(state)) return;
  // A new ring can discard the order, so it is sent once in each view.
  if (view.kind !== 'agreed' || resume.retractedIn === view.id) return;
  const { isPeerAnswering, isPeerDown } = resumeFacts(state);
  if (!isPeerAnswering || isPeerDown || resume.resumedOn === 'same-boot') return;
  resume.retractedIn = view.id;
  multicastClusterCommand(state, { kind: 'order', order: { kind: 'wait-again' } });
}

/** The answer is stored, because the cluster does not come back to this machine when the peer falls silent. */
function trackDismissal(state: ControllerState, settings: ResumeSettings): void {
  const { resume, quorum } = state;
  if (quorum.kind !== 'inquorate' || resume.record?.isDismissed === true) return;
  if (peerAnswer(state) !== 'unlisted') return;
  resume.record = { ...(resume.record ?? blankRecord(state, settings)), isDismissed: true };
  logEvent(state, 'error', 'waiting-for', obstacleText(state));
}

function trackWait(state: ControllerState, settings: ResumeSettings, now: Instant): void {
  const { resume, view } = state;
  const ground = lacksOnlyPeer(state) ? usableGround(state, settings) : undefined;
  if (ground === undefined || view.kind !== 'agreed') resume.wait = undefined;
  else if (resume.wait?.ground !== ground || resume.wait.view !== view.id) {
    const until = instantAfter(now, milliseconds(waitMs(state, settings, ground)));
    resume.wait = { ground, view: view.id, until, phase: 'waiting' };
    logEvent(state, 'notice', 'waiting-for', waitText(state, ground, until - now));
  } else if (resume.wait.phase === 'waiting' && resume.wait.until <= now) {
    resume.record = recordOnResuming(resume.record ?? blankRecord(state, settings), ground);
    resume.wait = { ...resume.wait, phase: 'storing', until: instantAfter(now, STORE_MS_MAX) };
  }
}

function lacksOnlyPeer(state: ControllerState): boolean {
  const { quorum, leavingSince } = state;
  const hasVotes = quorum.kind === 'inquorate' && quorum.count.isOnlyWaiting === true;
  return hasVotes && !hasOtherMembers(state) && leavingSince === undefined;
}

function usableGround(state: ControllerState, settings: ResumeSettings): ResumeGround | undefined {
  const { listing, record, wait } = state.resume;
  const facts = resumeFacts(state);
  const ground = resumeGround(facts);
  if (facts.hasArbitrator && listing === undefined) return undefined;
  if (ground === undefined || resumeHold(facts) !== undefined) return undefined;
  const before = record ?? blankRecord(state, settings);
  return wait?.ground === ground || canFenceAsRequired(settings, before, ground)
    ? ground
    : undefined;
}

function waitMs(state: ControllerState, settings: ResumeSettings, ground: ResumeGround): number {
  const { config, store, resume, witness } = state;
  const tokenMs = config.ringTimes?.tokenMs ?? 0;
  const delayMs = Math.max(tokenMs, clusterOption(store.configuration, 'resume-delay'));
  if (ground === 'timeout') return staggered(state, config.self, delayMs);
  if (ground !== 'same-boot') return bootWaitMs(state, settings, delayMs);
  if (
    resume.record?.isLast === true ||
    witness.down.has(settings.peer) ||
    config.quorumDevice !== undefined
  )
    return tokenMs;
  return ownSameBootWaitMs(state);
}

/** A peer gets more time if it was stopped on purpose, or if fencing would leave it off. */
function bootWaitMs(
  state: ControllerState,
  { peer, powerSwitched }: ResumeSettings,
  delayMs: number,
): number {
  const facts = resumeFacts(state);
  const briefMs = Math.min(delayMs, BOOT_DIFFERENCE_MS);
  const wouldSwitchOff = mustKeepPeerOff(facts) && facts.record?.keepsPeerOff === false;
  const deservesTime =
    wouldSwitchOff || (powerSwitched.includes(peer) && state.replica.departed.includes(peer));
  if (!deservesTime || facts.isPeerConfirmed) return briefMs;
  return Math.max(briefMs, longWaitMs(state, delayMs));
}

/** With `always`, the wait must end before the peer's own timeout. */
function longWaitMs(state: ControllerState, delayMs: number): number {
  return mayPeerTimeOut(resumeFacts(state)) ? Math.ceil(delayMs / 2) : delayMs;
}

/** Returns how a node that stops now would be treated after a reboot of its peer, or undefined if its power is safe. */
export function waitForStoppedNode(
  state: ControllerState,
  node: NodeName,
): { readonly delayMs: number; readonly isInMaintenance: boolean } | undefined {
  if (state.resume.settings?.powerSwitched.includes(node) !== true) return undefined;
  const delayMs = longWaitMs(state, clusterOption(state.store.configuration, 'resume-delay'));
  return { delayMs, isInMaintenance: isInMaintenance(state, node, true) };
}

function orderResumption(state: ControllerState, now: Instant): void {
  const { resume } = state;
  const { wait, file, record } = resume;
  if (wait?.phase !== 'storing' || record === undefined) return;
  if (wait.ground === 'ran-last' && !file.isSettled) {
    if (now < wait.until) return;
    // The next daemon would not recognize a repetition.
    resume.record = { ...record, keepsPeerOff: true };
  }
  resume.wait = { ...wait, phase: 'ordered' };
  multicastClusterCommand(state, { kind: 'order', order: { kind: 'resume' } });
}

/** Handles the end of the wait, whether the rules or an administrator ended it. */
function onQuorumAlone(state: ControllerState, settings: ResumeSettings): void {
  const { resume, local } = state;
  const { wait } = resume;
  const isAutomatic = wait !== undefined && wait.phase !== 'waiting';
  const ground = isAutomatic ? wait.ground : groundOnUnblocking(state);
  const before = resume.record ?? blankRecord(state, settings);
  const record = isAutomatic ? before : recordOnResuming(before, ground);
  resume.record = record;
  resume.resumedOn = ground;
  resume.recentUntil = undefined;
  if (ground !== undefined || resume.listing === 'excluded')
    local.start = record.data === 'current' ? 'met-peer' : 'alone';
  judgePeer(state, settings, ground);
  if (ground !== undefined) logEvent(state, 'warning', 'resumed', resumedText(state, ground));
}

/** Returns the ground that shows the data to be current although an administrator has ended the wait. */
function groundOnUnblocking(state: ControllerState): ResumeGround | undefined {
  const facts = resumeFacts(state);
  const isOnlyHeld = resumeHold(facts) !== undefined && !facts.isPeerAnswering;
  const ground = isOnlyHeld ? resumeGround(facts) : state.resume.wait?.ground;
  return ground === 'timeout' ? undefined : ground;
}

/** Decides whether the peer counts as down or is fenced first. */
function judgePeer(
  state: ControllerState,
  { peer }: ResumeSettings,
  ground: ResumeGround | undefined,
): void {
  const { resume, replica, witness } = state;
  const { isLast = false, peerWatchdogMs } = resume.record ?? {};
  if (isLast && peerWatchdogMs !== undefined) witness.watchdogs.set(peer, peerWatchdogMs);
  if (ground !== 'same-boot') resume.isSameBoot = false;
  if (ground === undefined) return;
  const mustFence = mustFenceToResume(resumeFacts(state), ground);
  if (mustFence && witness.down.has(peer)) {
    forgetStoppedNode(state, peer);
    replica.nodes.delete(peer);
  } else if (!mustFence && !witness.down.has(peer)) {
    witnessNodeDown(state, peer);
    markNodeDown(replica, cibNodeRef(state, peer));
  }
}
