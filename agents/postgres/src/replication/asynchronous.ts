/**
 * Tracks replication lag under asynchronous replication, in which commits do not wait for any standby. The primary
 * records which standbys are within the lag limits, and only those may be promoted. Otherwise, promoting a standby
 * that has been disconnected for hours would lose hours of commits.
 */
import type { PostgresDataState, PostgresDataStates } from '../election/election.ts';
import type { WalSample } from '../memory.ts';
import type { SynchronousFacts } from './synchronous.ts';

export type PostgresLagFacts = Omit<SynchronousFacts, 'required'> & {
  readonly maxLagBytes: number;
  /** Standbys that may lack WAL that is older than `max_lag_time`. */
  readonly overdue: readonly string[];
};

/** Returns the data state changes to record, keyed by node. */
export function changedPostgresLagStates(facts: PostgresLagFacts): PostgresDataStates {
  const { self, standbys, states, nodes, maxLagBytes, overdue } = facts;
  // After a split brain, the cluster keeps the data states recorded by one partition. This primary was in the other
  // partition, so it must not change them.
  if (states.get(self) !== 'complete') return new Map();
  const changes = new Map<string, PostgresDataState>();
  const isMember = (node: string): boolean => nodes.get(node) === 'member';
  const streaming = standbys.filter(({ node, isStreaming }) => isStreaming && isMember(node));
  for (const node of new Set([...states.keys(), ...streaming.map((each) => each.node)])) {
    if (node === self) continue;
    const before = states.get(node);
    const lagBytes = streaming.find((each) => each.node === node)?.lagBytes ?? Infinity;
    // Apply hysteresis. Otherwise a standby whose lag fluctuates around the limit would cause a configuration change
    // each time it crosses the limit.
    const limit = before === 'complete' ? maxLagBytes : maxLagBytes / 2;
    const state = lagBytes <= limit && !overdue.includes(node) ? 'complete' : 'outdated';
    if (state !== before) changes.set(node, state);
  }
  return changes;
}

/** The number of samples that cover `max_lag_time`. */
const SAMPLES_MAX = 16;

/**
 * Returns the samples of the last `maxLagMs`, oldest first. A standby that has flushed the first one lacks no older
 * WAL, regardless of when it has connected. The previous sample is always kept, because a standby of a busy server
 * never has the current location.
 */
export function recentWalSamples(
  before: readonly WalSample[],
  current: WalSample,
  maxLagMs: number,
): readonly WalSample[] {
  const ageOf = ([, at]: WalSample): number => current[1] - at;
  const last = before.at(-1);
  const kept = before.filter((each) => each === last || ageOf(each) <= maxLagMs);
  return last !== undefined && ageOf(last) < maxLagMs / SAMPLES_MAX ? kept : [...kept, current];
}
