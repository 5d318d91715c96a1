/** Selects the stored decisions to delete, so that one recurring event does not displace all of the others. */
import { sha256 } from '@holdfast/base';
import type { DecisionRecord } from '@holdfast/ipc';

const COUNT_MAX = 500;
const BYTES_MAX = 32 * 1024 * 1024;
/** The number of decisions on one topic that are not considered repetitive. */
const REPEATS_KEPT = 10;
/** The newest decisions are kept without gaps. */
const RECENT_SHARE = 0.2;

export type StoredDecision = {
  readonly number: number;
  readonly bytes: number;
  readonly topic: string;
};

/** Decisions that have the same actions share a topic. */
export function decisionTopic({ summary }: Pick<DecisionRecord, 'summary'>): string {
  return sha256(summary.join('\n'));
}

/** `stored` is sorted oldest first. The newest decision is always kept. */
export function surplusDecisions(stored: readonly StoredDecision[]): readonly StoredDecision[] {
  const kept = [...stored];
  const surplus: StoredDecision[] = [];
  const isTooLarge = (): boolean => kept.reduce((sum, { bytes }) => sum + bytes, 0) > BYTES_MAX;
  while (kept.length > COUNT_MAX || (kept.length > 1 && isTooLarge()))
    surplus.push(...kept.splice(leastUsefulIndex(kept), 1));
  return surplus;
}

/** Returns the first repetition of the most frequent topic, which keeps the decision that began it, or else the oldest. */
function leastUsefulIndex(kept: readonly StoredDecision[]): number {
  const indexes = new Map<string, number[]>();
  for (const [index, { topic }] of kept.slice(0, kept.length * (1 - RECENT_SHARE)).entries()) {
    const same = indexes.get(topic) ?? [];
    same.push(index);
    indexes.set(topic, same);
  }
  const [most = []] = [...indexes.values()].sort((a, b) => b.length - a.length);
  return most.length > REPEATS_KEPT ? (most[1] ?? 0) : 0;
}
