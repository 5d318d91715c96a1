/** Determines from the output of `ip` whether clients could reach an address or a guest on this node. */
import { hasParentInterface, isGuestPort, lowerInterfaces } from '@holdfast/base';
import { isSameAddress, isInSubnet } from '@holdfast/base/addresses';

/** An entry of `ip -json -details address show`. */
export type HostInterface = {
  readonly ifname: string;
  readonly ifindex?: number;
  /** The MAC address. */
  readonly address?: string;
  readonly flags?: readonly string[];
  /** The bond or bridge to which the interface belongs. */
  readonly master?: string;
  /** The parent of a VLAN or a similar interface, or the other end of a veth pair. */
  readonly link?: string | null;
  readonly linkinfo?: {
    readonly info_kind?: string;
    readonly info_slave_kind?: string;
    readonly info_slave_data?: { readonly state?: string };
  };
  readonly addr_info?: readonly {
    readonly local?: string;
    readonly prefixlen?: number;
    readonly scope?: string;
    readonly tentative?: boolean;
    readonly temporary?: boolean;
  }[];
};

export type LinkObservation = {
  readonly nic: string;
  /** `no-subnet` means that the link is up, but the node has lost its own address on it. */
  readonly condition: 'up' | 'no-link' | 'no-subnet';
  readonly hasAddress: boolean;
  /** The interface on which the node's own address in the subnet was last seen. */
  readonly subnetNic: string | undefined;
};

type Place = Pick<LinkObservation, 'subnetNic'> & {
  readonly ip: string;
  readonly nic: string | undefined;
  /** All floating addresses, none of which is the node's own. */
  readonly floating: readonly string[];
};

/** Returns undefined if the node has no interface for the address. Another resource may create one. */
export function observeLink(
  all: readonly HostInterface[],
  place: Place,
): LinkObservation | undefined {
  const holders = all.filter(({ addr_info: addresses = [] }) =>
    addresses.some(({ local = '' }) => isSameAddress(local, place.ip)),
  );
  const inSubnet = place.nic === undefined ? interfacesInSubnet(all, place) : [];
  const own = inSubnet.find((each) => holders.includes(each)) ?? inSubnet[0];
  // A network manager removes all addresses from an interface that has lost its link.
  const subnetNic = own?.ifname ?? place.subnetNic;
  const name = place.nic ?? subnetNic;
  const found = name === undefined ? holders.at(-1) : all.find(({ ifname }) => ifname === name);
  if (found === undefined) return undefined;
  const linked = own === undefined && subnetNic !== undefined ? 'no-subnet' : 'up';
  const condition = hasLink(all, found) ? linked : 'no-link';
  return { nic: found.ifname, condition, hasAddress: holders.includes(found), subnetNic };
}

/**
 * Returns the worst link of a guest's bridges and macvtap parents. A bridge without an uplink is left out, because its
 * carrier only shows whether a guest is attached. One that has lost its uplink since `before` still counts.
 */
export function observeGuestLink(
  all: readonly HostInterface[],
  nics: readonly string[],
  before: LinkObservation | undefined,
): LinkObservation | undefined {
  const hasUplink = ({ ifname, linkinfo }: HostInterface): boolean =>
    linkinfo?.info_kind !== 'bridge' ||
    all.some((port) => port.master === ifname && !isGuestPort(port));
  const used = all
    .filter(
      ({ ifname, linkinfo }) => nics.includes(ifname) && linkinfo?.info_kind !== 'openvswitch',
    )
    .filter((each) => hasUplink(each) || each.ifname === before?.nic);
  const dead = used.find((each) => !hasUplink(each) || !hasLink(all, each));
  const nic = (dead ?? used[0])?.ifname;
  const condition = dead === undefined ? 'up' : 'no-link';
  return nic === undefined ? undefined : { nic, condition, hasAddress: true, subnetNic: undefined };
}

/** The interface with the longest prefix is first. */
function interfacesInSubnet(
  all: readonly HostInterface[],
  { ip, floating }: Place,
): readonly HostInterface[] {
  return all
    .flatMap((each) =>
      (each.addr_info ?? []).map(({ local = '', prefixlen = 0 }) => ({ each, local, prefixlen })),
    )
    .filter(
      ({ local, prefixlen }) =>
        isInSubnet(ip, `${local}/${prefixlen}`) &&
        !floating.some((other) => isSameAddress(local, other)),
    )
    .sort((a, b) => b.prefixlen - a.prefixlen)
    .map(({ each }) => each);
}

/**
 * The carrier of an interface is not enough: a bridge keeps it as long as a guest is attached, and so does a bond that
 * does not monitor its ports.
 */
export function hasLink(all: readonly HostInterface[], nic: HostInterface): boolean {
  const { flags = [] } = nic;
  if (!flags.includes('LOWER_UP') || flags.includes('NO-CARRIER')) return false;
  const lower = lowerInterfaces(all, nic);
  return (
    lower.length === 0 ||
    lower.some((each) => (hasParentInterface(nic) || isForwarding(each)) && hasLink(all, each))
  );
}

function isForwarding({ linkinfo }: HostInterface): boolean {
  return linkinfo?.info_slave_kind !== 'bridge' || linkinfo.info_slave_data?.state === 'forwarding';
}
