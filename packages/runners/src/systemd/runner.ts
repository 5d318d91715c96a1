/**
 * Runs resources that are systemd units (C3.1). ActiveState determines whether a unit is running, regardless of the
 * state of its unit file.
 */
import { milliseconds, wallClockNow } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { DeclaredProcesses } from '../exits/declared-processes.ts';
import {
  agentResultWithoutRun,
  agentNotInstalledResult,
  AGENT_RUNNER_EXIT_CODES,
  agentRunResult,
} from '../results.ts';
import {
  type AskedOfUnit,
  systemdProgramCandidates,
  killedResult,
  lastSystemctlLine,
  PENDING_UNIT_STATES,
  SystemdUnitCommands,
} from './unit-commands.ts';
import { ENDED_AGENT_RUN, type AgentRun } from '../types.ts';

const SUFFIX = /\.(service|socket|mount|timer|path)$/;
/** Matches valid systemd unit names. A template without an instance is not a unit. */
const NAME = /^[\w:.\\-]+(@[\w:.\\@-]+)?\.[a-z]+$/;

const ACTIVE: ReadonlySet<string> = new Set(['active', 'reloading', 'refreshing']);
/** Load states that mean that the unit has a file or was deliberately masked (C3.1.7). */
export const HAS_UNIT_FILE: ReadonlySet<string> = new Set(['loaded', 'masked', 'merged']);

export function runSystemd(asked: AskedOfUnit): AgentRun {
  const { tools, op, mark, onEnd } = asked;
  const name = `${op.agent.class}:${op.agent.type}`;
  const path = tools.programs.lastPath(systemdProgramCandidates(tools, 'systemctl'));
  if (path === undefined) {
    onEnd(agentNotInstalledResult(`${name} is not installed: there is no systemctl on this node`));
    return ENDED_AGENT_RUN;
  }
  const unit = systemdUnitName(op.agent.type);
  if (!NAME.test(unit)) {
    const isTemplate = unit.includes('@.');
    const why = isTemplate
      ? `${unit} is a template: specify an instance, such as ${unit.replace('@.', '@1.')}`
      : `${unit} is not a valid systemd unit name (use systemd-escape to create one)`;
    onEnd(
      op.task === 'stop'
        ? agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', why)
        : agentNotInstalledResult(why),
    );
    return ENDED_AGENT_RUN;
  }
  const work = new SystemdUnitCommands(asked, path, unit);
  const startedAt = wallClockNow();
  const from = performance.now();
  void perform(work, op).then((result) => {
    const watched = new DeclaredProcesses();
    watched.add(work.mainPid);
    tools.watches.declare(mark, watched.all, 'systemd');
    // An operation consists of several commands, so report their total time.
    onEnd({ ...result, startedAt, execMs: milliseconds(Math.round(performance.now() - from)) });
  });
  return work;
}

export function systemdUnitName(type: string): string {
  return SUFFIX.test(type) ? type : `${type}.service`;
}

async function perform(work: SystemdUnitCommands, { task }: Operation): Promise<OperationResult> {
  switch (task) {
    case 'monitor':
    case 'status':
      return monitor(work);
    case 'start':
      return start(work);
    case 'stop':
      return stop(work);
    default:
      return agentResultWithoutRun(
        AGENT_RUNNER_EXIT_CODES.unimplemented,
        'error',
        `a systemd unit does not support the ${task} action`,
      );
  }
}

async function monitor(work: SystemdUnitCommands): Promise<OperationResult> {
  const looked = await work.settled();
  if (looked.kind === 'failed') return looked.result;
  const { load, active } = looked.state;
  if (ACTIVE.has(active)) return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', '');
  return HAS_UNIT_FILE.has(load)
    ? agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.notRunning, 'done', active)
    : missing(work.unit, load);
}

function missing(unit: string, load: string): OperationResult {
  return agentNotInstalledResult(
    load === 'not-found'
      ? `systemd unit ${unit} does not exist on this node`
      : `systemd cannot load the unit file of ${unit} (${load}); see systemctl status ${unit}`,
  );
}

async function start(work: SystemdUnitCommands): Promise<OperationResult> {
  const looked = await work.look();
  if (looked.kind === 'failed') return looked.result;
  const { load, active } = looked.state;
  if (load !== 'loaded' && ACTIVE.has(active))
    return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', '');
  if (!HAS_UNIT_FILE.has(load)) return missing(work.unit, load);
  const trouble = work.takeRestarts();
  if (trouble !== undefined)
    return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.error, 'error', trouble);
  await work.run('daemon-reload');
  return change(work, 'start', (state) => ACTIVE.has(state));
}

async function stop(work: SystemdUnitCommands): Promise<OperationResult> {
  const looked = await work.look();
  if (looked.kind === 'failed') return looked.result;
  const { load, active } = looked.state;
  const hadDropIn = work.returnRestarts();
  const isRunning = ACTIVE.has(active) || PENDING_UNIT_STATES.has(active);
  if (!HAS_UNIT_FILE.has(load) && !isRunning)
    return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', '');
  if (hadDropIn) await work.run('daemon-reload');
  return change(work, 'stop', (state) => !ACTIVE.has(state));
}

/**
 * Starts or stops the unit. If systemctl fails, the state is checked anyway, because the command may have taken
 * effect, for example while systemd was re-executing itself.
 */
async function change(
  work: SystemdUnitCommands,
  task: 'start' | 'stop',
  isReached: (active: string) => boolean,
): Promise<OperationResult> {
  const ended = await work.run(task);
  const result = agentRunResult(ended, (code) =>
    code === 0 ? AGENT_RUNNER_EXIT_CODES.ok : AGENT_RUNNER_EXIT_CODES.error,
  );
  if (result.rc === AGENT_RUNNER_EXIT_CODES.ok || ended.how.kind !== 'exited') return result;
  const looked = await work.settled();
  if (looked.kind === 'read' && isReached(looked.state.active))
    return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', '');
  if (work.isKilled) return killedResult();
  return {
    ...result,
    reason: result.reason === '' ? lastSystemctlLine(ended.stderr) : result.reason,
  };
}
