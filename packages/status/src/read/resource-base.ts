/** Reads the properties shared by all resource variants (A1.5, A1.6). */
import { metaOption, parseBoolean, type Resource } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource, ResourceTraits } from '../model/resource.ts';
import {
  type ResourceMeta,
  resourceRequirementOf,
  setManaged,
  migrationThresholdOf,
  topAncestorOf,
} from './meta-attributes.ts';

export type ResourceStatusContext = {
  readonly parent: ClusterResource | undefined;
  readonly number?: number;
  readonly isInternal?: boolean;
};

/** Returns the traits shared by all resource variants. */
export function traitsOf(
  cluster: Cluster,
  resource: Resource,
  around: ResourceStatusContext,
  meta: ResourceMeta,
): ResourceTraits {
  const { parent, number } = around;
  return {
    id: number === undefined ? resource.id : `${resource.id}:${number}`,
    xmlId: resource.id,
    variant: resource.kind,
    configured: resource,
    primitive: resource.kind === 'primitive' ? resource : undefined,
    agent: resource.kind === 'primitive' ? resource.agent : undefined,
    parent,
    meta,
    number,
    isInternal: around.isInternal ?? parseBoolean(meta.get('internal_rsc')) === true,
    isCritical: metaOption(meta, 'critical'),
    requires: resourceRequirementOf(cluster, resource, meta),
    multipleActive: multipleActiveOf(cluster, meta),
    stickiness: metaOption(meta, 'resource-stickiness'),
    threshold: migrationThresholdOf(meta),
    isOrdered: false,
    isCollocated: true,
    isInterleaved: metaOption(meta, 'interleave'),
    isPromotable: false,
    instancesMax: 0,
    instancesPerNode: 1,
    instancesMin: 0,
    promotedMax: 0,
    promotedPerNode: 0,
  };
}

/** Without fencing, both nodes start an address during a split. One of them keeps it afterward. */
function multipleActiveOf(
  { options }: Cluster,
  meta: ResourceMeta,
): ResourceTraits['multipleActive'] {
  return options.isHotStandbyOnly && !meta.has('multiple-active')
    ? 'stop_unexpected'
    : metaOption(meta, 'multiple-active');
}

/** Adds the resource to the lookup table and applies its meta-attributes. */
export function registerResource(cluster: Cluster, resource: ClusterResource): ClusterResource {
  const { meta } = resource;
  if (!cluster.byId.has(resource.id)) cluster.byId.set(resource.id, resource);
  setManaged(cluster, resource);
  resource.priority = metaOption(meta, 'priority');
  resource.failureTimeoutMs = metaOption(meta, 'failure-timeout');
  if (resource.agent?.class !== 'stonith')
    resource.failureRetryMs = metaOption(meta, 'failure-retry');
  resource.isNotified = metaOption(meta, 'notify');
  const top = topAncestorOf(resource);
  const isCloneUnique = top === resource || top.isUnique;
  resource.isUnique =
    top.variant !== 'clone' || (isCloneUnique && metaOption(meta, 'globally-unique'));
  return resource;
}
