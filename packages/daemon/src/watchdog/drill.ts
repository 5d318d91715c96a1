/**
 * Tests whether a member's watchdog resets it.
 *
 * The member stops feeding its watchdog, but stays in the cluster. No node therefore fences it while it runs, and a new
 * boot ID is the work of the watchdog, however fast the host boots. A member that outlives the timeout reports that,
 * and feeds the watchdog again.
 */
import { formatDuration, milliseconds } from '@holdfast/base';
import type { WatchdogDrillResult } from '@holdfast/node';

export type DrilledWatchdog = {
  readonly name: string;
  readonly timeoutMs: number;
  readonly settings: string;
  /** Changes when the watchdog fires. */
  readonly boot: string;
  readonly incarnation: string;
  readonly isStarving: boolean;
  readonly isLeaving?: boolean;
};

export type WatchdogDrillDrivers = {
  readonly call: (kind: 'starve' | 'read') => Promise<DrilledWatchdog>;
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
};

type Verdict = Omit<WatchdogDrillResult, 'target'>;

const POLL_MS = 250;
/** A node that falls silent still earlier was lost for another reason, and a device may have rebooted it. */
const EARLY_MS_MAX = 2500;

/** Rejects if the drill has shown neither a reset nor a failure of the watchdog. */
export async function runWatchdogDrill(
  { call, now, sleep }: WatchdogDrillDrivers,
  node: string,
  limitMs: number,
): Promise<Verdict> {
  const { name, timeoutMs, settings, boot, incarnation } = await call('starve');
  const startedAt = now();
  const timeout = formatDuration(milliseconds(timeoutMs));
  let tookMs = milliseconds(0);
  while (now() - startedAt < timeoutMs + limitMs) {
    await sleep(POLL_MS);
    const seen = await call('read').catch(() => undefined);
    if (seen === undefined) continue;
    if (seen.boot !== boot && tookMs < timeoutMs - EARLY_MS_MAX)
      throw new Error(`${node} stopped responding before its watchdog was due; repeat the drill`);
    if (seen.boot !== boot)
      return { isGood: true, words: `${node} was reset by ${name}`, tookMs, settings };
    if (seen.incarnation !== incarnation || seen.isLeaving === true)
      throw new Error(`holdfastd on ${node} was stopped during the drill; repeat the drill`);
    tookMs = milliseconds(now() - startedAt);
    const words = `${name} did not reset ${node} within ${timeout}`;
    if (!seen.isStarving) return { isGood: false, words, tookMs, settings };
  }
  throw new Error(
    `${node} has not rejoined after the watchdog drill; check that it boots, and that it loads the watchdog's driver`,
  );
}
