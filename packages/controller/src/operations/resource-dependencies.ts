/**
 * Derives the dependencies between resources from the constraints.
 *
 * The vertices of the graph are the top-level resources, so the members of a group and the instances of a clone always
 * depend on one another. Scores, roles and actions are ignored. The graph may therefore contain a dependency that has
 * no effect, but it omits none.
 */
import {
  type Configuration,
  type Constraint,
  everyResource,
  type ResourceSet,
} from '@holdfast/cib';
import { isStateChangingOperation } from '@holdfast/executor';
import type { GraphAction } from '@holdfast/transition';
import { resourceBaseName } from './operation-history.ts';

type Edges = Map<string, string[]>;

export type ResourceDependencies = {
  /** The top-level resource of every configured resource. */
  readonly topLevel: ReadonlyMap<string, string>;
  /** Edges to the resources that a resource is ordered after or colocated with. */
  readonly prerequisites: Edges;
  /** The same edges in the opposite direction. */
  readonly dependents: Edges;
};

/** Every resource in the second list depends on every resource in the first. */
type Link = readonly [prerequisites: readonly string[], dependents: readonly string[]];

/** Returns the top-level resources that an ID in a constraint refers to. */
type Resolve = (id: string) => readonly string[];

const graphs = new WeakMap<Configuration, ResourceDependencies>();

/** Returns the dependencies that result from ordering and colocation constraints. */
export function resourceDependenciesOf(configuration: Configuration): ResourceDependencies {
  const graph = graphs.get(configuration) ?? graphOf(configuration);
  graphs.set(configuration, graph);
  return graph;
}

/** A resource that is no longer configured is its own top-level resource. */
export function topLevelResource({ topLevel }: ResourceDependencies, resource: string): string {
  const id = resourceBaseName(resource);
  return topLevel.get(id) ?? id;
}

/**
 * Returns true if the action is a probe that must wait for the operation, because the operation's resource has been
 * deleted. The probed resource may be the same service under a new name, and the probe would miss a start in progress.
 * A migration also starts the service on another node.
 */
export function mayProbeRenamed(
  configuration: Configuration,
  action: GraphAction,
  operation: { readonly node: string; readonly resource: string; readonly task: string },
): boolean {
  const isProbe =
    action.kind === 'resource' && action.task === 'monitor' && action.intervalMs === 0;
  return (
    isProbe &&
    (action.node === operation.node || operation.task === 'migrate_to') &&
    isStateChangingOperation(operation.task) &&
    !resourceDependenciesOf(configuration).topLevel.has(resourceBaseName(operation.resource))
  );
}

/**
 * Returns the resource's top-level resource with all its prerequisites and dependents. Two resources are not related
 * merely because they have a common prerequisite or a common dependent.
 */
export function relatedResources(
  graph: ResourceDependencies,
  resource: string,
): ReadonlySet<string> {
  const start = topLevelResource(graph, resource);
  return new Set([
    ...visitReachable(graph.prerequisites, start, new Set()),
    ...visitReachable(graph.dependents, start, new Set()),
  ]);
}

/** Returns the vertices that are reachable from `start` and not yet in `visited`, and adds them to that set. */
export function visitReachable(edges: Edges, start: string, visited: Set<string>): string[] {
  if (visited.has(start)) return [];
  visited.add(start);
  const found = [start];
  for (const vertex of found) {
    for (const next of edges.get(vertex) ?? []) {
      if (!visited.has(next)) found.push(next);
      visited.add(next);
    }
  }
  return found;
}

function graphOf({ resources, tags, constraints }: Configuration): ResourceDependencies {
  const topLevel = new Map<string, string>();
  const templateUsers: Edges = new Map();
  for (const top of resources) {
    for (const each of everyResource([top])) {
      topLevel.set(each.id, top.id);
      if (each.kind === 'primitive' && each.template !== undefined)
        addEdge(templateUsers, each.template, top.id);
    }
  }
  const resolve: Resolve = (id) =>
    (tags.get(id) ?? [id]).flatMap((each) => templateUsers.get(each) ?? topLevel.get(each) ?? []);
  const graph = { topLevel, prerequisites: new Map(), dependents: new Map() };
  for (const [index, link] of constraints.flatMap((each) => linksOf(each, resolve)).entries()) {
    // Each link gets its own vertex, so that the number of edges is linear in the size of the sets.
    const vertex = `link ${index}`;
    for (const id of link[0]) addDependency(graph, id, vertex);
    for (const id of link[1]) addDependency(graph, vertex, id);
  }
  return graph;
}

function linksOf(constraint: Constraint, resolve: Resolve): readonly Link[] {
  if (constraint.kind !== 'order' && constraint.kind !== 'colocation') return [];
  const { what } = constraint;
  if (what.kind === 'pair') {
    const [prerequisite, dependent] =
      'first' in what ? [what.first, what.then] : [what.primary, what.dependent];
    const link: Link = [resolve(prerequisite), resolve(dependent)];
    return isSerialized(constraint) ? [mutual(link.flat())] : [link];
  }
  const members = what.sets.map((set) => set.resources.flatMap(resolve));
  if (isSerialized(constraint)) return [mutual(members.flat())];
  const within = what.sets.flatMap((set) => linksWithin(set, constraint.kind, resolve));
  // In a colocation constraint, each set is placed with the set that follows it.
  return [...within, ...chain(constraint.kind === 'order' ? members : members.reverse())];
}

function linksWithin(
  set: ResourceSet,
  kind: 'order' | 'colocation',
  resolve: Resolve,
): readonly Link[] {
  const entries = set.resources.map(resolve);
  if (set.kind === 'Serialize') return [mutual(entries.flat())];
  if (!set.sequential) return [];
  // The direction in a colocation set depends on its score and its `ordering` attribute.
  if (kind === 'colocation') return [mutual(entries.flat())];
  return [...chain(entries), ...entries.filter(({ length }) => length > 1).map(mutual)];
}

function isSerialized(constraint: Constraint): boolean {
  return constraint.kind === 'order' && constraint.orderKind === 'Serialize';
}

/** Makes each list depend on the previous one. An unused template or an empty tag does not break the chain. */
function chain(lists: readonly (readonly string[])[]): readonly Link[] {
  const used = lists.filter(({ length }) => length > 0);
  return used.slice(1).map((list, index) => [used[index] ?? [], list]);
}

function mutual(ids: readonly string[]): Link {
  return [ids, ids];
}

function addDependency(graph: ResourceDependencies, prerequisite: string, dependent: string): void {
  addEdge(graph.prerequisites, dependent, prerequisite);
  addEdge(graph.dependents, prerequisite, dependent);
}

function addEdge(edges: Edges, from: string, to: string): void {
  const targets = edges.get(from);
  if (targets === undefined) edges.set(from, [to]);
  else targets.push(to);
}
