/** The queries from which explanations are built. Each can be evaluated against the real decision or a trial. */
import type { NodeName } from '@holdfast/base';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
  nodesWithoutPromotion,
  primitivesOf,
} from '@holdfast/status';
import { newestActionOf } from '../work/find.ts';
import { causeOnNode, type DecisionCause, linkedCauses, ruleCause } from './cause.ts';
import { heldActionCauses, heldPartCauses, stoppedPartCauses } from './held-actions.ts';
import { nodeStateCause, noQuorumCause } from './node-causes.ts';
import { metaCause, unmanagedCause } from './option-causes.ts';
import { partPlaceOf, placesOfResource } from './place.ts';
import {
  causesAgainstPromotion,
  isOutscored,
  type RoleStanding,
  roleStandingsOf,
} from './roles.ts';
import { hasInstances, nodeStandingOn } from './standing.ts';
import type { ScheduleFinding, ScheduleQuestion } from './sufficient-causes.ts';

const OPEN = { isOpen: true, causes: [] } as const;
/** Result for a resource or node that does not exist in the trial. */
const GONE = { isOpen: false, causes: [] } as const;

export function resourceCalled(cluster: Cluster, id: string): ClusterResource | undefined {
  return everyResourcePart(cluster.resources).find((each) => each.id === id);
}

export function nodeCalled({ nodeByName }: Cluster, name: string): ClusterNode | undefined {
  return nodeByName.get(name.toLowerCase());
}

function closed(cluster: Cluster, causes: readonly DecisionCause[]): ScheduleFinding {
  return { isOpen: false, causes: withRootCauses(cluster, causes) };
}

/** Tests whether the resource is managed. */
export function isManagedQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    const left = resource && primitivesOf(resource).find(({ isManaged }) => !isManaged);
    const cause = left === undefined ? undefined : unmanagedCause(cluster, left);
    return { isOpen: left === undefined, causes: cause === undefined ? [] : [cause] };
  };
}

/** Tests whether all required stops of the resource will run. */
export function isStoppableQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    const [stuck] = (resource ? primitivesOf(resource) : []).flatMap(
      (part) => partPlaceOf(part).stuck ?? [],
    );
    return stuck === undefined ? OPEN : closed(cluster, heldActionCauses(cluster, stuck));
  };
}

/** Tests whether any part of the resource will run. */
export function isRunningQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    if (resource === undefined) return GONE;
    if (placesOfResource(resource).length > 0) return OPEN;
    return closed(cluster, stoppedCauses(cluster, primitivesOf(resource)));
  };
}

/** Tests whether the resource will run on a node whose copy of the data may be promoted. */
export function isServingQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    if (resource === undefined) return GONE;
    const outdated = nodesWithoutPromotion(cluster, resource).map(({ name }) => name);
    const isUseless = (node: NodeName): boolean => outdated.includes(node);
    return placesOfResource(resource).every(isUseless) ? GONE : OPEN;
  };
}

/**
 * Tests whether the given part will run. For a clone, tests whether one more instance will run, because instance
 * numbers change between decisions.
 */
export function isPartRunningQuestion(before: Cluster, part: ClusterResource): ScheduleQuestion {
  const twins = (cluster: Cluster): readonly ClusterResource[] =>
    everyResourcePart(cluster.resources).filter(({ xmlId }) => xmlId === part.xmlId);
  const count = twins(before).flatMap(placesOfResource).length;
  return ({ cluster }) => {
    const parts = twins(cluster);
    if (parts.flatMap(placesOfResource).length > count) return OPEN;
    const stopped = parts.filter((each) => placesOfResource(each).length === 0);
    return closed(cluster, stoppedCauses(cluster, cluster === before ? [part] : stopped));
  };
}

type PlaceQuestion = (
  asked: { readonly cluster: Cluster; resource: ClusterResource; node: ClusterNode },
  further: Parameters<ScheduleQuestion>[1],
) => ScheduleFinding;

/** Builds a query that succeeds if the resource will run on the node, and otherwise delegates to `question`. */
function aboutPlace(id: string, name: string, question: PlaceQuestion): ScheduleQuestion {
  return ({ cluster }, further) => {
    const [resource, node] = [resourceCalled(cluster, id), nodeCalled(cluster, name)];
    if (resource === undefined || node === undefined) return GONE;
    if (placesOfResource(resource).includes(node.name)) return OPEN;
    return question({ cluster, resource, node }, further);
  };
}

/** Tests whether the resource will run on the node. */
export function isThereQuestion(id: string, name: string): ScheduleQuestion {
  return aboutPlace(id, name, ({ cluster, resource, node }) => {
    const { barriers } = nodeStandingOn(cluster, resource, node);
    return closed(cluster, barriers.length > 0 ? barriers : heldCauses(cluster, resource));
  });
}

/** Tests whether the resource is allowed to run on the node, ignoring mere preferences. */
export function mayRunThereQuestion(id: string, name: string): ScheduleQuestion {
  return aboutPlace(id, name, ({ cluster, resource, node }, further) => {
    const { barriers } = nodeStandingOn(cluster, resource, node);
    if (barriers.length > 0) return closed(cluster, barriers);
    if (hasInstances(resource)) return closed(cluster, heldCauses(cluster, resource));
    // The scheduler does not check for obstacles on a less preferred node, so force the resource onto that node.
    const forced = further([{ kind: 'only-node', resource: resource.xmlId, node: node.name }]);
    if (forced === undefined) return OPEN;
    const { isOpen, causes } = isThereQuestion(id, name)(forced, further);
    // Omit the ban that the trial itself placed on the other nodes. That ban has no ID and was not configured by the
    // user.
    return {
      isOpen,
      causes: causes.filter((each) => each.kind !== 'constraint' || each.id !== ''),
    };
  });
}

