/** Publishes the state of this node's link for each floating address and guest. The scheduler acts on it. */
import { note } from '@holdfast/base';
import {
  addressParameters,
  CLIENT_LINK_PREFIX,
  type ClientLinkState,
  clientLinkState,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  floatingAddresses,
  formatSeparation,
  HOLD_PREFIX,
  hotStandbys,
  isAddressAgent,
  isUsableClientLink,
  linkedResources,
  type Separation,
  SEPARATION_PREFIX,
} from '@holdfast/status';
import type { NetworkReport } from './gateway-decision.ts';
import type { HostInterface, LinkObservation } from './interfaces.ts';
import { type LinkCondition, LinkHistory } from './link-state.ts';
import { type NetworkDrivers, NetworkWatch } from './network-watch.ts';
import { observeResourceNetwork, type ResourceNetwork } from './resource-network.ts';
import { retriableStart, StartRetry } from './start-retry.ts';

type Drivers = NetworkDrivers & {
  readonly setAttribute: (name: string, value: string | null) => void;
  readonly runMonitor: (resource: string) => void;
  /** Clears the failed start of a resource on this node. */
  readonly retryStart: (resource: string) => void;
  /** Returns the interfaces of this host to which a guest is attached. */
  readonly guestNics: (resource: string) => readonly string[];
};

type Situation = {
  readonly cluster: Cluster;
  readonly self: ClusterNode;
  readonly interfaces: readonly HostInterface[];
  /** The reports of the other members. */
  readonly reports: readonly NetworkReport[];
  /** These attributes are published first, so that the scheduler never sees a dead link without them. */
  readonly holds?: ReadonlyMap<string, string>;
  readonly now: number;
};

type Review = {
  /** True if a link is changing, so that the next review is due soon. */
  readonly isChanging: boolean;
  readonly reports: readonly NetworkReport[];
};

type Watched = {
  readonly place: string;
  readonly history: LinkHistory;
  readonly retry: StartRetry;
  interfaces?: readonly HostInterface[];
  seen?: ResourceNetwork;
  condition: LinkCondition;
  hasReturned?: boolean;
  /** True once the resource has been seen active on any node. */
  hasRun: boolean;
  monitoredAt: number;
};

type Verdict = {
  readonly state: ClientLinkState | undefined;
  readonly separation?: Separation | undefined;
  readonly isChanging?: boolean;
};

/** A program that keeps removing the address must not make its monitor run in a loop. */
const MONITOR_PAUSE_MS = 1000;

const CONDITIONS = {
  up: 'is usable again',
  'no-link': 'has no link',
  'no-subnet': "has lost the node's own address",
  'cut-off': 'reaches no other node, and only other nodes reach the gateway',
} as const;

