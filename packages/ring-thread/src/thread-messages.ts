/**
 * The messages between the ring thread and other threads. Payloads are batched into one buffer that is transferred
 * without copying. Everything else is a plain object.
 *
 * Message ports are used as the transport. Measured between two threads of one process, a port delivers in 17 µs (p99
 * 0.4 ms), and shared memory with a pending `Atomics.waitAsync` in 21 µs (p99 0.4 ms). With batching, both reach
 * millions of payloads per second.
 */
import type { Note, Result } from '@holdfast/base';
import { type NodeId, nodeId } from '@holdfast/base';
import type { IncompatibleNode, RingMembership, RingEvent } from '@holdfast/totem';
import type { UdpFault } from '@holdfast/transport-udp';
import type { HostStatus, HostLinkEvent } from './contract.ts';
import type { RingReload } from './options.ts';
import type { MissedChecks } from './main-thread-watch.ts';

export type RingThreadStatus = HostStatus & {
  /** The scheduling priority that the thread was granted. */
  readonly priority: string;
};

export type ToRingThread =
  | { readonly kind: 'start' }
  /** A batch of payloads. `areSafe` applies to the whole batch. */
  | { readonly kind: 'multicast'; readonly batch: ArrayBuffer; readonly areSafe: boolean }
  | { readonly kind: 'taken'; readonly bytes: number }
  | { readonly kind: 'watch'; readonly peers: readonly NodeId[] }
  | { readonly kind: 'exclude'; readonly node: NodeId; readonly silence: number }
  | { readonly kind: 'leave'; readonly keepsLinks: boolean }
  | { readonly kind: 'status'; readonly id: number }
  | { readonly kind: 'reload'; readonly id: number; readonly change: RingReload }
  | { readonly kind: 'close' };

export type FromRingThread =
  | { readonly kind: 'opened'; readonly result: OpenResult }
  | { readonly kind: 'delivered'; readonly batch: ArrayBuffer }
  /** A single payload that fills its buffer, which is transferred without repacking. */
  | { readonly kind: 'delivered-one'; readonly from: NodeId; readonly payload: ArrayBuffer }
  | { readonly kind: 'membership'; readonly membership: RingMembership }
  | IncompatibleNode
  | { readonly kind: 'refused'; readonly count: number; readonly text: string }
  | { readonly kind: 'link'; readonly event: HostLinkEvent }
  | { readonly kind: 'note'; readonly note: Note }
  | { readonly kind: 'check-progress'; readonly missed: MissedChecks }
  | { readonly kind: 'left' }
  | { readonly kind: 'status'; readonly id: number; readonly status: RingThreadStatus }
  | { readonly kind: 'reloaded'; readonly id: number; readonly result: OpenResult }
  | { readonly kind: 'broken'; readonly words: string };

export type OpenResult = Result<undefined, UdpFault>;

type Delivered = Extract<RingEvent, { kind: 'delivered' }>;

const LENGTH_BYTES = 4;
const HEADER_BYTES = 8;

/** Packs payloads into one buffer, each prefixed with its length. */
export function packThreadPayloads(payloads: readonly Uint8Array[]): ArrayBuffer {
  const size = payloads.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0);
  const bytes = new Uint8Array(size);
  const to = new DataView(bytes.buffer);
  let at = 0;
  for (const payload of payloads) {
    to.setUint32(at, payload.length);
    bytes.set(payload, at + LENGTH_BYTES);
    at += LENGTH_BYTES + payload.length;
  }
  return bytes.buffer;
}

export function unpackThreadPayloads(batch: ArrayBuffer): Uint8Array[] {
  const from = new DataView(batch);
  const payloads: Uint8Array[] = [];
  for (let at = 0; at < batch.byteLength;) {
    const length = from.getUint32(at);
    payloads.push(new Uint8Array(batch, at + LENGTH_BYTES, length));
    at += LENGTH_BYTES + length;
  }
  return payloads;
}

/** Packs delivered payloads into one buffer, each prefixed with its sender and length. */
export function packDelivered(events: readonly Delivered[]): ArrayBuffer {
  const size = events.reduce((sum, { payload }) => sum + HEADER_BYTES + payload.length, 0);
  const bytes = new Uint8Array(size);
  const to = new DataView(bytes.buffer);
  let at = 0;
  for (const { from, payload } of events) {
    to.setUint32(at, from);
    to.setUint32(at + 4, payload.length);
    bytes.set(payload, at + HEADER_BYTES);
    at += HEADER_BYTES + payload.length;
  }
  return bytes.buffer;
}

export function unpackDelivered(
  batch: ArrayBuffer,
  visit: (from: NodeId, payload: Uint8Array) => void,
): void {
  const view = new DataView(batch);
  for (let at = 0; at < batch.byteLength;) {
    const length = view.getUint32(at + 4);
    visit(nodeId(view.getUint32(at)), new Uint8Array(batch, at + HEADER_BYTES, length));
    at += HEADER_BYTES + length;
  }
}
