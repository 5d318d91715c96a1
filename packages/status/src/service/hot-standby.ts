/** Finds the services that run on every node, so that a failover moves only their addresses. */
import { metaOption } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { type Dependency, mandatoryColocations } from '../outage/dependencies.ts';
import { primitivesOf, topAncestorOf } from '../read/meta-attributes.ts';
import { floatingAddresses } from './addresses.ts';
import { servingNodes } from './checks.ts';

export type HotStandby = {
  readonly clone: ClusterResource;
  /** The floating addresses, which move together. */
  readonly addresses: readonly ClusterResource[];
  /** How long one attempt of the fast check may take. */
  readonly limitMs: number;
};

/** A shorter limit would be exceeded by an ordinary delay in the scheduling of a process. */
export const HOT_STANDBY_LIMIT_MS_MIN = 100;

/** The ID of a clone follows this prefix. The value of the transient attribute is a `FastCheckState`. */
export const FAST_CHECK_PREFIX = '#hot-';

/** `returned` means that the check passes, but has just failed. `suspended` means that a program was stopped by hand. */
const FAST_CHECK_STATES = ['passing', 'returned', 'failing', 'suspended'] as const;

export type FastCheckState = (typeof FAST_CHECK_STATES)[number];

export function isHotStandby({ variant, isPromotable, meta }: ClusterResource): boolean {
  return variant === 'clone' && !isPromotable && metaOption(meta, 'hot-standby');
}

export function hotStandbys(cluster: Cluster): readonly HotStandby[] {
  const clones = cluster.resources.filter(isHotStandby);
  if (clones.length === 0) return [];
  const colocations = mandatoryColocations(cluster);
  return clones.map((clone) => ({
    clone,
    addresses: addressesOf(clone, colocations),
    limitMs: Math.max(HOT_STANDBY_LIMIT_MS_MIN, metaOption(clone.meta, 'hot-standby-limit')),
  }));
}

/** Returns the addresses that follow the clone, or none if they would take anything else along. */
function addressesOf(
  clone: ClusterResource,
  colocations: readonly Dependency[],
): readonly ClusterResource[] {
  const followersOf = (top: ClusterResource): readonly ClusterResource[] =>
    colocations
      .filter(({ needed }) => needed.resources.map(topAncestorOf).includes(top))
      .flatMap(({ dependent }) => dependent.resources.map(topAncestorOf));
  const isAddresses = (top: ClusterResource): boolean =>
    floatingAddresses([top]).length === primitivesOf(top).length;
  const tops = new Set(followersOf(clone).filter(isAddresses));
  for (const top of tops) for (const follower of followersOf(top)) tops.add(follower);
  return [...tops].every(isAddresses) ? floatingAddresses([...tops]) : [];
}

/** Returns what the node has last published, or undefined if its check has no result. */
export function publishedFastCheck(
  clone: ClusterResource,
  node: ClusterNode,
): FastCheckState | undefined {
  const value = node.attributes.get(`${FAST_CHECK_PREFIX}${clone.xmlId}`);
  return FAST_CHECK_STATES.find((each) => each === value);
}

/** Returns true if every program of the service has been started on the node, and none has failed. */
export function isInstanceRunning(clone: ClusterResource, node: ClusterNode): boolean {
  const parts = primitivesOf(clone).filter(({ isRemoved }) => !isRemoved);
  const running = parts.filter((part) => !part.isFailed && servingNodes(part).includes(node));
  return parts.every(({ xmlId }) => running.some((each) => each.xmlId === xmlId));
}

/** A published result outlasts a crash or a stop by a moment, so the instance's own state comes first. */
export function hotStandbyState(
  clone: ClusterResource,
  node: ClusterNode,
): FastCheckState | undefined {
  const state = publishedFastCheck(clone, node);
  return isInstanceRunning(clone, node) && state !== 'suspended' ? state : 'failing';
}
