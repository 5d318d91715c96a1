/** Estimates the outage after a hang and after a power loss. */
import { levelDischargeMs, powerQueryKindOf, switchingDevicesOf } from '@holdfast/fencing';
import type { NodeReadiness } from '@holdfast/ipc';
import { type Cluster, eligibleBorrowers, hotStandbys } from '@holdfast/status';
import type { FenceQuestion } from './fence-devices.ts';
import type { FencingOutcome } from './fencing.ts';
import type { FencingShortcuts } from './model.ts';

/** An arbitrator revokes the vote of a silent node after this many heartbeat intervals. */
const ARBITRATOR_INTERVALS = 1.5;
/** The time to notice that a node is silent and to query its devices. */
const SILENCE_MS = 400;
/** The time to confirm an outlet that is already off. */
const CONFIRM_MS = 100;

/** The time to add a borrowed address and to announce it. */
const BORROW_MS = 100;

/** Returns undefined unless all moves are those of addresses that their new node borrows before any fencing. */
export function estimateLoans(
  cluster: Cluster,
  moves: NodeReadiness['moves'],
): NodeReadiness['estimate'] | undefined {
  const standbys = hotStandbys(cluster);
  const limitsMs = moves.flatMap(({ resource, to }) => {
    const standby = standbys.find(({ addresses }) =>
      addresses.some(({ xmlId }) => xmlId === resource),
    );
    const borrowers = standby === undefined ? [] : eligibleBorrowers(cluster, standby);
    return borrowers.some(({ name }) => name === to) ? (standby?.limitMs ?? []) : [];
  });
  if (limitsMs.length < moves.length) return undefined;
  // A hung node may still respond to ARP, so that only the check shows its failure.
  const detectMs = SILENCE_MS + Math.max(0, ...limitsMs);
  return {
    ...{ totalMs: detectMs + BORROW_MS, detectMs, fenceMs: 0, startMs: BORROW_MS },
    powerLossMs: SILENCE_MS + BORROW_MS,
  };
}

export function estimateOutage(
  question: FenceQuestion,
  fencing: { readonly hang: FencingOutcome; readonly powerLoss: FencingOutcome | undefined },
  startMs: number,
): NodeReadiness['estimate'] {
  const { hang, powerLoss } = fencing;
  const shortcuts = question.shortcuts?.find(({ node }) => node === question.target.name);
  const detectMs = detectionMs(question, question.detectMs);
  const fenceMs =
    (shortcuts?.isDelayWaived === true ? 0 : delayMs(question, hang)) +
    hang.failingMs +
    hang.switchMs;
  const powerLossMs =
    powerLoss === undefined
      ? null
      : powerLossFencedMs(question, powerLoss, shortcuts?.power) + startMs;
  return { totalMs: detectMs + fenceMs + startMs, detectMs, fenceMs, startMs, powerLossMs };
}

function powerLossFencedMs(
  question: FenceQuestion,
  outcome: FencingOutcome,
  evidence: FencingShortcuts['power'] = 'unavailable',
): number {
  const { level, failingMs, switchMs } = outcome;
  // The evidence may come from a BMC, which a power loss silences.
  const isQueried = switchingDevicesOf(level).every((each) => powerQueryKindOf(each) !== undefined);
  if (evidence === 'unavailable' || !isQueried)
    return (
      detectionMs(question, question.detectMs) + delayMs(question, outcome) + failingMs + switchMs
    );
  return (
    detectionMs(question, evidence === 'verified' ? SILENCE_MS : question.detectMs) +
    CONFIRM_MS +
    levelDischargeMs(level)
  );
}

function delayMs({ facts }: FenceQuestion, outcome: FencingOutcome): number {
  return facts.arbitrator?.skipsDelays === true ? 0 : outcome.delayMs;
}

function detectionMs({ facts }: FenceQuestion, ringMs: number): number {
  const voteMs = ARBITRATOR_INTERVALS * (facts.arbitrator?.heartbeatMs ?? 0);
  // Only half of the nodes need the arbitrator's vote for quorum.
  const needsVote = 2 * (facts.members.length - 1) <= facts.configuredNodes;
  return Math.max(ringMs, needsVote ? voteMs : 0);
}
