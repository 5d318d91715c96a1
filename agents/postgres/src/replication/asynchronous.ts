/**
 * Tracks replication lag under asynchronous replication, in which commits do not wait for any standby. The primary
 * records which standbys are within the lag limits, and only those may be promoted. Otherwise, promoting a standby
 * that has been disconnected for hours would lose hours of commits.
 */
import type { PostgresDataState, PostgresDataStates } from '../election/election.ts';
import type { SynchronousFacts } from './synchronous.ts';

export type PostgresLagFacts = Omit<SynchronousFacts, 'required'> & {
  readonly maxLagBytes: number;
  /** Standbys that have left WAL unconfirmed for longer than `max_lag_time`. */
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

/** Maps each standby to a WAL location (in decimal) and the time by which the primary had reached it. */
export type UnconfirmedWal = Readonly<Record<string, readonly [string, number]>>;

/**
 * Keeps a standby's entry until the standby has flushed the WAL location in that entry. Entries therefore do not age
 * while the database is idle.
 */
export function trackUnconfirmedWal(
  before: UnconfirmedWal,
  standbys: readonly { readonly node: string; readonly flushed: bigint }[],
  [location, now]: readonly [bigint, number],
): UnconfirmedWal {
  return Object.fromEntries(
    standbys.flatMap(({ node, flushed }) => {
      const entry = Object.hasOwn(before, node) ? before[node] : undefined;
      if (entry !== undefined && flushed < BigInt(entry[0])) return [[node, entry] as const];
      return flushed < location ? [[node, [String(location), now]] as const] : [];
    }),
  );
}
