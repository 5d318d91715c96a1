/**
 * Connects the ring state machine, the link state machine, the keys and the sockets. The host runs on the thread that
 * creates it, normally the ring thread. Each input is processed immediately and to completion: datagram → decrypt →
 * links → ring → frames → links → encrypt → send.
 */
import { randomInt } from 'node:crypto';
import {
  earliestInstant,
  type Instant,
  monotonicNow,
  type NodeId,
  type Note,
  type Result,
} from '@holdfast/base';
import {
  isStillSilent,
  linksDeadline,
  links,
  type LinksEffect,
  type LinksInput,
  type LinksState,
  linksStatus,
  type OutFrame,
  stepLinks,
} from '@holdfast/links';
import { CRYPTO_OVERHEAD_BYTES } from '@holdfast/datagram-crypto';
import {
  checkRingRuntimeInvariants,
  ringDeadline,
  ring,
  type RingInput,
  type RingState,
  ringStatus,
  type RingEvent,
  stepRing,
} from '@holdfast/totem';
import type { UdpFault, UdpTransport } from '@holdfast/transport-udp';
import { RingThreadTimer } from './deadline-timer.ts';
import type { HostEvents, HostStatus } from './contract.ts';
import { DuplicateNodeDetector } from './duplicate-nodes.ts';
import { RingThreadKeys, readKeyAnnouncement } from './keys.ts';
import { messageBytesFor } from './message-size.ts';
import { PresenceProbes } from './presence.ts';
import { RingNumbers } from './ring-numbers.ts';
import { RingBufferPool } from './buffer-pool.ts';
import { openRingSockets } from './sockets.ts';
import { transmit } from './transmit.ts';
import type { RingThreadOptions, RingReload } from './options.ts';

const SALT_BELOW = 2 ** 47;
/**
 * A batch of up to this many events is delivered before anything is sent, because delivering it takes less time than
 * sending a datagram. Larger batches are delivered after sending, while the other nodes are processing the datagrams.
 */
const FEW_UPS = 4;

