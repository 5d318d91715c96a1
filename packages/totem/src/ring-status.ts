/** Reports the status of a ring: its members, counters and queue depths. */
import type { NodeId } from '@holdfast/base';
import type { RingCounters, RingQueueDepths } from './counters.ts';
import { sendQueueRoom, type SendQueueRoom } from './queue.ts';
import { formatRingId } from './message.ts';
import type { RingState } from './state.ts';
import { type RingProtocolStatus, ringProtocolStatus } from './version-negotiation.ts';

export type RingStatus = {
  readonly state: string;
  readonly ringId: string;
  readonly members: readonly NodeId[];
  readonly counters: Readonly<RingCounters>;
  readonly depths: RingQueueDepths;
  /**
   * Rings up to this sequence number are invalid because this node was frozen. The value is 0 if it was never frozen.
   */
  readonly voidUpTo: number;
  /** Peers whose configuration differs from this node's. */
  readonly differing: readonly NodeId[];
  readonly protocol: RingProtocolStatus;
  /** The last incarnation of each peer that has been heard. Still updated after this node has left. */
  readonly peerIncarnations: ReadonlyMap<NodeId, number>;
};

/** Returns how much can be multicast now without being rejected. */
export function ringSendCapacity(state: RingState): SendQueueRoom {
  return sendQueueRoom(state.queue);
}

export function ringStatus(state: RingState): RingStatus {
  return {
    state: state.phase.kind,
    ringId: formatRingId(state.store.ringId),
    members: state.members,
    counters: { ...state.counters },
    depths: depthsOf(state),
    voidUpTo: state.voidUpTo,
    differing: [...state.differing],
    protocol: ringProtocolStatus(state),
    peerIncarnations: new Map(
      [...state.peerIncarnations].map(([id, { incarnation }]) => [id, incarnation]),
    ),
  };
}

function depthsOf({ queue, store }: RingState): RingQueueDepths {
  return {
    queuePayloads: queue.waiting.length - queue.head,
    queueBytes: queue.bytes,
    room: sendQueueRoom(queue),
    kept: store.messages.size,
    undelivered: store.high - store.delivered,
  };
}
