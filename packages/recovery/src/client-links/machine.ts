/** Publishes the state of this node's link for each floating address and guest. The scheduler acts on it. */
import { note } from '@holdfast/base';
import {
  addressParameters,
  CLIENT_LINK_PREFIX,
  type ClientLinkState,
  clientLinkState,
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
import type { HostInterface, LinkObservation } from './interfaces.ts';
import { type LinkCondition, LinkHistory } from './link-state.ts';
import { NetworkWatch } from './network-watch.ts';
import type { ClientLinkEffect, ClientLinkInput, LinkSituation } from './protocol.ts';
import { observeResourceNetwork, type ResourceNetwork } from './resource-network.ts';
import { retriableStart, StartRetry } from './start-retry.ts';

export type ClientLinks = {
  readonly networks: NetworkWatch;
  watched: ReadonlyMap<string, Watched>;
};

type Review = LinkSituation & {
  readonly state: ClientLinks;
  readonly now: number;
  readonly out: ClientLinkEffect[];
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
const UNSETTLED_REVIEW_MS = 50;

const CONDITIONS = {
  up: 'is usable again',
  'no-link': 'has no link',
  'no-subnet': "has lost the node's own address",
  'cut-off': 'reaches no other node, and only other nodes reach the gateway',
} as const;

export function newClientLinks(): ClientLinks {
  return { networks: new NetworkWatch(), watched: new Map() };
}

export function stepClientLinks(
  state: ClientLinks,
  input: ClientLinkInput,
  now: number,
): readonly ClientLinkEffect[] {
  const out: ClientLinkEffect[] = [];
  if (input.kind === 'review') reviewLinks({ ...input.situation, state, now, out });
  else state.networks.endRound(input.query, input.result, out);
  return out;
}

function reviewLinks(review: Review): void {
  const { cluster, self, state, out } = review;
  const addresses = floatingAddresses(cluster.resources);
  const floating = addresses.map((each) => addressParameters(cluster, each, self).ip);
  const all = linkedResources(cluster.resources).map(
    (resource) => [resource, observe(resource, review, floating)] as const,
  );
  state.watched = new Map(all.map(([{ xmlId }, watched]) => [xmlId, watched]));
  const networks = all.flatMap(([, { seen }]) => seen?.networks ?? []);
  const reports = state.networks.review({ ...review, self: self.name, networks, floating }, out);
  const wanted = new Map<string, string | undefined>(review.holds);
  let isChanging = false;
  for (const [resource, watched] of all) {
    retryIfDue(resource, watched, review);
    const { separation, ...verdict } = judge(resource, watched, review);
    wanted.set(`${SEPARATION_PREFIX}${resource.xmlId}`, separation && formatSeparation(separation));
    wanted.set(`${CLIENT_LINK_PREFIX}${resource.xmlId}`, verdict.state);
    isChanging ||= verdict.isChanging === true;
  }
  for (const name of new Set([...wanted.keys(), ...self.attributes.keys()]))
    if (isLinkAttribute(name) && wanted.get(name) !== self.attributes.get(name))
      out.push({ kind: 'attribute', name, value: wanted.get(name) ?? null });
  if (isChanging) out.push({ kind: 'review-soon', delayMs: UNSETTLED_REVIEW_MS });
  out.push({ kind: 'report', reports });
}

function observe(resource: ClusterResource, review: Review, floating: readonly string[]): Watched {
  const { cluster, self, interfaces, state } = review;
  const { agent, xmlId } = resource;
  const guestNics = isAddressAgent(agent) ? undefined : review.guestNics(xmlId);
  const parameters = { ...addressParameters(cluster, resource, self), guestNics };
  const place = JSON.stringify(parameters);
  const known = state.watched.get(xmlId);
  const watched = known?.place === place ? known : newWatch(place);
  watched.hasRun ||= resource.active.length > 0;
  if (watched.interfaces !== interfaces) {
    watched.interfaces = interfaces;
    watched.seen = observeResourceNetwork(interfaces, { ...parameters, floating }, watched.seen);
  }
  return watched;
}

function judge(resource: ClusterResource, watched: Watched, review: Review): Verdict {
  const { cluster, self, now, out } = review;
  if (watched.seen?.link === undefined) return { state: undefined };
  const { link, networks } = watched.seen;
  const verdict = review.state.networks.verdictOn(networks, now);
  const separation = link.condition === 'up' ? verdict.separation : undefined;
  out.push(...record(resource.xmlId, watched, link, separation));
  const { condition } = watched;
  const isHere = resource.active.includes(self);
  if (isRestorable(resource) && isHere) tend(resource.xmlId, watched, review);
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

function record(
  resource: string,
  watched: Watched,
  link: LinkObservation,
  separation: Separation | undefined,
): readonly ClientLinkEffect[] {
  const isCutOff = separation?.kind === 'cut-off';
  const condition = isCutOff ? 'cut-off' : link.condition;
  if (condition === watched.condition) return [];
  watched.condition = condition;
  watched.hasReturned = condition === 'up';
  const gateway = isCutOff ? ` ${separation.gateway}` : '';
  const text = `${link.nic}, the interface for ${resource}, ${CONDITIONS[condition]}${gateway}`;
  return [note(watched.hasReturned ? 'notice' : 'warning', 'client-link', text, { resource })];
}

function retryIfDue(resource: ClusterResource, { retry, seen }: Watched, review: Review): void {
  const { cluster, self, now, out } = review;
  if (!retry.next(seen?.prerequisites, retriableStart(cluster, resource, self), now)) return;
  const text = `the network for ${resource.xmlId} has become available; clearing its failed start on this node`;
  out.push(note('notice', 'client-link', text, { resource: resource.xmlId }));
  out.push({ kind: 'retry-start', resource: resource.xmlId });
}

/** The monitor adds a missing address again, and announces it after the link has returned. */
function tend(resource: string, watched: Watched, { now, out }: Review): void {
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
  out.push({ kind: 'monitor-due', resource });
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
