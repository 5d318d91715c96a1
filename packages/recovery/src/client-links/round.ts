/** Decides whom a round of requests queries, and what the responses mean. The driver sends the requests. */
import { isIpv6Address, isSameAddress } from '@holdfast/base/addresses';
import type { ClientNetwork, Gateways } from './client-network.ts';
import type { NetworkReport, RoundResult } from './gateway-decision.ts';

export type NetworkQuery = {
  readonly network: ClientNetwork;
  readonly peers: readonly NetworkReport[];
  readonly floating: readonly string[];
};

export type QueryResult =
  | { readonly kind: 'done'; readonly round: RoundResult }
  | { readonly kind: 'failed'; readonly reason: string };

/** An IP address, and the MAC address that has responded for it. */
export type NeighborResponse = readonly [ip: string, mac: string];

/** No gateway is queried while all nodes respond. */
export const ALL_REACHED: RoundResult = {
  ...{ unreached: [], gateways: [], advertised: [], queried: [] },
  ...{ gateway: null, hasEcho: false },
};

export function unreachedPeers(
  { peers }: NetworkQuery,
  responses: ReadonlyMap<string, string>,
): readonly string[] {
  return peers
    .filter(({ addresses: [address = ''] }) => !responses.has(address))
    .map(({ node }) => node);
}

/**
 * Returns the gateways of all nodes. An address of the cluster is on one side of the fault, and so is a router that has
 * advertised itself to only one node, because a node in the wrong VLAN learns the router of that VLAN.
 */
export function gatewaysToQuery(
  own: Gateways,
  { network, peers, floating }: NetworkQuery,
): readonly string[] {
  const inside = [...floating, ...[network, ...peers].flatMap(({ addresses }) => addresses)];
  const all = [
    ...[own, ...peers].flatMap(({ gateways }) => gateways),
    ...own.advertised.filter((each) => peers.some(({ advertised }) => advertised.includes(each))),
  ];
  return [...new Set(all)].filter((each) => !inside.some((ip) => isSameAddress(each, ip))).sort();
}

/** A gateway that runs as a guest of this node responds without crossing the node's switch port. */
export function outsideGateways(
  { network, peers }: NetworkQuery,
  responses: ReadonlyMap<string, string>,
  guestMacs: readonly string[],
): readonly NeighborResponse[] {
  const inside = [...[network, ...peers].flatMap(({ macs }) => macs), ...guestMacs];
  return [...responses].filter(([, mac]) => !inside.includes(mac)).sort();
}

export function echoTargets(outside: readonly NeighborResponse[]): readonly NeighborResponse[] {
  return outside.filter(([ip]) => !isIpv6Address(ip));
}

/** `echoed` is the gateway that has returned an ICMP echo, if any. */
export function bestGateway(
  outside: readonly NeighborResponse[],
  echoed: string | undefined,
): Pick<RoundResult, 'gateway' | 'hasEcho'> {
  return { gateway: echoed ?? outside[0]?.[0] ?? null, hasEcho: echoed !== undefined };
}
