/** The state of one incident. It is stored, and shared with the other members. */
import type { Recurrence } from './flapping.ts';

export type Entry = {
  readonly key: string;
  /** Set if the finding is a cause of "NOT ready". */
  forecast: 'acute' | 'latent' | null;
  goneAtMs: number | null;
  isReported: boolean;
};

/** Times are wall-clock times, because another node may continue the incident. */
export type Incident = {
  readonly beganAtMs: number;
  /** When a finding last appeared or disappeared. */
  changedAtMs: number;
  entries: Entry[];
  cause: { readonly key: string; readonly text: string; readonly rank: number };
  isDown: boolean;
  /** When `isDown` last changed. */
  switchedAtMs: number;
  /** The total length of the outages that have ended. */
  outageMs: number;
  /** What the last message said. `exempt` holds the findings that are older than the alert. */
  reported: 'nothing' | 'down' | 'served' | 'exempt';
  /** The first few of the `count` services that were down, and why. Only 0.6.0 reads `unnoticedMs`; remove it in 0.8.0. */
  outage?: { services: readonly string[]; count: number; problem: string; unnoticedMs: number };
  /** Since when the outage needs a person, and whether the last message said so. */
  stuckAtMs?: number | undefined;
  isStuckReported?: boolean;
  recurrence?: Recurrence;
  /** Is set after the last message. The incident is then kept only for its `recurrence`. */
  hasEnded?: true;
};

/** A failover usually completes within `urgent`, so that the first message has its result. */
export const WAIT_MS = {
  urgent: 15_000,
  other: 40_000,
  gone: 15_000,
  settled: 60_000,
  stuck: 5000,
};
export const RANK = { none: 0, outage: 1, other: 2, failure: 3 };

export function outageMsOf({ outageMs, isDown, switchedAtMs }: Incident, nowMs: number): number {
  return outageMs + (isDown ? Math.max(0, nowMs - switchedAtMs) : 0);
}