export class ClientLinks {
  readonly #drivers: Drivers;
  readonly #networks: NetworkWatch;
  #watched = new Map<string, Watched>();

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
    this.#networks = new NetworkWatch(drivers);
  }

  review(situation: Situation): Review {
    const { cluster, self } = situation;
    const addresses = floatingAddresses(cluster.resources);
    const floating = addresses.map((each) => addressParameters(cluster, each, self).ip);
    const all = linkedResources(cluster.resources).map(
      (resource) => [resource, this.#observe(resource, situation, floating)] as const,
    );
    this.#watched = new Map(all.map(([{ xmlId }, watched]) => [xmlId, watched]));
    const networks = all.flatMap(([, { seen }]) => seen?.networks ?? []);
    const reports = this.#networks.review({ ...situation, self: self.name, networks, floating });
    const wanted = new Map<string, string | undefined>(situation.holds);
    let isChanging = false;
    for (const [resource, watched] of all) {
      this.#retryIfDue(resource, watched, situation);
      const { state, separation, ...verdict } = this.#judge(resource, watched, situation);
      wanted.set(
        `${SEPARATION_PREFIX}${resource.xmlId}`,
        separation && formatSeparation(separation),
      );
      wanted.set(`${CLIENT_LINK_PREFIX}${resource.xmlId}`, state);
      isChanging ||= verdict.isChanging === true;
    }
    for (const name of new Set([...wanted.keys(), ...self.attributes.keys()]))
      if (isLinkAttribute(name) && wanted.get(name) !== self.attributes.get(name))
        this.#drivers.setAttribute(name, wanted.get(name) ?? null);
    return { isChanging, reports };
  }

  #observe(
    resource: ClusterResource,
    { cluster, self, interfaces }: Situation,
    floating: readonly string[],
  ): Watched {
    const { agent, xmlId } = resource;
    const guestNics = isAddressAgent(agent) ? undefined : this.#drivers.guestNics(xmlId);
    const parameters = { ...addressParameters(cluster, resource, self), guestNics };
    const place = JSON.stringify(parameters);
    const known = this.#watched.get(xmlId);
    const watched = known?.place === place ? known : newWatch(place);
    watched.hasRun ||= resource.active.length > 0;
    if (watched.interfaces !== interfaces) {
      watched.interfaces = interfaces;
      watched.seen = observeResourceNetwork(interfaces, { ...parameters, floating }, watched.seen);
    }
    return watched;
  }

  #judge(resource: ClusterResource, watched: Watched, situation: Situation): Verdict {
    const { cluster, self, now } = situation;
    if (watched.seen?.link === undefined) return { state: undefined };
    const { link, networks } = watched.seen;
    const verdict = this.#networks.verdictOn(networks, now);
    const separation = link.condition === 'up' ? verdict.separation : undefined;
    this.#record(resource.xmlId, watched, link, separation);
    const { condition } = watched;
    const isHere = resource.active.includes(self);
    if (isRestorable(resource) && isHere) this.#tend(resource.xmlId, watched, now);
    const peers = cluster.nodes
      .filter((node) => node !== self)
      .map((node) => clientLinkState(resource, node));
    const published = clientLinkState(resource, self);
    const isHotStandby = hotStandbys(cluster).some(({ addresses }) => addresses.includes(resource));
    const state = watched.history.next({ condition, peers, published, isHotStandby }, now);
    // A service must not come to a node that may be cut off. Before its first start, an unverified node is
    // merely the one that has read the configuration last.
    const isInDoubt = watched.hasRun ? verdict.doubt !== undefined : verdict.doubt === 'evidence';
    const isAvoided = isInDoubt && isUsableClientLink(state) && !isHere;
    const isChanging = state === 'unsettled' || (state === 'down' && condition === 'up');
    return { state: isAvoided ? 'unsettled' : state, separation, isChanging };
  }

  #record(
    resource: string,
    watched: Watched,
    link: LinkObservation,
    separation: Separation | undefined,
  ): void {
    const isCutOff = separation?.kind === 'cut-off';
    const condition = isCutOff ? 'cut-off' : link.condition;
    if (condition === watched.condition) return;
    watched.condition = condition;
    watched.hasReturned = condition === 'up';
    const gateway = isCutOff ? ` ${separation.gateway}` : '';
    const text = `${link.nic}, the interface for ${resource}, ${CONDITIONS[condition]}${gateway}`;
    this.#drivers.log(
      note(watched.hasReturned ? 'notice' : 'warning', 'client-link', text, { resource }),
    );
  }

  #retryIfDue(resource: ClusterResource, { retry, seen }: Watched, situation: Situation): void {
    const { cluster, self, now } = situation;
    if (!retry.next(seen?.prerequisites, retriableStart(cluster, resource, self), now)) return;
    const text = `the network for ${resource.xmlId} has become available; clearing its failed start on this node`;
    this.#drivers.log(note('notice', 'client-link', text, { resource: resource.xmlId }));
    this.#drivers.retryStart(resource.xmlId);
  }

  /** The monitor adds a missing address again, and announces it after the link has returned. */
  #tend(resource: string, watched: Watched, now: number): void {
    const { hasReturned = false, monitoredAt } = watched;
    const link = watched.seen?.link;
    if (
      watched.condition !== 'up' ||
      (link?.hasAddress !== false && !hasReturned) ||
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

function newWatch(place: string): Watched {
  const [history, retry] = [new LinkHistory(), new StartRetry()];
  return { place, history, retry, condition: 'up', hasRun: false, monitoredAt: -Infinity };
}

function isLinkAttribute(name: string): boolean {
  return [CLIENT_LINK_PREFIX, SEPARATION_PREFIX, HOLD_PREFIX].some((each) => name.startsWith(each));
}
