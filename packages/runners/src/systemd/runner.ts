/** Runs resources that are systemd units (C3.1). */
import { milliseconds, wallClockNow } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import {
  agentResultWithoutRun,
  agentNotInstalledResult,
  AGENT_RUNNER_EXIT_CODES,
} from '../results.ts';
import { reviveTriggers, revokeStart } from './guards/permits.ts';
import { monitorUnit } from './monitor.ts';
import { stopUnitFamily } from './stop-unit.ts';
import { recallAliasTarget, storeAliasTarget } from './unit-aliases.ts';
import {
  failedCommand,
  systemdProgramCandidates,
  SystemdUnitCommands,
  unitFailure,
} from './unit-commands.ts';
import { neededUnitNames, type UnitFamily, unitsTimeoutMs } from './unit-family.ts';
import {
  HAS_UNIT_FILE,
  isUnitActive,
  isUnitDown,
  UNIT_NAME,
  type UnitProperties,
  unitStartCommands,
} from './unit-properties.ts';
import {
  isDispensable,
  missing,
  running,
  serviceOf,
  type ServiceRequest,
  success,
  takeControl,
  type UnitRun,
} from './unit-run.ts';
import { ENDED_AGENT_RUN, type AgentRun } from '../types.ts';
import { continueInterval } from './timers/intervals.ts';
import { jobOf } from './timers/jobs.ts';
import { adoptTimer, CLOCK_WAIT_MS_MAX, isStampShared, restoreTimer } from './timers/runs.ts';
import { stopTimer, TIMER_STOP_MS } from './timers/stop.ts';

/** systemd considers these types of service started as soon as their process exists. */
const WITHOUT_READINESS = /^(simple|exec|idle)$/;
/** How long such a service must keep running before its start succeeds. */
const SURVIVAL_MS = 500;

export function runSystemd(request: ServiceRequest, name: string): AgentRun {
  const { tools, op, mark, onEnd } = request;
  const path = tools.programs.lastPath(systemdProgramCandidates(tools, 'systemctl'));
  if (path === undefined) {
    const agent = `${op.agent.class}:${op.agent.type}`;
    onEnd(agentNotInstalledResult(`${agent} is not installed: there is no systemctl on this node`));
    return ENDED_AGENT_RUN;
  }
  if (!UNIT_NAME.test(name)) {
    const why = name.includes('@.')
      ? `${name} is a template: specify an instance, such as ${name.replace('@.', '@1.')}`
      : `${name} is not a valid systemd unit name (use systemd-escape to create one)`;
    onEnd(op.task === 'stop' ? success(why) : agentNotInstalledResult(why));
    return ENDED_AGENT_RUN;
  }
  const work = new SystemdUnitCommands(tools, path, mark);
  const startedAt = wallClockNow();
  const from = performance.now();
  void perform({ ...request, work, name }).then((result) => {
    // An operation consists of several commands, so report their total time.
    onEnd({ ...result, startedAt, execMs: milliseconds(Math.round(performance.now() - from)) });
  });
  return work;
}

async function perform(run: UnitRun): Promise<OperationResult> {
  const { task } = run.op;
  if (!['monitor', 'status', 'start', 'stop'].includes(task)) {
    const why = `a systemd unit does not support the ${task} action`;
    return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.unimplemented, 'error', why);
  }
  // A start counts from its first query, so that another start's reload waits for it.
  const endLookup = task === 'start' ? run.tools.units.beginChange(run.name) : undefined;
  const unit = await findUnit(run).finally(endLookup);
  if (unit === undefined) return run.work.failure;
  run.tools.units.startCommands.set(run.op.resource, unitStartCommands(unit));
  if (task === 'monitor' && run.op.intervalMs === 0) await adoptTimer(run.tools, unit);
  if (task !== 'start' && task !== 'stop') return monitorUnit(run, unit);
  run.tools.units.suspensions.forget(unit.Id);
  return run.tools.units.change(unit.Id, () => (task === 'start' ? start : stop)(run, unit));
}

/** The unit that was started under an alias remains the resource until it is down. */
async function findUnit(run: UnitRun): Promise<UnitProperties | undefined> {
  const target = recallAliasTarget(run.tools.stateFolder, run.name);
  if (target === undefined) return load(run);
  const unit = await run.work.look(target);
  return unit === undefined || !isUnitDown(unit) ? unit : load(run);
}

/**
 * A start uses the current unit file. The unit of a new init script is generated only by a reload. A probe may take
 * control of the unit, so it must not see the drop-in of an earlier run.
 */
