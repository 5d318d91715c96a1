/** Numbers, encrypts and authenticates the outgoing datagrams of one incarnation of this node. */
import type { KeyObject } from 'node:crypto';
import { assert, type NodeId } from '@holdfast/base';
import { encryptDatagram } from './cipher.ts';
import { filterHash } from './filter.ts';
import {
  additionalData,
  type CipherName,
  FILTERED_BYTES,
  DATAGRAM_HEADER_BYTES,
  putFilter,
  putHeader,
  TAG_BYTES,
} from './header.ts';
import { datagramKey, keyGenerationOf, type MasterKey } from './keys.ts';

type SealerOptions = {
  readonly self: NodeId;
  /**
   * This incarnation's epoch. It must be greater than all of this node's earlier epochs, and must be on disk before
   * the first datagram is sent.
   */
  readonly epoch: number;
  readonly cipher: CipherName;
  /** If undefined, datagrams are numbered but neither encrypted nor authenticated. */
  readonly master: MasterKey | undefined;
};

export type DatagramSealer = {
  /**
   * Builds one datagram. The same bytes may be sent over several links and, if `to` is `all`, to every node. The
   * datagram is written into `room` if that buffer is given and large enough.
   */
  readonly seal: (plain: Uint8Array, to: NodeId | 'all', room?: Buffer) => Buffer;
  /** Switches to another key, starting with the next datagram. Valid only if encryption is enabled. */
  readonly useKey: (master: MasterKey) => void;
  /** Returns the number of datagrams built in this incarnation. */
  readonly count: () => number;
};

type Current = { readonly master: MasterKey; readonly generation: number; readonly key: KeyObject };

export function datagramSealer({ self, epoch, cipher, master }: SealerOptions): DatagramSealer {
  let counter = 0;
  let current: Current | undefined;
  const use = (wanted: MasterKey): Current => {
    const generation = keyGenerationOf(counter);
    if (current?.master === wanted && current.generation === generation) return current;
    const key = datagramKey(wanted, { cipher, sender: self, epoch, counter });
    current = { master: wanted, generation, key };
    return current;
  };
  let key = master;
  return {
    seal(plain, to, room) {
      counter += 1;
      const header = { keyId: key?.keyId ?? 0, isDirected: to !== 'all', sender: self };
      if (key === undefined) {
        const clear = take(room, DATAGRAM_HEADER_BYTES + plain.length);
        putHeader(clear, { ...header, cipher: undefined, epoch, counter });
        clear.set(plain, DATAGRAM_HEADER_BYTES);
        return clear;
      }
      const sealed = take(room, DATAGRAM_HEADER_BYTES + plain.length + TAG_BYTES);
      putHeader(sealed, { ...header, cipher, epoch, counter });
      putFilter(sealed, filterHash(key.filter, sealed, FILTERED_BYTES));
      const additional = additionalData(sealed, to);
      const made = encryptDatagram({ cipher, key: use(key).key, counter, additional }, plain);
      made.text.copy(sealed, DATAGRAM_HEADER_BYTES);
      made.tag.copy(sealed, DATAGRAM_HEADER_BYTES + plain.length);
      return sealed;
    },
    useKey(next) {
      assert(key !== undefined, 'a sender without encryption has no key to change');
      key = next;
    },
    count: () => counter,
  };
}

function take(room: Buffer | undefined, bytes: number): Buffer {
  return room === undefined || room.length < bytes
    ? Buffer.allocUnsafe(bytes)
    : room.subarray(0, bytes);
}
