/**
 * Reasons not to promote a standby while there is no primary.
 *
 * The record alone is not enough. A node that was powered off has an old copy of the record, which may still list that
 * node as complete and can even replace the newer copy when the nodes reconnect. A node that has not seen a primary
 * since boot therefore waits for a report from every node that may have continued without it, and a node's own mark
 * (`PostgresAlone`) overrides the record. The exception is a node that `resume-policy` lets resume alone.
 */
import type { NodeResumption } from '@holdfast/agent';
import { describeUnadoptedPostgres } from '../data/adoption.ts';
import { isPromotablePostgresNode, type PostgresView } from './election.ts';
import { isNewerWalPosition, type WalPosition } from '@holdfast/base/postgres-wal';

export type PostgresStanding = {
  readonly view: PostgresView;
  readonly system: string;
  /** The end of this server's WAL. */
  readonly position: WalPosition;
  /** The other nodes that may hold a database. */
  readonly peers: readonly string[];
  /** The last primary's commits waited for the complete standbys. */
  readonly isSynchronous: boolean;
  /** Since it booted, this node has seen a primary or been one. */
  readonly isCurrent: boolean;
  /** The instance has been stopped since then, so its data may have been replaced with an older copy. */
  readonly hasRestarted?: boolean;
  /** This standby was started by hand, and has not streamed since. */
  readonly isDetached?: boolean;
  /** This node gained quorum without seeing a peer, and has not been the primary since. */
  readonly hasStartedAlone: boolean;
  /** This asynchronous standby was disconnected from a running primary for longer than `max_lag_time`. */
  readonly isLagging: boolean;
  readonly isLossAccepted: boolean;
  /** Set if this node need not wait for its absent peer. */
  readonly resumption?: NodeResumption | undefined;
  /** `resume-policy` is `always`, so the record decides between copies that have diverged. */
  readonly prefersAvailability?: boolean;
};

export type PostgresObstacle =
  | { readonly kind: 'outdated' }
  /** This node's database differs from the recorded one. */
  | { readonly kind: 'other-database' }
  /** This node's database is freshly initialized, and the cluster has or had another one. */
  | { readonly kind: 'blank' }
  /** That node has a restored or upgraded copy, which an administrator must adopt or discard. */
  | { readonly kind: 'unadopted'; readonly node: string }
  | { readonly kind: 'lagging' }
  | { readonly kind: 'started-alone' }
  /** These nodes may have newer data, and are absent or have not published their position. */
  | { readonly kind: 'unheard'; readonly nodes: readonly string[] }
  | { readonly kind: 'behind'; readonly node: string }
  /** These nodes have data that cannot be compared with this node's data; an operator must choose between them. */
  | { readonly kind: 'conflict'; readonly nodes: readonly string[] };

type Comparison = 'unheard' | 'behind' | 'conflict' | undefined;

/** Returns undefined if the standby may be promoted. */
export function findPostgresObstacle(standing: PostgresStanding): PostgresObstacle | undefined {
  const own = findOwnPostgresObstacle(standing);
  if (own !== undefined || standing.isLossAccepted) return own;
  const { view, peers } = standing;
  const node = peers.find(
    (each) =>
      isPromotablePostgresNode(each, view.states) &&
      describeUnadoptedPostgres(view, each) !== undefined,
  );
  return node === undefined ? compareWithOthers(standing) : { kind: 'unadopted', node };
}

function compareWithOthers(standing: PostgresStanding): PostgresObstacle | undefined {
  const { view, peers } = standing;
  const isFirst = view.states.size === 0;
  const others = isFirst ? peers : [...view.states.keys()].filter((node) => node !== view.self);
  const isUnproven = standing.hasStartedAlone && standing.resumption === undefined;
  if (isUnproven && others.length > 0 && !isFirst) return { kind: 'started-alone' };
  const compare = isFirst ? compareAtFirstStart : compareWithRecordedNode;
  const having = (result: Comparison): readonly string[] =>
    others.filter(
      (node) => (compare(standing, node) ?? compareDetached(standing, node)) === result,
    );
  for (const kind of ['conflict', 'unheard'] as const) {
    const nodes = having(kind);
    if (nodes.length > 0) return { kind, nodes };
  }
  const [node] = having('behind');
  return node === undefined ? undefined : { kind: 'behind', node };
}

/** A primary that was also started by hand has committed alone without changing the record, so only its WAL counts. */
function compareDetached(standing: PostgresStanding, node: string): Comparison {
  const { view, isDetached, resumption } = standing;
  if (resumption === 'forced') return undefined;
  if (isDetached !== true || view.states.get(node) !== 'complete') return undefined;
  return publishedPosition(view, node) === undefined
    ? 'unheard'
    : compareWithComplete(standing, node);
}

/** The obstacles that apply even while a primary is running. */
export function findOwnPostgresObstacle(standing: PostgresStanding): PostgresObstacle | undefined {
  const { view, system, isLagging, isLossAccepted } = standing;
  if (!isLossAccepted && isBlankBesideDatabase(view, view.self, system)) return { kind: 'blank' };
  if (!isPromotablePostgresNode(view.self, view.states)) return { kind: 'outdated' };
  if (isLossAccepted) return undefined;
  if (isOtherDatabase(view, system)) return { kind: 'other-database' };
  return isLagging && standing.resumption !== 'forced' ? { kind: 'lagging' } : undefined;
}

/**
 * Returns true if one of the nodes could be promoted without an operator. The record may list a node as complete
 * although its database has since been replaced.
 */
