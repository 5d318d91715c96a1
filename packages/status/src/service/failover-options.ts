/** The meta-attributes that say what a failover must take into account. */
import { metaOption } from '@holdfast/cib';
import type { ClusterResource } from '../model/node-and-resource.ts';
import { resourceStatusTargetRole } from '../read/meta-attributes.ts';

export function metaList(
  { meta }: ClusterResource,
  name: 'harmless-warnings' | 'shared-files' | 'local-files',
): readonly string[] {
  return (metaOption(meta, name) ?? '').split(/[\s,]+/).filter((each) => each !== '');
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
