/**
 * Decides when the watchdog is fed.
 *
 * Every feed requires fresh evidence: a recent lease from the daemon and, if there are disks, a recent read of this
 * node's slot on enough of them. The disks are not required if the lease is `vouched`. The watchdog is not fed on a
 * timer, so a hang in any component leads to a reset. The only exception is an idle daemon, because a slow startup
 * must not cause a reset loop.
 */
import {
  instantAfter,
  formatDuration,
  type Instant,
  type Milliseconds,
  milliseconds,
  note,
  type Note,
} from '@holdfast/base';
import { sbdDisksToRead } from './disk-counts.ts';
import type { Lease } from './lease.ts';

/** The messages that a peer can write to a node's slot. */
export type WatchdogSlotWord = 'clear' | 'test' | 'reset' | 'off' | 'exit' | 'crashdump';

export type WatchdogSlotState =
  | { readonly kind: 'read'; readonly word: WatchdogSlotWord; readonly from: string }
  | { readonly kind: 'failed'; readonly why: string };

export type WatchdogGuardEnding = 'reset' | 'off' | 'crashdump';

export type WatchdogGuardInput =
  /** A lease from the daemon. `at` is the time of its health check. */
  | { readonly kind: 'lease'; readonly lease: Lease; readonly at: Instant }
  /** The result of reading one slot. All disks are read once per round, and `disk` is a zero-based index. */
  | {
      readonly kind: 'slot';
      readonly disk: number;
      readonly round: number;
      readonly reading: WatchdogSlotState;
    }
  /** The daemon has stopped everything and is exiting. */
  | { readonly kind: 'goodbye' }
  /** The daemon has exited unexpectedly. */
  | { readonly kind: 'daemon-lost' }
  | { readonly kind: 'tick' };

export type WatchdogGuardEffect =
  | { readonly kind: 'feed' }
  /** Close the device so that it does not fire. */
  | { readonly kind: 'disarm' }
  /** Take the machine down now. The watchdog is no longer fed and serves as a fallback. */
  | { readonly kind: 'end-machine'; readonly how: WatchdogGuardEnding }
  /** Ask the daemon to leave the cluster. */
  | { readonly kind: 'leave' }
  /** Clear the message in the slot, which has been processed. */
  | { readonly kind: 'clear-slot'; readonly disk: number }
  | Note;

export type WatchdogGuardState = {
  readonly timeoutMs: Milliseconds;
  readonly diskCount: number;
  phase: 'guarding' | 'ending' | 'disarmed';
  lease: { readonly lease: Lease; readonly at: Instant } | undefined;
  isDaemonLost: boolean;
  round: number;
  /** Disks read in this round. */
  readonly seen: Set<number>;
  /** The last read error of each unreadable disk. */
  readonly trouble: Map<number, string>;
  fedAt: Instant;
  /** The evidence at the time of the last feed. Only the invariant check reads it. */
  fedWith: { readonly lease: WatchdogGuardState['lease']; readonly disksRead: number };
  hasWarned: boolean;
};

/**
 * Fractions of the watchdog timeout after which a lease expires and after which a warning is logged that the watchdog
 * is not being fed.
 */
const LEASE_SHARE = 0.25;
const WARN_SHARE = 0.6;
/** Feed interval while the daemon is idle, as a fraction of the timeout. */
const IDLE_SHARE = 0.25;

/** Creates the state for a device that has just been opened, which counts as its first feed. */
export function newWatchdogGuard(
  timeoutMs: Milliseconds,
  diskCount: number,
  now: Instant,
): WatchdogGuardState {
  return {
    timeoutMs,
    diskCount,
    phase: 'guarding',
    lease: undefined,
    isDaemonLost: false,
    round: 0,
    seen: new Set(),
    trouble: new Map(),
    fedAt: now,
    fedWith: { lease: undefined, disksRead: 0 },
    hasWarned: false,
  };
}

/**
 * Returns the time of the next tick, which either feeds the watchdog while idle or warns once that it is not being
 * fed.
 */
export function watchdogGuardDeadline(state: WatchdogGuardState): Instant | undefined {
  if (state.phase !== 'guarding' || state.hasWarned) return undefined;
  const share = isIdle(state) ? IDLE_SHARE : WARN_SHARE;
  return instantAfter(state.fedAt, milliseconds(state.timeoutMs * share));
}

/**
 * Returns true while this node cannot endanger the cluster. The daemon notifies the keeper before the node stops being
 * idle.
 */
function isIdle({ lease }: WatchdogGuardState): boolean {
  return lease === undefined || lease.lease === 'idle';
}

export function stepWatchdogGuard(
  state: WatchdogGuardState,
  input: WatchdogGuardInput,
  now: Instant,
): WatchdogGuardEffect[] {
  if (state.phase !== 'guarding') return [];
  switch (input.kind) {
    case 'lease':
      return onLease(state, input, now);
    case 'slot':
      return onSlot(state, input, now);
    case 'goodbye':
      return disarm(state, 'the daemon has left the cluster cleanly');
    case 'daemon-lost':
      state.isDaemonLost = true;
      return isIdle(state) ? disarm(state, 'the daemon exited while idle') : [];
    case 'tick':
      return onTick(state, now);
  }
}

