/** Applies the rules for resuming to the controller's state, for the other parts of the node. */
import type { NodeName } from '@holdfast/base';
import type { FenceAction } from '@holdfast/fencing';
import { lastVoteCount } from '../quorum-status.ts';
import { type ControllerState, hasOtherMembers } from '../state.ts';
import { isInMaintenance } from '../view/departures.ts';
import { type ResumeSettings, sameBootRecord } from './resume-state.ts';
import {
  mustKeepPeerOff,
  type PeerAnswer,
  recordOnResuming,
  type ResumeFacts,
  type ResumeGround,
  type ResumeRecord,
  resumeGround,
  resumeHold,
} from './rules.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';

const ANSWER_MS = 3000;

export function peerAnswer({ resume, config }: ControllerState): PeerAnswer {
  const peer = [...config.names.keys()].find((id) => id !== config.self);
  return resume.answers.get(peer ?? config.self) ?? 'none';
}

function isPeerProtected(state: ControllerState): boolean {
  const { settings } = state.resume;
  return (
    settings?.powerSwitched.includes(settings.peer) === true &&
    isInMaintenance(state, settings.peer)
  );
}

export function resumeFacts(state: ControllerState): ResumeFacts {
  const { resume, config, witness } = state;
  const peer = resume.settings?.peer;
  return {
    policy: resume.settings?.policy ?? 'never',
    record: resume.record,
    isSameBoot: sameBootRecord(resume) !== undefined,
    isPeerDown: peer !== undefined && witness.down.has(peer),
    listing: resume.listing ?? 'unknown',
    hasArbitrator: config.quorumDevice !== undefined,
    isTakenOut: resume.settings?.isTakenOut,
    isPeerAnswering: peerAnswer(state) !== 'none',
    isPeerProtected: isPeerProtected(state),
    isPeerConfirmed: peer !== undefined && witness.fences.get(peer)?.by === 'human',
  };
}

/** Returns true if this node, which is running alone, would run services again after a reset and without a person. */
export function wouldResumeAfterReboot(state: ControllerState): boolean {
  const { settings, record, file } = state.resume;
  const facts = resumeFacts(state);
  // A peer that had to be confirmed by hand could probably not be fenced after the reboot either.
  if (record?.isLast !== true || !file.isSettled || facts.isPeerConfirmed) return false;
  const rebooted = { ...facts, isSameBoot: false, isPeerDown: false };
  const ground = resumeGround(rebooted);
  if (settings === undefined || ground === undefined || ground === 'timeout') return false;
  return resumeHold(rebooted) === undefined && canFenceAsRequired(settings, record, ground);
}

/** Returns false if resuming would have to leave the peer off, and its device can only restart it. */
export function canFenceAsRequired(
  { canKeepPeerOff }: ResumeSettings,
  record: ResumeRecord,
  ground: ResumeGround,
): boolean {
  if (canKeepPeerOff || ground === 'same-boot' || ground === 'arbitrator') return true;
  return !recordOnResuming(record, ground).keepsPeerOff;
}

/** Returns the action with which to carry out a fencing operation that the scheduler has requested. */
export function scheduledFenceAction(
  state: ControllerState,
  { target, action }: { readonly target: NodeName; readonly action: FenceAction },
): FenceAction {
  const isAbsentPeer = target === state.resume.settings?.peer && !hasOtherMembers(state);
  return action === 'reboot' && isAbsentPeer && mustKeepPeerOff(resumeFacts(state))
    ? 'off'
    : action;
}

/**
 * A machine may resume before it has a network. When it gets one, its peer must have time to answer before it is
 * fenced. A fencing delay provides that, because it runs only while the devices respond.
 */
export function resumptionDelayMs({ resume: { resumedOn } }: ControllerState): number {
  return resumedOn === undefined || resumedOn === 'same-boot' ? 0 : ANSWER_MS;
}

export function onResumeFacts(
  state: ControllerState,
  { listing, agentKinds, answers }: ControllerInput & { kind: 'resume-facts' },
): void {
  Object.assign(state.resume, { listing, agentKinds, answers });
  if (listing !== undefined && hasOtherMembers(state))
    state.resume.wasPairListed = listing === 'listed';
}

/**
 * Returns true if this node is alone only in order to complete a cluster shutdown. It then begins no term and leaves its
 * peer on the arbitrator's list, so that either node can resume.
 */
export function isOnlyFinishingShutdown(state: ControllerState): boolean {
  const { resume, clusterShutdown, leavingSince, config } = state;
  if (clusterShutdown?.record.active.length !== 0 || leavingSince === undefined) return false;
  const canEitherResume =
    config.quorumDevice !== undefined &&
    resume.wasPairListed &&
    resume.settings?.isPowerFenced === true;
  return canEitherResume && !hasOtherMembers(state);
}

/** Returns what this node tells the arbitrator, or undefined if it never resumes. See `QdeviceStanding`. */
export function arbitratorStanding(
  state: ControllerState,
): 'blocked' | 'waiting' | 'active' | 'current' | undefined {
  const { resume, quorum } = state;
  if (resume.settings === undefined) return undefined;
  if (isOnlyFinishingShutdown(state)) return 'blocked';
  // A node that was quorate in its previous ring acts as soon as it has the vote in this one.
  if (!lastVoteCount(quorum).quorate)
    return resume.record === undefined || resume.record.isDismissed === true
      ? 'blocked'
      : 'waiting';
  return isInStoredTerm(state) && resume.isSameBoot && resume.file.isSettled ? 'current' : 'active';
}

function isInStoredTerm({ view, resume, store }: ControllerState): boolean {
  return view.kind === 'agreed' && view.authoritative && resume.record?.term === store.term;
}
