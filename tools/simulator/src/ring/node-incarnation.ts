/** One incarnation of a simulated node, with the data that the checks need. */
import type { NodeId } from '@holdfast/base';
import { RING_PROTOCOL_VERSIONS, type RingProtocolRange, type RingState } from '@holdfast/totem';

/**
 * Adds a fictitious future protocol version. Every other incarnation supports it, so that rings always contain a mix
 * of versions.
 */
export const DRAWN_PROTOCOL: RingProtocolRange = {
  ...RING_PROTOCOL_VERSIONS,
  newest: RING_PROTOCOL_VERSIONS.newest + 1,
};

export type SimulatedIncarnation = {
  readonly id: NodeId;
  /** Unique among all incarnations of all nodes. */
  readonly number: number;
  readonly state: RingState;
  isDead: boolean;
  /** Whether the incarnation left the ring cleanly. */
  hasLeft: boolean;
  /** Number of payloads that the incarnation submitted to the ring, and number of those delivered back to it. */
  said: number;
  deliveredOwn: number;
  /** Ring sequence number and position of the last delivered message. */
  lastRing: number;
  lastSeq: number;
};

/** A violated rule and a description of the violation. */
export type RingViolation = { readonly rule: string; readonly text: string };

export type RingViolationReporter = (rule: string, text: string) => void;

export function simulatedIncarnationName({ id, number }: SimulatedIncarnation): string {
  return `${id}#${number}`;
}

/** Returns the number of queued payloads, including partially sent ones. */
export function countSimulatedWaitingPayloads({ state }: SimulatedIncarnation): number {
  const { queue } = state;
  return queue.waiting.length - queue.head;
}
