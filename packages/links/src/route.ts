/** Packs frames into datagrams: selects the links, bundles small frames, and fragments large ones. */
import type { NodeId } from '@holdfast/base';
import { notePathMtuUse } from './mtu.ts';
import type { LinksState, OutFrame, LinkPath, LinkPeer, LinkRoute } from './state.ts';
import {
  BUNDLE_HEADER_BYTES,
  encodeFrameBundle,
  encodeFragment,
  FRAGMENT_HEADER_BYTES,
  BUNDLE_FRAME_HEADER_BYTES,
  FRAGMENTS_MAX,
} from './datagram-codec.ts';

/** Large enough for any datagram. */
const SCRATCH_BYTES = 65_536;
/** Maximum number of reusable buffers. Further datagrams in the same step get newly allocated buffers. */
const SCRATCH_MAX = 32;
/** Below this datagram loss rate, the ring's own retransmission is sufficient. */
const LOSS_TO_REPEAT = 0.02;
const COPIES_MAX = 6;
const LOST_FRAMES_MAX = 0.1;

/**
 * Sends one batch of frames from the ring. Consecutive frames for the same recipients share datagrams, and their
 * order is preserved.
 */
export function sendFramesOnLinks(state: LinksState, frames: readonly OutFrame[]): void {
  const onlyPeer = state.peers.size === 1 ? [...state.peers.keys()][0] : undefined;
  let batch: Uint8Array[] = [];
  let to: NodeId | 'all' = 'all';
  for (const frame of frames) {
    // With a single peer, multicast and unicast have the same recipient, so the token can share a datagram with
    // messages.
    const target = onlyPeer ?? frame.to;
    if (target !== to && batch.length > 0) {
      sendBatch(state, to, batch);
      batch = [];
    }
    to = target;
    batch.push(frame.bytes);
  }
  if (batch.length > 0) sendBatch(state, to, batch);
}

function sendBatch(state: LinksState, to: NodeId | 'all', frames: readonly Uint8Array[]): void {
  state.counters.framesSent += frames.length;
  const datagramBytes = datagramCapacityTo(state, to);
  if (datagramBytes === undefined) {
    state.counters.unroutable += frames.length;
    return;
  }
  const capacity = datagramBytes - state.overheadBytes;
  let bundle: Uint8Array[] = [];
  let size = BUNDLE_HEADER_BYTES;
  const flush = (): void => {
    if (bundle.length > 0) transmit(state, to, encodeFrameBundle(bundle, scratch(state)));
    bundle = [];
    size = BUNDLE_HEADER_BYTES;
  };
  for (const frame of frames) {
    const added = BUNDLE_FRAME_HEADER_BYTES + frame.length;
    if (size + added > capacity) flush();
    if (BUNDLE_HEADER_BYTES + added > capacity) {
      sendPieces(state, to, frame, capacity);
      continue;
    }
    bundle.push(frame);
    size += added;
  }
  flush();
}

/** Returns a buffer for one datagram that is not reused within this step. */
function scratch(state: LinksState): Uint8Array {
  const index = state.scratchUsed;
  state.scratchUsed += 1;
  if (index >= SCRATCH_MAX) return new Uint8Array(SCRATCH_BYTES);
  return (state.scratch[index] ??= new Uint8Array(SCRATCH_BYTES));
}

function sendPieces(
  state: LinksState,
  to: NodeId | 'all',
  bytes: Uint8Array,
  capacity: number,
): void {
  const room = capacity - FRAGMENT_HEADER_BYTES;
  const count = Math.ceil(bytes.length / room);
  if (count > FRAGMENTS_MAX) {
    state.counters.unroutable += 1;
    return;
  }
  const frame = state.nextFrame;
  state.nextFrame = (state.nextFrame + 1) >>> 0;
  const copies = copiesOf(state, to, count);
  for (let nth = 0; nth < copies * count; nth += 1) {
    const index = nth % count;
    const piece = bytes.subarray(index * room, (index + 1) * room);
    transmit(state, to, encodeFragment({ frame, index, count, bytes: piece }));
  }
  state.counters.fragmentsSent += copies * count;
}

/**
 * Returns how many copies of each fragment to send so that the whole frame arrives with 90% probability. The ring
 * retransmits only whole frames, so without copies a frame of 40 fragments would almost never get through a path with
 * 20% loss.
 */
function copiesOf(state: LinksState, to: NodeId | 'all', pieces: number): number {
  const paths = audience(state, to).flatMap((peer) => [...peer.paths.values()]);
  // Convert the round-trip loss of pings to a one-way loss rate.
  const lost = 1 - Math.sqrt(1 - Math.max(0, ...paths.map(({ isUp, loss }) => (isUp ? loss : 0))));
  if (lost < LOSS_TO_REPEAT) return 1;
  return Math.min(COPIES_MAX, Math.ceil(Math.log(LOST_FRAMES_MAX / pieces) / Math.log(lost)));
}

/** Returns the largest UDP payload that all recipients can receive, or undefined if none is reachable. */
export function datagramCapacityTo(state: LinksState, to: NodeId | 'all'): number | undefined {
  let bytes = Infinity;
  for (const peer of audience(state, to))
    for (const path of peer.paths.values()) if (path.isUp) bytes = Math.min(bytes, path.mtu.bytes);
  return bytes === Infinity ? undefined : bytes;
}

function audience(state: LinksState, to: NodeId | 'all'): readonly LinkPeer[] {
  if (to === 'all') return [...state.peers.values()];
  const peer = state.peers.get(to);
  return peer === undefined ? [] : [peer];
}

function transmit(state: LinksState, to: NodeId | 'all', plain: Uint8Array): void {
  const routes: LinkRoute[] = [];
  const size = plain.length + state.overheadBytes;
  for (const peer of audience(state, to)) {
    for (const path of chosen(state, peer)) {
      routes.push({ peer: peer.id, link: path.link });
      path.sent += 1;
      notePathMtuUse(state, path, size);
    }
  }
  if (routes.length === 0) return;
  state.counters.datagramsSent += routes.length;
  state.out.push({ kind: 'transmit', audience: to, routes, plain });
}

/** Returns the links to use for the next datagram to a peer (rule T4.2). */
function chosen(state: LinksState, peer: LinkPeer): readonly LinkPath[] {
  const usable = [...peer.paths.values()].filter(({ isUp }) => isUp);
  const [first] = usable;
  if (first === undefined || usable.length === 1) return usable;
  switch (state.settings.mode) {
    case 'active':
      return usable;
    case 'rr': {
      peer.turn = (peer.turn + 1) % usable.length;
      return [usable[peer.turn] ?? first];
    }
    case 'passive':
      return [usable.reduce((best, path) => (isBetter(state, path, best) ? path : best), first)];
  }
}

function isBetter(state: LinksState, path: LinkPath, best: LinkPath): boolean {
  const [a, b] = [priorityOf(state, path.link), priorityOf(state, best.link)];
  return a > b || (a === b && path.link < best.link);
}

function priorityOf({ settings }: LinksState, link: number): number {
  return settings.links.find((each) => each.link === link)?.priority ?? 0;
}
