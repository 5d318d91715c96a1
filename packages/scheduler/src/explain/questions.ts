/** What an answer is made of: questions that can also be put to a decision that was only tried. */
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyResourcePart,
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
/** What a trial has taken away runs nowhere. */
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

/** Does the cluster care for it? */
export function isManagedQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    const left = resource && primitivesOf(resource).find(({ isManaged }) => !isManaged);
    const cause = left === undefined ? undefined : unmanagedCause(cluster, left);
    return { isOpen: left === undefined, causes: cause === undefined ? [] : [cause] };
  };
}

/** Is every stop done that it needs? */
export function isStoppableQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    const [stuck] = (resource ? primitivesOf(resource) : []).flatMap(
      (part) => partPlaceOf(part).stuck ?? [],
    );
    return stuck === undefined ? OPEN : closed(cluster, heldActionCauses(cluster, stuck));
  };
}

/** Does it, or any part of it, run? */
export function isRunningQuestion(id: string): ScheduleQuestion {
  return ({ cluster }) => {
    const resource = resourceCalled(cluster, id);
    if (resource === undefined) return GONE;
    if (placesOfResource(resource).length > 0) return OPEN;
    return closed(cluster, stoppedCauses(cluster, primitivesOf(resource)));
  };
}

/** Does that part run? Of a clone: does one more instance? Their numbers change from decision to decision. */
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

/** Open where it is there; otherwise `question` tells. */
function aboutPlace(id: string, name: string, question: PlaceQuestion): ScheduleQuestion {
  return ({ cluster }, further) => {
    const [resource, node] = [resourceCalled(cluster, id), nodeCalled(cluster, name)];
    if (resource === undefined || node === undefined) return GONE;
    if (placesOfResource(resource).includes(node.name)) return OPEN;
    return question({ cluster, resource, node }, further);
  };
}

/** Will it be on that node? */
export function isThereQuestion(id: string, name: string): ScheduleQuestion {
  return aboutPlace(id, name, ({ cluster, resource, node }) => {
    const { barriers } = nodeStandingOn(cluster, resource, node);
    return closed(cluster, barriers.length > 0 ? barriers : heldCauses(cluster, resource));
  });
}

/** May it be on that node, as far as nothing but preferences speaks against it? */
export function mayRunThereQuestion(id: string, name: string): ScheduleQuestion {
  return aboutPlace(id, name, ({ cluster, resource, node }, further) => {
    const { barriers } = nodeStandingOn(cluster, resource, node);
    if (barriers.length > 0) return closed(cluster, barriers);
    if (hasInstances(resource)) return closed(cluster, heldCauses(cluster, resource));
    // What would keep it from a node that it likes less was never asked for.
    const forced = further([{ kind: 'only-node', resource: resource.xmlId, node: node.name }]);
    if (forced === undefined) return OPEN;
    const { isOpen, causes } = isThereQuestion(id, name)(forced, further);
    // The ban of the other nodes has no id, and is not the operator's.
    return {
      isOpen,
      causes: causes.filter((each) => each.kind !== 'constraint' || each.id !== ''),
    };
  });
}

/** Is its score on that node as high as on `better`? */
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
    // The weakest first: what is not needed is left out in that order.
    const sorted = gaps.filter(({ gap }) => gap > 0).sort((a, b) => a.gap - b.gap);
    return { isOpen: false, causes: sorted.map(({ cause }) => cause) };
  });
}

/** May the instance on that node be promoted, as far as nothing but a higher score speaks against it? */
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
  // Its own promotion is held up, or that of the one that was chosen instead.
  const parts = primitivesOf(clone);
  const own = parts.filter(({ assigned }) => assigned?.node.name === standing.node);
  const held = [...own, ...parts]
    .flatMap((part) =>
      part.nextRole === 'Promoted' ? (newestActionOf(part, 'promote') ?? []) : [],
    )
    .find(({ isRunnable }) => !isRunnable);
  if (held !== undefined) return heldActionCauses(cluster, held);
  if (own.some(({ nextRole }) => nextRole === 'Promoted')) {
    return [
      ruleCause('it was chosen for promotion, but the promotion is not part of this transition'),
    ];
  }
  return cluster.options.isQuorate ? [] : [noQuorumCause(cluster)];
}

/** Does the node take resources? */
export function isAvailableQuestion(name: string): ScheduleQuestion {
  return ({ cluster }) => {
    const node = nodeCalled(cluster, name);
    if (node === undefined) return GONE;
    const cause = nodeStateCause(cluster, node);
    return cause === undefined ? OPEN : closed(cluster, [cause]);
  };
}

const OF_NUMBER: ReadonlySet<string> = new Set(['clone-max', 'clone-node-max']);

/** Of the first part that says why; of one that is too many only where there is no other. */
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

/** Where a cause is that something else runs nowhere: also why that is so. */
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

/** Why it does not run, or no instance of it is promoted. */
function missingCauses(cluster: Cluster, resource: ClusterResource): readonly DecisionCause[] {
  if (placesOfResource(resource).length === 0) {
    return stoppedCauses(cluster, primitivesOf(resource));
  }
  const [best] = [...roleStandingsOf(cluster, resource)].sort((a, b) => b.score - a.score);
  if (best === undefined || best.isPromoted) return [];
  return unpromotedCauses(cluster, resource, best).map((cause) => causeOnNode(cause, best.node));
}
