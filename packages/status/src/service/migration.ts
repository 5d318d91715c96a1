/** Recognizes a live migration in progress. */
import type { ClusterResource } from '../model/resource.ts';

/** Returns true from the start of `migrate_to` until the end of `migrate_from`. */
export function isMigrating({ pending, partialTarget }: ClusterResource): boolean {
  return partialTarget !== undefined || pending?.task.startsWith('migrate_') === true;
}
