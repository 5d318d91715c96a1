/** Drives the watch of the client links of one daemon, if the world has a client network. */
import type { Cabling } from '@holdfast/base';
import type { NodeEffect } from '@holdfast/node';
import {
  ALL_REACHED,
  bestGateway,
  type ClientLinkEffect,
  type ClientLinkInput,
  echoTargets,
  gatewaysOn,
  gatewaysToQuery,
  Holds,
  type HostInterface,
  type NetworkQuery,
  type NetworkReport,
  newClientLinks,
  outsideGateways,
  type QueryResult,
  stepClientLinks,
  unreachedPeers,
} from '@holdfast/recovery';
import {
  addressParameters,
  floatingAddresses,
  isLinkedAgent,
  replicatedResources,
} from '@holdfast/status';
import type { Services } from '../agents/services.ts';
import { CLIENT_GATEWAY, CLIENT_NIC, type ClientNetwork } from '../hardware/client-network.ts';
import type { Daemon } from './daemon.ts';
import type { Reading, StatusReader } from './status-reader.ts';

type Parts = {
  readonly services: Services;
  readonly clientNetwork: ClientNetwork;
  readonly reader: StatusReader;
  /** Returns true if the kernel of the node responds to requests. */
  readonly isAwake: (node: string) => boolean;
};

const REVIEW_MS = 1000;
/** The time for requests that get a response, and for those that get none. */
const RESPONSE_MS = 20;
const SILENCE_MS = 600;
const REPORT = 'holdfast-report-networks';

/** The last survey has found the replication on the clients' interface. It does not really use that one. */
function replicasOf({ cluster }: Reading): Cabling['replicas'] {
  const attachment = { nic: CLIENT_NIC, ports: [CLIENT_NIC], isBonded: false };
  return replicatedResources(cluster).map(({ id }) => ({ resource: id, attachment, services: [] }));
}

export class ClientLinkDriver {
  readonly #daemon: Daemon;
  readonly #parts: Parts;
  readonly #state = newClientLinks();
  readonly #holds = new Holds();
  /** The attribute updates that have not been answered yet, by the ID of their request. */
  readonly #sending = new Map<string, string>();
  #interfaces: { readonly text: string; readonly list: readonly HostInterface[] } | undefined;
  #isReviewPlanned = false;

  constructor(daemon: Daemon, parts: Parts) {
    this.#daemon = daemon;
    this.#parts = parts;
    if (parts.clientNetwork.layout === undefined) return;
    daemon.later(REVIEW_MS, this.#tick);
    parts.clientNetwork.onChange(() => {
      if (daemon.isAlive) daemon.later(0, this.#review);
    });
  }

  /** A node that has just joined publishes its links before its probes end. */
  onEffect(effect: NodeEffect): void {
    if (this.#parts.clientNetwork.layout === undefined) return;
    if (effect.kind === 'answer') this.#sending.delete(effect.id);
    if (effect.kind === 'run' && effect.op.intervalMs === 0 && isLinkedAgent(effect.op.agent))
      this.#daemon.later(0, this.#review);
  }

  readonly #tick = (): void => {
    this.#review();
    this.#daemon.later(REVIEW_MS, this.#tick);
  };

  readonly #review = (): void => {
    const { reader, clientNetwork } = this.#parts;
    const reading = reader.read();
    if (reading === undefined) return;
    const { node, machine } = this.#daemon;
    const host = { ...reading, interfaces: this.#readInterfaces(reading), now: machine.now() };
    const situation = {
      ...host,
      guestNics: (): readonly string[] => clientNetwork.guestNics(),
      reports: reader.peerEntries(reading, REPORT) as readonly NetworkReport[],
      holds: this.#holds.review({
        ...host,
        replicas: replicasOf(reading),
        warnings: node.executor.warnings,
      }),
    };
    this.#step({ kind: 'review', situation });
  };

