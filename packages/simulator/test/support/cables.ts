/**
 * Inserts the daemon's link state machines between the rings of simulated hosts, so that individual links can be cut.
 */
import { milliseconds, type NodeId } from '@holdfast/base';
import {
  links,
  linksDeadline,
  type LinksEffect,
  type LinksInput,
  type LinksState,
  stepLinks,
} from '@holdfast/links';
import type { SimulatedDaemon } from '#src/host-face.js';
import type { SimulatedHost } from '#src/host.js';
import type { SimulatedCluster } from '#src/simulated-cluster.js';

type End = {
  readonly host: SimulatedHost;
  readonly daemon: SimulatedDaemon;
  readonly state: LinksState;
  /** The incarnation of each peer that has responded to a ping. */
  readonly proven: Map<NodeId, number>;
  counter: number;
  wakeAt: number | undefined;
};

export class SimulatedCables {
  /** Numbers of the links that are cut. */
  readonly cut = new Set<number>();
  readonly #cluster: SimulatedCluster;
  readonly #count: number;
  readonly #ends = new Map<NodeId, End>();

  constructor(cluster: SimulatedCluster, count: number) {
    this.#cluster = cluster;
    this.#count = count;
    cluster.network.send = (from, to, bytes) => {
      this.#step(this.#endOf(from), { kind: 'frames', frames: [{ to, bytes }] });
    };
  }

  /** Returns the link endpoint of a node, or undefined if no daemon runs there. */
  #endOf(id: NodeId): End | undefined {
    const { hosts, plan } = this.#cluster;
    const host = hosts.find((each) => each.id === id);
    const daemon = host?.daemon;
    if (host === undefined || daemon === undefined) return undefined;
    const known = this.#ends.get(id);
    if (known?.daemon === daemon) return known;
    // Use the values that corosync.conf derives from the token timeout.
    const settings = Array.from({ length: this.#count }, (_, link) => ({
      link,
      priority: 1,
      pingIntervalMs: milliseconds(plan.tokenMs / 4),
      pingTimeoutMs: milliseconds(plan.tokenMs / 2),
      pongCount: 2,
    }));
    const config = {
      peers: hosts.flatMap((each) => (each === host ? [] : [each.id])),
      links: settings,
      mode: 'passive',
      datagramBytes: undefined,
      mtuIntervalMs: milliseconds(30_000),
      salt: 1000 * id + daemon.life,
      overheadBytes: 0,
    } as const;
    const state = links(config, host.now());
    const end: End = { host, daemon, state, proven: new Map(), counter: 0, wakeAt: undefined };
    this.#ends.set(id, end);
    for (const { link } of settings)
      this.#step(end, { kind: 'interface', link, payloadBytes: 1472 });
    this.#step(end, { kind: 'start' });
    return end;
  }

  #step(end: End | undefined, input: LinksInput): void {
    if (end === undefined || end.host.isFrozen()) return;
    const { host, state } = end;
    for (const effect of stepLinks(state, input, host.now())) this.#carryOut(end, effect);
    const due = linksDeadline(state);
    if (due === undefined || (end.wakeAt ?? Infinity) <= due) return;
    end.wakeAt = due;
    host.laterInDaemon(Math.max(1, Math.ceil(due - host.now())), () => {
      if (end.wakeAt !== due) return;
      end.wakeAt = undefined;
      this.#step(end, { kind: 'tick' });
    });
  }

  #carryOut(end: End, effect: LinksEffect): void {
    if (effect.kind === 'prove') end.proven.set(effect.sender, effect.epoch);
    if (effect.kind === 'deliver') {
      const bytes = effect.bytes.slice();
      end.host.laterInDaemon(0, () => {
        end.host.receive(bytes);
      });
    }
    if (effect.kind !== 'transmit') return;
    end.counter += 1;
    const sent = { sender: end.host.id, epoch: end.daemon.life, counter: end.counter };
    const plain = effect.plain.slice();
    for (const { peer, link } of effect.routes.filter((route) => !this.cut.has(route.link)))
      this.#cluster.stage.agenda.after(1, () => {
        const there = this.#endOf(peer);
        const isProven = there?.proven.get(sent.sender) === sent.epoch;
        this.#step(there, { kind: 'datagram', link, ...sent, isProven, plain });
      });
  }
}
