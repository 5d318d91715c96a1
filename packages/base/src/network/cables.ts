/** Describes the interfaces and cables of a host, and what two networks have in common. */

/** An entry of `ip -json -details address show`. */
export type IpInterface = {
  readonly ifname: string;
  readonly flags?: readonly string[];
  /** The bond or bridge to which the interface belongs. */
  readonly master?: string;
  /** The parent of a VLAN or a similar interface, or the other end of a veth pair. */
  readonly link?: string | null;
  readonly linkinfo?: { readonly info_kind?: string; readonly info_slave_kind?: string };
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[];
};

/** How one host is connected to a network. */
export type Attachment = {
  readonly nic: string;
  /** Such as `192.0.2.0/24`. Absent for a guest's bridge. */
  readonly subnet?: string;
  /** The lowest interfaces, each of which has one cable. */
  readonly ports: readonly string[];
  /** Whether a bond or team keeps the connection when one of the cables fails. */
  readonly isBonded: boolean;
};

/** A floating address, an interface such as a guest's bridge, or both. */
export type ClientPlace = { readonly ip?: string | undefined; readonly nic?: string | undefined };

/** What two attachments have in common, in ascending order. `port` applies to two VLANs of one card, for example. */
export const OVERLAPS = ['none', 'port', 'interface', 'subnet'] as const;

export type Overlap = (typeof OVERLAPS)[number];

/** Returns the closest overlap with any of the others. */
export function overlapOf(one: Attachment, others: readonly Attachment[]): Overlap {
  if (others.some(({ subnet }) => subnet !== undefined && subnet === one.subnet)) return 'subnet';
  if (others.some(({ nic }) => nic === one.nic)) return 'interface';
  const sharesPort = others.some(({ ports }) => ports.some((port) => one.ports.includes(port)));
  return sharesPort ? 'port' : 'none';
}

export function closestOverlap(overlaps: readonly Overlap[]): Overlap {
  return OVERLAPS.findLast((each) => overlaps.includes(each)) ?? 'none';
}

/** Returns the link that replication should use: the first of those that have the least in common with the clients. */
export function farthestFromClients<Link extends { readonly overlap: Overlap }>(
  links: readonly Link[],
): Link | undefined {
  return links.toSorted((a, b) => OVERLAPS.indexOf(a.overlap) - OVERLAPS.indexOf(b.overlap))[0];
}

/** Returns the parent of a VLAN or a similar interface, or the uplinks of a bond or a bridge. */
export function lowerInterfaces<Nic extends IpInterface>(
  all: readonly Nic[],
  nic: Nic,
): readonly Nic[] {
  return all.filter((each) =>
    hasParentInterface(nic)
      ? each.ifname === nic.link
      : each.master === nic.ifname && !isGuestPort(each),
  );
}

export function hasParentInterface({ linkinfo }: IpInterface): boolean {
  return /^(vlan|macvlan|ipvlan|macsec)$/.test(linkinfo?.info_kind ?? '');
}

/** If the node is itself a container, its uplink is a veth interface too, which only the name tells apart. */
export function isGuestPort({ ifname, linkinfo }: IpInterface): boolean {
  if (linkinfo?.info_slave_kind !== 'bridge') return false;
  const kind = linkinfo.info_kind;
  if (kind === 'veth') return !/^(eth|en|host)/.test(ifname);
  return kind === 'tun' || kind === 'dummy' || /^vif\d/.test(ifname);
}
