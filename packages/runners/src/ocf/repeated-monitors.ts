/**
 * Monitors that the launcher repeats on its own as long as their result is unchanged. Monitors account for most of the
 * cost of running many resources, and nine out of ten monitor runs need no action from the daemon.
 */
import { type CallId, milliseconds } from '@holdfast/base';
import type { Operation, OperationResult, RepeatEnded } from '@holdfast/executor';
import { type AgentLauncher, agentLauncherMark } from '../process/launcher.ts';
import { killAgentProcesses } from '../process/child.ts';
import { type AgentRunLauncher, launchedAgent } from '../process/launched-child.ts';
import type { LaunchedAgentEnd, LaunchedRepeatEnd } from '../process/launcher-protocol.ts';
import { locatedOcfAgent, ocfScriptCommand } from './runner.ts';
import type { AgentRunJournal } from '../journal/operation-journal.ts';
import { AGENT_RUNNER_EXIT_CODES } from '../results.ts';
import { hasSecretsInFiles } from './secrets.ts';
import type { AgentRunnerTools } from '../types.ts';

/** Exit codes of a healthy resource, which require no change to its history. */
const GOES_ON: ReadonlySet<number> = new Set([
  AGENT_RUNNER_EXIT_CODES.ok,
  AGENT_RUNNER_EXIT_CODES.promoted,
]);

/**
 * Returns how long a run may take before it is handed to the executor, so that the executor can enforce the timeout.
 */
function longRunMsOf({ timeoutMs }: Operation): number {
  return Math.ceil(timeoutMs / 2);
}

/**
 * A repeated run in progress that continues as an ordinary run. `launcher` hands over the existing process instead of
 * starting a new one.
 */
export type ContinuedAgentRun = {
  readonly call: CallId;
  readonly op: Operation;
  readonly mark: string;
  readonly launcher: AgentRunLauncher;
  readonly runningForMs: number;
};

type Options = {
  readonly tools: AgentRunnerTools & { readonly journal: AgentRunJournal };
  readonly launcher: AgentLauncher;
  readonly onEnded: (ended: RepeatEnded) => void;
  readonly goOn: (run: ContinuedAgentRun) => void;
  readonly kill: (call: CallId, isAlone: boolean) => void;
};

type Repeated = {
  readonly call: CallId;
  readonly op: Operation;
  readonly mark: string;
  readonly run: RepeatedRun;
  /** Set if a kill was requested. `isAlone` means that only the agent itself is killed. */
  killing?: { readonly isAlone: boolean };
};

export class RepeatedMonitors {
  readonly #options: Options;
  readonly #repeated = new Map<CallId, Repeated>();
  /** Runs left behind by the launcher, whose processes are searched for in one batch. */
  #lost: Repeated[] = [];

  constructor(options: Options) {
    this.#options = options;
  }

