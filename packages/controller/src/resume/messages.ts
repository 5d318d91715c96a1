/** Explains why a node resumes, or what it is waiting for. */
import { formatDuration, type Instant, milliseconds } from '@holdfast/base';
import { type ControllerState, hasOtherMembers, localNodeName } from '../state.ts';
import { resumeFacts } from './facts.ts';
import {
  mustKeepPeerOff,
  outlastsReboot,
  resumeGround,
  type ResumeGround,
  resumeHold,
  type ResumeHold,
} from './rules.ts';
import { resumePolicyOf, whyPolicyDoesNotApply } from './settings.ts';

const GROUNDS: Readonly<Record<ResumeGround, string>> = {
  'same-boot': 'it has not been fenced since it last had quorum',
  arbitrator: 'the arbitrator lists it in the last quorate partition',
  'ran-last': 'it was the last node running',
  timeout: 'resume-policy is always',
};

const HOLDS: Readonly<Record<ResumeHold, (peer: string) => string>> = {
  'peer-answers': (peer) =>
    `the daemon on ${peer} is running but has not joined; if this lasts, compare corosync.conf and the key on both nodes`,
  maintenance: (peer) =>
    `${peer} is in maintenance and fencing would cut its power; start the cluster on ${peer}, or check that it runs no resources and run crm fence confirm ${peer}`,
  precedence: (peer) => `${peer} may be resuming too, and they would fence each other`,
};

function peerName({ resume }: ControllerState): string {
  return resume.settings?.peer ?? 'its peer';
}

export function waitText(state: ControllerState, ground: ResumeGround, inMs: number): string {
  const time = formatDuration(milliseconds(Math.max(0, Math.ceil(inMs / 1000) * 1000)));
  return `${localNodeName(state)} will resume without ${peerName(state)} in ${time}, because ${GROUNDS[ground]}`;
}

export function resumedText(state: ControllerState, ground: ResumeGround): string {
  const peer = peerName(state);
  const risk =
    ground === 'ran-last' ? `; its data is stale if ${peer} was forced to start in between` : '';
  return `${localNodeName(state)} has resumed without ${peer}, because ${GROUNDS[ground]}${risk}`;
}

export function heldOfferWarning(state: ControllerState): string {
  const self = localNodeName(state);
  return `${self} cannot admit ${peerName(state)} or recover resources, because it cannot delete the record that it ran last (${state.resume.file.failure?.text ?? ''}); repair its disk or reboot it`;
}

/** Says whether and when a node of a pair that is waiting for its peer will resume, or returns null if it is not one. */
export function describeResumeWait(state: ControllerState, now: Instant): string | null {
  const { resume, quorum, config } = state;
  if (quorum.kind !== 'inquorate' || config.names.size !== 2 || hasOtherMembers(state)) return null;
  if (resume.wait !== undefined) {
    const { ground, phase, until } = resume.wait;
    return waitText(state, ground, phase === 'waiting' ? until - now : 0);
  }
  return obstacleText(state);
}

export function obstacleText(state: ControllerState): string {
  return `${localNodeName(state)} cannot resume alone, because ${obstacle(state)}`;
}

function obstacle(state: ControllerState): string {
  const { resume, quorum, config } = state;
  const peer = peerName(state);
  if (resumePolicyOf(state) === 'never') return 'resume-policy is never';
  const why = whyPolicyDoesNotApply(state);
  if (why !== undefined) return why;
  if (state.leavingSince !== undefined) return 'it is shutting down';
  if (resume.record?.isDismissed === true)
    return `the corosync.conf on ${peer} does not list this machine's address; if this machine was replaced or removed, run crm cluster stop and crm cluster disable on it`;
  if (config.quorumDevice !== undefined && resume.listing === undefined)
    return "it is waiting for the arbitrator's vote";
  if (quorum.kind === 'inquorate' && quorum.count.isOnlyWaiting !== true)
    return 'it has too few votes';
  return obstacleInRules(state, peer);
}

function obstacleInRules(state: ControllerState, peer: string): string {
  const facts = resumeFacts(state);
  const hold = resumeHold(facts);
  if (resumeGround(facts) !== undefined)
    return hold === undefined
      ? `${peer} would have to stay off, and its fence device can only restart it`
      : HOLDS[hold](peer);
  return facts.listing === 'excluded'
    ? `the arbitrator has voted for ${peer} since this node last ran`
    : `${peer} may have run later and have newer data`;
}

export function resumeWarnings(state: ControllerState, now: Instant): readonly string[] {
  const { resume, quorum } = state;
  if (resume.heldOffer !== undefined && resume.file.failure !== undefined)
    return [heldOfferWarning(state)];
  if (resume.settings === undefined || hasOtherMembers(state)) return [];
  const wait = describeResumeWait(state, now);
  if (wait !== null) return [wait];
  return quorum.kind === 'quorate' ? lastNodeWarnings(state) : [];
}

function lastNodeWarnings(state: ControllerState): readonly string[] {
  const { record, resumedOn, listing } = state.resume;
  const peer = peerName(state);
  const warnings = resumedOn === undefined ? [] : [resumedText(state, resumedOn)];
  if (record?.isLast !== true) return warnings;
  const facts = resumeFacts(state);
  if (facts.isPeerProtected)
    warnings.push(`this node would not resume after a reboot while ${peer} is in maintenance`);
  if (mustKeepPeerOff(facts) && !(facts.isPeerProtected && facts.isPeerConfirmed))
    warnings.push(
      `fencing leaves ${peer} switched off; once it can reach this node, run crm fence on ${peer}`,
    );
  if (listing === 'unstored')
    warnings.push(
      `the arbitrator cannot store that ${peer} is out of date; repair its disk before you restart it`,
    );
  if (!outlastsReboot(record) && listing !== 'listed')
    warnings.push(
      `this node would not resume after a reboot until ${peer} has joined and stored resume-policy`,
    );
  return warnings;
}
