/** Derives from the host's interfaces everything that matters for one address or guest. */
import { findClientNetwork, ownAddresses } from './client-network.ts';
import {
  hasLink,
  type HostInterface,
  type LinkObservation,
  observeGuestLink,
  observeLink,
} from './interfaces.ts';
import type { KnownNetwork } from './network-watch.ts';

export type ResourcePlace = {
  readonly ip: string;
  readonly nic: string | undefined;
  /** The interfaces to which a guest is attached. Undefined for an address. */
  readonly guestNics: readonly string[] | undefined;
  readonly floating: readonly string[];
};

export type ResourceNetwork = {
  readonly link: LinkObservation | undefined;
  readonly networks: readonly KnownNetwork[];
  /** Describes what a start needs from the host. Undefined while that is missing. */
  readonly prerequisites: string | undefined;
};

export function observeResourceNetwork(
  all: readonly HostInterface[],
  place: ResourcePlace,
  before: ResourceNetwork | undefined,
): ResourceNetwork {
  const { guestNics } = place;
  const link =
    guestNics === undefined
      ? observeLink(all, { ...place, subnetNic: before?.link?.subnetNic })
      : observeGuestLink(all, guestNics, before?.link);
  const nics = link === undefined ? [] : (guestNics ?? [link.nic]);
  const networks = nics
    // A bridge without an uplink does not lead to the other nodes.
    .filter((nic) => guestNics === undefined || observeGuestLink(all, [nic], link) !== undefined)
    .flatMap((nic) => {
      const network = findClientNetwork(all, nic, place);
      const isUsable = all.some((each) => each.ifname === nic && hasLink(all, each));
      if (network !== undefined) return { network, isUsable };
      const known = before?.networks.find((each) => each.network.nic === nic);
      return known === undefined ? [] : { ...known, isUsable: false };
    });
  return { link, networks, prerequisites: prerequisitesOf(all, place, link) };
}

/** An agent may need the node's own address to find the prefix length, and DHCP assigns that after the link is up. */
function prerequisitesOf(
  all: readonly HostInterface[],
  { guestNics, floating }: ResourcePlace,
  link: LinkObservation | undefined,
): string | undefined {
  if (guestNics !== undefined)
    return guestNics.every((nic) => all.some(({ ifname }) => ifname === nic)) ? '' : undefined;
  const found = all.find(({ ifname }) => ifname === link?.nic);
  if (found === undefined || link?.condition !== 'up') return undefined;
  return [found.ifname, ...ownAddresses(found, floating).map(({ local }) => local)].join();
}
