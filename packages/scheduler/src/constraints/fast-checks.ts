/**
 * Keeps the addresses of a hot standby on a node whose instance works, if there is one. As with the links, a ban is
 * waived if it leaves the addresses without a node.
 */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  addNodeScore,
  clientLinkState,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  type FastCheckState,
  hasAvailableNodeStatus,
  type HotStandby,
  hotStandbys,
  hotStandbyState,
  isUsableClientLink,
  publishedFastCheck,
  topAncestorOf,
} from '@holdfast/status';
import { isMeantToRun } from './client-links.ts';

type FastCheckBan = {
  readonly key: string;
  readonly clone: ClusterResource;
  readonly addresses: readonly ClusterResource[];
  readonly node: ClusterNode;
  readonly isFailing: boolean;
};

/** Returns the bans, except for those whose key is in `waived`. */
export function findFastCheckBans(
  cluster: Cluster,
  waived: readonly string[],
): readonly FastCheckBan[] {
  return hotStandbys(cluster)
    .flatMap((service) => bansOf(cluster, service))
    .filter(({ key }) => !waived.includes(key));
}

export function applyFastCheckBans(bans: readonly FastCheckBan[]): void {
  for (const { addresses, clone: resource, node } of bans)
    for (const top of new Set(addresses.map(topAncestorOf)))
      addNodeScore(top, node, MINUS_INFINITY, { kind: 'fast-check', resource });
}

/** Returns the keys of the bans to waive after an assignment. A node without a result is better than a failing one. */
export function futileFastCheckBans(bans: readonly FastCheckBan[]): readonly string[] {
  const futile = bans.filter(({ addresses }) =>
    addresses.some(({ assigned }) => assigned === undefined),
  );
  const mild = futile.filter(({ isFailing }) => !isFailing);
  return (mild.length > 0 ? mild : futile).map(({ key }) => key);
}

function bansOf({ nodes }: Cluster, service: HotStandby): readonly FastCheckBan[] {
  const { clone } = service;
  const addresses = service.addresses.filter(isMeantToRun);
  // A command has no fast check, so the other instance cannot be expected to pass one.
  const isSuspended = nodes.some((node) => publishedFastCheck(clone, node) === 'suspended');
  const stateOf = (node: ClusterNode): FastCheckState | undefined =>
    hotStandbyState(clone, node) ?? (isSuspended ? 'passing' : undefined);
  const isReady = (node: ClusterNode): boolean =>
    hasAvailableNodeStatus(node) &&
    stateOf(node) === 'passing' &&
    addresses.every((each) => isUsableClientLink(clientLinkState(each, node) ?? 'up'));
  if (!nodes.some(isReady)) return [];
  return nodes.flatMap((node) => {
    const state = stateOf(node);
    const isFailing = state === 'failing';
    const isHere = addresses.some(({ active }) => active.includes(node));
    if (!hasAvailableNodeStatus(node) || state === 'passing' || (isHere && !isFailing)) return [];
    return { key: `fast ${clone.xmlId} ${node.name}`, clone, addresses, node, isFailing };
  });
}
