/**
 * Authenticates and decrypts received datagrams. A datagram that is not authentic changes nothing but a counter, and
 * its cost is bounded: a header checksum and, if that matches, at most one key derivation and one tag check. No state
 * is kept for it, and no response is sent.
 *
 * A sender's incarnation is identified by its epoch. A new incarnation is only a candidate until it has answered one
 * of this node's pings; only then does it replace the previous one. Replayed datagrams therefore cannot open a
 * connection, even after this node has lost its state in a restart.
 *
 * Epochs are stored on disk. If the disk was lost, they come from a clock that may have been wrong earlier, so a
 * newer incarnation can have a lower epoch. A lower epoch is therefore treated as stale only while the current
 * incarnation is still responding.
 */
import type { KeyObject } from 'node:crypto';
import type { NodeId } from '@holdfast/base';
import { decryptDatagram } from './cipher.ts';
import { filterHash } from './filter.ts';
import {
  additionalData,
  type DatagramHeader,
  FILTERED_BYTES,
  getHeader,
  DATAGRAM_HEADER_BYTES,
  TAG_BYTES,
} from './header.ts';
import { datagramKey, keyGenerationOf, type KeyUse, type MasterKey } from './keys.ts';
import {
  advanceReplayWindow,
  markSeenInWindow,
  type ReplayWindow,
  replayWindow,
  wasSeenInWindow,
} from './replay-window.ts';

/** The reason why a datagram was dropped. Each reason has its own counter. */
export type DatagramRejection =
  /** Not a datagram of this protocol. */
  | 'garbage'
  /** Sent by a node that is not in the configuration. */
  | 'unlisted'
  /** This node's own datagram, reflected back to it. */
  | 'reflected'
  /** Unencrypted when encryption is enabled, or encrypted when it is disabled. */
  | 'otherMode'
  /** Encrypted with a key that this node does not have. */
  | 'otherKey'
  /** The authentication tag does not match. */
  | 'forged'
  /** Already seen, or too old to check. Includes duplicates that arrive over a second link. */
  | 'replayed'
  /** Sent by an earlier incarnation of the sender. */
  | 'stale';

export type OpenedDatagram =
  | {
      readonly kind: 'opened';
      readonly sender: NodeId;
      readonly epoch: number;
      readonly counter: number;
      /**
       * Whether the sender's incarnation is confirmed. If it is not, the datagram may be used only if it is the ping
       * response that confirms the incarnation.
       */
      readonly isProven: boolean;
      readonly plain: Uint8Array;
    }
  /** `sender` is taken from the header and may be forged. */
  | { readonly kind: 'rejected'; readonly why: DatagramRejection; readonly sender?: NodeId };

export type OpenerCounters = Readonly<Record<DatagramRejection | 'opened', number>>;

type OpenerOptions = {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  /** The accepted keys: one, two during a key rotation, or none if encryption is disabled. */
  readonly masters: readonly MasterKey[];
};

export type SealedDatagramOpener = {
  readonly open: (datagram: Buffer) => OpenedDatagram;
  /** Marks an incarnation as the sender's current one, after it has replied to a ping in datagram number `counter`. */
  readonly confirmSender: (sender: NodeId, epoch: number, counter: number) => void;
  /** Marks all peers that are not in `reachable` as silent, so that they may use any epoch after a restart. */
  readonly distrustUnreachable: (reachable: ReadonlySet<NodeId>) => void;
  readonly accept: (masters: readonly MasterKey[]) => void;
  readonly setPeers: (peers: readonly NodeId[]) => void;
  readonly counters: () => OpenerCounters;
};

type DerivedKey = {
  readonly master: MasterKey;
  readonly cipher: string;
  readonly generation: number;
  readonly key: KeyObject;
};

type Session = { readonly epoch: number; readonly window: ReplayWindow; derived: DerivedKey[] };
type Peer = {
  readonly id: NodeId;
  proven: Session | undefined;
  candidate: Session | undefined;
  /** Whether the confirmed incarnation has stopped responding and has not been heard from since. */
  isSilent: boolean;
};

/** Number of keys cached per session: two master keys times two generations, to cover a change of either. */
const DERIVED_MAX = 4;

