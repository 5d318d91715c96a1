/** Finds the services that run on every node, so that a failover moves only their addresses. */
import { metaOption } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { primitivesOf } from '../read/meta-attributes.ts';
import { floatingAddresses, tiedResources } from './addresses.ts';
import { servingNodes } from './checks.ts';

export type HotStandby = {
  readonly clone: ClusterResource;
  /** The floating addresses, which move together. */
  readonly addresses: readonly ClusterResource[];
  /** How long one attempt of the fast check may take. */
  readonly limitMs: number;
};

/** The ID of a clone follows this prefix. The value of the transient attribute is a `FastCheckState`. */
export const FAST_CHECK_PREFIX = '#hot-';

/** `returned` means that the check passes, but has just failed. */
const FAST_CHECK_STATES = ['passing', 'returned', 'failing'] as const;

export type FastCheckState = (typeof FAST_CHECK_STATES)[number];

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

/** Returns what the node has last published, or undefined if its check has no result. */
export function publishedFastCheck(
  { clone }: HotStandby,
  node: ClusterNode,
): FastCheckState | undefined {
  const value = node.attributes.get(`${FAST_CHECK_PREFIX}${clone.xmlId}`);
  return FAST_CHECK_STATES.find((each) => each === value);
}

/** Returns true if every program of the service has been started on the node, and none has failed. */
export function isInstanceRunning({ clone }: HotStandby, node: ClusterNode): boolean {
  const parts = primitivesOf(clone).filter(({ isRemoved }) => !isRemoved);
  const running = parts.filter((part) => !part.isFailed && servingNodes(part).includes(node));
  return parts.every(({ xmlId }) => running.some((each) => each.xmlId === xmlId));
}

/** A published result outlasts a crash or a stop by a moment, so the instance's own state comes first. */
export function hotStandbyState(
  service: HotStandby,
  node: ClusterNode,
): FastCheckState | undefined {
  return isInstanceRunning(service, node) ? publishedFastCheck(service, node) : 'failing';
}