/** A running ring. Holds sockets and a timer until `close` is called. */
export class RingHost {
  readonly #options: RingThreadOptions;
  readonly #events: HostEvents;
  readonly #ring: RingState;
  readonly #links: LinksState;
  readonly #keys: RingThreadKeys;
  readonly #rooms = new RingBufferPool();
  readonly #numbers: RingNumbers;
  readonly #doubles: DuplicateNodeDetector;
  readonly #presence: PresenceProbes;
  readonly #reachable = new Set<NodeId>();
  #transport: UdpTransport | undefined;
  /** The output of the current step so far. */
  readonly #ups: RingEvent[] = [];
  #frames: OutFrame[] = [];
  readonly #alarm = new RingThreadTimer(() => {
    this.#guard(() => {
      this.#tick();
    });
  });
  #isEnded = false;

  constructor(options: RingThreadOptions, events: HostEvents) {
    this.#options = options;
    this.#events = events;
    this.#doubles = new DuplicateNodeDetector(events.onNote);
    this.#presence = new PresenceProbes(options.ring.self, {
      send: (to, link, bytes) => this.#transport?.send(to, link, bytes),
      onEvent: events.onLink,
    });
    const now = monotonicNow();
    this.#ring = ring(options.ring, options.ringSeq, options.incarnation, now);
    this.#keys = new RingThreadKeys(options);
    const files = { path: options.ringSeqPath, copy: options.ringSeqCopy };
    this.#numbers = new RingNumbers(files, options.ringSeq, events.onNote);
    const salt = randomInt(1, SALT_BELOW);
    this.#links = links({ ...options.links, salt, overheadBytes: CRYPTO_OVERHEAD_BYTES }, now);
  }

  /** Opens the sockets. Datagrams that arrive before `start` get no response. */
  async open(): Promise<Result<undefined, UdpFault>> {
    const opened = await openRingSockets(this.#options, this.#events.onNote, {
      intercept: (bytes, link, source) => {
        const isProbe = !this.#isEnded && this.#presence.receive(bytes, link, source);
        if (isProbe) this.#arm();
        return isProbe;
      },
      onDatagram: this.#onDatagram.bind(this),
      onInterface: (link, payloadBytes) => {
        this.#guard(() => {
          this.#toLinks({ kind: 'interface', link, payloadBytes }, monotonicNow());
        });
      },
    });
    if (opened.ok) this.#transport = opened.value;
    return opened.ok ? { ok: true, value: undefined } : opened;
  }

  /** Starts looking for the other nodes. */
  start(): void {
    this.#guard(() => {
      const now = monotonicNow();
      this.#toLinks({ kind: 'news', keyAnnouncement: this.#keys.announcement() }, now);
      this.#toLinks({ kind: 'start' }, now);
      this.#presence.configure(this.#options.addresses);
      this.#toRing({ kind: 'start' }, now);
    });
  }

  multicast(payloads: readonly Uint8Array[], isSafe: boolean): void {
    this.#guard(() => {
      const now = monotonicNow();
      for (const payload of payloads) this.#toRing({ kind: 'multicast', payload, isSafe }, now);
    });
  }

  /** Selects the peers whose silence is reported as link events. */
  watch(peers: readonly NodeId[]): void {
    this.#guard(() => {
      this.#toLinks({ kind: 'watch', peers }, monotonicNow());
    });
  }

  /** Forms a ring without the node, unless a datagram from it has arrived since that silence began. */
  exclude(node: NodeId, silence: number): void {
    this.#guard(() => {
      if (isStillSilent(this.#links, node, silence))
        this.#toRing({ kind: 'exclude', node }, monotonicNow());
    });
  }

  /** Announces that this node is leaving. Afterward, nothing is delivered, and only the links may stay up. */
  leave(keepsLinks = false): void {
    this.#guard(() => {
      this.#toRing({ kind: 'leave' }, monotonicNow());
    });
    if (!keepsLinks) this.#isEnded = true;
  }

  /** Applies new members, timeouts, links and optionally a key. Returns an error if a link cannot be opened. */
  async reload(change: RingReload): Promise<Result<undefined, UdpFault>> {
    this.#guard(() => {
      const now = monotonicNow();
      this.#keys.opener.setPeers(change.links.peers);
      this.#toLinks({ kind: 'configure', settings: change.links }, now);
      this.#presence.configure(change.addresses);
      // The link layer determines the maximum message size.
      const { messageBytes } = this.#ring.config;
      const sized = messageBytes === undefined ? change.ring : { ...change.ring, messageBytes };
      this.#toRing({ kind: 'configure', config: sized }, now);
      if (change.key !== undefined) this.#afterKeys(this.#keys.load(change.key, now), now);
    });
    const configured = await this.#transport?.configure(change.addresses);
    return configured ?? { ok: true, value: undefined };
  }

  /** Returns the current status, after first checking whether this node was frozen. */
  status(): HostStatus {
    this.#guard(() => {
      this.#toRing({ kind: 'tick' }, monotonicNow());
    });
    return {
      ring: ringStatus(this.#ring),
      links: linksStatus(this.#links),
      sealing: this.#keys.status(),
      strangers: this.#transport?.strangers() ?? 0,
    };
  }

  async close(): Promise<void> {
    this.#isEnded = true;
    this.#alarm.clear();
    this.#numbers.close();
    await this.#transport?.close();
  }

  #onDatagram(bytes: Buffer, link: number): void {
    if (this.#isEnded) return;
    const opened = this.#keys.opener.open(bytes);
    if (opened.kind === 'rejected') this.#doubles.onRejectedDatagram(opened.sender, monotonicNow());
    else
      this.#guard(() => {
        this.#toLinks({ ...opened, kind: 'datagram', link }, monotonicNow());
      });
  }

  /** Runs one unit of work, then sends its frames and delivers its events. */
  #guard(work: () => void): void {
    if (this.#isEnded) return;
    try {
      work();
      this.#flush();
      this.#arm();
    } catch (cause) {
      this.#isEnded = true;
      this.#alarm.clear();
      this.#events.onBroken(cause);
    }
  }

  #flush(): void {
    if (this.#ups.length <= FEW_UPS) this.#handUp();
    while (this.#frames.length > 0) {
      const frames = this.#frames;
      this.#frames = [];
      this.#toLinks({ kind: 'frames', frames }, monotonicNow());
    }
    this.#handUp();
  }

  #handUp(): void {
    if (this.#ups.length === 0) return;
    this.#events.onUp(this.#ups.splice(0));
  }

  #toRing(input: RingInput, now: Instant): void {
    let refused = 0;
    let why = '';
    const effects = stepRing(this.#ring, input, now);
    checkRingRuntimeInvariants(this.#ring);
    for (const effect of effects) {
      switch (effect.kind) {
        case 'persist-ring-seq':
          this.#numbers.use(effect.seq);
          break;
        case 'send':
          this.#frames.push(effect);
          break;
        case 'delivered':
        case 'incompatible':
        case 'transitional':
        case 'regular':
          if (effect.kind === 'regular') this.#presence.setMembers(effect.members);
          this.#ups.push(effect);
          break;
        case 'refused':
          refused += 1;
          why = effect.text;
          break;
        case 'note':
          this.#events.onNote(effect);
          break;
      }
    }
    if (refused > 0) this.#events.onRefused(refused, why);
  }

  #toLinks(input: LinksInput, now: Instant): void {
    for (const effect of stepLinks(this.#links, input, now)) this.#onLinksEffect(effect, now);
  }

  #onLinksEffect(effect: LinksEffect, now: Instant): void {
    switch (effect.kind) {
      case 'transmit':
        transmit(effect, this.#keys, this.#rooms, this.#transport);
        return;
      case 'deliver':
        this.#toRing({ kind: 'datagram', bytes: effect.bytes }, now);
        return;
      case 'prove':
        this.#keys.opener.confirmSender(effect.sender, effect.epoch, effect.counter);
        return;
      case 'news': {
        const news = readKeyAnnouncement(effect.keyAnnouncement);
        if (news === undefined) return;
        const input = { kind: 'news', peer: effect.peer, announcement: news } as const;
        this.#afterKeys(this.#keys.step(input, now), now);
        return;
      }
      case 'reachable':
      case 'unreachable':
        this.#onReach(effect.peer, effect.kind === 'reachable', now);
        this.#events.onLink(effect);
        return;
      case 'capacity':
        this.#fit(effect.datagramBytes, now);
        return;
      case 'link-up':
      case 'link-down':
      case 'silent':
      case 'heard':
        this.#events.onLink(effect);
        return;
      case 'note':
        this.#events.onNote(effect);
        return;
    }
  }

  /**
   * Adjusts the message size to one that the links can carry efficiently, because each message is lost or received as
   * a whole.
   */
  #fit(datagramBytes: number, now: Instant): void {
    const messageBytes = messageBytesFor(datagramBytes);
    if (messageBytes === this.#ring.config.messageBytes) return;
    const config = { ...this.#ring.config, messageBytes };
    this.#toRing({ kind: 'configure', config }, now);
  }

  #onReach(peer: NodeId, isReachable: boolean, now: Instant): void {
    if (isReachable) this.#reachable.add(peer);
    else this.#reachable.delete(peer);
    this.#afterKeys(this.#keys.step({ kind: 'reachable', peers: this.#reachable }, now), now);
  }

  /** Logs a key change and announces it to the peers in the next pings. */
  #afterKeys(notes: readonly Note[], now: Instant): void {
    if (notes.length === 0) return;
    for (const each of notes) this.#events.onNote(each);
    this.#toLinks({ kind: 'news', keyAnnouncement: this.#keys.announcement() }, now);
  }

  #arm(): void {
    const due = earliestInstant(
      ringDeadline(this.#ring),
      linksDeadline(this.#links),
      this.#keys.deadline(),
      this.#presence.deadline(),
    );
    this.#alarm.set(due, monotonicNow());
  }

  #tick(): void {
    const now = monotonicNow();
    const isDue = (deadline: Instant | undefined): boolean => (deadline ?? Infinity) <= now;
    if (isDue(linksDeadline(this.#links))) this.#toLinks({ kind: 'tick' }, now);
    if (isDue(ringDeadline(this.#ring))) this.#toRing({ kind: 'tick' }, now);
    if (isDue(this.#keys.deadline())) this.#afterKeys(this.#keys.step({ kind: 'tick' }, now), now);
    this.#presence.tick();
  }
}
