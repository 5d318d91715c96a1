/**
 * Explains a finished fencing operation: why it was requested, which member executed it, and which attempts failed
 * before it.
 */
import type { FenceRecord } from '@holdfast/ipc';
import { fencedFailureText } from '../resource-notices.ts';
import { returnWays } from './absent-node.ts';
import { type Answer, namesText, timeText, wayOut } from './explanation.ts';
import { type ClusterFacts, powerCutsOf } from './facts.ts';
import { localLinkFault } from './links.ts';

export function explainPastFence(facts: ClusterFacts, fence: FenceRecord): Answer {
  const { target, state, startedAtMs, endedAtMs } = fence;
  const sinceMs = endedAtMs ?? startedAtMs;
  const failed = failuresBefore(powerCutsOf(facts, target), fence);
  const ended = `${describeFenceEnd(fence)} at ${timeText(sinceMs, facts.now)}`;
  const notes = [describeExecution(fence), ...describeEarlierTries(failed)];
  const answer = { reason: `because ${causeText(causeOf(fence, failed))}`, sinceMs };
  if (facts.cluster.ring.members.includes(target)) {
    const drill = wayOut({ first: 'repair the device', command: `crm fence drill ${target}` });
    return {
      ...answer,
      state: `${ended}; the node is now a cluster member`,
      notes,
      ways: state === 'failed' ? [drill] : [],
    };
  }
  return {
    ...answer,
    state: `${ended}; the node is now offline`,
    notes: notes.concat(localLinkFault(facts, [target])?.reason ?? []),
    ways: returnWays(facts, target),
  };
}

/**
 * Returns the reason for fencing. A manual confirmation has no reason of its own, so the reason recorded for the last
 * failed attempt is used.
 */
function causeOf(fence: FenceRecord, failed: readonly FenceRecord[]): string | undefined {
  return (
    fencedFailureText(fence) ??
    fenceReasonOf(fence) ??
    fenceReasonOf(failed.at(-1)) ??
    (fence.isConfirmedByHand === true ? 'it was absent' : undefined)
  );
}

function describeEarlierTries(failed: readonly FenceRecord[]): readonly string[] {
  const count = failed.length === 1 ? '1 attempt' : `${failed.length} attempts`;
  return failed.slice(-1).map(({ detail }) => `${count} failed earlier: ${detail}`);
}

function describeFenceEnd(fence: FenceRecord): string {
  const { target, state, action } = fence;
  if (fence.isConfirmedByHand === true) return `${target} was confirmed off`;
  const ends = {
    done: `${target} was fenced (${action})`,
    failed: `fencing of ${target} failed`,
    withdrawn: `fencing of ${target} was withdrawn`,
    pending: `fencing of ${target} started`,
  };
  return ends[state];
}

function describeExecution(fence: FenceRecord): string {
  const { origin, devices, detail, tried } = fence;
  if (fence.isConfirmedByHand === true) return `not confirmed by a fence device: ${detail}`;
  const device = devices.length === 0 ? '' : ` using ${namesText(devices)}`;
  const after = tried.length === 0 ? '' : `, after ${namesText(tried)} failed`;
  return `by ${origin}${device}${after}: ${detail}`;
}

/**
 * Maximum gap between a failed attempt and the next one. Attempts that are further apart are attributed to separate
 * node losses.
 */
const RETRY_GAP_MS = 60 * 60_000;

export function failuresBefore(
  fences: readonly FenceRecord[],
  fence: FenceRecord,
): readonly FenceRecord[] {
  const failed: FenceRecord[] = [];
  let next = fence;
  for (const each of fences.slice(0, fences.indexOf(fence)).reverse()) {
    if (each.state !== 'failed' || next.startedAtMs - (each.endedAtMs ?? 0) > RETRY_GAP_MS) break;
    failed.unshift(each);
    next = each;
  }
  return failed;
}

/**
 * Returns the recorded reason. The reason recorded for an operator's request has no grammatical subject, so one is
 * added.
 */
export function fenceReasonOf(fence: FenceRecord | undefined): string | undefined {
  if (fence?.reason === undefined) return undefined;
  return fence.isRequested === true ? `fencing was ${fence.reason}` : fence.reason;
}

/** Converts the scheduler's fencing reason into a clause that follows "because". */
export function causeText(cause: string | undefined): string {
  if (cause === undefined) return 'of an unrecorded condition';
  return CAUSES[cause] ?? cause;
}

const CAUSES: Readonly<Record<string, string>> = {
  'peer is no longer part of the cluster': 'it stopped responding',
  'peer has not been seen by the cluster': 'it has not joined since the cluster started',
};