/** Tests whether the resource's score on the node is at least as high as on `better`. */
export function isAsGoodQuestion(id: string, name: string, better: string): ScheduleQuestion {
  return aboutPlace(id, name, ({ cluster, resource, node }) => {
    const own = nodeStandingOn(cluster, resource, node);
    const other = nodeStandingOn(cluster, resource, nodeCalled(cluster, better) ?? node);
    if (own.score === undefined) return { isOpen: false, causes: own.barriers };
    if (own.score >= (other.score ?? -Infinity)) return OPEN;
    const gaps = [...other.terms, ...own.terms].map(({ cause }, index) => {
      const amountIn = ({ terms }: typeof own): number =>
        terms.find((each) => each.cause.text === cause.text)?.amount ?? 0;
      const told = index < other.terms.length ? causeOnNode(cause, better) : cause;
      const isPerNode = told.text !== cause.text || cause.kind === 'attribute';
      const [more, less] = [amountIn(other), amountIn(own)];
      if (!isPerNode) return { cause: told, gap: more - less };
      return { cause: told, gap: index < other.terms.length ? more : -less };
    });
    // Sort the weakest causes first, because unnecessary causes are dropped in this order.
    const sorted = gaps.filter(({ gap }) => gap > 0).sort((a, b) => a.gap - b.gap);
    return { isOpen: false, causes: sorted.map(({ cause }) => cause) };
  });
}

/** Tests whether the instance on the node is eligible for promotion, ignoring higher scores on other nodes. */
export function mayBePromotedQuestion(id: string, name: string): ScheduleQuestion {
  return ({ cluster }) => {
    const clone = resourceCalled(cluster, id);
    const roles = clone === undefined ? [] : roleStandingsOf(cluster, clone);
    const own = roles.find(({ node }) => node === name);
    if (clone === undefined || own === undefined) return GONE;
    if (own.isPromoted || isOutscored(own, roles)) return OPEN;
    return closed(cluster, unpromotedCauses(cluster, clone, own));
  };
}

function unpromotedCauses(
  cluster: Cluster,
  clone: ClusterResource,
  standing: RoleStanding,
): readonly DecisionCause[] {
  if (standing.score < 0) return causesAgainstPromotion(standing);
  if (clone.promotedMax === 0) {
    return [metaCause(cluster, clone, { name: 'promoted-max', usual: '0', value: '1' })];
  }
  // Look for a blocked promotion of this instance, or of the instance that was chosen instead.
  const parts = primitivesOf(clone);
  const own = parts.filter(({ assigned }) => assigned?.node.name === standing.node);
  const held = [...own, ...parts]
    .flatMap((part) =>
      part.nextRole === 'Promoted' ? (newestActionOf(part, 'promote') ?? []) : [],
    )
    .find(({ isRunnable }) => !isRunnable);
  if (held !== undefined) return heldActionCauses(cluster, held);
  if (own.some(({ nextRole }) => nextRole === 'Promoted')) {
    return [ruleCause('promotion-postponed')];
  }
  return cluster.options.isQuorate ? [] : [noQuorumCause(cluster)];
}

/** Tests whether the node can run resources. */
export function isAvailableQuestion(name: string): ScheduleQuestion {
  return ({ cluster }) => {
    const node = nodeCalled(cluster, name);
    if (node === undefined) return GONE;
    const cause = nodeStateCause(cluster, node);
    return cause === undefined ? OPEN : closed(cluster, [cause]);
  };
}

const OF_NUMBER: ReadonlySet<string> = new Set(['clone-max', 'clone-node-max']);

/**
 * Returns the causes of the first part that has any. A part that exceeds an instance limit is chosen only if no other
 * part has causes.
 */
function stoppedCauses(
  cluster: Cluster,
  parts: readonly ClusterResource[],
): readonly DecisionCause[] {
  let first: readonly DecisionCause[] = [];
  for (const part of parts) {
    const causes = stoppedPartCauses(cluster, part);
    if (causes.length > 0 && !causes.some(({ id }) => OF_NUMBER.has(id))) return causes;
    if (first.length === 0) first = causes;
  }
  return first;
}

function heldCauses(cluster: Cluster, resource: ClusterResource): readonly DecisionCause[] {
  for (const part of primitivesOf(resource)) {
    const causes = part.isRemoved ? [] : heldPartCauses(cluster, part);
    if (causes.length > 0) return causes;
  }
  return [];
}

/** Extends each cause that refers to another stopped resource with the reasons why that resource is stopped. */
function withRootCauses(
  cluster: Cluster,
  causes: readonly DecisionCause[],
  seen: Set<string> = new Set(),
): readonly DecisionCause[] {
  return causes.flatMap((cause) => {
    const { behind, isLink } = cause;
    if (behind === undefined || isLink === true || seen.has(behind)) return [cause];
    seen.add(behind);
    const resource = resourceCalled(cluster, behind);
    const found = resource === undefined ? [] : missingCauses(cluster, resource);
    return linkedCauses(cause, withRootCauses(cluster, found, seen));
  });
}

/** Returns the reasons why the resource does not run or has no promoted instance. */
function missingCauses(cluster: Cluster, resource: ClusterResource): readonly DecisionCause[] {
  if (placesOfResource(resource).length === 0) {
    return stoppedCauses(cluster, primitivesOf(resource));
  }
  const [best] = [...roleStandingsOf(cluster, resource)].sort((a, b) => b.score - a.score);
  if (best === undefined || best.isPromoted) return [];
  return unpromotedCauses(cluster, resource, best).map((cause) => causeOnNode(cause, best.node));
}
