/** Determines the check of each service. The monitor, the standby, the rehearsal and the verdict all use this list. */
import {
  bracketIpv6,
  checkedHostOf,
  type CheckKind,
  type CheckTarget,
  isGuestAgent,
  type NetworkCheckTarget,
  parseCheck,
  timerDelayMs,
} from '@holdfast/base';
import { metaOption } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { primitivesOf, resourceStatusTargetRole, topAncestorOf } from '../read/meta-attributes.ts';
import { instanceParameters } from '../read/parameters.ts';
import { addressParameters, floatingAddresses, tiedResources } from './addresses.ts';
import { isMigrating } from './migration.ts';
import { isProgram } from './parts.ts';

export type CheckedService = {
  /** The primitive, or one of its instances. */
  readonly resource: ClusterResource;
  readonly target: CheckTarget;
  /** If true, the agent's own monitor covers the check on the active node. */
  readonly isAgentsOwn: boolean;
  /** If true, the check is that of a group whose later members were stopped. It may have been meant for those. */
  readonly isSubstitute: boolean;
  readonly timeoutMs: number;
  /** The nodes on which the service has been started or, if it is promotable, promoted. */
  readonly nodes: readonly ClusterNode[];
  /** The floating address or the guest whose link the clients use. */
  readonly address: ClusterResource | undefined;
  /** The check as another node runs it. */
  readonly client: NetworkCheckTarget | undefined;
  /** If true, `client` has the floating address in place of localhost. The service need not listen there. */
  readonly isLoopback: boolean;
};

const TIMEOUT_MS_MIN = 1000;

function hasOwnCheck(agent: ClusterResource['agent']): boolean {
  return agent?.provider === 'holdfast' && (agent.type === 'service' || agent.type === 'postgres');
}

/** Returns true if a check of this host reaches the node that runs it. */
export function isOwnHost(host: string): boolean {
  return /^(localhost|127\.[\d.]+|::1|0\.0\.0\.0)$/.test(host);
}

/** Returns one instance of each primitive. An instance on a node in maintenance must not stand for the others. */
function representatives(parts: readonly ClusterResource[]): readonly ClusterResource[] {
  const ordered = [...parts, ...parts.filter(({ isMaintenance }) => !isMaintenance)];
  return [...new Map(ordered.map((part) => [part.xmlId, part])).values()];
}

export function checkedServices(cluster: Cluster): readonly CheckedService[] {
  let tiedTo: ReturnType<typeof tiedResources> | undefined;
  return cluster.resources.flatMap((top) => {
    const parts = primitivesOf(top).filter(({ isRemoved }) => !isRemoved);
    return representatives(parts).flatMap((resource) => {
      const configured = configuredTarget(resource);
      const target =
        configured === undefined
          ? agentTarget(cluster, resource)
          : inWorkingDirectory(cluster, resource, configured);
      if (target === undefined) return [];
      tiedTo ??= tiedResources(cluster);
      const addresses = floatingAddresses(tiedTo(resource));
      const host = target.kind === 'command' ? '' : checkedHostOf(target);
      const floating =
        addresses.find((each) => addressParameters(cluster, each).ip === host) ?? addresses[0];
      const isLoopback = isOwnHost(host);
      const clientHost = isLoopback ? floating && addressParameters(cluster, floating).ip : host;
      const address = isGuestAgent(resource.agent) ? resource : floating;
      return {
        ...{ resource, target, address, isLoopback },
        isAgentsOwn: configured === undefined,
        isSubstitute: configured !== undefined && sharingMembers(resource).at(-1) !== resource,
        timeoutMs: timerDelayMs(
          Math.max(TIMEOUT_MS_MIN, metaOption(resource.meta, 'service-check-timeout')),
        ),
        nodes: parts.filter(({ xmlId }) => xmlId === resource.xmlId).flatMap(servingNodes),
        client: address === undefined ? undefined : withHost(target, clientHost ?? ''),
      };
    });
  });
}

/**
 * Returns the programs that the resource's check covers. In a group, these begin after the previous member that has a
 * check of its own.
 */
