/** Publishes the state of this node's link for each floating address and guest. The scheduler acts on it. */
import { note, type Note } from '@holdfast/base';
import {
  addressParameters,
  CLIENT_LINK_PREFIX,
  type ClientLinkState,
  clientLinkState,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  floatingAddresses,
  isAddressAgent,
  linkedResources,
} from '@holdfast/status';
import {
  type HostInterface,
  type LinkObservation,
  observeGuestLink,
  observeLink,
} from './interfaces.ts';
import { LinkHistory } from './link-state.ts';

type Drivers = {
  readonly setAttribute: (name: string, value: string | null) => void;
  readonly runMonitor: (resource: string) => void;
  /** Returns the interfaces of this host to which a guest is attached. */
  readonly guestNics: (resource: string) => readonly string[];
  readonly log: (entry: Note) => void;
};

type Situation = {
  readonly cluster: Cluster;
  readonly self: ClusterNode;
  readonly interfaces: readonly HostInterface[];
  readonly now: number;
};

type Watched = {
  readonly place: string;
  readonly history: LinkHistory;
  interfaces?: readonly HostInterface[];
  seen?: LinkObservation | undefined;
  hasReturned?: boolean;
  monitoredAt: number;
};

/** A program that keeps removing the address must not make its monitor run in a loop. */
const MONITOR_PAUSE_MS = 1000;

const CONDITIONS = {
  up: 'is usable again',
  'no-link': 'has no link',
  'no-subnet': "has lost the node's own address",
} as const;

export class ClientLinks {
  readonly #drivers: Drivers;
  readonly #watched = new Map<string, Watched>();

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
  }

  /** Returns true if a link is changing, so that the next review is due soon. */
  review(situation: Situation): boolean {
    const { cluster, self } = situation;
    const addresses = floatingAddresses(cluster.resources);
    const floating = addresses.map((each) => addressParameters(cluster, each, self).ip);
    const states = new Map(
      linkedResources(cluster.resources).map((each) => [
        `${CLIENT_LINK_PREFIX}${each.xmlId}`,
        this.#stateOf(each, situation, floating),
      ]),
    );
    for (const id of this.#watched.keys())
      if (!states.has(`${CLIENT_LINK_PREFIX}${id}`)) this.#watched.delete(id);
    for (const name of new Set([...states.keys(), ...self.attributes.keys()]))
      if (name.startsWith(CLIENT_LINK_PREFIX) && states.get(name) !== self.attributes.get(name))
        this.#drivers.setAttribute(name, states.get(name) ?? null);
    return [...this.#watched].some(([id, { seen }]) => {
      const state = states.get(`${CLIENT_LINK_PREFIX}${id}`);
      return state === 'unsettled' || (state === 'down' && seen?.condition === 'up');
    });
  }

  #stateOf(
    address: ClusterResource,
    situation: Situation,
    floating: readonly string[],
  ): ClientLinkState | undefined {
    const { cluster, self, interfaces, now } = situation;
    const parameters = addressParameters(cluster, address, self);
    const nics = this.#drivers.guestNics(address.xmlId);
    const watched = this.#watch(address.xmlId, JSON.stringify([parameters, nics]));
    if (watched.interfaces !== interfaces) {
      watched.interfaces = interfaces;
      const place = { ...parameters, floating, subnetNic: watched.seen?.subnetNic };
      const seen = isAddressAgent(address.agent)
        ? observeLink(interfaces, place)
        : observeGuestLink(interfaces, nics, watched.seen);
      this.#record(address.xmlId, watched, seen);
    }
    if (watched.seen === undefined) return undefined;
    if (isRestorable(address) && address.active.includes(self))
      this.#tend(address.xmlId, watched, now);
    const peers = cluster.nodes
      .filter((node) => node !== self)
      .map((node) => clientLinkState(address, node));
    const { condition } = watched.seen;
    return watched.history.next(
      { condition, peers, published: clientLinkState(address, self) },
      now,
    );
  }

  #watch(id: string, place: string): Watched {
    const known = this.#watched.get(id);
    if (known?.place === place) return known;
    const watched = { place, history: new LinkHistory(), monitoredAt: -Infinity };
    this.#watched.set(id, watched);
    return watched;
  }

  #record(resource: string, watched: Watched, seen: LinkObservation | undefined): void {
    const before = watched.seen?.condition ?? 'up';
    watched.seen = seen;
    if (seen === undefined || seen.condition === before) return;
    watched.hasReturned = seen.condition === 'up';
    const text = `${seen.nic}, the interface for ${resource}, ${CONDITIONS[seen.condition]}`;
    this.#drivers.log(
      note(watched.hasReturned ? 'notice' : 'warning', 'client-link', text, { resource }),
    );
  }

  /** The monitor adds a missing address again, and announces it after the link has returned. */
  #tend(resource: string, watched: Watched, now: number): void {
    const { seen, hasReturned = false, monitoredAt } = watched;
    if (
      seen?.condition !== 'up' ||
      (seen.hasAddress && !hasReturned) ||
      now - monitoredAt < MONITOR_PAUSE_MS
    )
      return;
    watched.hasReturned = false;
    watched.monitoredAt = now;
    this.#drivers.runMonitor(resource);
  }
}

/** An administrator may move an unmanaged address by hand. */
export function isRestorable({ agent, isManaged, isFailed }: ClusterResource): boolean {
  return agent?.provider === 'holdfast' && isAddressAgent(agent) && isManaged && !isFailed;
}
