/** Applies node health scores as location preferences (A4.3). */
import { metaOption } from '@holdfast/cib';
import { nodeHealthStatusOf } from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { addLocation } from './locations.ts';

export function applyNodeHealth(work: SchedulerWork): void {
  const { cluster } = work;
  if (cluster.options.healthStrategy === 'none') return;
  for (const node of cluster.nodes) {
    const { score } = nodeHealthStatusOf(cluster, node);
    if (score === 0) continue;
    for (const resource of cluster.resources) {
      const isExempt = score < 0 && metaOption(resource.meta, 'allow-unhealthy-nodes');
      if (isExempt) continue;
      const scores = new Map([[node, score]]);
      addLocation(work, resource, {
        kind: 'health',
        id: node.name,
        role: undefined,
        scores,
        discovery: 'always',
      });
    }
  }
}
