/** Recognizes a cluster that was restored from a backup, and whose services have yet to be rebuilt. */
import { clusterOptionText } from '@holdfast/cib';
import type { Cluster } from './model/cluster.ts';

export const RESTORED_PROPERTY = 'restored-from-backup';

export function isRestored({ cib }: Cluster): boolean {
  return clusterOptionText(cib.configuration, RESTORED_PROPERTY) !== '';
}

/** The property remains if the administrator restores the storage by hand. A promoted instance shows that. */
export function awaitsRebuild(cluster: Cluster): boolean {
  const isServing = cluster.nodes.some(({ running }) =>
    running.some(({ role }) => role === 'Promoted'),
  );
  return cluster.options.isMaintenance && isRestored(cluster) && !isServing;
}
