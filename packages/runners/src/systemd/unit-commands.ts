/**
 * The commands and state queries of one operation on a systemd unit, and the drop-in that puts the unit under cluster
 * control.
 */
import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { type AgentChild, type ChildEnd, startChild } from '../process/child.ts';
import { agentEnvironment } from '../ocf/environment.ts';
import { agentResultWithoutRun, AGENT_RUNNER_EXIT_CODES, agentRunResult } from '../results.ts';
import { type Systemctl, SystemdUnitStates, type SystemdUnitState } from './unit-states.ts';
import type { AgentRunnerTools } from '../types.ts';

const RUNTIME_DIRECTORY = '/run/systemd/system';
const DROP_IN = '50-holdfast.conf';
/** The unit that starts this daemon. */
const OWN_UNIT = 'holdfast.service';

/**
 * Initial and maximum polling interval while a unit is activating or deactivating (C3.1.5). A unit is briefly
 * deactivating after its main process has exited, which is when the monitor runs.
 */
const PENDING_FIRST_MS = 25;
const PENDING_MS = 500;

/**
 * Maximum number of attempts at a state query. systemd is briefly unresponsive while it re-executes itself, for
 * example after an upgrade.
 */
const SILENT_LOOKS_MAX = 6;

export const PENDING_UNIT_STATES: ReadonlySet<string> = new Set(['activating', 'deactivating']);

export type AskedOfUnit = {
  readonly tools: AgentRunnerTools;
  readonly op: Operation;
  readonly mark: string;
  readonly onEnd: (result: OperationResult) => void;
};

export type LookedAtUnit =
  | { readonly kind: 'read'; readonly state: SystemdUnitState }
  | { readonly kind: 'failed'; readonly result: OperationResult };

export function systemdProgramCandidates(
  tools: AgentRunnerTools,
  name: 'systemctl' | 'journalctl',
): readonly string[] {
  const directories = (agentEnvironment(tools)['PATH'] ?? '')
    .split(':')
    .filter((each) => each !== '');
  return directories.map((directory) => join(directory, name));
}

export function killedResult(): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.error, 'error', 'the agent was killed');
}

/** Runs the commands and state queries of one operation on one unit until the operation is killed. */
export class SystemdUnitCommands {
  readonly unit: string;
  readonly #asked: AskedOfUnit;
  readonly #systemctl: string;
  #isKilled = false;
  #mainPid = 0;
  #end: () => void = () => undefined;

  constructor(asked: AskedOfUnit, systemctl: string, unit: string) {
    this.#asked = asked;
    this.#systemctl = systemctl;
    this.unit = unit;
  }

  get isKilled(): boolean {
    return this.#isKilled;
  }

  /** The PID of the unit's main process at the last state query, or 0. */
  get mainPid(): number {
    return this.#mainPid;
  }

  readonly kill = (): void => {
    this.#isKilled = true;
    this.#end();
  };

