/**
 * Describes a resource's standing on each node: its score, the terms of that score, and the causes that exclude the
 * node.
 */
import type { NodeName } from '@holdfast/base';
import {
  type AllowedNode,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
  nodesWithoutPromotion,
} from '@holdfast/status';
import { instancesOrContainers } from '../assign/matching.ts';
import { causeOnNode, type DecisionCause, distinctCauses } from './cause.ts';
import { missingEntryCauses, nodeStateCause, quorumCause } from './node-causes.ts';
import { propertyCause } from './option-causes.ts';
import { explainScoreCause, instanceLimitCause } from './score-causes.ts';
import { type ExplainedTerm, explainedTerms, isAllowedByConstraint, sumOf } from './score-terms.ts';

const INFINITE = 1_000_000;

export type NodeStanding = {
  readonly node: NodeName;
  /** Whether the resource or one of its instances is assigned to the node. */
  readonly isAssigned: boolean;
  /** The node's score, or undefined if the node is not a candidate. */
  readonly score: number | undefined;
  /** Terms that add up to the score. */
  readonly terms: readonly ExplainedTerm[];
  /** Causes that are each sufficient to exclude the node. */
  readonly barriers: readonly DecisionCause[];
  /** Whether the node is excluded by a negative total score rather than by a ban. */
  readonly isBelowZero: boolean;
  /** Causes that favor another node, if this node is not excluded. */
  readonly weakerBy: readonly DecisionCause[];
  /** The score that the node would have without the barriers. */
  readonly wish: number;
};

export function nodeStandingsOf(
  cluster: Cluster,
  resource: ClusterResource,
): readonly NodeStanding[] {
  return cluster.nodes
    .filter((node) => !node.isInBundle)
    .map((node) => nodeStandingOn(cluster, resource, node));
}

/** Returns the resource whose scores determine the placement. For a group, this is its first member. */
function decidingPart(resource: ClusterResource): ClusterResource {
  const [first] = resource.children;
  return resource.variant === 'group' && first !== undefined ? first : resource;
}

/** Returns the allowed-node entry that determined the placement. */
export function nodeEntryOf(subject: ClusterResource, node: ClusterNode): AllowedNode | undefined {
  const { placedBy, allowed } = decidingPart(subject);
  return (placedBy ?? allowed).get(node.id);
}

export function nodeStandingOn(
  cluster: Cluster,
  subject: ClusterResource,
  node: ClusterNode,
): NodeStanding {
  const resource = decidingPart(subject);
  const entry = nodeEntryOf(subject, node);
  const isAssigned = isAssignedTo(subject, node);
  const terms = explainedTerms({ cluster, resource, node }, entry?.terms);
  const barriers = terms.filter(({ amount }) => amount <= -INFINITE).map(({ cause }) => cause);
  const state = nodeStateCause(cluster, node);
  if (state !== undefined) barriers.unshift(state);
  const quorum = quorumCause(cluster, subject);
  if (quorum !== undefined) barriers.push(quorum);
  const isLeftOut = !cluster.options.isSymmetric && !isAllowedByConstraint(entry?.terms);
  if (entry === undefined || isLeftOut)
    barriers.push(...missingEntryCauses(cluster, node, resource));
  const { refusal } = resource;
  if (refusal !== undefined) barriers.push(explainScoreCause({ cluster, resource, node }, refusal));
  if (cluster.options.stopsAll) barriers.push(stopsAllCause());
  if (barriers.length === 0 && !isAssigned)
    barriers.push(...instanceBarriers(cluster, resource, node));
  const against = barriers.length > 0 || isAssigned ? [] : causesAgainst(terms);
  barriers.push(...against);
  return {
    node: node.name,
    isAssigned,
    score: entry?.score,
    terms,
    barriers: isAssigned ? [] : distinctCauses(barriers),
    isBelowZero: against.length > 0,
    weakerBy: [],
    wish: sumOf(terms.filter(({ amount }) => amount > -INFINITE)),
  };
}

/** Returns the causes of the negative terms if the total score is negative. */
function causesAgainst(terms: readonly ExplainedTerm[]): readonly DecisionCause[] {
  if (sumOf(terms) >= 0) return [];
  return terms.filter(({ amount }) => amount < 0).map(({ cause }) => cause);
}

function isAssignedTo(resource: ClusterResource, node: ClusterNode): boolean {
  return everyResourcePart([resource]).some(({ assigned }) => assigned?.node === node);
}

function stopsAllCause(): DecisionCause {
  return propertyCause('stop-all-resources', 'true', { hasRemedy: true });
}

export function hasInstances({ variant }: ClusterResource): boolean {
  return variant === 'clone' || variant === 'bundle';
}

/**
 * Explains why a node has no instance although the clone is allowed there: either an unassigned instance is banned
 * from the node, or all instances are placed elsewhere.
 */
function instanceBarriers(
  cluster: Cluster,
  collective: ClusterResource,
  node: ClusterNode,
): readonly DecisionCause[] {
  if (!hasInstances(collective)) return [];
  const left = instancesOrContainers(collective).find(
    (each) => !each.isRemoved && cluster.nodes.every((other) => !isAssignedTo(each, other)),
  );
  if (left === undefined) return [instanceLimitCause(cluster, collective, 'clone-max')];
  const resource = decidingPart(left);
  const terms = explainedTerms({ cluster, resource, node }, resource.allowed.get(node.id)?.terms);
  const bans = terms.filter(({ amount }) => amount <= -INFINITE).map(({ cause }) => cause);
  const { refusal } = resource;
  return refusal === undefined
    ? bans
    : [...bans, explainScoreCause({ cluster, resource, node }, refusal)];
}

/**
 * Returns the barriers of the node with the fewest barriers. A node with an outdated copy of the data, or with a
 * barrier that the user cannot change, is chosen only as a last resort.
 */
export function commonBarriers(
  cluster: Cluster,
  resource: ClusterResource,
): readonly DecisionCause[] {
  const weightOf = (causes: readonly DecisionCause[]): number => {
    if (causes.some(({ kind }) => kind === 'rule')) return 2;
    // The placement of another instance or of a colocation's primary does not explain why the resource is stopped.
    return Number(causes.some(({ id, isOfPlacement }) => id === 'clone-node-max' || isOfPlacement));
  };
  const outdated = nodesWithoutPromotion(cluster, resource).map(({ name }) => name);
  const [easiest] = nodeStandingsOf(cluster, resource)
    .filter(({ barriers }) => barriers.length > 0)
    .map(({ node, barriers }) => ({
      causes: barriers.map((cause) => causeOnNode(cause, node)),
      weight: weightOf(barriers) + (outdated.includes(node) ? 0.5 : 0),
    }))
    .sort((a, b) => a.weight - b.weight || a.causes.length - b.causes.length);
  return easiest?.causes ?? [];
}
