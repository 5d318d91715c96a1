/** Runs the real ring protocol over the simulated network. */
import type { NodeId } from '@holdfast/base';
import {
  checkRingInvariants,
  ring,
  ringDeadline,
  type RingEffect,
  type RingEvent,
  type RingInput,
  type RingState,
  stepRing,
} from '@holdfast/totem';
import { Alarm } from '../core/alarm.ts';
import type { Network } from '../hardware/network.ts';
import type { DaemonSettings } from '../spec.ts';
import type { RingEngine, RingOwner, RingProvider } from './engine.ts';
import { type LinkDatagram, LinkLayer } from './link-layer.ts';
import { ModelSilence } from './model-silence.ts';

type Datagram = Uint8Array | LinkDatagram;

type Transmit = (to: NodeId, datagram: Datagram) => void;

/** Log events that would duplicate the simulation's own line for each membership. */
const DUPLICATE_EVENTS: ReadonlySet<string> = new Set(['ring', 'membership']);

const SILENCE_POLL_MS = 100;

export class TotemRings implements RingProvider {
  readonly #network: Network;
  readonly #names: ReadonlyMap<NodeId, string>;
  readonly #rings = new Map<NodeId, TotemRing>();

  constructor(network: Network, names: ReadonlyMap<NodeId, string>) {
    this.#network = network;
    this.#names = names;
  }

  createRing(owner: RingOwner): RingEngine {
    const silence = new ModelSilence(
      owner,
      (peer) =>
        this.#rings.get(peer)?.isResponsive() === true &&
        this.#network.isOpen(this.#names.get(peer) ?? '', owner.machine.name),
    );
    const created = new TotemRing(owner, silence, (to, datagram) => {
      const link = datagram instanceof Uint8Array ? 0 : datagram.link;
      this.#network.send(owner.machine.name, this.#names.get(to) ?? String(to), link, () => {
        this.#rings.get(to)?.receive(datagram);
      });
    });
    this.#rings.set(owner.machine.id, created);
    return created;
  }
}

class TotemRing implements RingEngine {
  readonly #owner: RingOwner;
  readonly #transmit: Transmit;
  readonly #state: RingState;
  readonly #alarm: Alarm;
  readonly #modelSilence: ModelSilence;
  #links: LinkLayer | undefined;
  #isPolling = false;
  #isStopped = false;

  constructor(owner: RingOwner, modelSilence: ModelSilence, transmit: Transmit) {
    const { machine, settings, storage, incarnation } = owner;
    this.#owner = owner;
    this.#transmit = transmit;
    this.#modelSilence = modelSilence;
    this.#state = ring(settings.ring, storage.ringSeq, incarnation, machine.now());
    this.#alarm = new Alarm(machine.context, machine.name, this.#later, () => {
      const [deadline, now] = [ringDeadline(this.#state), machine.now()];
      if (deadline !== undefined && deadline <= now) this.refresh();
      else this.#alarm.set(deadline, now);
    });
  }

  start(): void {
    const { links } = this.#owner.settings;
    const deliver = (bytes: Uint8Array): void => {
      this.#step({ kind: 'datagram', bytes });
    };
    const connections = { later: this.#later, transmit: this.#transmit, deliver };
    this.#links = links && new LinkLayer(this.#owner, links, connections);
    this.#step({ kind: 'start' });
  }

  multicast(payload: Uint8Array, isSafe: boolean): void {
    this.#step({ kind: 'multicast', payload, isSafe });
  }

  configure(settings: DaemonSettings): void {
    this.#step({ kind: 'configure', config: settings.ring });
  }

  watch(peers: readonly NodeId[]): void {
    (this.#links ?? this.#modelSilence).watch(peers);
    if (this.#links === undefined && !this.#isPolling) this.#later(0, this.#pollSilence);
    this.#isPolling = true;
  }

  exclude(node: NodeId, silence: number): void {
    if ((this.#links ?? this.#modelSilence).isStillSilent(node, silence))
      this.#step({ kind: 'exclude', node });
  }

  isResponsive(): boolean {
    return !this.#isStopped && !this.#owner.machine.isFrozen();
  }

  refresh(): void {
    this.#step({ kind: 'tick' });
  }

  isOperational(): boolean {
    return this.#state.phase.kind === 'operational';
  }

  voidUpTo(): number {
    return this.#state.voidUpTo;
  }

  stop(isClean: boolean): void {
    if (isClean) this.#step({ kind: 'leave' });
    this.#isStopped = true;
  }

  receive(datagram: Datagram): void {
    if (this.#isStopped) return;
    this.#owner.machine.acceptDatagram(() => {
      if (datagram instanceof Uint8Array) this.#step({ kind: 'datagram', bytes: datagram });
      else if (!this.#isStopped) this.#links?.receive(datagram);
    });
  }

  readonly #pollSilence = (): void => {
    this.#modelSilence.poll();
    this.#later(SILENCE_POLL_MS, this.#pollSilence);
  };

  readonly #later = (waitMs: number, run: () => void): void => {
    this.#owner.machine.later(waitMs, () => {
      if (!this.#isStopped) run();
    });
  };

  #step(input: RingInput): void {
    if (this.#isStopped) return;
    const now = this.#owner.machine.now();
    const events: RingEvent[] = [];
    for (const effect of stepRing(this.#state, input, now)) this.#perform(effect, events);
    checkRingInvariants(this.#state);
    this.#alarm.set(ringDeadline(this.#state), now);
    if (events.length > 0) this.#owner.deliver(events);
  }

  #perform(effect: RingEffect, events: RingEvent[]): void {
    const { machine, storage } = this.#owner;
    switch (effect.kind) {
      case 'persist-ring-seq':
        storage.ringSeq = effect.seq;
        return;
      case 'send':
        this.#send(effect.to, effect.bytes);
        return;
      case 'delivered':
      case 'incompatible':
      case 'transitional':
      case 'regular':
        events.push(effect);
        return;
      case 'refused':
        machine.log('the ring rejected a message');
        return;
      case 'note':
        machine.context.emit('note', { node: machine.name, note: effect });
        if (effect.severity !== 'debug' && !DUPLICATE_EVENTS.has(effect.event))
          machine.log(`[${effect.event}] ${effect.text}`);
        return;
    }
  }

  #send(to: NodeId | 'all', bytes: Uint8Array): void {
    const { machine, settings } = this.#owner;
    if (this.#links !== undefined) this.#links.send(to, bytes);
    else if (to !== 'all') this.#transmit(to, bytes);
    else for (const id of settings.ring.nodes) if (id !== machine.id) this.#transmit(id, bytes);
  }
}