  isRepeatable(op: Operation, result: OperationResult): boolean {
    const { agent, intervalMs, parameters } = op;
    if (intervalMs === 0 || agent.class !== 'ocf' || !this.#options.launcher.canRepeat)
      return false;
    if (result.status !== 'done' || !GOES_ON.has(result.rc)) return false;
    // The launcher would not notice that a warning has cleared.
    if (result.warnings !== undefined) return false;
    if (result.execMs >= longRunMsOf(op)) return false;
    const isPlugin = this.#options.tools.host.has(`ocf:${agent.provider}:${agent.type}`);
    return !isPlugin && !hasSecretsInFiles(parameters);
  }

  repeat(call: CallId, op: Operation, rc: number, mark: string): void {
    const { tools, launcher, onEnded } = this.#options;
    const found = locatedOcfAgent(tools, op.agent);
    if (found.kind !== 'found' || !launcher.canRepeat) {
      onEnded({ kind: 'repeat-ended', call, dueInMs: op.intervalMs });
      return;
    }
    const agent = launchedAgent(ocfScriptCommand(tools, found.path, op, mark));
    const repetition = { intervalMs: op.intervalMs, longRunMs: longRunMsOf(op), code: rc };
    const number = launcher.repeat(agent, repetition, {
      onRepeatEnd: (end) => {
        this.#onEnd(repeated, end);
      },
      onEnd: (end) => {
        if (this.#repeated.get(call) === repeated) this.#onLost(repeated);
        else repeated.run.onEnd(end);
      },
    });
    const repeated: Repeated = { call, op, mark, run: new RepeatedRun(launcher, number) };
    if (this.#repeated.size === 0) tools.journal.beginRun(agentLauncherMark(mark), ...ON_RECORD);
    this.#repeated.set(call, repeated);
  }

  end(call: CallId): void {
    const repeated = this.#repeated.get(call);
    if (repeated !== undefined) this.#options.launcher.endRepeat(repeated.run.number);
  }

  /** Kills a repeated monitor. Returns false if the call is not being repeated. */
  kill(call: CallId, isAlone: boolean): boolean {
    const repeated = this.#repeated.get(call);
    if (repeated !== undefined) repeated.killing = { isAlone };
    this.end(call);
    return repeated !== undefined;
  }

  #onEnd(repeated: Repeated, end: LaunchedRepeatEnd): void {
    const { goOn, kill, onEnded } = this.#options;
    const { call, op, mark, run, killing } = repeated;
    this.#forget(repeated);
    if ('dueInMs' in end) {
      onEnded({ kind: 'repeat-ended', call, dueInMs: milliseconds(end.dueInMs) });
      return;
    }
    const runningForMs = milliseconds(end.runningForMs);
    goOn({ call, op, mark: `${mark}.${end.count}`, launcher: run, runningForMs });
    onEnded({ kind: 'repeat-ended', call, runningForMs });
    if (killing !== undefined) kill(call, killing.isAlone);
  }

  /** Handles a launcher that has exited or hung. In that case, it is unknown whether the monitor is running. */
  #onLost(repeated: Repeated): void {
    this.#forget(repeated);
    this.#lost.push(repeated);
    if (this.#lost.length > 1) return;
    setImmediate(() => {
      const lost = this.#lost;
      this.#lost = [];
      void killAgentProcesses(undefined, ...lost.map(({ mark }) => mark)).then(() => {
        for (const { call } of lost)
          this.#options.onEnded({ kind: 'repeat-ended', call, dueInMs: milliseconds(0) });
      });
    });
  }

  #forget({ call, mark }: Repeated): void {
    this.#repeated.delete(call);
    if (this.#repeated.size === 0) this.#options.tools.journal.endRun(agentLauncherMark(mark));
  }
}

/** A single journal record covers all repeated monitors, so that the next daemon can find the launcher. */
const ON_RECORD = ['recurring', 'monitors'] as const;

/** Hands over a run that is already in progress. */
class RepeatedRun implements AgentRunLauncher {
  readonly isUsable = true;
  readonly number: number;
  readonly #launcher: AgentLauncher;
  #end: { readonly end: LaunchedAgentEnd | undefined } | undefined;
  #tell: ((end: LaunchedAgentEnd | undefined) => void) | undefined;

  constructor(launcher: AgentLauncher, number: number) {
    this.#launcher = launcher;
    this.number = number;
  }

  onEnd(end: LaunchedAgentEnd | undefined): void {
    if (this.#tell === undefined) this.#end = { end };
    else this.#tell(end);
  }

  start(_: unknown, onEnd: (end: LaunchedAgentEnd | undefined) => void): number {
    this.#tell = onEnd;
    const ended = this.#end;
    if (ended !== undefined)
      queueMicrotask(() => {
        onEnd(ended.end);
      });
    return this.number;
  }

  processOf(run: number): Promise<number | undefined> {
    return this.#launcher.processOf(run);
  }
}
