/** Which node's data may become the primary's, and which is the best for it. */
import type { PostgresReport } from './report.ts';
import { isNewerWalPosition, type WalPosition } from './wal.ts';

/**
 * Kept in the cluster's configuration, for each node. `complete`: every commit that a client was told of is
 * there; without synchronous replication, all but the newest. `outdated`: others went on without it. Nothing: it
 * never had a database, or none was ever promoted.
 */
export type PostgresDataState = 'complete' | 'outdated';

export type PostgresDataStates = ReadonlyMap<string, PostgresDataState>;

export function isPromotablePostgresNode(node: string, states: PostgresDataStates): boolean {
  const own = states.get(node);
  if (own !== undefined) return own === 'complete';
  return ![...states.values()].includes('complete');
}

/** What each instance tells the others, in an attribute that ends with its node. */
export type PostgresRole =
  | { readonly kind: 'primary'; readonly timeline: number }
  /** A standby tells its position only while it follows nobody. */
  | { readonly kind: 'standby'; readonly position: WalPosition | undefined }
  /** It has no database yet, or makes a new copy. */
  | { readonly kind: 'empty' };

/** `unclean`: absent and not confirmed off, so that it may yet be promoted. */
export type PostgresNodeState = 'member' | 'down' | 'unclean';

/** The cluster as one operation sees it. */
export type PostgresView = {
  readonly self: string;
  readonly nodes: ReadonlyMap<string, PostgresNodeState>;
  readonly states: PostgresDataStates;
  /** The recorded system identifier. */
  readonly system: string | undefined;
  readonly roles: ReadonlyMap<string, PostgresRole>;
  readonly reports: ReadonlyMap<string, PostgresReport>;
};

/** The node to follow; of two that both took the role, the one promoted last. */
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

export function hasPromotablePostgresServer(
  roles: ReadonlyMap<string, PostgresRole>,
  states: PostgresDataStates,
): boolean {
  return [...roles].some(
    ([node, { kind }]) => kind !== 'empty' && isPromotablePostgresNode(node, states),
  );
}

export const POSTGRES_PRIMARY_SCORE = 1000;
/** Another partition has had a primary too, and it was promoted later. */
const OLDER_PRIMARY_SCORE = 500;
const STANDBY_SCORE = 100;
const BEHIND_COSTS = 10;

export type PostgresCandidate = {
  readonly self: string;
  readonly role: PostgresRole;
  readonly others: ReadonlyMap<string, PostgresRole>;
  readonly states: PostgresDataStates;
};

/** Undefined: it must not be promoted. */
export function postgresPromotionScore(candidate: PostgresCandidate): number | undefined {
  const { self, role, others, states } = candidate;
  if (role.kind === 'empty') return undefined;
  if (!isPromotablePostgresNode(self, states)) return undefined;
  if (role.kind === 'primary') {
    const other = findPostgresPrimary(others, self);
    return other === undefined || other.timeline < role.timeline
      ? POSTGRES_PRIMARY_SCORE
      : OLDER_PRIMARY_SCORE;
  }
  const newer = newerPostgresStandbys(candidate).length;
  return Math.max(1, STANDBY_SCORE - newer * BEHIND_COSTS);
}

/** Standbys that could be promoted instead, and have more. */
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
