/** Expands a bundle into the container, IP address and connection resources of each replica (A1.8, B10.2). */
import { MINUS_INFINITY, appendItem } from '@holdfast/base';
import { type Bundle, type Clone, type NvSet, type OpEntry, type Primitive } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import { type ClusterResource, newClusterResource, type BundleReplica } from '../model/resource.ts';
import { newAllowedNode, initAllowedNodes, setAllowedScore } from './allowed-nodes.ts';
import { type BundleParts, containerParameters, bundlePartsOf } from './bundle-parts.ts';
import { addImpliedNode } from './node-entries.ts';
import { type ResourceStatusContext, registerResource, traitsOf } from './resource-base.ts';
import { everyResourcePart, resourceMetaOf } from './meta-attributes.ts';

/** Reads one part of a bundle, which is a clone or a primitive. */
type ReadPart = (
  cluster: Cluster,
  resource: Clone | Primitive,
  around: ResourceStatusContext,
) => ClusterResource | undefined;

export function readBundleStatus(
  cluster: Cluster,
  bundle: Bundle,
  around: ResourceStatusContext,
  readPart: ReadPart,
): ClusterResource | undefined {
  const parts = bundlePartsOf(bundle);
  const isReachable = parts.addressStart !== undefined || parts.controlPort !== undefined;
  if (bundle.child !== undefined && !isReachable) return undefined;
  const meta = resourceMetaOf(cluster, bundle, around.parent);
  const resource = registerResource(
    cluster,
    newClusterResource({
      ...traitsOf(cluster, bundle, around, meta),
      instancesMax: parts.replicas,
      instancesPerNode: parts.perHost,
      promotedMax: parts.promotedMax,
    }),
  );
  resource.isUnique = parts.perHost > 1;
  const reader: Reader = { cluster, readPart };
  const inner = innerClone(reader, bundle, parts, resource);
  for (let number = 0; number < parts.replicas; number += 1) {
    const instance = inner?.children[number];
    const replica = addReplica(reader, { bundle, parts, resource, number, instance });
    resource.replicas = appendItem(resource.replicas, replica);
  }
  if (inner !== undefined) adopt(resource, inner);
  initAllowedNodes(cluster, resource);
  return resource;
}

function adopt(resource: ClusterResource, inner: ClusterResource): void {
  resource.innerClone = inner;
  resource.children = appendItem(resource.children, inner);
  if (inner.children.some(({ isNotified }) => isNotified)) inner.isNotified = true;
  for (const { node, inner: instance } of resource.replicas) {
    if (node === undefined || instance === undefined) continue;
    instance.isExclusive = true;
    instance.allowed = new Map([
      [node.id, { ...newAllowedNode(node, 500, 'guest'), mode: 'exclusive' as const }],
    ]);
    inner.allowed.set(node.id, newAllowedNode(node, MINUS_INFINITY, 'guest'));
  }
}

type Reader = { readonly cluster: Cluster; readonly readPart: ReadPart };

function innerClone(
  { cluster, readPart }: Reader,
  bundle: Bundle,
  parts: BundleParts,
  parent: ClusterResource,
): ClusterResource | undefined {
  if (bundle.child === undefined) return undefined;
  const isPromotable = parts.promotedMax > 0;
  const clone: Clone = {
    kind: 'clone',
    id: `${bundle.id}-${isPromotable ? 'master' : 'clone'}`,
    description: undefined,
    meta: [
      nvSetOf(`${bundle.id}-inner`, {
        ordered: 'true',
        'clone-max': String(parts.replicas),
        'clone-node-max': String(parts.perHost),
        'globally-unique': String(parts.perHost > 1),
        ...(isPromotable ? { promotable: 'true', 'promoted-max': String(parts.promotedMax) } : {}),
      }),
    ],
    instance: [],
    promotable: isPromotable,
    child: bundle.child,
  };
  return readPart(cluster, clone, { parent, isInternal: true });
}

type ReplicaPlan = {
  readonly bundle: Bundle;
  readonly parts: BundleParts;
  readonly resource: ClusterResource;
  readonly number: number;
  readonly instance: ClusterResource | undefined;
};