class DatagramOpener implements SealedDatagramOpener {
  readonly #self: NodeId;
  readonly #peers = new Map<number, Peer>();
  readonly #counters: Record<DatagramRejection | 'opened', number> = {
    opened: 0,
    garbage: 0,
    unlisted: 0,
    reflected: 0,
    otherMode: 0,
    otherKey: 0,
    forged: 0,
    replayed: 0,
    stale: 0,
  };
  #masters: readonly MasterKey[];

  constructor({ self, peers, masters }: OpenerOptions) {
    this.#self = self;
    this.#masters = masters;
    this.setPeers(peers);
  }

  open(datagram: Buffer): OpenedDatagram {
    const header = getHeader(datagram);
    if (header === undefined) return this.#reject('garbage');
    if (header.sender === this.#self) return this.#reject('reflected');
    const peer = this.#peers.get(header.sender);
    if (peer === undefined) return this.#reject('unlisted');
    if ((header.cipher === undefined) !== (this.#masters.length === 0))
      return this.#reject('otherMode');
    const session = sessionOf(peer, header.epoch);
    if (session === 'over') return { ...this.#reject('stale'), sender: peer.id };
    if (session !== undefined && wasSeenInWindow(session.window, header.counter))
      return this.#reject('replayed');
    const fresh = session ?? { epoch: header.epoch, window: replayWindow(), derived: [] };
    const plain = this.#authenticate(datagram, header, fresh);
    if (typeof plain === 'string') return this.#reject(plain);
    // From this point on, the datagram is known to be authentic.
    if (session === undefined) peer.candidate = fresh;
    markSeenInWindow(fresh.window, header.counter);
    this.#counters.opened += 1;
    const { epoch, counter } = header;
    const isProven = fresh === peer.proven;
    if (isProven) peer.isSilent = false;
    return { kind: 'opened', sender: peer.id, epoch, counter, isProven, plain };
  }

  confirmSender(sender: NodeId, epoch: number, counter: number): void {
    const peer = this.#peers.get(sender);
    if (peer?.candidate?.epoch !== epoch) return;
    peer.proven = peer.candidate;
    peer.candidate = undefined;
    peer.isSilent = false;
    // Datagrams sent before the confirmation may be replays recorded before this node started.
    advanceReplayWindow(peer.proven.window, counter);
  }

  distrustUnreachable(reachable: ReadonlySet<NodeId>): void {
    for (const peer of this.#peers.values()) if (!reachable.has(peer.id)) peer.isSilent = true;
  }

  accept(masters: readonly MasterKey[]): void {
    this.#masters = masters;
    for (const { proven, candidate } of this.#peers.values()) {
      for (const session of [proven, candidate]) {
        if (session !== undefined)
          session.derived = session.derived.filter(({ master }) => masters.includes(master));
      }
    }
  }

  setPeers(peers: readonly NodeId[]): void {
    const wanted = new Set(peers);
    for (const { id } of this.#peers.values()) if (!wanted.has(id)) this.#peers.delete(id);
    for (const id of peers) {
      if (!this.#peers.has(id))
        this.#peers.set(id, { id, proven: undefined, candidate: undefined, isSilent: false });
    }
  }

  counters(): OpenerCounters {
    return { ...this.#counters };
  }

  #reject(why: DatagramRejection): OpenedDatagram {
    this.#counters[why] += 1;
    return { kind: 'rejected', why };
  }

  #authenticate(
    datagram: Buffer,
    header: DatagramHeader,
    session: Session,
  ): Uint8Array | 'otherKey' | 'forged' {
    const { cipher, counter } = header;
    if (cipher === undefined) return datagram.subarray(DATAGRAM_HEADER_BYTES);
    const end = datagram.length - TAG_BYTES;
    let why: 'otherKey' | 'forged' = 'otherKey';
    for (const master of this.#masters) {
      if (master.keyId !== header.keyId) continue;
      why = 'forged';
      if (filterHash(master.filter, datagram, FILTERED_BYTES) !== header.filter) continue;
      const additional = additionalData(datagram, header.isDirected ? this.#self : 'all');
      const derived = keyFor(session, master, { ...header, cipher });
      const sealing = { cipher, key: derived.key, counter, additional };
      const text = datagram.subarray(DATAGRAM_HEADER_BYTES, end);
      const plain = decryptDatagram(sealing, text, datagram.subarray(end));
      if (plain === undefined) continue;
      if (!session.derived.includes(derived))
        session.derived = [derived, ...session.derived].slice(0, DERIVED_MAX);
      return plain;
    }
    return why;
  }
}

export function datagramOpener(options: OpenerOptions): SealedDatagramOpener {
  return new DatagramOpener(options);
}

/**
 * Returns the session of this epoch, `over` if a later epoch is confirmed and still responding, or undefined if the
 * epoch is new. The most recently heard epoch replaces the candidate.
 */
function sessionOf(peer: Peer, epoch: number): Session | 'over' | undefined {
  const { proven, candidate, isSilent } = peer;
  if (proven?.epoch === epoch) return proven;
  if (proven !== undefined && epoch < proven.epoch && !isSilent) return 'over';
  return candidate?.epoch === epoch ? candidate : undefined;
}

function keyFor({ derived }: Session, master: MasterKey, use: KeyUse): DerivedKey {
  const { cipher, counter } = use;
  const generation = keyGenerationOf(counter);
  const known = derived.find(
    (each) => each.master === master && each.cipher === cipher && each.generation === generation,
  );
  return known ?? { master, cipher, generation, key: datagramKey(master, use) };
}
