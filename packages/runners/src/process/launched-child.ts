/**
 * Runs a resource agent through the launcher. The result is reported exactly once, after the process has really
 * exited.
 */
import { wallClockNow } from '@holdfast/base';
import type { AgentLauncher, LaunchedAgent } from './launcher.ts';
import {
  type AgentChild,
  type ChildEnd,
  type ChildCommand,
  killAgentProcesses,
  startChild,
} from './child.ts';
import type { LaunchedAgentEnd } from './launcher-protocol.ts';
import { AGENT_RUN_MARK } from './process-tree.ts';

/** After this delay the agent's PID is recorded, so that it can be found even if /proc/PID/environ is unreadable. */
const LONG_RUN_MS = 1000;

/**
 * A command for the launcher. Process group and stdin are not configurable, because the launcher handles them the
 * same way for every program.
 */
export type LaunchedAgentCommand = Omit<ChildCommand, 'leadsGroup' | 'stdin'> & {
  /** A base environment object shared by many runs. If set, `env` contains only the additions to it. */
  readonly commonEnv?: ChildCommand['env'] | undefined;
};

/**
 * Starts an agent through the launcher. If no launcher is available or it exits, the daemon starts the agent itself.
 */
export function startLaunchedAgent(
  launcher: AgentLauncher,
  command: LaunchedAgentCommand,
  onEnd: (ended: ChildEnd) => void,
): AgentChild {
  const { commonEnv } = command;
  const startHere = (): AgentChild => {
    const env = { ...commonEnv, ...command.env };
    return startChild({ ...command, env, leadsGroup: true }, onEnd);
  };
  if (!launcher.isUsable) return startHere();
  const { mark } = command;
  const startedAt = wallClockNow();
  const from = performance.now();
  let killing: Promise<void> | undefined;
  let successor: AgentChild | undefined;

  const finish = async (ended: LaunchedAgentEnd | undefined): Promise<void> => {
    clearTimeout(recording);
    // The agent or its launcher was killed externally in the middle of its work, so kill whatever the agent has
    // started so far.
    if (ended === undefined || (killing === undefined && ended.how.kind === 'signalled'))
      await killAgentProcesses(undefined, mark);
    const isKilled = killing !== undefined;
    await killing;
    if (ended === undefined && !isKilled) {
      // Agent actions are idempotent, so rerun the action to keep the launcher's exit from affecting the service.
      successor = startHere();
      return;
    }
    const { stdout, stderr, isTruncated } = ended ?? NO_OUTPUT;
    const how = isKilled || ended === undefined ? ({ kind: 'killed' } as const) : ended.how;
    onEnd({ startedAt, execMs: performance.now() - from, stdout, stderr, isTruncated, how });
  };

  const run = launcher.start(launchedAgent(command), (ended) => void finish(ended));
  const recording = setTimeout(() => {
    void launcher.processOf(run).then((pid) => {
      if (pid !== undefined) command.options.onSpawned(mark, pid);
    });
  }, LONG_RUN_MS);
  return {
    kill: (isAlone) => {
      if (successor === undefined) killing ??= killLaunched(launcher, run, mark, isAlone === true);
      else successor.kill(isAlone);
    },
  };
}

function launchedAgent(command: LaunchedAgentCommand): LaunchedAgent {
  const { path, args, commonEnv, mark, user, options } = command;
  const env = { ...command.env, [AGENT_RUN_MARK]: mark };
  return { path, args, commonEnv, env, user, directory: options.directory };
}

const NO_OUTPUT = { stdout: '', stderr: '', isTruncated: false };

async function killLaunched(
  launcher: AgentLauncher,
  run: number,
  mark: string,
  isAlone: boolean,
): Promise<void> {
  const pid = await launcher.processOf(run);
  if (!isAlone) return killAgentProcesses(pid, mark);
  try {
    if (pid !== undefined) process.kill(pid, 'SIGKILL');
  } catch {
    // The process has just exited.
  }
}
