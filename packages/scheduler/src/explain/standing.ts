/** How a resource stands on each node: the score with what it is made of, and what keeps it away. */
import type { NodeName } from '@holdfast/base';
import {
  type AllowedNode,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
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
  /** It, or an instance of it, is to be there. */
  readonly isAssigned: boolean;
  /** Undefined: the node is not in question at all. */
  readonly score: number | undefined;
  /** They add up to the score. */
  readonly terms: readonly ExplainedTerm[];
  /** Each of them alone keeps the resource away. */
  readonly barriers: readonly DecisionCause[];
  /** Nothing bans it there; more speaks against the node than for it. */
  readonly isBelowZero: boolean;
  /** What makes another node better, where nothing keeps it from this one. */
  readonly weakerBy: readonly DecisionCause[];
  /** The score without barriers. */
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

/** Whose scores decide: the members of a group follow the first. */
function decidingPart(resource: ClusterResource): ClusterResource {
  const [first] = resource.children;
  return resource.variant === 'group' && first !== undefined ? first : resource;
}

/** The entry that decided the place. */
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

/** What speaks against a node where that is more than what speaks for it. */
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

/** The clone may be there, and no instance is: what keeps one that is nowhere away, or there is none left. */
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

/** All that keeps it from the node with the least against it: one that nobody can change is the last choice. */
export function commonBarriers(
  cluster: Cluster,
  resource: ClusterResource,
): readonly DecisionCause[] {
  const weightOf = (causes: readonly DecisionCause[]): number => {
    if (causes.some(({ kind }) => kind === 'rule')) return 2;
    // Where another instance is, or what it must be with, is no reason why it is nowhere.
    return Number(causes.some(({ id, isOfPlacement }) => id === 'clone-node-max' || isOfPlacement));
  };
  const [easiest = []] = nodeStandingsOf(cluster, resource)
    .map(({ node, barriers }) => barriers.map((cause) => causeOnNode(cause, node)))
    .filter(({ length }) => length > 0)
    .sort((a, b) => weightOf(a) - weightOf(b) || a.length - b.length);
  return easiest;
}
