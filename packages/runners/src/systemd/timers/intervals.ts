/**
 * Continues the interval of a timer without `OnCalendar=` on another node.
 *
 * systemd counts such an interval from the job's last run on the same host, and a timer whose `OnBootSec=` has passed
 * runs its job as soon as it starts. Until its first run on this node, the timer therefore gets a drop-in that replaces
 * all of its settings with the time at which the next run is due.
 */
import { wallClockNow } from '@holdfast/base';
import type { AgentRunnerTools } from '../../types.ts';
import type { SystemdUnitCommands } from '../unit-commands.ts';
import { isUnitActive, type UnitProperties, unitTimeSpanMs } from '../unit-properties.ts';
import { hasCalendar } from './jobs.ts';

/** Must be called before systemd is reloaded for the timer's start. */
export async function continueInterval(
  { timers, units }: AgentRunnerTools,
  work: SystemdUnitCommands,
  timer: UnitProperties,
): Promise<void> {
  const last = timers?.isShared(timer.Id) === true ? timers.read(timer.Id) : undefined;
  const intervalMs = shortestIntervalMs(timer);
  if (last === undefined || last.outcome === 'none' || intervalMs === Infinity) return;
  if (hasCalendar(timer) || isUnitActive(timer)) return;
  // This scope is as old as systemd itself, from which `OnStartupSec=` counts.
  const startedUs = Number((await work.look('init.scope'))?.InactiveExitTimestampMonotonic ?? 0);
  const leftMs = Math.min(intervalMs, Math.max(0, last.stampMs + intervalMs - wallClockNow()));
  units.dropIns.writeFirstRun(timer.Id, Math.ceil(systemdClockMs() - startedUs / 1000 + leftMs));
}

/** Returns the time of day at which the job's last run began, or undefined if systemd keeps a stamp for the timer. */
export function runStartMs(timer: UnitProperties, job: UnitProperties): number | undefined {
  const startedMs = Number(job.InactiveExitTimestampMonotonic) / 1000;
  if (hasCalendar(timer) || !(startedMs > 0)) return undefined;
  return Math.round(wallClockNow() - (systemdClockMs() - startedMs));
}

/** `unitTimeSpanMs` gives up at a week, which is a common interval. */
function shortestIntervalMs({ TimersMonotonic }: UnitProperties): number {
  const days = { w: 7, month: 30.4375, y: 365.25 };
  const spans = [...TimersMonotonic.matchAll(/OnUnit(?:Active|Inactive)USec=(.*?) ;/g)].map(
    ([, span = '']) =>
      span.replace(
        /(\d+)(w|month|y)\b/g,
        (_, count: string, unit: keyof typeof days) => `${Number(count) * days[unit]}d`,
      ),
  );
  return Math.min(...spans.map(unitTimeSpanMs));
}

/** systemd's timestamps are readings of the kernel's monotonic clock. */
function systemdClockMs(): number {
  return Number(process.hrtime.bigint() / 1000n) / 1000;
}
