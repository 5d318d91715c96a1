/** Summarizes primitives as counts by agent and node, for brief output. */
import type { ClusterResource } from '../model/resource.ts';
import { compareNodeNames } from '../read/names.ts';
import { resourceStatusAgent } from './primitive-line.ts';

/**
 * Returns lines such as `2/3\t(ocf:heartbeat:Dummy):\tActive node1`, which means that two of three primitives run on
 * node1. Without totals, inactive primitives are omitted.
 */
export function describePrimitiveCounts(
  primitives: readonly ClusterResource[],
  { hasTotals }: { readonly hasTotals: boolean },
): readonly string[] {
  const agents = [...new Set(primitives.map(resourceStatusAgent))].sort();
  return agents.flatMap((agent) => {
    const parts = primitives.filter((part) => resourceStatusAgent(part) === agent);
    const total = hasTotals ? `/${parts.length}` : '';
    const counts = [...activeCounts(parts)].sort(([a], [b]) => compareNodeNames(a, b));
    if (counts.length === 0) return hasTotals ? [`0${total}\t(${agent}):\tActive`] : [];
    return counts.map(([node, count]) => `${count}${total}\t(${agent}):\tActive ${node}`);
  });
}

function activeCounts(parts: readonly ClusterResource[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { active } of parts)
    for (const { name } of active) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
