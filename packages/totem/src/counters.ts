/** Ring statistics, used by `crm status` and for diagnosing performance problems. */
import type { SendQueueRoom } from './queue.ts';

export type RingCounters = {
  /** Datagrams received. The following counters show how many were dropped for each reason. */
  datagrams: number;
  /** Datagrams that are not valid frames. */
  garbage: number;
  /** Datagrams from another cluster or from a node that is not configured. */
  foreign: number;
  /** Datagrams from an earlier incarnation of their sender. */
  stale: number;
  /** Datagrams that were already received, either duplicated or replayed. */
  replayed: number;
  /** Datagrams of a previous ring or of a ring that this node is not in. */
  stray: number;
  /** Messages that were received again even though this node had not requested their retransmission. */
  duplicates: number;
  framesSent: number;
  bytesSent: number;
  rotations: number;
  /** Token rotation time of the operational ring in ms. The mean covers roughly the last 16 rotations. */
  rotationMsLast: number;
  rotationMsMean: number;
  rotationMsMax: number;
  /** Number of times that the token of an idle ring was held, and number of times that a hold was canceled early. */
  holds: number;
  holdsCancelled: number;
  messagesSent: number;
  messagesReceived: number;
  payloadsSent: number;
  payloadsDelivered: number;
  bytesDelivered: number;
  /**
   * Token visits in which the flow control window or a slow member prevented this node from sending all queued
   * messages.
   */
  throttled: number;
  retransmitted: number;
  /** Retransmit requests that this node added to tokens, and the longest request list that it forwarded. */
  requested: number;
  requestsMax: number;
  tokensRepeated: number;
  tokenLosses: number;
  gathers: number;
  /** Failed gather attempts since a ring was last installed. */
  gathersInVain: number;
  joinsReceived: number;
  joinsIgnored: number;
  commits: number;
  rings: number;
  /** Messages of old rings that were retransmitted during recovery. */
  recovered: number;
  failedToReceive: number;
  refused: number;
  queuePayloadsMax: number;
  queueBytesMax: number;
  freezes: number;
  frozenMsMax: number;
};

export function newRingCounters(): RingCounters {
  return {
    datagrams: 0,
    garbage: 0,
    foreign: 0,
    stale: 0,
    replayed: 0,
    stray: 0,
    duplicates: 0,
    framesSent: 0,
    bytesSent: 0,
    rotations: 0,
    rotationMsLast: 0,
    rotationMsMean: 0,
    rotationMsMax: 0,
    holds: 0,
    holdsCancelled: 0,
    messagesSent: 0,
    messagesReceived: 0,
    payloadsSent: 0,
    payloadsDelivered: 0,
    bytesDelivered: 0,
    throttled: 0,
    retransmitted: 0,
    requested: 0,
    requestsMax: 0,
    tokensRepeated: 0,
    tokenLosses: 0,
    gathers: 0,
    gathersInVain: 0,
    joinsReceived: 0,
    joinsIgnored: 0,
    commits: 0,
    rings: 0,
    recovered: 0,
    failedToReceive: 0,
    refused: 0,
    queuePayloadsMax: 0,
    queueBytesMax: 0,
    freezes: 0,
    frozenMsMax: 0,
  };
}

/** Current sizes of the send queue and the message store. */
export type RingQueueDepths = {
  readonly queuePayloads: number;
  readonly queueBytes: number;
  readonly room: SendQueueRoom;
  /** Messages retained because a member may still need them. */
  readonly kept: number;
  /** Retained messages that have not been delivered yet. */
  readonly undelivered: number;
};

export function countRotation(counters: RingCounters, tookMs: number): void {
  counters.rotationMsLast = tookMs;
  counters.rotationMsMean += (tookMs - counters.rotationMsMean) / 16;
  if (tookMs > counters.rotationMsMax) counters.rotationMsMax = tookMs;
}
