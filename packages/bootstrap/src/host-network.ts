/** Chooses which of a host's addresses to use for the ring. */
import { isSameAddress, subnetOf } from '@holdfast/base/addresses';

export type HostAddress = {
  /** The name of the interface. */
  readonly name: string;
  readonly address: string;
  /** The address with its prefix length, such as `192.0.2.1/24`. */
  readonly cidr: string;
  /** Whether the interface is a bridge without an uplink, which only this host's guests and containers can reach. */
  readonly isLocalBridge?: boolean;
};

/** A network on which this host and its peer both have an address. */
export type SharedNetwork = { readonly own: HostAddress; readonly peer: HostAddress };

/** Maximum number of links to propose. More than two networks rarely fail independently. */
const LINKS_PROPOSED_MAX = 2;
/** The first node cannot know which of its networks is the direct cable, so the second one may add to its choice. */
const LINKS_OFFERED_MAX = 4;

/** Matches the interfaces of containers, virtual machines and tunnels, which are not suitable as cluster links. */
const VIRTUAL =
  /^(lo|docker|br-|virbr|lxcbr|lxdbr|veth|vnet|cni|flannel|cali|podman|tun|tap|wg|zt)/;
const LINK_LOCAL = /^(fe80:|169\.254\.)/i;

/** Proposes one address per network, for at most two networks. */
export function proposeRingAddresses(addresses: readonly HostAddress[]): readonly HostAddress[] {
  return onePerNetwork(linkCandidates(addresses)).slice(0, LINKS_PROPOSED_MAX);
}

/** Returns the addresses that another host may be able to reach. */
export function linkCandidates(addresses: readonly HostAddress[]): readonly HostAddress[] {
  return addresses.filter(
    ({ name, address, isLocalBridge = false }) =>
      !VIRTUAL.test(name) && !isLocalBridge && !LINK_LOCAL.test(address),
  );
}

/**
 * Returns the networks that both hosts are on, except for those of the interfaces that have one of this host's `links`.
 * An address that both hosts have belongs to two separate networks, such as the USB connections to their BMCs.
 */
export function unusedSharedNetworks(
  ours: readonly HostAddress[],
  theirs: readonly HostAddress[],
  links: readonly string[],
): readonly SharedNetwork[] {
  const peerOf = (own: HostAddress): HostAddress | undefined =>
    linkCandidates(theirs).find(({ cidr }) => networkOfCidr(cidr) === networkOfCidr(own.cidr));
  const used = ours.filter(({ address }) => links.some((each) => isSameAddress(each, address)));
  const isUsed = ({ name, cidr }: HostAddress): boolean =>
    used.some((each) => each.name === name || networkOfCidr(each.cidr) === networkOfCidr(cidr));
  const shared = linkCandidates(ours).filter(
    (own) => !isUsed(own) && !isSameAddress(own.address, peerOf(own)?.address ?? own.address),
  );
  return onePerNetwork(shared)
    .map((own) => ({ own, peer: peerOf(own) ?? own }))
    .slice(0, Math.max(0, LINKS_OFFERED_MAX - links.length));
}

/** Each interface counts as one physical link, however many addresses it has. */
function onePerNetwork(addresses: readonly HostAddress[]): readonly HostAddress[] {
  const cables = new Map<string, HostAddress>();
  for (const each of addresses) {
    const before = cables.get(each.name);
    if (before === undefined || (isIpv6(before) && !isIpv6(each))) cables.set(each.name, each);
  }
  const networks = new Map<string, HostAddress>();
  for (const each of cables.values()) {
    const network = networkOfCidr(each.cidr);
    if (!networks.has(network)) networks.set(network, each);
  }
  return [...networks.values()];
}

/** For each address of another host, returns the local address in the same network, or undefined if there is none. */
export function matchRingAddresses(
  theirs: readonly string[],
  ours: readonly HostAddress[],
): readonly (HostAddress | undefined)[] {
  return theirs.map((address) =>
    ours.find(({ address: own, cidr }) => {
      const [, length = ''] = cidr.split('/');
      return own !== address && networkOfCidr(`${address}/${length}`) === networkOfCidr(cidr);
    }),
  );
}

/** Matches addresses that are never routed: unspecified, loopback, link-local, multicast and reserved. */
const NEVER_ROUTED =
  /^(0\.|127\.|169\.254\.|22[4-9]\.|2[3-5]\d\.|0*:|fe[89ab][\da-f]:|ff[\da-f]{2}:)/i;

type ClusterPlacement = {
  /** Whether the nodes run under different root directories on this machine and share its addresses. */
  readonly isSameMachine: boolean;
  /** Whether the nodes may be in different networks, with a router between them. */
  readonly isRouted: boolean;
};

/** Returns whether this address could belong to a member of the cluster that this host is joining. */
export function isPossibleMemberAddress(
  address: string,
  ours: readonly HostAddress[],
  { isSameMachine, isRouted }: ClusterPlacement,
): boolean {
  if (ours.some((own) => isSameAddress(own.address, address))) return isSameMachine;
  const interfaces = isSameMachine ? ours : ours.filter(({ name }) => !VIRTUAL.test(name));
  const [near] = matchRingAddresses([address], interfaces);
  return near !== undefined || (isRouted && !NEVER_ROUTED.test(address));
}

function isIpv6({ address }: HostAddress): boolean {
  return address.includes(':');
}

/** `192.0.2.7/24` and `192.0.2.0/24` give the same result. */
function networkOfCidr(cidr: string): string {
  const [address = '', length = '0'] = cidr.split('/');
  return subnetOf(address, Number(length)) ?? cidr;
}
