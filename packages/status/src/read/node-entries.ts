/** Creates the configured nodes and the nodes implied by connection resources (A1.4, A1.9). */
import { type EpochMs, epochMs, nodeName } from '@holdfast/base';
import { integerPrefix, type NodeEntry, type Primitive, mergeNvSets } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import { type ClusterNode, newClusterNode } from '../model/node.ts';
import { compareNodeNames } from './names.ts';

export function addConfiguredNodes(cluster: Cluster): void {
  for (const entry of cluster.cib.configuration.nodes) addNode(cluster, nodeOf(cluster, entry));
  const dcId = cluster.cib.attributes['dc-uuid'];
  cluster.dc = dcId === undefined ? undefined : cluster.nodeById.get(dcId);
  for (const node of cluster.nodes) {
    node.isDc = node === cluster.dc;
    if (!node.isDc) continue;
    node.attributes.set('#is_dc', 'true');
  }
}

function nodeOf(cluster: Cluster, entry: NodeEntry): ClusterNode {
  const { options } = cluster;
  const node = newClusterNode(entry.id, entry.name, entry.kind === 'remote' ? 'remote' : 'member');
  node.score = entry.score ?? 0;
  node.isUnclean = node.kind === 'member' && options.isStartupFencing;
  describe(cluster, node);
  const context = { now: clusterStatusTimeMs(cluster) };
  for (const [name, value] of mergeNvSets(entry.attributes, context)) {
    if (!node.attributes.has(name)) node.attributes.set(name, value);
  }
  for (const [name, value] of mergeNvSets(entry.utilization, context)) {
    node.capacity.set(name, utilizationAmount(value));
  }
  completeSite(cluster, node);
  return node;
}

/** Parses a utilization value. A non-numeric value is 0 (A4.11.1). */
export function utilizationAmount(text: string): number {
  return integerPrefix(text) ?? 0;
}

function describe({ options }: Cluster, node: ClusterNode): void {
  node.attributes.set('#uname', node.name);
  node.attributes.set('#id', node.id);
  node.attributes.set('#is_dc', 'false');
  node.attributes.set('#kind', node.kind === 'member' ? 'cluster' : 'remote');
  if (options.clusterName !== undefined) node.attributes.set('#cluster-name', options.clusterName);
}

function completeSite({ options }: Cluster, { attributes }: ClusterNode): void {
  const site = attributes.get('site-name') ?? options.clusterName;
  if (site !== undefined && !attributes.has('#site-name')) attributes.set('#site-name', site);
}

/** Adds a node in natural name order. Among equal names, the newer node comes first. */
function addNode(cluster: Cluster, node: ClusterNode): void {
  node.isExplained = cluster.isExplained;
  const { nodes, nodeById, nodeByName } = cluster;
  const index = nodes.findIndex((each) => compareNodeNames(node.name, each.name) <= 0);
  nodes.splice(index < 0 ? nodes.length : index, 0, node);
  if (!nodeById.has(node.id)) nodeById.set(node.id, node);
  const key = node.name.toLowerCase();
  if (!nodeByName.has(key)) nodeByName.set(key, node);
}

/**
 * Adds a node that is not configured but is implied by a connection resource. A remote node gets the attributes that
 * rules and colocations need. A guest node has only `#kind` until it appears in the status (A1.4.3).
 */
export function addImpliedNode(
  cluster: Cluster,
  name: string,
  as: 'remote' | 'guest' = 'guest',
): ClusterNode {
  const known = cluster.nodeByName.get(name.toLowerCase());
  if (known !== undefined) return known;
  const node = newClusterNode(name, nodeName(name), 'remote');
  if (as === 'guest') {
    node.attributes.set('#kind', 'remote');
  } else {
    describe(cluster, node);
    completeSite(cluster, node);
  }
  addNode(cluster, node);
  return node;
}

/**
 * Adds the built-in attributes to a node that appears in the status, so that rules and colocations can match it by
 * name.
 */
export function describeKnownNode(cluster: Cluster, node: ClusterNode): void {
  const { attributes } = node;
  if (attributes.has('#uname')) return;
  const kind = attributes.get('#kind') ?? 'remote';
  describe(cluster, node);
  completeSite(cluster, node);
  attributes.set('#kind', kind);
}

/**
 * Creates the remote nodes of top-level connections and the guest nodes of primitives before any resource is read
 * (A1.9.1).
 */
export function addImpliedNodes(cluster: Cluster): void {
  for (const resource of cluster.cib.configuration.resources) {
    if (resource.kind === 'primitive' && isRemoteAgent(resource) && resource.id !== '')
      addImpliedNode(cluster, resource.id, 'remote');
    const primitives =
      resource.kind === 'primitive'
        ? [resource]
        : resource.kind === 'group'
          ? resource.members
          : [];
    for (const primitive of primitives) {
      const guest = guestNameOf(primitive);
      if (guest !== undefined) addImpliedNode(cluster, guest);
    }
  }
}

export function isRemoteAgent({ agent }: Pick<Primitive, 'agent'>): boolean {
  return agent.class === 'ocf' && agent.provider === 'pacemaker' && agent.type === 'remote';
}

/** Returns the literal `remote-node` value, ignoring rules. */
export function guestNameOf({ meta }: Primitive): string | undefined {
  const name = literalMeta(meta, 'remote-node');
  return name === '' ? undefined : name;
}

export function literalMeta(meta: Primitive['meta'], wanted: string): string | undefined {
  for (const { pairs } of meta) {
    const found = pairs.find(({ name }) => name === wanted);
    if (found !== undefined) return found.value;
  }
  return undefined;
}

/** Returns the wall-clock time in milliseconds, for rule evaluation. */
export function clusterStatusTimeMs({ now }: Pick<Cluster, 'now'>): EpochMs {
  return epochMs(now * 1000);
}
