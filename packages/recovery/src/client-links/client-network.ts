/** Finds this node's own place on the network of an address or a guest, and the gateways there. */
import { isGuestPort, lowerInterfaces } from '@holdfast/base';
import { isInSubnet, isIpv6Address, isSameAddress } from '@holdfast/base/addresses';
import type { HostInterface } from './interfaces.ts';

export type ClientNetwork = {
  readonly nic: string;
  readonly index: number;
  /** The node's own address, from which it sends requests. */
  readonly address: string;
  readonly prefix: number;
  /** All of the node's own addresses in the subnet, beginning with `address`. */
  readonly addresses: readonly string[];
  /** The MAC address of the interface, followed by those of its ports, with which a balancing bond also responds. */
  readonly macs: readonly string[];
  /** The bridge ports of local guests and containers. */
  readonly guestPorts: readonly string[];
};

export type Gateways = {
  /** The gateways of static routes, DHCP and routing daemons. */
  readonly gateways: readonly string[];
  /** The gateways from IPv6 router advertisements. */
  readonly advertised: readonly string[];
};

type NextHop = { readonly gateway?: string; readonly dev?: string };

/** An entry of `ip -json route show`. */
export type HostRoute = NextHop & {
  readonly dst?: string;
  readonly protocol?: string;
  readonly nexthops?: readonly NextHop[];
};

const ADDRESSES_MAX = 8;
const GATEWAYS_MAX = 4;

/**
 * Returns undefined if the interface does not use ARP, or the node has no address of its own there. A request without a
 * sender address is no substitute: some gateways ignore it, and some hosts mistake it for an address conflict.
 *
 * The subnet of `ip` is preferred. Any other subnet on the interface crosses the same switch port.
 */
export function findClientNetwork(
  all: readonly HostInterface[],
  nic: string,
  { ip, floating }: { readonly ip: string; readonly floating: readonly string[] },
): ClientNetwork | undefined {
  const found = all.find(({ ifname }) => ifname === nic);
  if (found?.address?.length !== 17 || found.flags?.some((flag) => /^(NOARP|LOOPBACK)$/.test(flag)))
    return undefined;
  const own = ownAddresses(found, floating);
  const chosen = own.find(({ local, prefix }) => isInSubnet(ip, `${local}/${prefix}`)) ?? own[0];
  if (chosen === undefined) return undefined;
  const { local: address, prefix } = chosen;
  const others = own
    .map(({ local }) => local)
    .filter((each) => isInSubnet(each, `${address}/${prefix}`));
  const stack = withLowerInterfaces(all, found);
  return {
    ...{ nic, index: found.ifindex ?? 0, address, prefix },
    addresses: [...new Set([address, ...others])].slice(0, ADDRESSES_MAX),
    macs: [...new Set(stack.flatMap((each) => each.address ?? []))],
    guestPorts: all
      .filter((port) => isGuestPort(port) && stack.some(({ ifname }) => ifname === port.master))
      .map(({ ifname }) => ifname),
  };
}

/** Returns the addresses that the node can use now and will keep. */
export function ownAddresses(
  { addr_info: addresses = [] }: HostInterface,
  floating: readonly string[],
): readonly { readonly local: string; readonly prefix: number }[] {
  return addresses
    .filter(({ scope, tentative, temporary }) => scope !== 'link' && !tentative && !temporary)
    .map(({ local = '', prefixlen: prefix = 0 }) => ({ local, prefix }))
    .filter(({ local }) => !floating.some((other) => isSameAddress(local, other)));
}

function withLowerInterfaces(
  all: readonly HostInterface[],
  nic: HostInterface,
): readonly HostInterface[] {
  return [nic, ...lowerInterfaces(all, nic).flatMap((each) => withLowerInterfaces(all, each))];
}

/** Returns the next hops of all routes through the network. Those of default routes are first. */
export function gatewaysOn(
  routes: readonly HostRoute[],
  { nic, address }: ClientNetwork,
): Gateways {
  const hopsOf = (isAdvertised: boolean): readonly string[] => {
    const hops = routes
      .filter(({ protocol }) => (protocol === 'ra') === isAdvertised)
      .sort((a, b) => Number(b.dst === 'default') - Number(a.dst === 'default'))
      .flatMap((route) => route.nexthops ?? [route])
      .flatMap(({ dev, gateway }) =>
        dev === nic && gateway !== undefined && isIpv6Address(gateway) === isIpv6Address(address)
          ? gateway
          : [],
      );
    return [...new Set(hops)].slice(0, GATEWAYS_MAX);
  };
  return { gateways: hopsOf(false), advertised: hopsOf(true) };
}
