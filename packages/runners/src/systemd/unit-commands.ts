/** Runs systemctl for one operation or survey. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { OperationResult } from '@holdfast/executor';
import { type AgentChild, type ChildEnd, startChild } from '../process/child.ts';
import { agentEnvironment } from '../ocf/environment.ts';
import { agentResultWithoutRun, AGENT_RUNNER_EXIT_CODES, agentRunResult } from '../results.ts';
import { HANDOVER_UNIT } from './drop-ins.ts';
import { SystemdReloads } from './reloads.ts';
import { readUnitFamily, type ReadUnits, type UnitFamily } from './unit-family.ts';
import { isUnitActive, isUnitChanging, type UnitProperties } from './unit-properties.ts';
import { type Systemctl, SystemdUnitStates } from './unit-states.ts';
import type { AgentRunnerTools } from '../types.ts';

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
const SURVEY_MS_MAX = 20_000;

export function systemdProgramCandidates(
  tools: AgentRunnerTools,
  name: 'systemctl' | 'journalctl',
): readonly string[] {
  const directories = (agentEnvironment(tools)['PATH'] ?? '')
    .split(':')
    .filter((each) => each !== '');
  return directories.map((directory) => join(directory, name));
}

/** Every operation and preflight check needs systemctl, so once it has been found, only a survey searches again. */
export async function findSystemctl(tools: AgentRunnerTools): Promise<string | undefined> {
  const candidates = systemdProgramCandidates(tools, 'systemctl');
  return tools.programs.lastPath(candidates) ?? tools.programs.search(candidates);
}

export function unitFailure(reason: string): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.error, 'done', reason);
}

/** Returns the result for a systemctl command that failed, or undefined if it succeeded. */
export function failedCommand(ended: ChildEnd | undefined): OperationResult | undefined {
  if (ended === undefined) return unitFailure('the agent was killed');
  return ended.how.kind === 'exited' && ended.how.code === 0 ? undefined : commandError(ended);
}

/** Runs commands and queries until it is killed. If a query returns undefined, `failure` has the reason. */
export class SystemdUnitCommands {
  readonly #tools: AgentRunnerTools;
  readonly #systemctl: Systemctl;
  readonly #shared: Shared;
  readonly #cancellations = new Set<() => void>();
  #isKilled = false;
  #failedQuery: ChildEnd | undefined;

  constructor(tools: AgentRunnerTools, path: string, mark: string) {
    this.#tools = tools;
    this.#systemctl = systemctlOf(tools, path, mark);
    this.#shared = sharedOf(tools, path);
  }

  get failure(): OperationResult {
    const query = this.#isKilled ? undefined : this.#failedQuery;
    const result = query === undefined ? unitFailure('the agent was killed') : commandError(query);
    const reason = result.reason || 'the output of systemctl show was not understood';
    return {
      ...result,
      reason,
      rc: AGENT_RUNNER_EXIT_CODES.error,
      status: 'error',
      ...(query && { isUnknown: true }),
    };
  }