  #readInterfaces({ cluster, self }: Reading): readonly HostInterface[] {
    const { services, clientNetwork } = this.#parts;
    const floating = floatingAddresses(cluster.resources)
      .filter(({ xmlId }) => services.get(xmlId) !== undefined)
      .map((each) => addressParameters(cluster, each, self).ip);
    const list = clientNetwork.interfaces(this.#daemon.machine, floating);
    const text = JSON.stringify(list);
    if (text !== this.#interfaces?.text) this.#interfaces = { text, list };
    return this.#interfaces.list;
  }

  #step(input: ClientLinkInput): void {
    const { machine } = this.#daemon;
    for (const effect of stepClientLinks(this.#state, input, machine.now())) {
      this.#perform(effect);
      if (input.kind === 'review' && effect.kind === 'report')
        machine.context.emit('links-reviewed', { ...input, ...effect, node: machine.name });
    }
  }

  #perform(effect: ClientLinkEffect): void {
    const daemon = this.#daemon;
    const { machine } = daemon;
    switch (effect.kind) {
      case 'attribute':
        if (this.#setAttribute(effect.name, effect.value, false))
          machine.log(`publishes ${effect.name}=${effect.value ?? ''}`);
        machine.context.emit('link-attribute', { ...effect, node: machine.name });
        break;
      case 'query':
        this.#query(effect.query, (result) => {
          this.#step({ kind: 'queried', query: effect.query, result });
          this.#review();
        });
        break;
      case 'retry-start': {
        const { resource } = effect;
        const operation = { task: 'start', intervalMs: 0 };
        daemon.requestForAgent({ kind: 'cleanup', resource, node: machine.name, operation });
        break;
      }
      case 'report': {
        const value = JSON.stringify(effect.reports);
        if (value !== this.#parts.reader.reportOf(machine.name, REPORT))
          this.#setAttribute(REPORT, value, true);
        break;
      }
      case 'review-soon':
        this.#reviewAfter(effect.delayMs);
        break;
      case 'monitor-due':
        daemon.input(effect);
        break;
      case 'note':
        machine.log(`[${effect.event}] ${effect.text}`);
    }
  }

  #reviewAfter(delayMs: number): void {
    if (this.#isReviewPlanned) return;
    this.#isReviewPlanned = true;
    this.#daemon.later(delayMs, () => {
      this.#isReviewPlanned = false;
      this.#review();
    });
  }

  /** Returns false if the same update is still in progress. */
  #setAttribute(exact: string, value: string | null, isPrivate: boolean): boolean {
    const key = `${exact} ${value ?? ''}`;
    if (this.#sending.values().some((each) => each === key)) return false;
    const node = this.#daemon.machine.name;
    const update = { kind: 'set', name: { exact }, node, value, isPrivate } as const;
    this.#sending.set(this.#daemon.requestForAgent({ kind: 'update-attributes', update }), key);
    return true;
  }

  #query(query: NetworkQuery, onResult: (result: QueryResult) => void): void {
    const { clientNetwork, isAwake } = this.#parts;
    const { machine, later } = this.#daemon;
    const reached = query.peers
      .filter(({ node }) => isAwake(node) && clientNetwork.areConnected(machine.name, node))
      .map(({ addresses: [ip = ''], macs: [mac = ''] }) => [ip, mac] as const);
    const unreached = unreachedPeers(query, new Map(reached));
    const finish = (waitMs: number, result: QueryResult): void => {
      later(waitMs, () => {
        onResult(result);
      });
    };
    if (clientNetwork.has(machine.name, 'no-queries'))
      finish(RESPONSE_MS, { kind: 'failed', reason: 'operation not permitted' });
    else if (unreached.length === 0) finish(RESPONSE_MS, { kind: 'done', round: ALL_REACHED });
    else
      later(SILENCE_MS, () => {
        const own = gatewaysOn(clientNetwork.routes(), query.network);
        const queried = gatewaysToQuery(own, query);
        const response = clientNetwork.gatewayResponse(machine.name);
        const responders = queried.filter((ip) => ip === CLIENT_GATEWAY.ip && response !== 'none');
        const responses = new Map(responders.map((ip) => [ip, CLIENT_GATEWAY.mac]));
        const outside = outsideGateways(query, responses, []);
        const echoed = response === 'echo' ? echoTargets(outside)[0]?.[0] : undefined;
        const round = { ...own, unreached, queried, ...bestGateway(outside, echoed) };
        finish(echoed === undefined ? SILENCE_MS : RESPONSE_MS, { kind: 'done', round });
      });
  }
}
