/**
 * Runs resources that are systemd units (C3.1). ActiveState determines whether a unit is running, regardless of the
 * state of its unit file.
 */
import { type Milliseconds, milliseconds, wallClockNow } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { DeclaredProcesses } from '../exits/declared-processes.ts';
import {
  agentResultWithoutRun,
  agentNotInstalledResult,
  AGENT_RUNNER_EXIT_CODES,
} from '../results.ts';
import { DAEMON_UNIT } from './drop-ins.ts';
import { permitStart, reviveTriggers, revokeStart } from './guards/permits.ts';
import type { ConfiguredService } from './node-units.ts';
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
import { ENDED_AGENT_RUN, type AgentRun, type AgentRunnerTools } from '../types.ts';
import { continueInterval } from './timers/intervals.ts';
import { jobOf } from './timers/jobs.ts';
import { adoptTimer, CLOCK_WAIT_MS_MAX, isStampShared, restoreTimer } from './timers/runs.ts';
import { stopTimer, TIMER_STOP_MS } from './timers/stop.ts';

export type ServiceRequest = {
  readonly tools: AgentRunnerTools;
  readonly op: Operation;
  readonly mark: string;
  /** Reports how long the unit's own settings allow the operation to take. */
  readonly onOwnTimeout?: ((timeoutMs: Milliseconds) => void) | undefined;
  readonly onEnd: (result: OperationResult) => void;
};

type UnitRun = ServiceRequest & { readonly work: SystemdUnitCommands; readonly name: string };

/** systemd considers these types of service started as soon as their process exists. */
const WITHOUT_READINESS = /^(simple|exec|idle)$/;
/** How long such a service must keep running before its start succeeds. */
const SURVIVAL_MS = 500;
const SHORTEST_RUN_US = 5_000_000;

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
  const unit = await findUnit(run);
  if (unit === undefined) return run.work.failure;
  run.tools.units.startCommands.set(run.op.resource, unitStartCommands(unit));
  if (task === 'monitor' && run.op.intervalMs === 0) await adoptTimer(run.tools, unit);
  if (task !== 'start' && task !== 'stop') return monitor(run, unit);
  return run.tools.units.change(unit.Id, () => (task === 'start' ? start : stop)(run, unit));
}

/** The unit that was started under an alias remains the resource until it is down. */
async function findUnit(run: UnitRun): Promise<UnitProperties | undefined> {
  const target = recallAliasTarget(run.tools.stateFolder, run.name);
  if (target === undefined) return load(run);
  const unit = await run.work.look(target);
  return unit === undefined || !isUnitDown(unit) ? unit : load(run);
}

/** A start uses the current unit file. The unit of a new init script is generated only by a reload. */
async function load({ work, op, name }: UnitRun): Promise<UnitProperties | undefined> {
  const unit = await work.look(name);
  const isMissing = unit?.LoadState === 'not-found';
  const isOutdated =
    op.task === 'start'
      ? isMissing || unit?.NeedDaemonReload === 'yes'
      : isMissing && op.agent.class !== 'systemd' && op.intervalMs === 0;
  if (!isOutdated) return unit;
  await work.run('daemon-reload');
  return work.look(name);
}

async function monitor(run: UnitRun, first: UnitProperties): Promise<OperationResult> {
  const { work, op, tools } = run;
  const unit = await work.settled(first, (each) => isLeftToStart(run, each));
  if (unit === undefined) return work.failure;
  if (isUnitDown(unit)) {
    if (!HAS_UNIT_FILE.has(unit.LoadState)) return missing(unit);
    return op.intervalMs > 0 && (await isDispensable(run, unit))
      ? restartAlone(run, unit)
      : agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.notRunning, 'done', unit.ActiveState);
  }
  if (isExitingAtOnce(run, unit)) return unitFailure(`${unit.Id} exits right after each start`);
  // The unit is healthy even if this fails, and the next survey tries again.
  if (op.intervalMs === 0 && serviceOf(run)?.isManaged === true)
    await tools.units.change(unit.Id, () => takeControl(run, unit));
  return running(run, unit);
}

function serviceOf({ tools, op }: UnitRun): ConfiguredService | undefined {
  const id = op.resource.replace(/:\d+$/, '');
  return tools.configuredServices?.().find(({ resource }) => resource === id);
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

async function isDispensable({ tools, op }: UnitRun, { Id }: UnitProperties): Promise<boolean> {
  return (await tools.isDispensable?.(op, tools.units.exits.warnings(Id).length > 0)) === true;
}

/** The process is not watched until the next monitor, so that a unit that keeps exiting is restarted only that often. */
async function restartAlone(
  { work, tools }: UnitRun,
  unit: UnitProperties,
): Promise<OperationResult> {
  const { Id } = unit;
  tools.units.exits.record(unit);
  await work.run('reset-failed', '--', Id);
  await work.run('start', '--no-block', '--', Id);
  return { ...success(), warnings: tools.units.exits.warnings(Id) };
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
  // During a shutdown, this also releases the units that this one follows, which another agent may have to stop.
  if (tools.units.dropIns.remove([unit.Id, name])) await work.run('daemon-reload');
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

/** Permits the unit on this node, and installs the drop-in (C3.1.3). Returns undefined on success. */
async function takeControl(
  run: UnitRun,
  unit: UnitProperties,
): Promise<OperationResult | undefined> {
  const { work, tools } = run;
  const [family, daemon] = await Promise.all([work.family(unit), work.look(DAEMON_UNIT)]);
  if (family === undefined || daemon === undefined) return work.failure;
  permitStart(tools, family, run.name);
  const mayRecycle = serviceOf(run)?.mayRecycle === true;
  const written = tools.units.dropIns.write(family, daemon, mayRecycle, isStampShared(tools, unit));
  if (!written.ok) return unitFailure(written.fault);
  if (written.value) await work.run('daemon-reload');
  await work.startHandover();
  return undefined;
}

function running({ tools, mark, name }: UnitRun, unit: UnitProperties): OperationResult {
  const { Id, MainPID, InvocationID, NRestarts } = unit;
  const { exits } = tools.units;
  if (Id !== name) storeAliasTarget(tools.stateFolder, name, Id);
  const watched = new DeclaredProcesses();
  watched.add(Number(MainPID));
  tools.watches.declare(mark, watched.all, 'systemd');
  // An automatic restart must not give the service new time to start, or one that keeps exiting would never be recovered.
  const isRequested = InvocationID !== '' && NRestarts === '0' && !exits.has(Id);
  const warnings = exits.warnings(Id);
  return {
    ...success(),
    ...(isRequested && { invocation: InvocationID }),
    ...(warnings.length > 0 && { warnings }),
  };
}

function success(reason = ''): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', reason);
}

function missing({ Id, LoadState }: UnitProperties): OperationResult {
  return agentNotInstalledResult(
    LoadState === 'not-found'
      ? `systemd unit ${Id} does not exist on this node`
      : `systemd cannot load the unit file of ${Id} (${LoadState}); see systemctl status ${Id}`,
  );
}
