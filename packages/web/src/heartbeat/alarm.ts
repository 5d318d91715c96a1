/**
 * Decides when findings have lasted long enough to fail the heartbeat.
 *
 * The gap in a planned move, or one slow response, must raise no alarm. But a service that is down, even with short
 * interruptions, must be reported within a minute of its failure, and its monitor needs part of that minute. The time
 * with findings is therefore added up, and is forgotten only after a quiet period.
 */
import { alarmingFindings } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';

/** A shorter heartbeat interval replaces each of these times. */
export const ALARM_MS = { check: 5000, down: 15_000, other: 40_000, quiet: 15_000 };

/** Returns a function that takes each observation, and returns the findings that fail the heartbeat, if any. */
export function heartbeatAlarm(
  intervalMs: number,
): (findings: readonly Finding[], now: number) => readonly Finding[] {
  const hasReached = (ms: number, limit: keyof typeof ALARM_MS): boolean =>
    ms >= Math.min(ALARM_MS[limit], intervalMs);
  let last = { at: 0, findings: [] as readonly Finding[] };
  let episode = { downMs: 0, totalMs: 0, quietMs: 0 };
  let raised: readonly Finding[] = [];
  return (all, now) => {
    const findings = alarmingFindings(all);
    // An observation stands for the time until the next one.
    const elapsedMs = now - last.at;
    const worst = last.findings[0];
    last = { at: now, findings };
    if (worst === undefined) episode.quietMs += elapsedMs;
    else {
      const downMs = episode.downMs + (worst.impact === 'down' ? elapsedMs : 0);
      episode = { downMs, totalMs: episode.totalMs + elapsedMs, quietMs: 0 };
    }
    if (findings.length > 0) {
      if (hasReached(episode.downMs, 'down') || hasReached(episode.totalMs, 'other'))
        raised = findings;
    } else if (hasReached(episode.quietMs, 'quiet')) {
      episode = { downMs: 0, totalMs: 0, quietMs: 0 };
      raised = [];
    }
    return raised;
  };
}