export function hasPromotablePostgresServer(
  view: PostgresView,
  nodes: Iterable<string> = view.roles.keys(),
): boolean {
  return [...nodes].some((node) => {
    const { kind = 'empty' } = view.roles.get(node) ?? {};
    if (kind === 'empty' || !isPromotablePostgresNode(node, view.states)) return false;
    const system = view.reports.get(node)?.system;
    if (system === undefined || node === view.adopted) return true;
    return !isBlankBesideDatabase(view, node, system) && !isOtherDatabase(view, system);
  });
}

function isOtherDatabase(view: PostgresView, system: string): boolean {
  return view.system !== undefined && view.system !== system;
}

/** `system` is the identifier of the node's own database. */
function isBlankBesideDatabase(view: PostgresView, node: string, system: string): boolean {
  if (view.reports.get(node)?.origin !== 'blank') return false;
  if (view.system !== undefined) return view.system !== system;
  return [...view.reports.values()].some(
    (other) => (other.system ?? system) !== system && other.origin !== 'blank',
  );
}

/** An operator must choose between two databases, unless only the other one is freshly initialized. */
function compareDatabases({ self, reports }: PostgresView, node: string): Comparison {
  const isBlank = (each: string): boolean => reports.get(each)?.origin === 'blank';
  return isBlank(node) && !isBlank(self) ? undefined : 'conflict';
}

/** Before the first promotion, every node must report. Otherwise a small database could win by starting faster. */
function compareAtFirstStart(
  { view, system, position }: PostgresStanding,
  node: string,
): Comparison {
  const report = view.reports.get(node);
  if (report === undefined) return view.roles.get(node)?.kind === 'empty' ? undefined : 'unheard';
  if (report.system === undefined) return undefined;
  if (report.system !== system) return compareDatabases(view, node);
  const other = publishedPosition(view, node);
  if (other === undefined) return 'unheard';
  const isNewer = isNewerWalPosition(other, position);
  // Two clones of a machine may both have been primaries on the same timeline, and their WAL positions would not
  // reveal this.
  const wereBothPrimaries = [node, view.self].every((each) => view.reports.get(each)?.alone);
  if (wereBothPrimaries && (isNewer || isNewerWalPosition(position, other))) return 'conflict';
  return isNewer ? 'behind' : undefined;
}

function compareWithRecordedNode(standing: PostgresStanding, node: string): Comparison {
  const { view, isCurrent } = standing;
  const isComplete = view.states.get(node) === 'complete';
  if (view.nodes.get(node) !== 'member')
    return isComplete && !trustsRecord(standing) ? 'unheard' : undefined;
  // An older agent publishes only its role.
  if (!view.reports.has(node) && !view.roles.has(node)) return isCurrent ? undefined : 'unheard';
  const isUnchanged = isCurrent && standing.hasRestarted !== true;
  return compareWithMember({ ...standing, isCurrent: isUnchanged }, node, isComplete);
}

function trustsRecord({ view, isCurrent, resumption }: PostgresStanding): boolean {
  return isCurrent || resumption !== undefined || hasMajority(view);
}

function compareWithMember(
  standing: PostgresStanding,
  node: string,
  isComplete: boolean,
): Comparison {
  const { view } = standing;
  const { system } = view.reports.get(node) ?? standing;
  if (system === undefined || view.roles.get(node)?.kind === 'empty') return undefined;
  if (system !== standing.system)
    return isComplete && view.system === undefined ? 'conflict' : undefined;
  if (!isComplete) return compareWithOutdated(standing, node);
  // In this case, any additional WAL on the other node was never acknowledged to a client.
  const isCovered = standing.isSynchronous && standing.isCurrent && !isLeftBehindBy(view, node);
  return isCovered ? undefined : compareWithComplete(standing, node);
}

function compareWithComplete(
  { view, position, isCurrent }: PostgresStanding,
  node: string,
): Comparison {
  const other = publishedPosition(view, node);
  if (other !== undefined) return isNewerWalPosition(other, position) ? 'behind' : undefined;
  const checkpoint = view.reports.get(node)?.checkpoint;
  if (checkpoint !== undefined && !isNewerWalPosition(position, checkpoint)) return 'behind';
  return isLeftBehindBy(view, node) || (!isCurrent && view.roles.has(node)) ? 'unheard' : undefined;
}

/** Returns true if this node may lack commits, whatever the record says. */
export function isPostgresKnownBehind({ view, isDetached, isLagging }: PostgresStanding): boolean {
  const isLeftBehind = [...view.states].some(
    ([node, state]) => node !== view.self && state === 'complete' && isLeftBehindBy(view, node),
  );
  return (
    isDetached === true || isLagging || (isLeftBehind && view.states.get(view.self) === 'complete')
  );
}

function isLeftBehindBy({ reports, self }: PostgresView, node: string): boolean {
  return reports.get(node)?.alone?.covered.includes(self) === false;
}

/** An outdated node that was the primary on a later timeline must have been promoted by force or manually. */
function compareWithOutdated(
  { view, position, prefersAvailability }: PostgresStanding,
  node: string,
): Comparison {
  const timeline = view.reports.get(node)?.alone?.timeline ?? 0;
  return timeline > position.timeline && prefersAvailability !== true ? 'conflict' : undefined;
}

/** A majority stores every change to the record, so any majority includes a node with the latest version. */
function hasMajority({ nodes }: PostgresView): boolean {
  return [...nodes.values()].filter((state) => state === 'member').length > nodes.size / 2;
}

function publishedPosition({ roles }: PostgresView, node: string): WalPosition | undefined {
  const role = roles.get(node);
  return role?.kind === 'standby' ? role.position : undefined;
}
