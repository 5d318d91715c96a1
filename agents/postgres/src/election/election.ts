/** Determines which nodes are eligible for promotion, and which of them has the best data. */
import type { NodeState } from '@holdfast/agent';
import type { PostgresReport } from './report.ts';
import { isNewerWalPosition, type WalPosition } from '@holdfast/base/postgres-wal';

/**
 * The state of a node's data, stored per node in the cluster configuration.
 *
 * - `complete`: the node has every acknowledged commit (with asynchronous replication, all but the most recent ones).
 * - `outdated`: the other nodes continued without this node.
 * - No value: the node has never had a database, or no node has ever been promoted.
 */
export type PostgresDataState = 'complete' | 'outdated';

export type PostgresDataStates = ReadonlyMap<string, PostgresDataState>;

export function isPromotablePostgresNode(node: string, states: PostgresDataStates): boolean {
  const own = states.get(node);
  if (own !== undefined) return own === 'complete';
  return ![...states.values()].includes('complete');
}

/** The role that each instance publishes to the others in a transient node attribute. */
export type PostgresRole =
  | { readonly kind: 'primary'; readonly timeline: number }
  /** A standby publishes its WAL position only while it is not following a primary. */
  | { readonly kind: 'standby'; readonly position: WalPosition | undefined }
  /** The instance has no database yet, or is taking a new copy. */
  | { readonly kind: 'empty' };

export function postgresRoleAttribute({ resource }: { readonly resource: string }): string {
  return `postgres-${resource}`;
}

export type PostgresNodeState = NodeState;

/** The cluster as one operation sees it. */
export type PostgresView = {
  readonly self: string;
  readonly nodes: ReadonlyMap<string, PostgresNodeState>;
  readonly states: PostgresDataStates;
  /** The recorded system identifier. */
  readonly system: string | undefined;
  /** The node whose database an administrator has chosen, until that node is promoted. */
  readonly adopted?: string | undefined;
  /** The ID of an adoption on another node, until this node has a complete copy of that database. */
  readonly replacement?: string | undefined;
  /** `states` lists this node as complete because of `resume-policy=always`, but the stored record does not. */
  readonly isOverridden?: boolean | undefined;
  readonly roles: ReadonlyMap<string, PostgresRole>;
  readonly reports: ReadonlyMap<string, PostgresReport>;
};

/**
 * Returns the primary to follow, or undefined if no other node is a primary. If there are two, returns the one that
 * was promoted last.
 */
export function findPostgresPrimary(
  roles: ReadonlyMap<string, PostgresRole>,
  self: string,
): { readonly node: string; readonly timeline: number } | undefined {
  let found: { readonly node: string; readonly timeline: number } | undefined;
  for (const [node, role] of roles) {
    if (role.kind !== 'primary' || node === self) continue;
    if (found === undefined || role.timeline > found.timeline)
      found = { node, timeline: role.timeline };
  }
  return found;
}

/**
 * If a dependent resource is banned from the primary's node, the scheduler reduces that node's score to 1, and then adds
 * the stickiness of the other dependents. The standby must outscore that sum, so all scores have this base.
 */
const BASE_SCORE = 100_000;
export const POSTGRES_PRIMARY_SCORE = BASE_SCORE + 1000;
/** Score of a primary if another partition also has a primary that was promoted later. */
const OLDER_PRIMARY_SCORE = 500;
const STANDBY_SCORE = 100;
const BEHIND_COSTS = 10;

export type PostgresCandidate = {
  readonly self: string;
  readonly role: PostgresRole;
  readonly others: ReadonlyMap<string, PostgresRole>;
  readonly states: PostgresDataStates;
};

/** Returns the candidate's promotion score, or undefined if it must not be promoted. */
export function postgresPromotionScore(candidate: PostgresCandidate): number | undefined {
  const { self, role, others, states } = candidate;
  if (role.kind === 'empty') return undefined;
  if (!isPromotablePostgresNode(self, states)) return undefined;
  if (role.kind === 'primary') {
    const other = findPostgresPrimary(others, self);
    return other === undefined || other.timeline < role.timeline
      ? POSTGRES_PRIMARY_SCORE
      : BASE_SCORE + OLDER_PRIMARY_SCORE;
  }
  const newer = newerPostgresStandbys(candidate).length;
  return BASE_SCORE + Math.max(1, STANDBY_SCORE - newer * BEHIND_COSTS);
}

/** Returns the other promotable standbys whose WAL position is ahead of the candidate's. */
export function newerPostgresStandbys({
  self,
  role,
  others,
  states,
}: PostgresCandidate): readonly string[] {
  const own = role.kind === 'standby' ? role.position : undefined;
  if (own === undefined) return [];
  return [...others].flatMap(([node, other]) => {
    if (node === self || other.kind !== 'standby') return [];
    if (!isPromotablePostgresNode(node, states)) return [];
    return other.position !== undefined && isNewerWalPosition(other.position, own) ? [node] : [];
  });
}
