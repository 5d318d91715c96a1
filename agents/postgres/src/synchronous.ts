/**
 * Which standbys the commits wait for. A standby that commits do not wait for is on record as outdated before
 * the first of them is acknowledged without it, and as complete only after it has caught up and they wait.
 */
import type { PostgresDataStates, PostgresNodeState } from './election.ts';

export type PostgresStandby = {
  readonly node: string;
  readonly isStreaming: boolean;
  /** The server counts it among those that commits wait for. */
  readonly isSynchronous: boolean;
  /** What it has not yet written to its disk. */
  readonly lagBytes: number;
};

export type SynchronousFacts = {
  readonly self: string;
  /** Those in `synchronous_standby_names`. */
  readonly required: readonly string[];
  readonly standbys: readonly PostgresStandby[];
  readonly states: PostgresDataStates;
  readonly nodes: ReadonlyMap<string, PostgresNodeState>;
};

export type SynchronousStep =
  /** Put on record that these miss commits, and only then wait for no others than `required`. */
  | {
      readonly kind: 'go-on-without';
      readonly nodes: readonly string[];
      readonly required: readonly string[];
    }
  /** Commits are to wait for these from now on. */
  | { readonly kind: 'wait-for'; readonly required: readonly string[] }
  /** Commits wait for it: put on record that it has them all, as soon as that is so. */
  | { readonly kind: 'complete'; readonly node: string }
  /** Commits wait until the cluster has proven that these are down. */
  | { readonly kind: 'blocked'; readonly nodes: readonly string[] };

/** Commits would have to wait for a standby that is further behind. */
const LAG_MAX = 16 * 1024 * 1024;

/** Undefined: all is as it should be. */
export function nextSynchronousStep(facts: SynchronousFacts): SynchronousStep | undefined {
  const { self, required, states, nodes } = facts;
  // After a split the cluster goes by the record of one side, and this primary was on the other.
  if (states.get(self) !== 'complete') return undefined;
  const present = facts.standbys.filter(
    ({ node, isStreaming }) => isStreaming && nodes.get(node) === 'member',
  );
  const isPresent = (node: string): boolean => present.some((each) => each.node === node);
  const counted = [...states].filter(([, state]) => state === 'complete').map(([node]) => node);
  // Somebody may have put a node on record by hand: nobody else may believe it.
  const lost = [...new Set([...required.filter((node) => !isPresent(node)), ...counted])].filter(
    (node) => node !== self && !(required.includes(node) && isPresent(node)),
  );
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

/** All of them, not the first that answers: any may be promoted. */
export function synchronousStandbyNames(required: readonly string[]): string {
  if (required.length === 0) return '';
  const names = required.map((node) => `"${node.replaceAll('"', '""')}"`);
  return `FIRST ${required.length} (${names.join(', ')})`;
}

/** Returns undefined if the agent did not write this value: commits may then wait for other servers, or fewer. */
export function readSynchronousStandbyNames(text: string): readonly string[] | undefined {
  const quoted = [...text.matchAll(/"((?:[^"]|"")*)"/g)];
  const names = quoted.map(([, name = '']) => name.replaceAll('""', '"'));
  return synchronousStandbyNames(names) === text ? names : undefined;
}
