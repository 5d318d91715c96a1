/**
 * Decides which standbys are synchronous, that is, which standbys commits wait for.
 *
 * A standby is recorded as outdated before the first commit is acknowledged without it. It is recorded as complete
 * only after it has caught up and commits wait for it. Otherwise a standby that lacks acknowledged commits could be
 * promoted.
 */
import type { PostgresDataStates, PostgresNodeState } from '../election/election.ts';

export type PostgresStandby = {
  readonly node: string;
  readonly isStreaming: boolean;
  /** Whether the primary treats this standby as synchronous, so that commits wait for it. */
  readonly isSynchronous: boolean;
  /** Bytes of WAL that the standby has not yet flushed to disk. */
  readonly lagBytes: number;
};

export type SynchronousFacts = {
  readonly self: string;
  /** The standbys listed in `synchronous_standby_names`. */
  readonly required: readonly string[];
  readonly standbys: readonly PostgresStandby[];
  readonly states: PostgresDataStates;
  readonly nodes: ReadonlyMap<string, PostgresNodeState>;
  /** In strict mode: the standbys whose server is still running, so that their data cannot have been replaced. */
  readonly intact?: readonly string[];
};

export type SynchronousStep =
  /** Record `nodes` as outdated, and only then reduce the synchronous standbys to `required`. */
  | {
      readonly kind: 'go-on-without';
      readonly nodes: readonly string[];
      readonly required: readonly string[];
    }
  /** Make commits wait for the standbys in `required` from now on. */
  | { readonly kind: 'wait-for'; readonly required: readonly string[] }
  /** Commits already wait for `node`. Record it as complete as soon as it has all commits. */
  | { readonly kind: 'complete'; readonly node: string }
  /** Commits are blocked until the cluster has confirmed that `nodes` are down. */
  | { readonly kind: 'blocked'; readonly nodes: readonly string[] };

/**
 * Lag limit in bytes for making a standby synchronous. With more lag, commits would stall while the standby catches
 * up.
 */
const LAG_MAX = 16 * 1024 * 1024;

/** Returns the next step, or undefined if no change is needed. */
export function nextSynchronousStep(facts: SynchronousFacts): SynchronousStep | undefined {
  const { self, required, states, nodes } = facts;
  // After a split brain, the cluster keeps the data states recorded by one partition. This primary was in the other
  // partition, so it must not change them.
  if (states.get(self) !== 'complete') return undefined;
  const present = facts.standbys.filter(
    ({ node, isStreaming }) => isStreaming && nodes.get(node) === 'member',
  );
  const isPresent = (node: string): boolean => present.some((each) => each.node === node);
  const counted = [...states].filter(([, state]) => state === 'complete').map(([node]) => node);
  // An administrator may have marked a node as complete manually. If commits do not wait for that node, treat it as
  // lost so that other nodes do not trust the mark.
  const lost = [...new Set([...required.filter((node) => !isPresent(node)), ...counted])].filter(
    (node) => node !== self && !(required.includes(node) && isPresent(node)),
  );
  // In strict mode nothing is acknowledged without the last standbys, so they remain complete.
  const isKept = (node: string): boolean =>
    facts.intact?.includes(node) === true && required.includes(node) && counted.includes(node);
  if (present.length === 0 && lost.every(isKept)) return undefined;
  const unclean = lost.filter((node) => nodes.get(node) === 'unclean');
  const nowLost = lost.filter((node) => !unclean.includes(node));
  if (nowLost.length > 0) {
    const left = required.filter((node) => !nowLost.includes(node));
    return { kind: 'go-on-without', nodes: nowLost, required: left };
  }
  if (unclean.length > 0) return { kind: 'blocked', nodes: unclean };
  const caughtUp = present.filter(
    ({ node, lagBytes }) => !required.includes(node) && lagBytes < LAG_MAX,
  );
  if (caughtUp.length > 0)
    return { kind: 'wait-for', required: [...required, ...caughtUp.map(({ node }) => node)] };
  const fresh = present.find(
    ({ node, isSynchronous }) => isSynchronous && states.get(node) !== 'complete',
  );
  return fresh && { kind: 'complete', node: fresh.node };
}

/** A name that no node can have, so that commits wait indefinitely. */
const NO_STANDBY = '"holdfast: no standby"';

/**
 * Returns the value for `synchronous_standby_names`. Commits wait for all listed standbys, not just the first to
 * respond, because any of them may be promoted.
 */
export function synchronousStandbyNames(required: readonly string[], isStrict = false): string {
  if (required.length === 0) return isStrict ? NO_STANDBY : '';
  const names = required.map((node) => `"${node.replaceAll('"', '""')}"`);
  return `FIRST ${required.length} (${names.join(', ')})`;
}

/**
 * Returns undefined if the agent did not write this value. In that case, commits may be waiting for different servers
 * or for fewer of them.
 */
export function readSynchronousStandbyNames(
  text: string,
  isStrict = false,
): readonly string[] | undefined {
  if (text === synchronousStandbyNames([], isStrict)) return [];
  const quoted = [...text.matchAll(/"((?:[^"]|"")*)"/g)];
  const names = quoted.map(([, name = '']) => name.replaceAll('""', '"'));
  return synchronousStandbyNames(names, isStrict) === text ? names : undefined;
}