  /** Runs systemctl. `start` and `stop` get the unit name as an argument, without going through a shell. */
  run(task: 'start' | 'stop' | 'daemon-reload'): Promise<ChildEnd> {
    const { tools, mark } = this.#asked;
    const args = task === 'daemon-reload' ? [task] : [task, '--', this.unit];
    return new Promise((resolve) => {
      const child = systemctlOf(tools, this.#systemctl, mark)(args, resolve);
      this.#end = child.kill;
      if (this.#isKilled) child.kill();
    });
  }

  /** Reads the unit's state, retrying if systemd does not respond. */
  async look(): Promise<LookedAtUnit> {
    for (let silent = 1; ; silent += 1) {
      const looked = await this.#lookOnce();
      if (looked.kind === 'read') this.#mainPid = looked.state.mainPid;
      if (looked.kind === 'read' || this.#isKilled || silent >= SILENT_LOOKS_MAX) return looked;
      await this.#pause(PENDING_MS);
    }
  }

  /** Polls until the unit is neither activating nor deactivating. */
  async settled(): Promise<LookedAtUnit> {
    for (let pauseMs = PENDING_FIRST_MS; ; pauseMs = Math.min(PENDING_MS, pauseMs * 2)) {
      const looked = await this.look();
      if (looked.kind === 'failed' || !PENDING_UNIT_STATES.has(looked.state.active)) return looked;
      await this.#pause(pauseMs);
    }
  }

  /** Installs the drop-in, so that only the cluster restarts the unit (C3.1.3). Returns an error message on failure. */
  takeRestarts(): string | undefined {
    const directory = this.#dropInDirectory();
    const restart = this.unit.endsWith('.service') ? '\n[Service]\nRestart=no\n' : '';
    const file = join(directory, DROP_IN);
    try {
      mkdirSync(directory, { recursive: true });
      writeFileSync(file, `${unitSection(this.unit)}${restart}`);
      chmodSync(file, 0o644);
      return undefined;
    } catch (cause) {
      return `could not write ${file}: ${errorMessage(cause)}`;
    }
  }

  /** Removes the drop-in and returns true if one was removed. A failure to remove it must not prevent the stop. */
  returnRestarts(): boolean {
    const file = join(this.#dropInDirectory(), DROP_IN);
    if (!existsSync(file)) return false;
    try {
      rmSync(file);
    } catch {
      return false;
    }
    return true;
  }

  #dropInDirectory(): string {
    return join(this.#asked.tools.unitFolder ?? RUNTIME_DIRECTORY, `${this.unit}.d`);
  }

  #lookOnce(): Promise<LookedAtUnit> {
    if (this.#isKilled) return Promise.resolve({ kind: 'failed', result: killedResult() });
    return new Promise((resolve) => {
      const states = systemdUnitStatesOf(this.#asked.tools, this.#systemctl);
      const reading = states.read(this.unit, (read) => {
        resolve(read.kind === 'read' ? read : { kind: 'failed', result: silence(read.ended) });
      });
      this.#end = () => {
        reading.cancel();
        resolve({ kind: 'failed', result: killedResult() });
      };
    });
  }

  #pause(pauseMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, pauseMs);
      this.#end = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

function silence(ended: ChildEnd): OperationResult {
  const result = agentRunResult(ended, () => AGENT_RUNNER_EXIT_CODES.error);
  const reason = result.reason === '' ? lastSystemctlLine(ended.stderr) : result.reason;
  return { ...result, rc: AGENT_RUNNER_EXIT_CODES.error, status: 'error', reason };
}

/** Returns the last line of systemctl's output, ignoring the final hint to check the journal. */
export function lastSystemctlLine(text: string): string {
  return (
    text
      .trim()
      .split('\n')
      .findLast((line) => !line.startsWith('See ')) ?? ''
  );
}

/**
 * Orders the unit before the daemon's own unit (C3.1.3). At shutdown, systemd therefore stops the daemon first, and
 * the daemon stops the unit. With the opposite order, the unit's stop would have to wait for the daemon's own stop to
 * finish.
 */
function unitSection(unit: string): string {
  return `[Unit]\nDescription=Cluster Controlled ${unit}\nBefore=${OWN_UNIT}\n`;
}

/** One instance is shared by all operations of a node's runners. */
const known = new WeakMap<AgentRunnerTools['host'], SystemdUnitStates>();

export function systemdUnitStatesOf(tools: AgentRunnerTools, systemctl: string): SystemdUnitStates {
  const before = known.get(tools.host);
  if (before !== undefined) return before;
  // A state query belongs to no operation and is harmless if it outlives the daemon.
  const childOptions = { ...tools.childOptions, onSpawned: () => undefined };
  const ask = systemctlOf({ ...tools, childOptions }, systemctl, `units-${randomUUID()}`);
  const made = new SystemdUnitStates(ask);
  known.set(tools.host, made);
  return made;
}

/**
 * Returns a function that runs systemctl. Its environment has no parameters or OCF variables, only our mark (C1.3.5).
 * The locale is C because the output is parsed.
 */
export function systemctlOf(tools: AgentRunnerTools, path: string, mark: string): Systemctl {
  const options = tools.childOptions;
  const env = { ...agentEnvironment(tools), LC_ALL: 'C' };
  return (args, onEnd): AgentChild => startChild({ path, args, env, options, mark }, onEnd);
}
