/** Stops a timer and ends its job within the operation's timeout, whatever the job's own settings allow. */
import { monotonicNow } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import { isDoneWithin } from '../../time-limit.ts';
import type { AgentRunnerTools } from '../../types.ts';
import { stopUnitFamily } from '../stop-unit.ts';
import type { SystemdUnitCommands } from '../unit-commands.ts';
import type { UnitFamily } from '../unit-family.ts';
import { isUnitActive, type UnitProperties } from '../unit-properties.ts';
import { runStartMs } from './intervals.ts';
import { isJobRunning, jobOutcome } from './jobs.ts';
import { recordRun } from './runs.ts';

export const TIMER_STOP_MS = 120_000;
/** The parts of the timeout after which the job is stopped, and killed. */
const STOP_AFTER = 0.5;
const KILL_AFTER = 0.75;
const CHECK_MS = 500;

type TimerStop = {
  readonly tools: AgentRunnerTools;
  readonly work: SystemdUnitCommands;
  readonly family: UnitFamily;
  readonly job: string;
  readonly timeoutMs: number;
  /** Is finite during a recovery. The job is then stopped at once, and killed after this time. */
  readonly graceMs: number;
};

/** Returns undefined once nothing runs, and otherwise the failure. */
export async function stopTimer(stop: TimerStop): Promise<OperationResult | undefined> {
  const killAt = monotonicNow() + Math.min(stop.timeoutMs * KILL_AFTER, stop.graceMs);
  const stopping = stopInOrder(stop);
  for (let isDone = false; !isDone;) {
    isDone = await isDoneWithin(stopping, CHECK_MS);
    const job = await stop.work.look(stop.job);
    // A job that has ended keeps its control group only if it has left processes behind.
    if (
      job &&
      job.ControlGroup !== '' &&
      (job.ActiveState === 'failed' || isDone || monotonicNow() >= killAt)
    )
      await stop.work.run('kill', '--signal=KILL', '--', job.Id);
  }
  return stopping;
}

async function stopInOrder(stop: TimerStop): Promise<OperationResult | undefined> {
  const { tools, work, family, timeoutMs, graceMs } = stop;
  const { unit } = family;
  const stopAt = monotonicNow() + (Number.isFinite(graceMs) ? 0 : timeoutMs * STOP_AFTER);
  const failure = await stopUnitFamily(work, { unit, parts: [] }, graceMs);
  if (failure !== undefined) return failure;
  let job = await work.look(stop.job);
  while (job !== undefined && monotonicNow() < stopAt && (await isUnfinished(work, job))) {
    await work.pause(CHECK_MS);
    job = await work.look(stop.job);
  }
  const [timer, ...parts] = (await work.read([unit, ...family.parts].map(({ Id }) => Id))) ?? [];
  if (job === undefined || timer === undefined) return work.failure;
  const startMs = runStartMs(unit, job);
  if (await isUnfinished(work, job)) await recordRun(tools, unit.Id, 'interrupted', startMs);
  else if (isUnitActive(unit)) await recordRun(tools, unit.Id, jobOutcome(unit, job), startMs);
  return stopUnitFamily(work, { unit: timer, parts }, graceMs);
}

/** During a shutdown, what systemd has queued is a stop. */
async function isUnfinished(work: SystemdUnitCommands, job: UnitProperties): Promise<boolean> {
  return isJobRunning(job) || (job.Job !== '' && !(await work.isHostStopping()));
}
