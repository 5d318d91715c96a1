/**
 * When the watchdog is fed. Every feed stands on a proof of its own: a fresh lease of the daemon, and
 * where there are disks, a fresh reading of this node's slot on enough of them, unless the cluster
 * vouches for it. Nothing feeds by the clock, so that silence of anything ends in a reset; but for the
 * time in which the daemon is idle: a slow start must not reset the machine again and again.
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

/** What a peer may write into a node's slot. */
export type WatchdogSlotWord = 'clear' | 'test' | 'reset' | 'off' | 'exit' | 'crashdump';

export type WatchdogSlotState =
  | { readonly kind: 'read'; readonly word: WatchdogSlotWord; readonly from: string }
  | { readonly kind: 'failed'; readonly why: string };

export type WatchdogGuardEnding = 'reset' | 'off' | 'crashdump';

export type WatchdogGuardInput =
  /** The daemon's lease; `at`: when it looked. */
  | { readonly kind: 'lease'; readonly lease: Lease; readonly at: Instant }
  /** All disks are read once a round; `disk` counts from 0. */
  | {
      readonly kind: 'slot';
      readonly disk: number;
      readonly round: number;
      readonly reading: WatchdogSlotState;
    }
  /** The daemon has stopped everything and goes. */
  | { readonly kind: 'goodbye' }
  /** The daemon has ended without a word. */
  | { readonly kind: 'daemon-lost' }
  | { readonly kind: 'tick' };

export type WatchdogGuardEffect =
  | { readonly kind: 'feed' }
  /** Close the device so that it does not fire. */
  | { readonly kind: 'disarm' }
  /** End this machine now; the watchdog, which is not fed again, is the second way. */
  | { readonly kind: 'end-machine'; readonly how: WatchdogGuardEnding }
  /** Ask the daemon to leave the cluster. */
  | { readonly kind: 'leave' }
  /** The message in the slot is done with. */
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
  /** Why a disk could not be read the last time. */
  readonly trouble: Map<number, string>;
  fedAt: Instant;
  hasWarned: boolean;
};

/** Of the timeout: a lease this old proves nothing any more, and a watchdog unfed so long is worth a word. */
const LEASE_SHARE = 0.25;
const WARN_SHARE = 0.6;
/** How often a watchdog is fed that has nothing to guard yet. */
const IDLE_SHARE = 0.25;

/** A keeper whose device has just been opened, which is its first feed. */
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
    hasWarned: false,
  };
}

/** When `stepWatchdogGuard` wants a tick: to feed while nothing runs, and to warn once when it is not fed. */
export function watchdogGuardDeadline(state: WatchdogGuardState): Instant | undefined {
  if (state.phase !== 'guarding' || state.hasWarned) return undefined;
  const share = isIdle(state) ? IDLE_SHARE : WARN_SHARE;
  return instantAfter(state.fedAt, milliseconds(state.timeoutMs * share));
}

/** Nobody is to be protected from this node yet: the daemon says so before that changes. */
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
      return disarm(state, 'the daemon has left cleanly');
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
  // Only the reading that reaches the required count feeds: the rest of the round proves nothing new.
  const isEnough = state.seen.size === sbdDisksToRead(state.diskCount);
  if (isEnough && isFresh(state, now)) effects.push(...feed(state, now));
  return effects;
}

/** Does what a peer has written. What ends the machine stays in the slot until the next start. */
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
          `${from} requested through the shared disk that this node leave the cluster`,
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
    ? 'this node is not in a partition that may run resources'
    : 'the disks are responding too slowly';
}
