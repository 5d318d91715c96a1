/** Finds the services that run on every node, so that a failover moves only their addresses. */
import { metaOption } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { floatingAddresses, tiedResources } from './addresses.ts';

export type HotStandby = {
  readonly clone: ClusterResource;
  /** The floating addresses, which move together. */
  readonly addresses: readonly ClusterResource[];
  /** How long one attempt of the fast check may take. */
  readonly limitMs: number;
};

export function hotStandbys(cluster: Cluster): readonly HotStandby[] {
  const clones = cluster.resources.filter(
    ({ variant, isPromotable, meta }) =>
      variant === 'clone' && !isPromotable && metaOption(meta, 'hot-standby'),
  );
  if (clones.length === 0) return [];
  const tiedTo = tiedResources(cluster);
  return clones.map((clone) => ({
    clone,
    addresses: floatingAddresses(tiedTo(clone)),
    limitMs: metaOption(clone.meta, 'hot-standby-limit'),
  }));
}
