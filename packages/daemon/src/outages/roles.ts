/** Reads from the status which roles a service needs, and where they are. */
import { isTimerAgent } from '@holdfast/base';
import type { ServiceState } from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';
import { newFinding } from '@holdfast/findings';
import {
  type Cluster,
  type ClusterResource,
  isHotStandby,
  isUnprobedOn,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { roleKey } from './events.ts';
import type { ObservedService, ServiceTimelines } from './timelines.ts';

function keyOf(part: ClusterResource): string {
  return roleKey(topAncestorOf(part).isPromotable ? 'promote' : 'start', part.xmlId);
}

function nodesWithRole(part: ClusterResource): readonly string[] {
  const { active, isFailed, pending, role } = part;
  const task = topAncestorOf(part).isPromotable ? 'promote' : 'start';
  if (isFailed || pending?.task === task || (task === 'promote' && role !== 'Promoted')) return [];
  return active.filter(({ isOnline }) => isOnline).map(({ name }) => name);
}

/** A cleanup erases what is known about a resource on a node, until its probe has ended there. */
function unprobedNodes({ nodes }: Cluster, instances: readonly ClusterResource[]): string[] {
  return nodes
    .filter((node) => node.isOnline && instances.every((part) => isUnprobedOn(part, node)))
    .map(({ name }) => name);
}

/** Returns nothing for a hot standby, whose address can be borrowed without any operation. */
export function observedService(
  found: Cluster,
  { service, state, findings }: ServiceState,
): readonly ObservedService[] {
  const isProbed = findings.some(({ code }) => code === 'resource-probing');
  if (isHotStandby(service.main) || (state === 'unknown' && !isProbed)) return [];
  const all = [...service.resources.flatMap(primitivesOf), ...[service.address ?? []].flat()];
  const parts = all.filter(
    ({ agent, isRemoved }) => !isRemoved && (state === 'scheduled' || !isTimerAgent(agent)),
  );
  const roles = [...new Set(parts.map(keyOf))].map((key) => {
    const instances = parts.filter((part) => keyOf(part) === key);
    const nodes = instances.flatMap(nodesWithRole);
    return [key, { nodes, unprobed: unprobedNodes(found, instances) }] as const;
  });
  const isServed = state === 'serving' || state === 'scheduled';
  return [{ name: service.name, roles: new Map(roles), isServed }];
}

/** A resource that was running is not down merely because its history has been erased. */
export function withProbedResources(
  found: Cluster,
  findings: readonly Finding[],
  timelines: Pick<ServiceTimelines, 'nodesOf'>,
): readonly Finding[] {
  if (!findings.some(({ code }) => code === 'resource-down')) return findings;
  const primitives = found.resources.flatMap(primitivesOf);
  return findings.map((finding) => {
    const { code, subject } = finding;
    const instances = code === 'resource-down' ? primitives.filter((p) => p.xmlId === subject) : [];
    const ran = instances[0] === undefined ? [] : timelines.nodesOf(keyOf(instances[0]));
    const node = unprobedNodes(found, instances).find((name) => ran.includes(name));
    return node === undefined
      ? finding
      : newFinding('resource-probing', `${subject} is being probed on ${node}`, { subject, node });
  });
}
