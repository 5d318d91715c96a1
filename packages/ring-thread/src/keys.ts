/** Encryption for the ring host: one encryptor, one decryptor, and key rotation. */
import { type Instant, milliseconds, type NodeId, type Note } from '@holdfast/base';
import {
  fasterCipher,
  keyAnnouncement,
  type KeyAnnouncement,
  masterKey,
  type MasterKey,
  datagramOpener,
  type SealedDatagramOpener,
  type OpenerCounters,
  keyRotation,
  rotationDeadline,
  type KeyRotationInput,
  type KeyRotationState,
  datagramSealer,
  type DatagramSealer,
  stepRotation,
} from '@holdfast/datagram-crypto';
import type { RingThreadOptions } from './options.ts';

export type RingCryptoStatus = {
  /** The cipher name, or `off`. */
  readonly cipher: string;
  /** The rotation phase: `settled`, `offering` or `moving`, or `none` without encryption. */
  readonly keys: string;
  /** Fingerprint of the key in use, for comparing nodes. It is not secret. */
  readonly fingerprint: string;
  readonly counters: OpenerCounters;
};

/** The old key is discarded after a grace period of this many token timeouts. */
const GRACE_TOKENS = 2;

/** Holds the keys in use for the lifetime of the process. */
export class RingThreadKeys {
  readonly opener: SealedDatagramOpener;
  readonly #sealer: DatagramSealer;
  readonly #cipher: string;
  readonly #clusterName: string;
  readonly #masters = new Map<number, MasterKey>();
  readonly #rotation: KeyRotationState | undefined;

  constructor({ ring, incarnation: life, clusterName, links, key }: RingThreadOptions) {
    this.#clusterName = clusterName;
    const master = key === undefined ? undefined : this.#keep(key);
    const cipher = master === undefined ? 'aes-256-gcm' : fasterCipher();
    this.#cipher = master === undefined ? 'off' : cipher;
    const masters = master === undefined ? [] : [master];
    this.#sealer = datagramSealer({ self: ring.self, epoch: life, cipher, master });
    this.opener = datagramOpener({ self: ring.self, peers: links.peers, masters });
    const graceMs = milliseconds(GRACE_TOKENS * ring.tokenMs);
    this.#rotation = master === undefined ? undefined : keyRotation(master.fingerprint, graceMs);
  }

  seal(plain: Uint8Array, to: NodeId | 'all', room: Buffer | undefined): Uint8Array {
    return this.#sealer.seal(plain, to, room);
  }

  /** Loads a key file that was reread. Has no effect if encryption is off, because enabling it requires a restart. */
  load(bytes: Uint8Array, now: Instant): readonly Note[] {
    const { fingerprint } = this.#keep(bytes);
    return this.step({ kind: 'load', key: fingerprint }, now);
  }

  step(input: KeyRotationInput, now: Instant): readonly Note[] {
    if (input.kind === 'reachable') this.opener.distrustUnreachable(input.peers);
    if (this.#rotation === undefined) return [];
    const notes: Note[] = [];
    for (const effect of stepRotation(this.#rotation, input, now)) {
      if (effect.kind === 'note') notes.push(effect);
      else this.#use(effect.sealWith, effect.take);
    }
    return notes;
  }

  deadline(): Instant | undefined {
    return this.#rotation === undefined ? undefined : rotationDeadline(this.#rotation);
  }

  /** Returns the key announcement for pings, which is empty if encryption is off. */
  announcement(): Uint8Array {
    if (this.#rotation === undefined) return new Uint8Array(0);
    const { sealsWith, takes } = keyAnnouncement(this.#rotation);
    const bytes = Buffer.alloc(4 + 4 * takes.length);
    for (const [index, each] of [sealsWith, ...takes].entries())
      bytes.writeUInt32BE(each, 4 * index);
    return bytes;
  }

  status(): RingCryptoStatus {
    const state = this.#rotation;
    return {
      cipher: this.#cipher,
      keys: state?.phase.kind ?? 'none',
      fingerprint: state === undefined ? '' : state.key.toString(16).padStart(8, '0'),
      counters: this.opener.counters(),
    };
  }

  #keep(bytes: Uint8Array): MasterKey {
    const master = masterKey(bytes, this.#clusterName);
    const known = this.#masters.get(master.fingerprint);
    if (known !== undefined) return known;
    this.#masters.set(master.fingerprint, master);
    return master;
  }

  #use(sealWith: number, take: readonly number[]): void {
    const masters = take.flatMap((each) => this.#masters.get(each) ?? []);
    const master = this.#masters.get(sealWith);
    this.opener.accept(masters);
    if (master !== undefined) this.#sealer.useKey(master);
    for (const each of this.#masters.keys()) if (!take.includes(each)) this.#masters.delete(each);
  }
}

/** Decodes the key announcement from a peer's ping. Returns undefined if it is malformed. */
export function readKeyAnnouncement(news: Uint8Array): KeyAnnouncement | undefined {
  if (news.length < 8 || news.length % 4 !== 0) return undefined;
  const bytes = Buffer.from(news);
  const [sealsWith = 0, ...takes] = Array.from({ length: news.length / 4 }, (_, index) =>
    bytes.readUInt32BE(4 * index),
  );
  return { sealsWith, takes };
}
