/** Determines where resources are running, using the scheduler's interpretation of the CIB. */
import { epochMs } from '@holdfast/base';
import { readCibElement, type XmlElement } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  everyResourcePart,
  readClusterStatus,
  topAncestorOf,
  withFrozenResources,
} from '@holdfast/status';

export type ShellActiveNode = {
  readonly node: string;
  readonly role: 'Started' | 'Promoted' | 'Unpromoted';
  readonly isFailed: boolean;
};

export function readClusterFromXml(cib: XmlElement, now: number): Cluster {
  return withFrozenResources(readClusterStatus(readCibElement(cib).cib, epochMs(now)));
}

/** Returns the nodes on which any part of the resource is running, sorted by name. */
export function activeNodesOf({ resources }: Cluster, id: string): readonly ShellActiveNode[] {
  return activeNodesOfParts(
    [...everyResourcePart(resources)].filter((part) => part.id === id || part.xmlId === id),
  );
}

/**
 * Returns the nodes on which any of these resources or their members are running, each with the highest role on that
 * node.
 */
export function activeNodesOfParts(parts: readonly ClusterResource[]): readonly ShellActiveNode[] {
  const best = new Map<string, ShellActiveNode>();
  for (const part of everyResourcePart(parts)) {
    if (part.variant !== 'primitive') continue;
    const role = roleOf(part);
    for (const { name: node } of part.active) {
      const before = best.get(node);
      const isFailed = part.isFailed || before?.isFailed === true;
      best.set(node, { node, role: before?.role === 'Promoted' ? before.role : role, isFailed });
    }
  }
  return [...best.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
}

function roleOf(part: ClusterResource): ShellActiveNode['role'] {
  if (part.role === 'Promoted') return 'Promoted';
  return topAncestorOf(part).isPromotable ? 'Unpromoted' : 'Started';
}

/** Returns the IDs of the primitives that are running on any node. */
export function activePrimitives(cib: XmlElement, now: number): ReadonlySet<string> {
  const parts = [...everyResourcePart(readClusterFromXml(cib, now).resources)];
  const active = parts.filter((part) => part.variant === 'primitive' && part.active.length > 0);
  return new Set(active.map(({ xmlId }) => xmlId));
}

export function runningOn(cib: XmlElement, id: string, now: number): readonly ShellActiveNode[] {
  return activeNodesOf(readClusterFromXml(cib, now), id);
}