export function checkedPrograms(resource: ClusterResource): readonly ClusterResource[] {
  const members = resource.parent?.variant === 'group' ? resource.parent.children : [];
  const earlier = members.slice(0, Math.max(0, members.indexOf(resource)));
  const previous = earlier.findLastIndex((each) => configuredTarget(each) !== undefined);
  return [...earlier.slice(previous + 1).filter(isProgram), resource];
}

/**
 * Returns the top-level resource that leaves a node if the check fails there. A clone runs on every node, so its address
 * leaves instead. The agents of a promotable clone elect its primary, which is therefore not moved in this way.
 */
export function movedResource(
  cluster: Cluster,
  resource: ClusterResource,
): ClusterResource | undefined {
  const top = topAncestorOf(resource);
  if (top.variant === 'primitive' || top.variant === 'group') return top;
  const [address] = top.isPromotable ? [] : floatingAddresses(tiedResources(cluster)(top));
  return address && topAncestorOf(address);
}

export function servingNodes(part: ClusterResource): readonly ClusterNode[] {
  const isInRole = !topAncestorOf(part).isPromotable || part.role === 'Promoted';
  const isChanging = ['start', 'stop', 'promote', 'demote'].includes(part.pending?.task ?? '');
  return isInRole && !isChanging && !isMigrating(part)
    ? part.active.filter(({ isOnline }) => isOnline)
    : [];
}

/** Returns the members of the group if the resource inherits its check from one, and otherwise the resource. */
function sharingMembers(resource: ClusterResource): readonly ClusterResource[] {
  const { meta, parent } = resource;
  const isInherited =
    parent?.variant === 'group' &&
    metaOption(parent.meta, 'service-check') === metaOption(meta, 'service-check');
  return isInherited ? parent.children : [resource];
}

/** Of the members of a group, only the last one that is meant to run is held responsible for its check. */
function configuredTarget(resource: ClusterResource): CheckTarget | undefined {
  const target = targetOf(metaOption(resource.meta, 'service-check'));
  if (target === undefined || resource.agent?.class === 'stonith') return undefined;
  const members = sharingMembers(resource);
  const stopped = members.findIndex(
    (each) => each.active.length === 0 && resourceStatusTargetRole(each) === 'Stopped',
  );
  return members.at(stopped > 0 ? stopped - 1 : -1) === resource ? target : undefined;
}

function inWorkingDirectory(
  cluster: Cluster,
  resource: ClusterResource,
  target: CheckTarget,
): CheckTarget {
  if (target.kind !== 'command' || !hasOwnCheck(resource.agent)) return target;
  const directory = instanceParameters(cluster, resource, resource.active[0]).get('directory');
  return { ...target, directory };
}

function agentTarget(cluster: Cluster, resource: ClusterResource): CheckTarget | undefined {
  if (!hasOwnCheck(resource.agent)) return undefined;
  const parameters = instanceParameters(cluster, resource, resource.active[0]);
  if (resource.agent?.type === 'postgres') return targetOf(parameters.get('port') ?? '5432', 'tcp');
  return (['url', 'tcp', 'command'] as const)
    .map((kind) => targetOf(parameters.get(`monitor_${kind}`), kind))
    .find((each) => each !== undefined);
}

function targetOf(text = '', kind?: CheckKind): CheckTarget | undefined {
  const parsed = text.trim() === '' ? undefined : parseCheck(text, kind);
  return parsed?.ok === true ? parsed.value : undefined;
}

/** A command may need the service's files, so only the active node runs it. */
function withHost(target: CheckTarget, host: string): NetworkCheckTarget | undefined {
  if (target.kind === 'command' || host === '') return undefined;
  // Only the active node can see whether the server takes its connections.
  if (target.kind === 'tcp') return { ...target, host, isConnectionEnough: true };
  if (target.kind === 'dns') return { ...target, host };
  const url = new URL(target.url);
  url.hostname = bracketIpv6(host);
  return { ...target, url };
}
