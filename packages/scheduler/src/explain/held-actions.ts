/** Explains why an action is blocked by tracing its recorded blockers back to the root cause. */
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import type { ActionCause, ScheduledAction } from '../work/action.ts';
import { newestActionOf } from '../work/find.ts';
import { orderConstraintsBetween } from '../work/order-constraints.ts';
import { FIRST_BLOCKS_THEN, MIN_RUNNABLE, relationsBefore } from '../work/relation.ts';
import { causeOnNode, type DecisionCause, distinctCauses, linkedCauses, stating } from './cause.ts';
import { colocationIdOf } from './colocation-causes.ts';
import { noQuorumCause, unreachableCause } from './node-causes.ts';
import { unmanagedCause } from './option-causes.ts';
import { partPlaceOf } from './place.ts';
import { explainScoreCause } from './score-causes.ts';
import { commonBarriers } from './standing.ts';

type Search = {
  readonly cluster: Cluster;
  /** The resource being explained. Messages refer to this resource as "it". */
  readonly subject: ClusterResource | undefined;
  readonly seen: Set<ScheduledAction>;
};

export function heldActionCauses(
  cluster: Cluster,
  held: ScheduledAction,
): readonly DecisionCause[] {
  const { resource } = held;
  const subject = resource === undefined ? undefined : topAncestorOf(resource);
  const causes = distinctCauses(causesOf({ cluster, subject, seen: new Set() }, held));
  // The same constraint recurs for each pair of clone instances, so report it only once.
  return causes.filter(
    ({ isLink, id }, index) =>
      isLink !== true ||
      causes.findIndex((each) => each.isLink === true && each.id === id) === index,
  );
}

function causesOf(search: Search, action: ScheduledAction): readonly DecisionCause[] {
  if (search.seen.has(action)) return [];
  search.seen.add(action);
  const further = blockersOf(action).flatMap((first) =>
    orderCauses(search, first, action).reduceRight(
      (roots, link) => linkedCauses(link, roots),
      causesOf(search, first),
    ),
  );
  return further.length > 0 ? further : ownCauses(search, action);
}

export function blockersOf(action: ScheduledAction): readonly ScheduledAction[] {
  const found = new Set<ScheduledAction>();
  for (const { first, flags } of relationsBefore(action)) {
    if ((flags & (FIRST_BLOCKS_THEN | MIN_RUNNABLE)) !== 0 && !first.isRunnable) found.add(first);
  }
  const cause = action.rare?.blockCause;
  if (isAction(cause)) found.add(cause);
  return [...found];
}

function isAction(cause: ActionCause | undefined): cause is ScheduledAction {
  return typeof cause === 'object' && 'task' in cause;
}

/** Returns the constraints that order `then` after `first`. */
function orderCauses(
  { subject }: Search,
  first: ScheduledAction,
  then: ScheduledAction,
): readonly DecisionCause[] {
  const { resource } = then;
  if (resource === undefined) return [];
  const behind = first.resource ?? relationsBefore(first)[0]?.first.resource;
  const name = topAncestorOf(resource) === subject ? undefined : resource.id;
  return orderConstraintsBetween({ first, then }).map((id) => ({
    kind: 'constraint',
    id,
    ...stating({ kind: 'order', id, resource: name, task: then.task, first: behind?.id }),
    remedy: undefined,
    removals: [{ kind: 'constraint', id }],
    ...(behind === undefined ? {} : { behind: behind.id }),
  }));
}

/** Returns the causes for an action that is not blocked by another action. */
function ownCauses(search: Search, action: ScheduledAction): readonly DecisionCause[] {
  const { cluster } = search;
  const { resource, rare } = action;
  const cause = rare?.blockCause;
  if (cause === undefined || resource === undefined || isAction(cause)) return [];
  const node = action.node ?? resource.assigned?.node;
  if (typeof cause === 'string') {
    return OWN[cause]?.({ ...search, action, resource, node }).filter(isKnown) ?? [];
  }
  if (node === undefined) return [];
  if (cause.kind === 'operation') {
    return [causeOnNode(explainScoreCause({ cluster, resource, node }, cause), node.name)];
  }
  const id = colocationIdOf(cluster, cause);
  const { primary, isExplicit } = cause;
  const stated = stating({
    kind: 'colocation',
    primary: primary.id,
    placement: { kind: 'blocked' },
    ...(isExplicit && { constraint: id }),
  });
  const removals = isExplicit ? { removals: [{ kind: 'constraint', id } as const] } : {};
  const further = startsOf(primary).flatMap((start) => causesOf(search, start));
  return linkedCauses(
    { kind: 'constraint', id, ...stated, remedy: undefined, ...removals, behind: primary.id },
    further,
  );
}

type Asked = Search & {
  readonly action: ScheduledAction;
  readonly resource: ClusterResource;
  readonly node: ClusterNode | undefined;
};

type Found = readonly (DecisionCause | undefined)[];

function isKnown(cause: DecisionCause | undefined): cause is DecisionCause {
  return cause !== undefined;
}

const OWN: Readonly<Record<string, (asked: Asked) => Found>> = {
  'no-quorum': ({ cluster }) => [noQuorumCause(cluster)],
  'node-state': ({ cluster, node }) =>
    node === undefined ? [] : [unreachableCause(cluster, node)],
  'no-node': ({ cluster, resource }) => commonBarriers(cluster, resource),
  unmanaged: ({ cluster, resource }) => {
    const cause = unmanagedCause(cluster, resource);
    if (cause === undefined) return [];
    return [
      {
        ...cause,
        ...stating({ kind: 'unmanaged', resource: resource.id, because: cause.statement }),
        unmanaged: resource.id,
      },
    ];
  },
  parts: (asked) => startsOf(asked.resource).flatMap((start) => causesOf(asked, start)),
  'next-role': (asked) => startsOf(asked.resource).flatMap((start) => causesOf(asked, start)),
};

/** Returns the newest start action of each primitive, if that action is unrunnable. */
function startsOf(resource: ClusterResource): readonly ScheduledAction[] {
  return primitivesOf(resource).flatMap((part) => {
    const start = newestActionOf(part, 'start');
    return start === undefined || start.isRunnable ? [] : [start];
  });
}

/**
 * Returns the causes that block the start of a primitive. The result is empty if the primitive has no eligible node.
 */
export function heldPartCauses(cluster: Cluster, part: ClusterResource): readonly DecisionCause[] {
  const { held } = partPlaceOf(part);
  const start = held ?? newestActionOf(part, 'start');
  const isHeld = held !== undefined || isAction(start?.rare?.blockCause);
  return start !== undefined && isHeld ? heldActionCauses(cluster, start) : [];
}

/** Returns the reasons why a primitive does not run on any node. */
export function stoppedPartCauses(
  cluster: Cluster,
  part: ClusterResource,
): readonly DecisionCause[] {
  const held = heldPartCauses(cluster, part);
  return held.length > 0 ? held : commonBarriers(cluster, part);
}
