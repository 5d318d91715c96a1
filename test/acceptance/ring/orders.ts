/** The commands sent to a member process and its responses, exchanged over the IPC channel. */
import type { RingThreadStatus } from '@holdfast/ring-thread';

export type MemberChoice = {
  readonly node: number;
  readonly life: number;
  /** Indexed by link, then by node. */
  readonly addresses: readonly (readonly string[])[];
  readonly port: number;
  /** Directory for the member's ring sequence number, incarnation and log, and for the shared key. */
  readonly folder: string;
  readonly tokenMs: number;
};

export type Order =
  /** Multicast `count` payloads every 10 ms, every fourth of them safe. */
  | { readonly kind: 'talk'; readonly count: number; readonly bytes: number }
  | { readonly kind: 'quiet' }
  /** The key file has changed. */
  | { readonly kind: 'reload' }
  | { readonly kind: 'status'; readonly id: number }
  | { readonly kind: 'leave' };

export type Answer =
  | { readonly kind: 'ring'; readonly atMs: number; readonly members: readonly number[] }
  | { readonly kind: 'note'; readonly event: string; readonly text: string }
  | {
      readonly kind: 'status';
      readonly id: number;
      readonly said: number;
      readonly heard: number;
      readonly thread: RingThreadStatus;
    }
  | { readonly kind: 'left' };

/** Name of the shared key file in a member's directory. */
export const KEY_FILE = 'authkey';

/**
 * Returns the milliseconds since the epoch. The value is comparable across all processes on this host and monotonic
 * within each.
 */
export function nowMs(): number {
  return performance.timeOrigin + performance.now();
}