async function load({ work, op, name }: UnitRun): Promise<UnitProperties | undefined> {
  if (op.task === 'monitor' && op.intervalMs === 0) await work.finishReloads();
  const unit = await work.look(name);
  const isMissing = unit?.LoadState === 'not-found';
  const isOutdated =
    op.task === 'start'
      ? isMissing || unit?.NeedDaemonReload === 'yes'
      : isMissing && op.agent.class !== 'systemd' && op.intervalMs === 0;
  if (!isOutdated) return unit;
  await work.reload();
  return work.look(name);
}

async function start(run: UnitRun, before: UnitProperties): Promise<OperationResult> {
  const { work } = run;
  const { Id, LoadState } = before;
  if (LoadState !== 'loaded' && isUnitActive(before)) return running(run, before);
  if (!HAS_UNIT_FILE.has(LoadState)) return missing(before);
  const needed = (await work.read(neededUnitNames(before))) ?? [];
  const loaded = needed.filter((each) => each.LoadState === 'loaded');
  const clockMs = isStampShared(run.tools, before) ? 2 * CLOCK_WAIT_MS_MAX : 0;
  const timeoutMs = claimTimeout(run, unitsTimeoutMs([before, ...loaded], 'start') + clockMs);
  await continueInterval(run.tools, work, before);
  const failure = await takeControl(run, before);
  if (failure !== undefined) return failure;
  const restored = await restoreTimer(run.tools, work, before, Math.min(timeoutMs, clockMs) / 2);
  if (!restored.ok) return unitFailure(restored.fault);
  // The cluster decides how often to try, so systemd's start limit must not refuse an attempt.
  await work.run('reset-failed', '--', Id);
  await reviveTriggers(work, before);
  return startAndCheck(run, before);
}

/** The state decides, because systemctl also succeeds for a unit that it skips, and fails if systemd re-executes. */
async function startAndCheck(run: UnitRun, { Id, Type }: UnitProperties): Promise<OperationResult> {
  const { work, tools } = run;
  const failure = failedCommand(await work.run('start', '--', Id));
  if (failure === undefined && WITHOUT_READINESS.test(Type)) await work.pause(SURVIVAL_MS);
  const unit = await work.settled(await work.look(Id));
  if (unit === undefined) return work.failure;
  if (isUnitActive(unit)) return running(run, unit);
  if (unit.ActiveState !== 'failed' || !(await isDispensable(run, unit)))
    return failure ?? unitFailure(whyNotStarted(unit));
  tools.units.exits.record(unit);
  return { ...success(), warnings: tools.units.exits.warnings(Id) };
}

function whyNotStarted({
  Id,
  ConditionResult,
  Result,
  Type,
  RemainAfterExit,
}: UnitProperties): string {
  if (ConditionResult === 'no' || Result === 'exec-condition')
    return `systemd skipped ${Id} because a condition is not met; see systemctl status ${Id}`;
  if (Type === 'oneshot' && RemainAfterExit === 'no')
    return `${Id} ran and is inactive again; set RemainAfterExit=yes in the unit`;
  return `${Id} exited immediately after its start (result: ${Result || 'unknown'})`;
}

async function stop(run: UnitRun, unit: UnitProperties): Promise<OperationResult> {
  const { work, tools, name } = run;
  const family = await work.family(unit);
  if (family === undefined) return work.failure;
  const job = jobOf(family)?.Id;
  const ownMs = unitsTimeoutMs([unit, ...family.parts], 'stop');
  const timeoutMs = claimTimeout(run, job === undefined ? ownMs : Math.max(ownMs, TIMER_STOP_MS));
  if (unit.RefuseManualStop === 'yes') await takeControl(run, unit);
  // A job that is already queued may still run.
  revokeUnlessLifted(run, job === undefined ? family : { unit, parts: [] });
  const graceMs = Number(run.op.parameters['CRM_meta_stop_grace'] ?? Infinity);
  const failure = await (job === undefined
    ? stopUnitFamily(work, family, graceMs)
    : stopTimer({ tools, work, family, job, timeoutMs, graceMs }));
  if (failure !== undefined) return failure;
  revokeUnlessLifted(run, family);
  tools.units.exits.forget(unit.Id);
  storeAliasTarget(tools.stateFolder, name, undefined);
  if (tools.units.dropIns.remove([unit.Id, name])) await work.reloadAfterStop();
  return success();
}

function revokeUnlessLifted(run: UnitRun, family: UnitFamily): void {
  if (serviceOf(run)?.guard !== 'lifted') revokeStart(run.tools, family, run.name);
}

/** Asks for the unit's own timeout, and returns the one that applies. */
function claimTimeout({ op, onOwnTimeout }: UnitRun, ownMs: number): number {
  onOwnTimeout?.(milliseconds(ownMs));
  return Math.max(op.timeoutMs, Math.min(ownMs, op.timeoutLimitMs ?? 0)) || ownMs;
}
