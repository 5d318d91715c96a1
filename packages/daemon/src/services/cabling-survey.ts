/** Finds the interfaces and cables that carry this node's links, clients, replication and fencing. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import {
  type Attachment,
  type CabledReplica,
  type Cabling,
  type ClientPlace,
  type IpInterface,
  readPostgresAddresses,
} from '@holdfast/base';
import { clientAttachment, ownAttachment } from '@holdfast/base/attachments';
import { within } from '@holdfast/base/time-limit';
import { parseDrbdLink } from '@holdfast/drbd';
import { deviceHost, isManualFenceDevice, readFencingConfig } from '@holdfast/fencing';
import type { GuestRunner } from '@holdfast/guest';
import {
  addressParameters,
  type Cluster,
  isAddressAgent,
  linkedResources,
  type ReplicatedResource,
  replicatedResources,
} from '@holdfast/status';

export type LinkEnds = {
  readonly number: number;
  /** The IP address of each node, by node name. */
  readonly addresses: ReadonlyMap<string, string>;
};

type Drivers = {
  readonly run: GuestRunner;
  readonly self: () => string;
  readonly links: () => readonly LinkEnds[];
  /** Returns undefined if the host is not to be examined. */
  readonly status: () => Cluster | undefined;
  readonly guestNics: (resource: string) => readonly string[];
};

type Host = {
  readonly own: (ip: string) => Attachment | undefined;
  readonly reach: (place: ClientPlace) => Attachment | undefined;
};

const LOOKUP_MS = 1000;

export class CablingSurvey {
  /** Undefined unless the cluster is a pair, and this node has the addresses of all its links. */
  latest: Cabling | undefined;
  readonly #drivers: Drivers;
  /** A network manager may remove the addresses of an interface whose cable is pulled, which changes no wiring. */
  #known: ReadonlyMap<string, Attachment | undefined> = new Map();

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
  }

  async survey(): Promise<void> {
    const cluster = this.#drivers.status();
    if (cluster === undefined) {
      this.latest = undefined;
      return;
    }
    const listed = await this.#drivers.run(['ip', '-json', '-details', 'address', 'show']);
    if (!listed.ok) return;
    const interfaces = JSON.parse(listed.value) as readonly IpInterface[];
    const found = new Map<string, Attachment | undefined>();
    const remember = (key: string, attachment: Attachment | undefined): Attachment | undefined =>
      found.set(key, attachment ?? this.#known.get(key)).get(key);
    this.latest = await this.#describe(cluster, {
      own: (ip) => remember(ip, ownAttachment(interfaces, ip)),
      reach: (place) => remember(JSON.stringify(place), clientAttachment(interfaces, place)),
    });
    this.#known = found;
  }

  async #describe(cluster: Cluster, host: Host): Promise<Cabling | undefined> {
    const { self, links: listLinks, guestNics } = this.#drivers;
    const configured = listLinks();
    const links = configured.flatMap(({ number, addresses }) => {
      const attachment = host.own(addresses.get(self()) ?? '');
      const ends = [...addresses].map((entry) => entry.join('=')).toSorted();
      return attachment === undefined ? [] : { number, attachment, ends: ends.join(',') };
    });
    const [first] = links;
    if (first === undefined || links.length < configured.length) return undefined;
    const node = cluster.nodeByName.get(self().toLowerCase());
    const clients = linkedResources(cluster.resources).flatMap((each) => {
      const places = isAddressAgent(each.agent)
        ? [addressParameters(cluster, each, node)]
        : guestNics(each.xmlId).map((nic) => ({ nic }));
      const attachments = places.flatMap((place) => host.reach(place) ?? []);
      return attachments.map((attachment) => ({ resource: each.xmlId, attachment }));
    });
    const devices = readFencingConfig(cluster.cib.configuration)
      .devices.filter((device) => !isManualFenceDevice(device))
      .map(deviceHost);
    // A device behind a router, or with a host name, is presumably reached through the first link's switch.
    const fenceDevices = devices.includes(undefined)
      ? []
      : devices.map(
          (ip = '') => (isIP(ip) === 0 ? undefined : host.reach({ ip })) ?? first.attachment,
        );
    return { links, fenceDevices, clients, replicas: await this.#listReplicas(cluster, host) };
  }

  async #listReplicas(cluster: Cluster, host: Host): Promise<readonly CabledReplica[]> {
    const resources = replicatedResources(cluster);
    // Only a dry run accepts an address that the host does not have.
    const dump = resources.some(({ volume }) => volume !== undefined)
      ? await this.#drivers.run(['drbdadm', '--dry-run', 'dump', 'all'])
      : undefined;
    const replicas: CabledReplica[] = [];
    for (const each of resources) {
      const { id: resource, volume, services } = each;
      const attachment =
        volume === undefined
          ? await this.#findDatabaseLink(each, host)
          : parseDrbdLink(dump?.ok === true ? dump.value : '', volume).endpoints.flatMap(
              (endpoint) => host.own(endpoint.replace(/:\d+$/, '')) ?? [],
            )[0];
      if (attachment !== undefined) replicas.push({ resource, attachment, services });
    }
    return replicas;
  }

  /** The peer's name is resolved, because Debian maps a host's own name to a loopback address. */
  async #findDatabaseLink(
    { parameters }: ReplicatedResource,
    host: Host,
  ): Promise<Attachment | undefined> {
    const self = this.#drivers.self();
    const hosts = readPostgresAddresses(parameters.get('addresses') ?? '');
    const own = hosts.get(self) ?? '';
    if (isIP(own) !== 0) return host.own(own);
    const nodes = this.#drivers.links().flatMap(({ addresses }) => [...addresses.keys()]);
    const peer = nodes.find((name) => name !== self) ?? '';
    const resolved = await within(
      lookup(hosts.get(peer) ?? peer).catch(() => undefined),
      LOOKUP_MS,
    );
    return resolved && host.reach({ ip: resolved.address });
  }
}
