/**
 * The queue of payloads waiting for the token. Both the number of payloads and their total size are limited. A payload
 * that does not fit is rejected in its entirety.
 */

/** Maximum payload size in bytes. */
export const RING_PAYLOAD_BYTES_MAX = 1024 * 1024;
/** Maximum number of queued bytes. */
export const QUEUE_BYTES_MAX = 16 * 1024 * 1024;
/** Maximum number of queued payloads. */
const QUEUE_PAYLOADS_MAX = 262_144;

/**
 * Number of sent payloads kept at the front before the array is compacted. Compacting after each one would take
 * quadratic time.
 */
const SENT_KEPT_MAX = 1024;

type Waiting = { readonly payload: Uint8Array; readonly isSafe: boolean };

export type SendQueue = {
  readonly waiting: Waiting[];
  /** Index of the first unsent payload. */
  head: number;
  /** Number of bytes of the first payload that have already been multicast. */
  offset: number;
  /** Total size of the queued payloads. The first payload is counted in full even if it has been partially sent. */
  bytes: number;
};

export type SendRefusal = 'too-large' | 'queue-full' | 'left';

/** Remaining capacity of the queue. A payload that fits within this capacity is never rejected. */
export type SendQueueRoom = { readonly payloads: number; readonly bytes: number };

export function newSendQueue(): SendQueue {
  return { waiting: [], head: 0, offset: 0, bytes: 0 };
}

export function isSendQueueEmpty(queue: SendQueue): boolean {
  return queue.head === queue.waiting.length;
}

export function sendQueueRoom({ waiting, head, bytes }: SendQueue): SendQueueRoom {
  return {
    payloads: QUEUE_PAYLOADS_MAX - (waiting.length - head),
    bytes: QUEUE_BYTES_MAX - bytes,
  };
}

/** Enqueues a payload, or returns the reason for rejecting it. */
export function enqueuePayload(queue: SendQueue, waiting: Waiting): SendRefusal | undefined {
  const { length } = waiting.payload;
  if (length > RING_PAYLOAD_BYTES_MAX) return 'too-large';
  if (queue.bytes + length > QUEUE_BYTES_MAX) return 'queue-full';
  if (queue.waiting.length - queue.head >= QUEUE_PAYLOADS_MAX) return 'queue-full';
  queue.waiting.push(waiting);
  queue.bytes += length;
  return undefined;
}

/** Called on a ring change. A partially sent payload is resent from the beginning on the new ring. */
export function restartFirstPayload(queue: SendQueue): void {
  queue.offset = 0;
}

export function dropFirstPayload(queue: SendQueue, first: Waiting): void {
  queue.offset = 0;
  queue.bytes -= first.payload.length;
  queue.head += 1;
  if (queue.head < SENT_KEPT_MAX && queue.head < queue.waiting.length) return;
  queue.waiting.splice(0, queue.head);
  queue.head = 0;
}

/** Returns an error message that names the problem, the limit and the fix. */
export function describeSendRefusal(why: SendRefusal, bytes: number): string {
  switch (why) {
    case 'too-large':
      return `a message of ${bytes} bytes is too large: the limit is ${RING_PAYLOAD_BYTES_MAX} bytes; send it in parts`;
    case 'queue-full':
      return `a message of ${bytes} bytes was rejected: the send queue is full (${QUEUE_BYTES_MAX} bytes or ${QUEUE_PAYLOADS_MAX} messages); retry later`;
    case 'left':
      return `a message of ${bytes} bytes was rejected: this node has left the ring; restart the node`;
  }
}
