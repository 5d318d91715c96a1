/** Stores the record, and keeps the peer from joining while the disk says that this node ran last. */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { ViewOffer } from '../commands.ts';
import { emitEffect, logEvent, multicastClusterCommand } from '../emit-effects.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import { type ControllerState, hasOtherMembers } from '../state.ts';
import { heldOfferWarning } from './messages.ts';
import { resetPrecedence } from './precedence.ts';
import type { ResumeRecord } from './rules.ts';

const RETRY_MS = milliseconds(5000);

/** Sends the offer for a new ring as soon as it is safe. No member has quorum in the ring until then. */
export function sendViewOffer(state: ControllerState, offer: ViewOffer): void {
  const { resume } = state;
  const isJoining = hasOtherMembers(state);
  if (isJoining && resume.record?.isLast === true)
    resume.record = { ...resume.record, isLast: false };
  if (isJoining) resetPrecedence(state);
  resume.heldOffer = isJoining && resume.file.mayClaimLast ? offer : undefined;
  if (resume.heldOffer === undefined) multicastClusterCommand(state, offer);
}

export function storeResumeRecord(state: ControllerState, now: Instant): void {
  const { file } = state.resume;
  const record = recordForDisk(state);
  const text = record === null ? null : JSON.stringify(record);
  if (text === file.text && now < (file.failure?.retryAt ?? Infinity)) return;
  file.text = text;
  file.revision += 1;
  file.isSettled = false;
  file.mayClaimLast ||= record?.isLast === true;
  file.failure &&= { ...file.failure, retryAt: undefined };
  emitEffect(state, { kind: 'persist-resume', record, revision: file.revision });
}

function recordForDisk(state: ControllerState): ResumeRecord | null {
  const { record, file } = state.resume;
  if (record === undefined) return null;
  const hasArbitrator = state.config.quorumDevice !== undefined;
  if (record.isLast) return record;
  // The claim is deleted instead of overwritten, because that also works on a full disk.
  return (hasArbitrator || record.isDismissed === true) && !file.mayClaimLast ? record : null;
}

export function onResumeRecordStored(
  state: ControllerState,
  { revision, failure }: ControllerInput & { kind: 'resume-stored' },
  now: Instant,
): void {
  const { resume } = state;
  const { file, heldOffer } = resume;
  if (revision !== file.revision) return;
  if (failure !== undefined) {
    const isNew = file.failure?.text !== failure;
    file.failure = { text: failure, retryAt: instantAfter(now, RETRY_MS) };
    if (isNew && heldOffer !== undefined) logEvent(state, 'error', 'disk', heldOfferWarning(state));
    return;
  }
  file.failure = undefined;
  file.isSettled = true;
  if (file.text !== null) return;
  file.mayClaimLast = false;
  if (heldOffer !== undefined) sendViewOffer(state, heldOffer);
}
