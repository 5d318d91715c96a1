/** Groups the resources into the services that an administrator thinks of. Only the configuration is used. */
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { primitivesOf, topAncestorOf } from '../read/meta-attributes.ts';
import { floatingAddresses, tiedResources } from './addresses.ts';
import { isProgram } from './parts.ts';
import { listSetups } from './setups.ts';

export type ClusterService = {
  readonly name: string;
  /** The top-level resource that provides the service. */
  readonly main: ClusterResource;
  /** That resource, followed by the addresses and the storage that belong to it. */
  readonly resources: readonly ClusterResource[];
  /** The floating address that clients use. It may belong to another service. */
  readonly address: ClusterResource | undefined;
};

/** These agents only publish node attributes. */
const MONITORING_AGENT = /^(pingd?|ethmonitor|ifspeed|SysInfo|Health\w+)$/;

export function isMonitoringAgent(agent: ClusterResource['agent']): boolean {
  return MONITORING_AGENT.test(agent?.type ?? '');
}

/**
 * Each top-level resource with a program is a service. An address or a volume belongs to the tied service after which it
 * is named, or else to the nearest one. If it is tied to none, it is a service itself.
 */
export function clusterServices(cluster: Cluster): readonly ClusterService[] {
  const tops = cluster.resources.filter(isPartOfService);
  const tiedTo = tiedResources(cluster);
  const setups = new Map(
    listSetups(cluster.cib.configuration).map((setup) => [setup.main?.id, setup]),
  );
  const platforms = tops.filter(({ xmlId }) => setups.get(xmlId)?.kind === 'kubernetes');
  const nameOf = (main: ClusterResource): string => setups.get(main.xmlId)?.name ?? clonedId(main);
  const isNamedAfter = (main: ClusterResource, top: ClusterResource): boolean =>
    top.xmlId.startsWith(`${nameOf(main)}-`);
  // A recipe can also set up a filesystem without a program.
  const isMain = (top: ClusterResource): boolean =>
    setups.has(top.xmlId) || primitivesOf(top).some(isProgram);
  const platformOf = (top: ClusterResource): ClusterResource | undefined =>
    platforms.find((each) => each !== top && isNamedAfter(each, top));
  const parts = new Map(
    tops.filter((top) => isMain(top) && !platformOf(top)).map((top) => [top, [top]]),
  );
  const rest = tops.filter((top) => !parts.has(top));
  // A filesystem makes a better name than the clone below it.
  for (const top of rest.sort((a, b) => Number(isClone(a)) - Number(isClone(b)))) {
    const tied = tiedTo(top).filter((each) => parts.has(each));
    const main = platformOf(top) ?? tied.find((each) => isNamedAfter(each, top)) ?? tied[0] ?? top;
    parts.set(main, [...(parts.get(main) ?? []), top]);
  }
  return tops.flatMap((main) => {
    const resources = parts.get(main);
    if (resources === undefined) return [];
    const isOwn = (each: ClusterResource): boolean => each.xmlId === `${nameOf(main)}-address`;
    const own = floatingAddresses(resources);
    const address = own.find(isOwn) ?? own[0] ?? floatingAddresses(tiedTo(main))[0];
    return { name: nameOf(main), main, resources, address };
  });
}

const names = new WeakMap<Cluster, ReadonlyMap<ClusterResource, string>>();

/** Returns the name of the service that the resource provides, or else the resource's ID. */
export function serviceNameOf(cluster: Cluster, resource: ClusterResource): string {
  const known =
    names.get(cluster) ?? new Map(clusterServices(cluster).map(({ main, name }) => [main, name]));
  names.set(cluster, known);
  return known.get(topAncestorOf(resource)) ?? resource.xmlId;
}

/** Returns the IDs of the service's top-level resources and primitives. */
export function serviceResourceIds({ resources }: ClusterService): readonly string[] {
  return [
    ...new Set(resources.flatMap((top) => [top, ...primitivesOf(top)]).map(({ xmlId }) => xmlId)),
  ];
}

function isPartOfService(top: ClusterResource): boolean {
  return (
    !top.isRemoved &&
    primitivesOf(top).some(({ agent }) => agent?.class !== 'stonith' && !isMonitoringAgent(agent))
  );
}

function isClone({ variant }: ClusterResource): boolean {
  return variant === 'clone';
}

/** A clone is named after what it clones. */
function clonedId(top: ClusterResource): string {
  return ((isClone(top) ? top.children[0] : undefined) ?? top).xmlId;
}

/** Returns the resource that determines where a service is served. */
export function placedResourceOf({ address, resources, main }: ClusterService): ClusterResource {
  const group = resources.find((each) => address !== undefined && each === topAncestorOf(address));
  return group ?? address ?? resources.find(({ isPromotable }) => isPromotable) ?? main;
}
