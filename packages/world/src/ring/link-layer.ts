/** Runs the daemon's link state machine between a ring and the network, so that individual links can fail. */
import { milliseconds, type NodeId } from '@holdfast/base';
import {
  checkLinksInvariants,
  isStillSilent,
  links,
  linksDeadline,
  type LinksEffect,
  type LinksInput,
  type LinksState,
  stepLinks,
} from '@holdfast/links';
import { Alarm } from '../core/alarm.ts';
import type { DaemonSettings } from '../spec.ts';
import type { RingOwner } from './engine.ts';

export type LinkDatagram = Omit<LinksInput & { kind: 'datagram' }, 'isProven'>;

type Connections = {
  readonly later: (waitMs: number, run: () => void) => void;
  readonly transmit: (to: NodeId, datagram: LinkDatagram) => void;
  readonly deliver: (bytes: Uint8Array) => void;
};

const MTU_INTERVAL_MS = milliseconds(30_000);
const PAYLOAD_BYTES = 1472;

export class LinkLayer {
  readonly #owner: RingOwner;
  readonly #connections: Connections;
  readonly #state: LinksState;
  readonly #alarm: Alarm;
  /** The incarnation of each peer that has responded to a ping. */
  readonly #proven = new Map<NodeId, number>();
  #counter = 0;

  constructor(
    owner: RingOwner,
    settings: NonNullable<DaemonSettings['links']>,
    connections: Connections,
  ) {
    const { machine, incarnation } = owner;
    this.#owner = owner;
    this.#connections = connections;
    const config = {
      ...settings,
      peers: owner.settings.ring.nodes.filter((id) => id !== machine.id),
      datagramBytes: undefined,
      mtuIntervalMs: MTU_INTERVAL_MS,
      salt: 1000 * machine.id + incarnation,
      overheadBytes: 0,
    };
    this.#state = links(config, machine.now());
    this.#alarm = new Alarm(machine.context, machine.name, connections.later, () => {
      this.#step({ kind: 'tick' });
    });
    for (const { link } of settings.links)
      this.#step({ kind: 'interface', link, payloadBytes: PAYLOAD_BYTES });
    this.#step({ kind: 'start' });
  }

  send(to: NodeId | 'all', bytes: Uint8Array): void {
    this.#step({ kind: 'frames', frames: [{ to, bytes }] });
  }

  watch(peers: readonly NodeId[]): void {
    this.#step({ kind: 'watch', peers });
  }

  isStillSilent(peer: NodeId, silence: number): boolean {
    return isStillSilent(this.#state, peer, silence);
  }

  receive(datagram: LinkDatagram): void {
    this.#step({ ...datagram, isProven: this.#proven.get(datagram.sender) === datagram.epoch });
  }

  #step(input: LinksInput): void {
    const now = this.#owner.machine.now();
    for (const effect of stepLinks(this.#state, input, now)) this.#perform(effect);
    checkLinksInvariants(this.#state);
    const deadline = linksDeadline(this.#state);
    this.#alarm.set(deadline === undefined ? undefined : Math.max(deadline, now + 1), now);
  }

  #perform(effect: LinksEffect): void {
    const { later, deliver, transmit } = this.#connections;
    if (effect.kind === 'prove') this.#proven.set(effect.sender, effect.epoch);
    if (effect.kind === 'silent' || effect.kind === 'heard')
      later(0, () => {
        this.#owner.onSilence(effect);
      });
    if (effect.kind === 'deliver') {
      const bytes = effect.bytes.slice();
      later(0, () => {
        deliver(bytes);
      });
    }
    if (effect.kind !== 'transmit') return;
    this.#counter += 1;
    const { machine, incarnation } = this.#owner;
    const header = {
      kind: 'datagram',
      sender: machine.id,
      epoch: incarnation,
      counter: this.#counter,
    } as const;
    const plain = effect.plain.slice();
    for (const { peer, link } of effect.routes) transmit(peer, { ...header, link, plain });
  }
}
