/** Connects the presence probes to the sockets. */
import { randomInt } from 'node:crypto';
import { type Instant, monotonicNow, type NodeId } from '@holdfast/base';
import {
  decodePresence,
  presence,
  type PresenceEvent,
  type PresenceInput,
  type PresenceState,
  stepPresence,
} from '@holdfast/links';
import {
  normalizeUdpAddress,
  type UdpAddress,
  type UdpLinkAddresses,
  type UdpTransport,
} from '@holdfast/transport-udp';

const NONCE_BELOW = 2 ** 47;

type Connections = {
  readonly send: UdpTransport['send'];
  readonly onEvent: (event: PresenceEvent) => void;
};

export class PresenceProbes {
  readonly #state: PresenceState;
  readonly #connections: Connections;
  #links: readonly UdpLinkAddresses[] = [];
  #members: readonly NodeId[] = [];

  constructor(self: NodeId, connections: Connections) {
    this.#state = presence(self, randomInt(1, NONCE_BELOW));
    this.#connections = connections;
  }

  deadline(): Instant | undefined {
    return this.#state.dueAt;
  }

  configure(links: readonly UdpLinkAddresses[]): void {
    this.#links = links;
    this.setMembers(this.#members);
  }

  setMembers(members: readonly NodeId[]): void {
    this.#members = members;
    const all = new Set(this.#links.flatMap(({ peers }) => [...peers.keys()]));
    this.#step({ kind: 'absent', peers: [...all].filter((id) => !members.includes(id)) });
  }

  tick(): void {
    this.#step({ kind: 'tick' });
  }

  /** Returns false if the datagram is not a probe or an answer. Nothing is answered before `configure`. */
  receive(bytes: Uint8Array, link: number, source: UdpAddress): boolean {
    const datagram = decodePresence(bytes);
    if (datagram === undefined) return false;
    if (this.#links.length === 0) return true;
    const address = normalizeUdpAddress(source.address);
    const isListed = this.#links
      .flatMap(({ peers }) => [...peers])
      .some(
        ([id, each]) => id === datagram.requester && normalizeUdpAddress(each.address) === address,
      );
    this.#step({ kind: 'datagram', datagram, address, isListed }, (reply) => {
      this.#connections.send(source, link, reply);
    });
    return true;
  }

  #step(input: PresenceInput, reply?: (bytes: Uint8Array) => void): void {
    const { send, onEvent } = this.#connections;
    for (const effect of stepPresence(this.#state, input, monotonicNow())) {
      if (effect.kind === 'reply') reply?.(effect.bytes);
      else if (effect.kind !== 'probe') onEvent(effect);
      else for (const { link } of this.#links) send(effect.peer, link, effect.bytes);
    }
  }
}
