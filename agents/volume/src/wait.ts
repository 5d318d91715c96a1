/** Waits for DRBD to leave transient states, within the operation's timeout. */
import { operationBudgetMs } from '@holdfast/agent';
import type { DrbdResource, DrbdStatus } from '@holdfast/drbd';
import { readCopyStatus } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';

const DEFAULT_LIMIT_MS = 60_000;
/** A timer can fire slightly before the monotonic clock has reached its time. */
const TIMER_SLACK_MS = 100;
const FIRST_PAUSE_MS = 10;
const PAUSE_MS_MAX = 500;
/**
 * Fraction of the operation's timeout that may be spent waiting. The rest is reserved for reporting the reason for a
 * failure.
 */
const TIMEOUT_SHARE = 0.8;
/**
 * How long to wait for a transient `Consistent` state to pass. Without this wait, the score would be removed just
 * when the promotion needs it.
 */
const CONSISTENT_MS = 2000;

/** Returns a function that pauses, a little longer each time, and returns false once the time is up. */
export function pacer(context: VolumeContext, limitMs: number): () => Promise<boolean> {
  const timeoutMs = Number(context.meta['timeout'] ?? Infinity);
  const end = context.monotonicNow() + Math.min(limitMs, timeoutMs * TIMEOUT_SHARE);
  let pauseMs = FIRST_PAUSE_MS;
  return async () => {
    if (context.monotonicNow() >= end) return false;
    await context.sleep(pauseMs);
    pauseMs = Math.min(PAUSE_MS_MAX, pauseMs * 2);
    return true;
  };
}

/** Returns the first status that is not transient, or the last status read if the time limit is reached. */
export async function readStatusAfter(
  context: VolumeContext,
  resource: DrbdResource,
  isTransient: (status: DrbdStatus) => boolean,
  pause: () => Promise<boolean>,
): Promise<DrbdStatus | undefined> {
  for (;;) {
    const status = await readCopyStatus(context, resource);
    if (status === undefined || !isTransient(status) || !(await pause())) return status;
  }
}

/** DRBD 9 briefly reports `Consistent` after losing its primary. After a cold start, that state persists. */
export function isConsistentOnly({ volumes }: DrbdStatus): boolean {
  return volumes.some(({ disk }) => disk === 'Consistent');
}

export function readSettledStatus(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<DrbdStatus | undefined> {
  return readStatusAfter(context, resource, isConsistentOnly, pacer(context, CONSISTENT_MS));
}

export type LimitedContext = VolumeContext & { readonly isExpired: () => boolean };

/** Returns a context whose commands together take at most `share` of the operation's time, even if they hang on a disk. */
export function withTimeLimit(context: VolumeContext, share: number): LimitedContext {
  const budgetMs = operationBudgetMs(context);
  const limitMs = budgetMs === Infinity ? DEFAULT_LIMIT_MS : budgetMs * share;
  const end = Math.min(context.monotonicNow() + limitMs, context.deadline ?? Infinity);
  const run: VolumeContext['run'] = (command) =>
    context.run(command, {
      timeoutMs: Math.max(1, Math.ceil(end - context.monotonicNow())),
      abandonsOnTimeout: true,
    });
  return { ...context, run, isExpired: () => context.monotonicNow() >= end - TIMER_SLACK_MS };
}

/** Keeps the time limits of an operation's steps from adding up to more than its timeout. */
export function withDeadline(context: VolumeContext): VolumeContext {
  return { ...context, deadline: context.monotonicNow() + operationBudgetMs(context) };
}
