/** Narrows the status to what concerns one node or one resource (`crm_mon --node`, `--resource`). */
import {
  type Cluster,
  type ClusterResource,
  everyResourcePart,
  isResourceActive,
  primitivesOf,
} from '@holdfast/status';
import type { CrmMonFacts } from './facts.ts';

/** Each is a name, a tag, or `*` for all. An unknown name selects nothing. */
export type CrmMonSelection = { readonly node: string; readonly resource: string };

type Filter = {
  readonly hasNode: (name: string) => boolean;
  /** Returns true if the resource, or a resource that contains it, is selected. */
  readonly hasResource: (resource: ClusterResource) => boolean;
};

export function narrowCrmMonFacts(
  facts: CrmMonFacts,
  selection: CrmMonSelection,
  isByNode: boolean,
): CrmMonFacts {
  if (selection.node === '*' && selection.resource === '*') return facts;
  const { cluster: whole, live } = facts;
  const filter = filterOf(whole, selection);
  const { hasNode, hasResource } = filter;
  const selected = everyResourcePart(whole.resources).filter(hasResource);
  const names = new Set(selected.flatMap(({ id, xmlId }) => [id, xmlId]));
  const hasName = (name: string): boolean => selection.resource === '*' || names.has(name);
  const states = whole.cib.status.nodes
    .filter(({ name }) => hasNode(name))
    .map((state) => ({ ...state, history: state.history.filter((h) => hasName(h.resource)) }));
  const cluster: Cluster = {
    ...whole,
    cib: { ...whole.cib, status: { ...whole.cib.status, nodes: states } },
    nodes: whole.nodes
      .filter(({ name }) => hasNode(name))
      .map((node) => (isByNode ? { ...node, running: node.running.filter(hasResource) } : node)),
    resources: whole.resources.flatMap((resource) => narrowResource(resource, filter)),
    failures: whole.failures.filter(({ node, entry: { operationKey, task, intervalMs } }) => {
      return hasNode(node.name) && hasName(operationKey.slice(0, -`_${task}_${intervalMs}`.length));
    }),
  };
  const fences = live?.fences.filter(({ target }) => hasNode(target)) ?? [];
  return { ...facts, cluster, whole, isSelected: hasResource, live: live && { ...live, fences } };
}

function filterOf({ cib, nodes }: Cluster, { node, resource }: CrmMonSelection): Filter {
  const withTagged = (name: string): readonly string[] => [
    name,
    ...(cib.configuration.tags.get(name) ?? []),
  ];
  const nodeNames = withTagged(node).map((name, at) =>
    // A tag refers to a node by its ID.
    (at === 0 ? name : (nodes.find(({ id }) => id === name)?.name ?? '')).toLowerCase(),
  );
  const ids = new Set(withTagged(resource));
  const hasResource = ({ id, xmlId, parent }: ClusterResource): boolean =>
    resource === '*' ||
    ids.has(id) ||
    ids.has(xmlId) ||
    (parent !== undefined && hasResource(parent));
  return { hasNode: (name) => node === '*' || nodeNames.includes(name.toLowerCase()), hasResource };
}

/** Returns the selected part of a resource, or nothing. An inactive resource concerns every node. */
function narrowResource(resource: ClusterResource, filter: Filter): readonly ClusterResource[] {
  const { hasNode, hasResource } = filter;
  const isElsewhere =
    isResourceActive(resource) &&
    !primitivesOf(resource).some(({ active }) => active.some(({ name }) => hasNode(name)));
  if (isElsewhere || !everyResourcePart([resource]).some(hasResource)) return [];
  if (resource.variant === 'primitive') return [resource];
  const isShown = (part: ClusterResource | undefined): boolean =>
    part !== undefined && narrowResource(part, filter).length > 0;
  const narrowed = {
    ...resource,
    children: resource.children.flatMap((child) => narrowResource(child, filter)),
    replicas: resource.replicas.filter(({ container, inner, ip, connection }) =>
      [container, inner, ip, connection].some(isShown),
    ),
    allowed: new Map([...resource.allowed].filter(([, { node }]) => hasNode(node.name))),
    known: new Set([...resource.known].filter(({ name }) => hasNode(name))),
  };
  return [narrowed];
}