function disarm(state: WatchdogGuardState, why: string): WatchdogGuardEffect[] {
  state.phase = 'disarmed';
  return [
    note('notice', 'watchdog-disarmed', `${why}: the watchdog is disarmed`),
    { kind: 'disarm' },
  ];
}

function onLease(
  state: WatchdogGuardState,
  { lease, at }: WatchdogGuardInput & { kind: 'lease' },
  now: Instant,
): WatchdogGuardEffect[] {
  state.lease = { lease, at };
  const isEnough =
    lease === 'idle' || lease === 'vouched' || (lease === 'allowed' && state.diskCount === 0);
  return isEnough && isFresh(state, now) ? feed(state, now) : [];
}

function isFresh({ lease, timeoutMs }: WatchdogGuardState, now: Instant): boolean {
  return lease !== undefined && now - lease.at <= timeoutMs * LEASE_SHARE;
}

function feed(state: WatchdogGuardState, now: Instant): WatchdogGuardEffect[] {
  state.fedAt = now;
  state.fedWith = { lease: state.lease, disksRead: state.seen.size };
  const wasWarned = state.hasWarned;
  state.hasWarned = false;
  return [
    { kind: 'feed' },
    ...(wasWarned ? [note('notice', 'watchdog-fed', 'the watchdog is being fed again')] : []),
  ];
}

function onSlot(
  state: WatchdogGuardState,
  { disk, round, reading }: WatchdogGuardInput & { kind: 'slot' },
  now: Instant,
): WatchdogGuardEffect[] {
  if (reading.kind === 'failed') {
    const isNews = !state.trouble.has(disk);
    state.trouble.set(disk, reading.why);
    return isNews
      ? [note('error', 'sbd-disk', `could not read this node's slot: ${reading.why}`)]
      : [];
  }
  const effects = obey(state, disk, reading);
  if (state.phase !== 'guarding') return effects;
  if (state.trouble.delete(disk))
    effects.push(note('notice', 'sbd-disk', `disk ${disk + 1} is readable again`));
  if (round > state.round) {
    state.round = round;
    state.seen.clear();
  }
  if (round < state.round) return effects;
  state.seen.add(disk);
  // Feed only on the read that reaches the required count. Later reads in the same round prove nothing new.
  const isEnough = state.seen.size === sbdDisksToRead(state.diskCount);
  if (isEnough && isFresh(state, now)) effects.push(...feed(state, now));
  return effects;
}

/** Acts on a message from a peer. A fencing message stays in the slot until the next startup. */
function obey(
  state: WatchdogGuardState,
  disk: number,
  { word, from }: WatchdogSlotState & { kind: 'read' },
): WatchdogGuardEffect[] {
  switch (word) {
    case 'clear':
      return [];
    case 'test':
      return [
        note('notice', 'sbd-test', `received a test message from ${from} on the shared disk`),
        { kind: 'clear-slot', disk },
      ];
    case 'exit':
      return [
        note(
          'warning',
          'sbd-exit',
          `${from} has asked this node to leave the cluster (request received through the shared disk)`,
        ),
        { kind: 'clear-slot', disk },
        { kind: 'leave' },
      ];
    case 'reset':
    case 'off':
    case 'crashdump':
      state.phase = 'ending';
      return [
        note(
          'critical',
          'sbd-fenced',
          `${from} is fencing this machine through the shared disk: ${word}`,
        ),
        { kind: 'end-machine', how: word },
      ];
  }
}

function onTick(state: WatchdogGuardState, now: Instant): WatchdogGuardEffect[] {
  const due = watchdogGuardDeadline(state);
  if (due === undefined || now < due) return [];
  if (isIdle(state)) return feed(state, now);
  state.hasWarned = true;
  const unfed = formatDuration(milliseconds(now - state.fedAt));
  const left = formatDuration(milliseconds(Math.max(0, state.fedAt + state.timeoutMs - now)));
  const text = `the watchdog has not been fed for ${unfed} because ${whyNot(state, now)}: it will reset this machine in ${left}`;
  return [note('critical', 'watchdog-hungry', text)];
}

function whyNot(state: WatchdogGuardState, now: Instant): string {
  if (state.isDaemonLost) return 'the daemon exited without leaving the cluster';
  if (!isFresh(state, now)) return 'the daemon is not responding';
  const { trouble, diskCount, lease } = state;
  if (diskCount > 0 && trouble.size * 2 > diskCount)
    return `${trouble.size} of ${diskCount} disks cannot be read, and the other nodes may already consider this node lost`;
  return lease?.lease === 'lost'
    ? 'this node is not in a partition that is allowed to run resources'
    : 'the disks are responding too slowly';
}
