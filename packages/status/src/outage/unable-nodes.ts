/**
 * Determines whether a node could provide any service if it were the only one left, without running the scheduler.
 * Only obstacles that no score can outweigh are counted, so a node that is not reported may still be unable to.
 */
import { MINUS_INFINITY, type NodeName } from '@holdfast/base';
import { metaOption, parseCibScore } from '@holdfast/cib';
import { placementAttributeNode, placementPreferences } from '../location-preferences.ts';
import type { Cluster } from '../model/cluster.ts';
import { type ClusterNode, hasAvailableNodeStatus } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { nodeHealthStatusOf } from '../read/health.ts';
import { topAncestorOf } from '../read/meta-attributes.ts';
import {
  clientLinkState,
  followsLink,
  linkedResources,
  tiedResources,
} from '../service/addresses.ts';
import { resourceHolds } from '../service/holds.ts';
import { isProgram } from '../service/parts.ts';
import { heldWithDependents, intendedStops, keysOf } from './intended-stops.ts';
import { type ServiceTask, servingParts } from './parts.ts';

type WantedPart = { readonly part: ClusterResource; readonly task: ServiceTask };

/** Returns true if the node may provide none of the wanted services, and provides none that has to stay on it. */
export function isUnableToServe(cluster: Cluster, name: NodeName): boolean {
  const node = cluster.nodes.find((each) => each.name === name);
  if (node === undefined) return false;
  const services = wantedServices(cluster);
  if (services.length === 0 || !services.every(barredOn(cluster, node))) return false;
  if (resourceHolds(cluster).some((hold) => hold.node === node)) return false;
  const others = cluster.nodes
    .filter((each) => each !== node)
    .map((each) => barredOn(cluster, each));
  const stays = (service: WantedPart): boolean =>
    !service.part.isManaged ||
    service.part.canceledMigration !== undefined ||
    others.every((isBarred) => isBarred(service));
  return !services.some((each) => isProvidedBy(each, node) && stays(each));
}

/** Returns a clause about a node that is unable to serve, such as "is in standby". */
export function describeUnableNode(cluster: Cluster, name: NodeName): string {
  const node = cluster.nodes.find((each) => each.name === name);
  if (node?.isStandby === true) return 'is in standby';
  if (node?.isMaintenance === true) return 'is in maintenance';
  return node?.isLeaving === true ? 'is shutting down' : 'cannot provide any service';
}

/** An address or a volume is a service only if no program is tied to it. A replica serves only if it is promoted. */
function wantedServices(cluster: Cluster): readonly WantedPart[] {
  const isIntended = intendedStops(cluster);
  const tiedTo = tiedResources(cluster);
  const parts = cluster.resources
    .flatMap(servingParts)
    .filter(
      (part) =>
        !part.isRemoved &&
        part.agent?.class !== 'stonith' &&
        part.agent?.type !== 'ping' &&
        (!isIntended(part, 'start') || (!part.isManaged && part.active.length > 0)),
    );
  const programs = new Set(parts.filter(isProgram).map(topAncestorOf));
  return parts
    .filter((part) => isProgram(part) || !tiedTo(part).some((top) => programs.has(top)))
    .map((part) => ({
      part,
      task: topAncestorOf(part).isPromotable && !isIntended(part, 'promote') ? 'promote' : 'start',
    }));
}

function isProvidedBy({ part, task }: WantedPart, node: ClusterNode): boolean {
  return part.active.includes(node) && (task === 'start' || part.role === 'Promoted');
}

function barredOn(cluster: Cluster, node: ClusterNode): (service: WantedPart) => boolean {
  if (!hasAvailableNodeStatus(node)) return () => true;
  const unpromotable = cluster.resources
    .filter(({ isPromotable }) => isPromotable)
    .flatMap(servingParts)
    .filter((part) => !mayPromote(part, node))
    .filter((part) => cluster.nodes.some((other) => mayPromote(part, other)));
  const unreachable = linkedResources(cluster.resources).filter(
    (each) => followsLink(each) && clientLinkState(each, node) === 'down',
  );
  const isBarred = heldWithDependents(cluster, [
    ...keptOffNode(cluster, node),
    ...keysOf(unreachable.flatMap(tiedResources(cluster)), 'start'),
    ...keysOf(unpromotable, 'promote'),
  ]);
  return ({ part, task }) => isBarred(part, task);
}

/** Returns the tasks that a ban or the node's health forbids there, in the form of `keysOf`. */
export function keptOffNode(cluster: Cluster, node: ClusterNode): readonly string[] {
  return [...bans(cluster, node), ...keysOf(keptOffByHealth(cluster, node), 'start')];
}

/** Returns true if a ban or the node's health keeps the primitive, or something that it needs, from starting there. */
export function isKeptOffNode(cluster: Cluster, part: ClusterResource, node: ClusterNode): boolean {
  return heldWithDependents(cluster, keptOffNode(cluster, node))(part, 'start');
}

function bans(cluster: Cluster, node: ClusterNode): readonly string[] {
  return cluster.cib.configuration.constraints
    .flatMap((each) => (each.kind === 'location' ? placementPreferences(cluster, each) : []))
    .filter(({ location: { scores, role } }) => {
      return scores.get(node) === MINUS_INFINITY && role !== 'Stopped';
    })
    .flatMap(({ resource, location }) =>
      keysOf([resource], location.role === undefined ? 'start' : 'promote'),
    );
}

function keptOffByHealth(cluster: Cluster, node: ClusterNode): readonly ClusterResource[] {
  const isUnhealthy =
    cluster.options.healthStrategy !== 'none' &&
    nodeHealthStatusOf(cluster, node).score === MINUS_INFINITY;
  return isUnhealthy
    ? cluster.resources.filter(({ meta }) => !metaOption(meta, 'allow-unhealthy-nodes'))
    : [];
}

/** Returns true if the agent has given the node a promotion score. Some agents set none on any node. */
function mayPromote(part: ClusterResource, node: ClusterNode): boolean {
  const attributes = placementAttributeNode(part, node, 'current')?.attributes;
  const text = attributes?.get(`master-${part.id}`) ?? attributes?.get(`master-${part.xmlId}`);
  return text !== undefined && parseCibScore(text) !== MINUS_INFINITY;
}
