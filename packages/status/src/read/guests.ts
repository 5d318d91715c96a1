/** Creates the implicit connections of guest nodes and links resources to their launchers (A1.9). */
import { appendItem } from '@holdfast/base';
import { type Primitive } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { impliedPrimitive, impliedMonitor, impliedOperation, nvSetOf } from './bundles.ts';
import { guestNameOf, literalMeta } from './node-entries.ts';
import { everyResourcePart } from './meta-attributes.ts';

/** Derives the connection resource of each guest node from the primitive that launches it (A1.9.1). */
export function impliedGuestConnections({ cib }: Cluster): readonly Primitive[] {
  const { resources } = cib.configuration;
  const taken = new Set(resources.map(({ id }) => id));
  const found: Primitive[] = [];
  for (const resource of resources) {
    const primitives =
      resource.kind === 'primitive'
        ? [resource]
        : resource.kind === 'group'
          ? resource.members
          : [];
    for (const launcher of primitives) {
      const name = guestNameOf(launcher);
      if (name === undefined || taken.has(name)) continue;
      taken.add(name);
      found.push(connectionTo(name, launcher));
    }
  }
  return found;
}

function connectionTo(name: string, launcher: Primitive): Primitive {
  const said = (attribute: string): string | undefined => literalMeta(launcher.meta, attribute);
  const meta: Record<string, string> = { internal_rsc: 'true', container: launcher.id };
  const migrate = said('remote-allow-migrate');
  if (migrate !== undefined) meta['allow-migrate'] = migrate;
  const managed = said('is-managed');
  if (managed !== undefined) meta['is-managed'] = managed;
  const parameters: Record<string, string> = {};
  const address = said('remote-addr');
  if (address !== undefined) parameters['addr'] = address;
  const port = said('remote-port');
  if (port !== undefined) parameters['port'] = port;
  return {
    ...impliedPrimitive(name, 'remote'),
    agent: { class: 'ocf', provider: 'pacemaker', type: 'remote' },
    meta: [nvSetOf(`${name}-meta`, meta)],
    instance:
      Object.keys(parameters).length === 0 ? [] : [nvSetOf(`${name}-parameters`, parameters)],
    operations: [
      impliedMonitor('30s', '30s'),
      impliedOperation('start', '0', said('remote-connect-timeout') ?? '60s'),
    ],
  };
}

/** Links each resource to its launcher (A1.9.2) and each connection to its node (A1.9.4). */
export function linkLaunchers(cluster: Cluster): void {
  for (const resource of everyResourcePart(cluster.resources)) {
    const carrier = resource.variant === 'primitive' ? resource.meta.get('container') : undefined;
    const launcher = carrier === undefined ? undefined : cluster.byId.get(carrier);
    if (launcher === undefined || launcher === resource || resource.launcher !== undefined)
      continue;
    resource.launcher = launcher;
    launcher.launched = appendItem(launcher.launched, resource);
  }
  for (const resource of everyResourcePart(cluster.resources))
    linkRemoteNodeStatus(cluster, resource);
}

export function usesRemoteAgent({ agent }: Pick<ClusterResource, 'agent'>): boolean {
  return agent?.class === 'ocf' && agent.provider === 'pacemaker' && agent.type === 'remote';
}

export function linkRemoteNodeStatus(cluster: Cluster, resource: ClusterResource): void {
  if (!usesRemoteAgent(resource) || resource.remoteNode !== undefined) return;
  const isTop = resource.parent === undefined || resource.parent.variant === 'bundle';
  const node = cluster.nodeByName.get(resource.id.toLowerCase());
  if (node === undefined || node.kind === 'member' || !isTop) return;
  resource.remoteNode = node;
  node.connection = resource;
  if (resource.launcher === undefined && !resource.meta.has('container')) {
    node.isUnclean = cluster.options.isStartupFencing;
    return;
  }
  node.kind = 'guest';
  node.attributes.set('#kind', 'container');
}

/** Returns true if the resource is the connection of a remote or guest node. */
export function hasRemoteNode({ remoteNode }: ClusterResource): boolean {
  return remoteNode !== undefined;
}

/** Returns the guest node connection that this resource launches, or undefined if there is none. */
export function guestConnectionOf({ launched }: ClusterResource): ClusterResource | undefined {
  return launched.find(hasRemoteNode);
}
