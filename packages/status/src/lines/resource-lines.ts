/** Formats the status of all resources, indented by two spaces per nesting level (B8.4). */
import type { Cluster } from '../model/cluster.ts';
import { isUnprobedMember } from '../model/node.ts';
import type { BundleReplica, ClusterResource } from '../model/resource.ts';
import { currentNode } from '../read/active.ts';
import { describePrimitiveCounts } from './brief-lines.ts';
import { describeCloneStatus } from './clone-lines.ts';
import {
  bracketedFlags,
  indentLines,
  isResourceActive,
  type StatusDescriptionOptions,
  describePrimitiveStatus,
  primitiveName,
  resourceStatusFlags,
} from './primitive-line.ts';

export function describeResourceStatus(
  cluster: Cluster,
  options: StatusDescriptionOptions,
): readonly string[] {
  const { isActiveOnly = false, isBrief = false, isDetailed = false } = options;
  const shown = cluster.resources.filter((resource) => {
    if (resource.isRemoved && resource.active.length === 0) return false;
    if (resource.isInternal && resource.variant === 'primitive' && !isBrief && !isDetailed)
      return false;
    return !isActiveOnly || isResourceActive(resource);
  });
  const counted = isBrief ? shown.filter(({ variant }) => variant === 'primitive') : [];
  const isUncertain = cluster.nodes.some(isUnprobedMember);
  return [
    ...describePrimitiveCounts(counted, { hasTotals: !isActiveOnly }),
    ...shown
      .filter((resource) => !counted.includes(resource))
      .flatMap((resource) => linesOf(cluster, resource, { ...options, isUncertain })),
  ];
}

function linesOf(
  cluster: Cluster,
  resource: ClusterResource,
  options: StatusDescriptionOptions,
): readonly string[] {
  switch (resource.variant) {
    case 'primitive':
      return [describePrimitiveStatus(resource, options)];
    case 'group':
      return groupLines(cluster, resource, options);
    case 'clone':
      return describeCloneStatus(resource, options, (instance) =>
        linesOf(cluster, instance, options),
      );
    case 'bundle':
      return bundleLines(resource, options);
  }
}

function groupLines(
  cluster: Cluster,
  group: ClusterResource,
  options: StatusDescriptionOptions,
): readonly string[] {
  const shown =
    options.isActiveOnly === true ? group.children.filter(isResourceActive) : group.children;
  const left = group.children.length - shown.length;
  const flags = [
    ...(left > 0 ? [`${left} member${left === 1 ? '' : 's'} inactive`] : []),
    ...resourceStatusFlags(group),
  ];
  return [
    `Resource Group: ${group.id}${bracketedFlags(flags)}:`,
    ...indentLines(
      options.isBrief === true
        ? describePrimitiveCounts(group.children, { hasTotals: true })
        : shown.flatMap((member) => linesOf(cluster, member, options)),
    ),
  ];
}

function bundleLines(
  bundle: ClusterResource,
  options: StatusDescriptionOptions,
): readonly string[] {
  const { configured, replicas } = bundle;
  const image = configured?.kind === 'bundle' ? (configured.container['image'] ?? '') : '';
  const flags = [
    ...(bundle.isUnique ? [' (unique)'] : []),
    ...(bundle.isMaintenance ? [' (maintenance)'] : bundle.isManaged ? [] : [' (unmanaged)']),
  ];
  const set = replicas.length > 1 ? ' set' : '';
  return [
    `Container bundle${set}: ${bundle.id} [${image}]${flags.join('')}:`,
    ...indentLines(
      options.isDetailed === true
        ? replicas.flatMap((each) => replicaLines(each, options))
        : replicas.map(({ container, connection, inner, address }) => {
            const name = primitiveName(connection ?? container);
            const shown = address === undefined ? name : `${name} (${address})`;
            const node = currentNode(container);
            return describePrimitiveStatus(inner ?? container, options, { name: shown, node });
          }),
    ),
  ];
}

/** Lists a replica's IP address, bundled resource, container and connection. */
function replicaLines(
  { number, ip, inner, container, connection }: BundleReplica,
  options: StatusDescriptionOptions,
): readonly string[] {
  const parts = [ip, inner, container, connection].filter((part) => part !== undefined);
  return [
    `Replica[${number}]`,
    ...indentLines(parts.map((part) => describePrimitiveStatus(part, options))),
  ];
}
