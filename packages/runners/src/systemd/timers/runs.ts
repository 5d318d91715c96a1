/** Carries the last run of a timer between systemd and the ledger that the nodes share. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, fail, ok, type Result, wallClockNow } from '@holdfast/base';
import type { AgentRunnerTools } from '../../types.ts';
import { type SystemdUnitCommands, withSystemd } from '../unit-commands.ts';
import type { UnitFamily } from '../unit-family.ts';
import { isUnitActive, type UnitProperties, unitTimeSpanMs } from '../unit-properties.ts';
import { runStartMs } from './intervals.ts';
import { hasCalendar, jobOf, type JobOutcome, jobOutcome, type TimerLedger } from './jobs.ts';

/** Without `Persistent=true`, a run is made up for after a failover, but not at any time of the day. */
const CATCH_UP_MS = 3_600_000;
/** The longest wait for a clock that is behind that of the last run. */
export const CLOCK_WAIT_MS_MAX = 120_000;
/** The same run yields slightly different times of day, because they are derived from the monotonic clock. */
const CONVERSION_ERROR_MS = 1000;
const FOLLOW_FIRST_MS = 250;
const FOLLOW_MS_MAX = 4000;

function ledgerOf({ timers }: AgentRunnerTools, timer: string): TimerLedger | undefined {
  return timers?.isShared(timer) === true ? timers : undefined;
}

export function isStampShared(tools: AgentRunnerTools, unit: UnitProperties): boolean {
  return hasCalendar(unit) && ledgerOf(tools, unit.Id) !== undefined;
}

/** Records what a timer has done outside the cluster's control. Every node is probed before the first start. */
export async function adoptTimer(tools: AgentRunnerTools, unit: UnitProperties): Promise<void> {
  if (!isStampShared(tools, unit)) return;
  const { Id } = unit;
  const withoutStamp = isUnitActive(unit) ? wallClockNow() : 0;
  const stampMs = unit.Persistent === 'yes' ? await tools.units.stamps.read(Id) : withoutStamp;
  if (stampMs > (tools.timers?.read(Id)?.stampMs ?? 0))
    tools.timers?.write(Id, { stampMs, outcome: 'none' });
}

/** Gives systemd the cluster's stamp before the timer starts. */
export async function restoreTimer(
  tools: AgentRunnerTools,
  work: SystemdUnitCommands,
  unit: UnitProperties,
  waitMsMax: number,
): Promise<Result<undefined, string>> {
  const { Id } = unit;
  const ledger = ledgerOf(tools, Id);
  if (ledger === undefined || isUnitActive(unit)) return ok(undefined);
  await adoptTimer(tools, unit);
  const last = ledger.read(Id) ?? { stampMs: wallClockNow(), outcome: 'none' };
  const earliestMs = tools.units.dropIns.addsStamp(Id) ? wallClockNow() - catchUpMs(unit) : 0;
  const stampMs = Math.max(last.stampMs, earliestMs);
  ledger.write(Id, { stampMs, outcome: last.outcome === 'running' ? 'interrupted' : last.outcome });
  if (!hasCalendar(unit)) return ok(undefined);
  // systemd ignores a stamp in the future, and would reach the same due time again.
  const aheadMs = stampMs - wallClockNow();
  if (aheadMs > 0 && aheadMs <= waitMsMax) await work.pause(aheadMs);
  try {
    await tools.units.stamps.write(Id, stampMs);
  } catch (cause) {
    return fail(`could not store the time of the last run of ${Id}: ${errorMessage(cause)}`);
  }
  watchStamps(tools);
  return ok(undefined);
}

/** A run that is still within its random delay has not been missed. */
export function catchUpMs({
  RandomizedDelayUSec,
}: Pick<UnitProperties, 'RandomizedDelayUSec'>): number {
  return CATCH_UP_MS + (RandomizedDelayUSec === '0' ? 0 : unitTimeSpanMs(RandomizedDelayUSec));
}

/** Records the state of a timer that runs on this node. */
export async function observeTimer(tools: AgentRunnerTools, family: UnitFamily): Promise<void> {
  const { unit } = family;
  if (ledgerOf(tools, unit.Id) === undefined || !isUnitActive(unit)) return;
  watchStamps(tools);
  const job = jobOf(family);
  const outcome = job === undefined ? 'none' : jobOutcome(unit, job);
  // A job that is still queued shows the result of its previous run.
  const isQueued = job !== undefined && job.Job !== '' && outcome !== 'running';
  await recordRun(tools, unit.Id, isQueued ? undefined : outcome, job && runStartMs(unit, job));
}

/** Without an outcome, only a new trigger is recorded. `startMs` replaces the stamp of a timer that has none. */
export async function recordRun(
  tools: AgentRunnerTools,
  timer: string,
  outcome: JobOutcome | undefined,
  startMs?: number,
): Promise<void> {
  const stampMs = startMs ?? (await tools.units.stamps.read(timer));
  const ledger = ledgerOf(tools, timer);
  if (ledger === undefined) return;
  const knownMs = ledger.read(timer)?.stampMs ?? 0;
  const isNew =
    startMs === undefined
      ? ![0, knownMs].includes(stampMs)
      : outcome !== undefined && startMs > knownMs + CONVERSION_ERROR_MS;
  if (isNew) ledger.write(timer, { stampMs, outcome: outcome ?? 'running' });
  if (outcome !== undefined)
    ledger.write(timer, { stampMs: ledger.read(timer)?.stampMs ?? wallClockNow(), outcome });
}

/** The peer has to learn of a run as it begins, because the power may fail before the next survey. */
function watchStamps(tools: AgentRunnerTools): void {
  tools.units.stamps.watch((timer) => {
    if (ledgerOf(tools, timer) !== undefined && tools.units.dropIns.has(timer))
      void followRun(tools, timer);
  });
}

async function followRun(tools: AgentRunnerTools, timer: string): Promise<void> {
  const { units, timers } = tools;
  await recordRun(tools, timer, undefined);
  if (units.followedTimers.has(timer)) return;
  units.followedTimers.add(timer);
  const isRunning = (): boolean =>
    units.dropIns.has(timer) && timers?.read(timer)?.outcome === 'running';
  for (let ms = FOLLOW_FIRST_MS; isRunning(); ms = Math.min(1.2 * ms, FOLLOW_MS_MAX)) {
    await sleep(ms, undefined, { ref: false });
    await units.observe((changed) =>
      withSystemd(tools, async (work) => {
        const unit = await work.look(timer);
        const family = unit && (await work.family(unit));
        if (family !== undefined && !changed.has(timer)) await observeTimer(tools, family);
      }),
    );
  }
  units.followedTimers.delete(timer);
}
