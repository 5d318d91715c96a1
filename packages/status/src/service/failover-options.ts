/** The meta-attributes that say what a failover must take into account. */
import { metaListOption, metaOption } from '@holdfast/cib';
import type { ClusterResource } from '../model/node-and-resource.ts';
import { resourceStatusTargetRole } from '../read/meta-attributes.ts';

export function metaList(
  { meta }: ClusterResource,
  name: Parameters<typeof metaListOption>[1],
): readonly string[] {
  return metaListOption(meta, name);
}

export function isDeclaredHarmless(resource: ClusterResource, code: string): boolean {
  return metaList(resource, 'harmless-warnings').includes(code);
}

export function needsFailover(resource: ClusterResource): boolean {
  const isStopping = resource.isManaged && resourceStatusTargetRole(resource) === 'Stopped';
  return (
    !resource.isRemoved &&
    !isStopping &&
    resource.agent?.class !== 'stonith' &&
    metaOption(resource.meta, 'needs-failover')
  );
}
