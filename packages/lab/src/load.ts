/**
 * The workload of a machine: either a process group that is started and killed with the power, or a file that records
 * the power state.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, rmSync } from 'node:fs';
import { replaceFileSync } from '@holdfast/base/replace-file';
import { killLabProcesses, OUTLET_PROCESS_MARK } from './processes.ts';

export type WorkloadConfig = {
  /** The program and its arguments. If omitted, `stateFile` records whether the machine is running. */
  readonly command?: readonly string[];
  /** Variables added to the lab's own environment. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly directory?: string;
  /** Directories whose contents are lost on power loss, like /run. */
  readonly forgets?: readonly string[];
  /**
   * A file that contains `on` or `off` followed by a newline. External programs can use it to control another kind of
   * machine.
   */
  readonly stateFile?: string;
};

export type LabWorkload = {
  /** Starts the workload. Returns the PID of its process group leader, or 0 if there is none. */
  start(): number;
  /** Kills the workload. Resolves when all of its processes have terminated. */
  cut(): Promise<void>;
};

type LoadParts = {
  readonly config: WorkloadConfig;
  readonly mark: string;
  /** The file that receives the command's output. */
  readonly logPath: string;
  /** Called if the command exits on its own. */
  readonly onExit: (how: string) => void;
};

export function makeWorkload(parts: LoadParts): LabWorkload {
  const { command, stateFile } = parts.config;
  if (command !== undefined) return new ProcessLoad(parts);
  return stateLoad(stateFile);
}

function stateLoad(path: string | undefined): LabWorkload {
  const write = (power: 'on' | 'off'): void => {
    if (path === undefined) return;
    replaceFileSync(path, `${power}\n`, { mode: 0o644, isVolatile: true });
  };
  return {
    start: () => {
      write('on');
      return 0;
    },
    cut: () => {
      write('off');
      return Promise.resolve();
    },
  };
}

/** A workload that consists of a process group and all marked processes that have left the group. */
class ProcessLoad implements LabWorkload {
  readonly #parts: LoadParts;
  #leader: ChildProcess | undefined;

  constructor(parts: LoadParts) {
    this.#parts = parts;
  }

  start(): number {
    const { config, logPath, mark, onExit } = this.#parts;
    const [program = '', ...rest] = config.command ?? [];
    for (const directory of config.forgets ?? [])
      rmSync(directory, { recursive: true, force: true });
    const output = openSync(logPath, 'a');
    const child = spawn(program, rest, {
      detached: true,
      stdio: ['ignore', output, output],
      env: { ...process.env, ...config.environment, [OUTLET_PROCESS_MARK]: mark },
      ...(config.directory === undefined ? {} : { cwd: config.directory }),
    });
    closeSync(output);
    this.#leader = child;
    child.on('error', (cause) => {
      onExit(`could not be started: ${cause.message}`);
    });
    child.on('exit', (code, signal) => {
      if (signal !== 'SIGKILL') onExit(signal ?? `exit code ${code ?? 'unknown'}`);
    });
    return child.pid ?? 0;
  }

  async cut(): Promise<void> {
    const leader = this.#leader;
    // Kill the group first, with a single signal. The scan below then kills marked processes that have left the
    // group.
    if (leader?.pid !== undefined && leader.exitCode === null && leader.signalCode === null) {
      try {
        process.kill(-leader.pid, 'SIGKILL');
      } catch {
        // The group exited between the check and the signal.
      }
    }
    await killLabProcesses(this.#parts.mark);
  }
}
