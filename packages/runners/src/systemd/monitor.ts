/** Monitors a unit. ActiveState determines whether it is running, regardless of the state of its unit file. */
import { note } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import { agentResultWithoutRun, AGENT_RUNNER_EXIT_CODES } from '../results.ts';
import { isChangedOnRequest, isLeftBehind } from './stop-requests.ts';
import { unitFailure } from './unit-commands.ts';
import { hasLoggedStopJob } from './unit-journal.ts';
import { HAS_UNIT_FILE, isUnitActive, isUnitDown, type UnitProperties } from './unit-properties.ts';
import {
  isDispensable,
  missing,
  running,
  serviceOf,
  success,
  takeControl,
  type UnitRun,
} from './unit-run.ts';

const SHORTEST_RUN_US = 5_000_000;

export async function monitorUnit(run: UnitRun, first: UnitProperties): Promise<OperationResult> {
  const { work, tools } = run;
  if (serviceOf(run)?.isManaged !== true) tools.units.suspensions.forget(first.Id);
  const isEnough = (each: UnitProperties): boolean =>
    isLeftToStart(run, each) || (each.Job !== '' && mayBeSuspended(run, each));
  const early = await work.settled(first, isEnough);
  if (early === undefined) return work.failure;
  const isRequested = await isSuspended(run, early);
  if (isRequested && (await mayKeepWaiting(run, early))) return suspended(run, early);
  const current = isRequested ? await resume(run, early) : early;
  const unit =
    current && isLeftToStart(run, current)
      ? current
      : await work.settled(current, (each) => isLeftToStart(run, each));
  return unit === undefined ? work.failure : resultOf(run, unit);
}

async function resultOf(run: UnitRun, unit: UnitProperties): Promise<OperationResult> {
  const { op, tools } = run;
  if (isUnitDown(unit)) return down(run, unit);
  if (isExitingAtOnce(run, unit)) return unitFailure(`${unit.Id} exits right after each start`);
  // The unit is healthy even if this fails, and the next survey tries again.
  if (op.intervalMs === 0 && serviceOf(run)?.isManaged === true)
    await tools.units.change(unit.Id, () => takeControl(run, unit));
  tools.units.suspensions.noteRunning(unit, op);
  return running(run, unit);
}

async function down(run: UnitRun, unit: UnitProperties): Promise<OperationResult> {
  run.tools.units.suspensions.forget(unit.Id);
  if (!HAS_UNIT_FILE.has(unit.LoadState)) return missing(unit);
  return run.op.intervalMs > 0 && (await isDispensable(run, unit))
    ? restartAlone(run, unit)
    : agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.notRunning, 'done', unit.ActiveState);
}

function mayBeSuspended(run: UnitRun, unit: UnitProperties): boolean {
  return (
    serviceOf(run)?.mayRecycle === true && run.tools.units.suspensions.hasSeenRunning(unit, run.op)
  );
}

async function isSuspended(run: UnitRun, unit: UnitProperties): Promise<boolean> {
  const { work, tools } = run;
  if (isUnitActive(unit) || isLeftToStart(run, unit) || !mayBeSuspended(run, unit)) return false;
  if (await work.isHostStopping()) return false;
  return isChangedOnRequest({ work, hasStopJob: (each) => hasLoggedStopJob(tools, each) }, unit);
}

async function mayKeepWaiting({ work, tools }: UnitRun, unit: UnitProperties): Promise<boolean> {
  return !tools.units.suspensions.hasExpired(unit) && !(await isLeftBehind(work, unit));
}

/** Ends the wait. The unit has not failed, so it is started in place, and only a failure of that start is reported. */
async function resume(run: UnitRun, unit: UnitProperties): Promise<UnitProperties | undefined> {
  const { work, tools, op } = run;
  tools.units.suspensions.forget(unit.Id);
  if (!isUnitDown(unit)) return unit;
  const text = `starting ${unit.Id}, which was stopped through systemd and has not been started again`;
  tools.log(note('warning', 'unit-resumed', text, { resource: op.resource }));
  await startAlone(run, unit);
  return work.look(unit.Id);
}

function suspended(run: UnitRun, unit: UnitProperties): OperationResult {
  const { tools, mark } = run;
  tools.watches.declare(mark, [], 'systemd');
  const warning = tools.units.suspensions.wait(unit, serviceOf(run)?.hasCheck === true);
  return { ...success(), warnings: [warning] };
}

/** After a restart from outside, as in a package upgrade, the service check decides how long the start may take. */
function isLeftToStart(run: UnitRun, { ActiveState, SubState }: UnitProperties): boolean {
  if (ActiveState !== 'activating') return false;
  const service = serviceOf(run);
  return (SubState === 'auto-restart' ? service?.mayRecycle : service?.hasCheck) === true;
}

/** Without a check, only the length of its runs tells a worker that exits by design from a program that cannot run. */
function isExitingAtOnce(run: UnitRun, unit: UnitProperties): boolean {
  const runUs =
    Number(unit.ExecMainExitTimestampMonotonic) - Number(unit.ExecMainStartTimestampMonotonic);
  return (
    unit.SubState === 'auto-restart' && runUs < SHORTEST_RUN_US && serviceOf(run)?.hasCheck !== true
  );
}

/** The process is not watched until the next monitor, so that a unit that keeps exiting is restarted only that often. */
async function restartAlone(run: UnitRun, unit: UnitProperties): Promise<OperationResult> {
  const { exits } = run.tools.units;
  exits.record(unit);
  await startAlone(run, unit);
  return { ...success(), warnings: exits.warnings(unit.Id) };
}

async function startAlone({ work }: UnitRun, { Id }: UnitProperties): Promise<void> {
  await work.run('reset-failed', '--', Id);
  await work.run('start', '--no-block', '--', Id);
}
