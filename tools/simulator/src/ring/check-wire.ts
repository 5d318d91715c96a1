/**
 * Checks outgoing frames (T9.3, T9.10, T9.13, T9.37). Each sequence number within a ring identifies one message,
 * tokens request only valid sequence numbers, and a node commits to a ring only after persisting the ring sequence
 * number.
 */
import { decodeRingFrame, type RingMessage } from '@holdfast/totem';
import {
  DRAWN_PROTOCOL,
  type SimulatedIncarnation,
  simulatedIncarnationName,
  type RingViolationReporter,
} from './node-incarnation.ts';

const REQUESTS_MAX = 64;

export class RingWireChecker {
  readonly #report: RingViolationReporter;
  readonly #messages = new Map<string, number>();
  joins = 0;

  constructor(report: RingViolationReporter) {
    this.#report = report;
  }

  sent(life: SimulatedIncarnation, bytes: Uint8Array, diskSeq: number): void {
    const frame = decodeRingFrame(bytes, DRAWN_PROTOCOL);
    if (frame === undefined) {
      this.#report('T9.48', `${simulatedIncarnationName(life)} sends an invalid frame`);
      return;
    }
    this.#check(life, frame.message, diskSeq);
  }

  #check(life: SimulatedIncarnation, message: RingMessage, diskSeq: number): void {
    switch (message.kind) {
      case 'mcast': {
        const { representative, seq } = message.ringId;
        const key = `${representative}.${seq}/${message.seq}`;
        const sum = sumOf(message.payload) ^ message.originator;
        const known = this.#messages.get(key);
        this.#messages.set(key, sum);
        if (known !== undefined && known !== sum)
          this.#report(
            'T9.13',
            `${simulatedIncarnationName(life)} sends a different message as ${key}`,
          );
        return;
      }
      case 'token': {
        const { requests, seq, aru } = message;
        const isSorted = requests.every((each, at) => at === 0 || each > (requests[at - 1] ?? 0));
        const isOver = requests.some((each) => each > seq || each < 1);
        if (!isSorted || isOver || requests.length > REQUESTS_MAX || aru > seq)
          this.#report(
            'T9.37',
            `${simulatedIncarnationName(life)} sends an invalid token with requests ${requests.join()} and sequence number ${seq}`,
          );
        return;
      }
      case 'commit':
        if (diskSeq < message.ringId.seq)
          this.#report(
            'T9.10',
            `${simulatedIncarnationName(life)} commits to ring ${message.ringId.seq} with only ${diskSeq} on disk`,
          );
        return;
      case 'join':
        this.joins += 1;
        return;
      case 'merge':
      case 'hold-cancel':
        return;
    }
  }
}

function sumOf(bytes: Uint8Array): number {
  let hash = bytes.length;
  const end = Math.min(bytes.length, 96);
  for (let at = 0; at < end; at += 1) hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x01000193);
  return hash >>> 0;
}