function addReplica(reader: Reader, plan: ReplicaPlan): BundleReplica {
  const { bundle, parts, resource, number, instance } = plan;
  const address = parts.addresses[number];
  const container = addPart(reader, resource, {
    ...impliedPrimitive(`${bundle.id}-${bundle.engine}-${number}`, bundle.engine),
    instance: [
      nvSetOf(`${bundle.id}-attributes-${number}`, containerParameters(bundle, parts, number)),
    ],
    operations: [impliedMonitor('60s')],
  });
  const ip =
    address === undefined
      ? undefined
      : addPart(reader, resource, ipPrimitive(bundle, parts, address));
  const replica = { number, container, ip, address, inner: instance };
  if (instance === undefined) return { ...replica, connection: undefined, node: undefined };
  container.utilization = instance.utilization;
  instance.utilization = new Map();
  return { ...replica, ...addConnection(reader, plan, container, address) };
}

function ipPrimitive(bundle: Bundle, parts: BundleParts, address: string): Primitive {
  const { 'host-interface': nic, 'host-netmask': mask = '32' } = parts.network;
  return {
    ...impliedPrimitive(`${bundle.id}-ip-${address.replaceAll(/[^\w.-]/g, '.')}`, 'IPaddr2'),
    instance: [
      nvSetOf(`${bundle.id}-ip`, {
        ip: address,
        ...(nic === undefined ? {} : { nic }),
        cidr_netmask: mask,
      }),
    ],
    operations: [impliedMonitor('60s')],
  };
}

function addConnection(
  reader: Reader,
  { bundle, parts, resource, number }: ReplicaPlan,
  container: ClusterResource,
  address: string | undefined,
): Pick<BundleReplica, 'connection' | 'node'> {
  const { cluster } = reader;
  const usual = `${bundle.id}-${number}`;
  const id = cluster.byId.has(usual)
    ? `pcmk-internal-${bundle.child?.id ?? ''}-remote-${number}`
    : usual;
  const node = addImpliedNode(cluster, id);
  node.score = MINUS_INFINITY;
  node.discovery = 'never';
  node.isInBundle = true;
  for (const part of everyResourcePart(cluster.resources)) {
    if (part.allowed.has(node.id)) part.allowed.set(node.id, newAllowedNode(node));
  }
  const connection = addPart(reader, resource, {
    ...impliedPrimitive(id, 'remote'),
    agent: { class: 'ocf', provider: 'pacemaker', type: 'remote' },
    meta: [nvSetOf(`${id}-meta`, { internal_rsc: 'true', container: container.id })],
    instance: [
      nvSetOf(`${id}-parameters`, {
        addr: address ?? '#uname',
        port: parts.controlPort ?? '3121',
      }),
    ],
    operations: [impliedMonitor('30s', '30s')],
  });
  connection.isNestingAllowed = true;
  for (const entry of connection.allowed.values()) {
    if (entry.node.kind !== 'member') setAllowedScore(entry, MINUS_INFINITY, 'remote-node');
  }
  return { connection, node };
}

function addPart(
  { cluster, readPart }: Reader,
  parent: ClusterResource,
  primitive: Primitive,
): ClusterResource {
  const part = readPart(cluster, primitive, {
    parent,
    isInternal: primitive.agent.type === 'remote',
  });
  if (part === undefined) throw new Error(`${primitive.id} cannot be read`);
  parent.children = appendItem(parent.children, part);
  return part;
}

/** Creates the definition of an implicit primitive. */
export function impliedPrimitive(id: string, type: string): Primitive {
  return {
    kind: 'primitive',
    id,
    description: undefined,
    meta: [],
    instance: [],
    agent: { class: 'ocf', provider: 'heartbeat', type },
    template: undefined,
    operations: [],
    utilization: [],
  };
}

export function nvSetOf(id: string, values: Readonly<Record<string, string>>): NvSet {
  const pairs = Object.entries(values).map(([name, value]) => ({
    id: `${id}-${name}`,
    name,
    value,
  }));
  return { id, score: 0 as NvSet['score'], rule: undefined, pairs };
}

export function impliedMonitor(interval: string, timeout?: string): OpEntry {
  return impliedOperation('monitor', interval, timeout);
}

export function impliedOperation(name: string, interval: string, timeout?: string): OpEntry {
  return {
    id: `${name}-${interval}`,
    name,
    interval,
    role: undefined,
    options: timeout === undefined ? {} : { timeout },
    instance: [],
    meta: [],
  };
}
