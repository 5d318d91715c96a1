/** Manages the allowed-node tables (A4.0). */
import { MINUS_INFINITY } from '@holdfast/base';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type {
  AllowedNode,
  AllowedNodes,
  ClusterResource,
  ScoreCause,
  ScoreTerm,
} from '../model/resource.ts';

const LIMIT = 1_000_000;

/** Adds two scores. -INFINITY overrides any other score, and INFINITY overrides any finite score (A0.5). */
export function addRawScores(a: number, b: number): number {
  if (a <= -LIMIT || b <= -LIMIT) return -LIMIT;
  if (a >= LIMIT || b >= LIMIT) return LIMIT;
  return Math.min(LIMIT, Math.max(-LIMIT, a + b));
}

/** Creates an allowed-node entry. Pass `cause` if the score is not the node's own. */
export function newAllowedNode(
  node: ClusterNode,
  score: number = node.score,
  cause: ScoreCause = 'node',
): AllowedNode {
  const terms = node.isExplained ? { cause, amount: score, score, earlier: undefined } : undefined;
  return { node, score, count: 0, mode: node.discovery, terms };
}

export function addAllowedScore(entry: AllowedNode, amount: number, cause: ScoreCause): void {
  if (amount !== 0) changeScore(entry, addRawScores(entry.score, amount), amount, cause);
}

/** Sets the score regardless of its previous value. */
export function setAllowedScore(entry: AllowedNode, score: number, cause: ScoreCause): void {
  changeScore(entry, score, score, cause);
}

/** Records a change from `before` to `after` for a score that is accumulated as a plain number. */
export function recordScoreChange(
  entry: Pick<AllowedNode, 'terms'>,
  { before, after }: { readonly before: number; readonly after: number },
  cause: ScoreCause,
): void {
  if (entry.terms === undefined) return;
  const amount = Math.abs(after) >= LIMIT ? after : after - before;
  const changed: { terms: ScoreTerm | undefined } = entry;
  changed.terms = { cause, amount, score: after, earlier: entry.terms };
}

function changeScore(entry: AllowedNode, score: number, amount: number, cause: ScoreCause): void {
  const changed: { score: number; terms: ScoreTerm | undefined } = entry;
  changed.score = score;
  if (entry.terms === undefined) return;
  changed.terms = { cause, amount, score, earlier: entry.terms };
}

export function copyStatusAllowedNode(entry: AllowedNode): AllowedNode {
  return { ...entry };
}

export function copyStatusAllowedNodes(table: AllowedNodes): AllowedNodes {
  const copy: AllowedNodes = new Map();
  for (const [id, entry] of table) copy.set(id, { ...entry });
  return copy;
}

/** Adds a score on a node, first to all children and then to the resource itself (A4.0.3). */
export function addNodeScore(
  resource: ClusterResource,
  node: ClusterNode,
  score: number,
  cause: ScoreCause,
): void {
  for (const child of resource.children) addNodeScore(child, node, score, cause);
  let entry = resource.allowed.get(node.id);
  if (entry === undefined) {
    entry = newAllowedNode(node);
    resource.allowed.set(node.id, entry);
  }
  addAllowedScore(entry, score, cause);
}

export function addScoreEverywhere(
  { nodes }: Cluster,
  resource: ClusterResource,
  score: number,
  cause: ScoreCause,
): void {
  for (const node of nodes) addNodeScore(resource, node, score, cause);
}

/** Replaces the resource's table with one that bans all nodes. */
export function forbidEverywhere(
  { nodes }: Cluster,
  resource: ClusterResource,
  cause: ScoreCause,
): void {
  resource.allowed = new Map(
    nodes.map((node) => [node.id, newAllowedNode(node, MINUS_INFINITY, cause)]),
  );
}

/** Initializes the allowed nodes of a newly read resource (A4.0.2). */
export function initAllowedNodes(cluster: Cluster, resource: ClusterResource): void {
  const { isSymmetric } = cluster.options;
  if (!isSymmetric && !isImpliedConnection(resource)) return;
  for (const child of resource.children) initAllowedNodes(cluster, child);
  if (resource.isExclusive) return;
  for (const node of cluster.nodes) {
    const isLeftOut = isSymmetric && node.discovery === 'never';
    if (isLeftOut || resource.allowed.has(node.id)) continue;
    resource.allowed.set(node.id, newAllowedNode(node));
  }
}

function isImpliedConnection({ isInternal, agent, meta }: ClusterResource): boolean {
  return isInternal && agent?.type === 'remote' && meta.has('container');
}