  readonly kill = (): void => {
    this.#isKilled = true;
    for (const cancel of this.#cancellations) cancel();
  };

  /** Runs systemctl. After a kill, it runs nothing and returns undefined. */
  run(...args: readonly string[]): Promise<ChildEnd | undefined> {
    return this.#untilKilled<ChildEnd>((resolve) => this.#systemctl(args, resolve).kill);
  }

  /** Makes systemd read the changed drop-ins. A kill ends only the wait, because other operations share the reload. */
  reload(): Promise<void> {
    return this.#waitFor(() => this.#shared.reloads.request());
  }

  /** Resolves when systemd has forgotten the drop-ins of all stopped units. */
  finishReloads(): Promise<void> {
    return this.#waitFor(() => this.#shared.reloads.finish());
  }

  /**
   * Makes systemd forget the drop-ins of a stopped unit. Stops share one reload, which the last unit of the node
   * runs at once. So does a shutdown, to release the units that this one follows, which another agent may have to stop.
   */
  async reloadAfterStop(): Promise<void> {
    this.#shared.reloads.postpone();
    if (this.#tools.units.dropIns.list().length === 0 || (await this.isHostStopping()))
      await this.reload();
  }

  /** Reads a unit's properties, retrying if systemd does not respond. */
  async look(name: string): Promise<UnitProperties | undefined> {
    for (let silent = 1; ; silent += 1) {
      const unit = await this.#lookOnce(name);
      if (unit !== undefined || this.#isKilled || silent >= SILENT_LOOKS_MAX) return unit;
      await this.pause(PENDING_MS);
    }
  }

  readonly read: ReadUnits = async (names) => {
    const units = await Promise.all(names.map((name) => this.look(name)));
    return units.every((unit) => unit !== undefined) ? units : undefined;
  };

  family(unit: UnitProperties): Promise<UnitFamily | undefined> {
    return readUnitFamily(unit, this.read, this.#tools.units.dropIns.has);
  }

  /** Polls until the unit is neither starting nor stopping, or until `isEnough` accepts a change that takes a while. */
  async settled(
    first: UnitProperties | undefined,
    isEnough: (unit: UnitProperties) => boolean = () => false,
  ): Promise<UnitProperties | undefined> {
    let unit = first;
    for (let ms = PENDING_FIRST_MS; unit && isUnitChanging(unit); ms *= 2) {
      if (ms > 2 * PENDING_MS && isEnough(unit)) break;
      await this.pause(Math.min(ms, PENDING_MS));
      unit = await this.look(unit.Id);
    }
    return unit;
  }

  async isHostStopping(): Promise<boolean> {
    return ((await this.look('shutdown.target'))?.Job ?? '') !== '';
  }

  /** Starts the handover unit without waiting for the units that it follows. */
  async startHandover(): Promise<void> {
    const unit = await this.look(HANDOVER_UNIT);
    if (unit === undefined || isUnitActive(unit) || (await this.isHostStopping())) return;
    await this.run('start', '--job-mode=ignore-dependencies', '--', HANDOVER_UNIT);
  }

  pause(pauseMs: number): Promise<undefined> {
    return this.#untilKilled<undefined>((resolve) => {
      const timer = setTimeout(resolve, pauseMs, undefined);
      return () => {
        clearTimeout(timer);
        resolve(undefined);
      };
    });
  }

  #lookOnce(name: string): Promise<UnitProperties | undefined> {
    return this.#untilKilled<UnitProperties>((resolve) => {
      const reading = this.#shared.states.read(name, (read) => {
        if (read.kind === 'failed') this.#failedQuery = read.ended;
        resolve(read.kind === 'read' ? read.state : undefined);
      });
      return () => {
        reading.cancel();
        resolve(undefined);
      };
    });
  }

  async #waitFor(shared: () => Promise<unknown>): Promise<void> {
    await this.#untilKilled<unknown>((resolve) => {
      void shared().then(resolve);
      return resolve.bind(undefined, undefined);
    });
  }

  /** `begin` starts the work, and returns a function that makes it finish early. */
  async #untilKilled<Value>(
    begin: (resolve: (value: Value | undefined) => void) => () => void,
  ): Promise<Value | undefined> {
    if (this.#isKilled) return undefined;
    let cancel = (): void => undefined;
    const value = await new Promise<Value | undefined>((resolve) => {
      cancel = begin(resolve);
      this.#cancellations.add(cancel);
    });
    this.#cancellations.delete(cancel);
    return value;
  }
}

function commandError(ended: ChildEnd): OperationResult {
  const result = agentRunResult(ended, () => AGENT_RUNNER_EXIT_CODES.error);
  const reason = result.reason === '' ? lastSystemctlLine(ended.stderr) : result.reason;
  return { ...result, reason };
}

/** Returns the last line of systemctl's output, ignoring the final hint to check the journal. */
function lastSystemctlLine(text: string): string {
  return (
    text
      .trim()
      .split('\n')
      .findLast((line) => !line.startsWith('See ')) ?? ''
  );
}

/** Returns the tools for commands that belong to no operation, and are harmless if they outlive the daemon. */
export function unrecorded(tools: AgentRunnerTools): AgentRunnerTools {
  return { ...tools, childOptions: { ...tools.childOptions, onSpawned: () => undefined } };
}

type Shared = { readonly states: SystemdUnitStates; readonly reloads: SystemdReloads };

/** One instance is shared by all operations of a node's runners. */
const known = new WeakMap<AgentRunnerTools['host'], Shared>();

function sharedOf(tools: AgentRunnerTools, systemctl: string): Shared {
  return known.getOrInsertComputed(tools.host, () => {
    const ask = systemctlOf(unrecorded(tools), systemctl, `units-${randomUUID()}`);
    const reload = (): Promise<ChildEnd> =>
      new Promise((resolve) => ask(['daemon-reload'], resolve));
    const reloads = new SystemdReloads(reload, (since) => tools.units.countChanges(since));
    return { states: new SystemdUnitStates(ask), reloads };
  });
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

/** Runs commands outside any operation. Returns undefined on a host without systemd. */
export async function withSystemd<Value>(
  tools: AgentRunnerTools,
  use: (work: SystemdUnitCommands) => Promise<Value>,
): Promise<Value | undefined> {
  const path = await findSystemctl(tools);
  if (path === undefined || !tools.units.dropIns.hasDirectory()) return undefined;
  const work = new SystemdUnitCommands(unrecorded(tools), path, `survey-${randomUUID()}`);
  const timer = setTimeout(work.kill, SURVEY_MS_MAX);
  return use(work).finally(() => {
    clearTimeout(timer);
  });
}
