/**
 * Monitors that the launcher repeats by itself while their result stays the same. Most of what many
 * resources cost is their monitors, and nine of ten need nothing of the daemon.
 */
import { type CallId, milliseconds } from '@holdfast/base';
import type { Operation, OperationResult, RepeatEnded } from '@holdfast/executor';
import { type AgentLauncher, agentLauncherMark } from './agent-launcher.ts';
import { killAgentProcesses } from './child.ts';
import { type AgentRunLauncher, launchedAgent } from './launched-child.ts';
import type { LaunchedAgentEnd, LaunchedRepeatEnd } from './launcher-frames.ts';
import { findOcfAgent, ocfScriptCommand } from './ocf.ts';
import type { AgentRunJournal } from './operation-book.ts';
import { AGENT_RUNNER_EXIT_CODES } from './results.ts';
import { hasSecretsInFiles } from './secrets.ts';
import type { AgentRunnerTools } from './work.ts';

/** Of a resource that runs well: its history is not to change. */
const GOES_ON: ReadonlySet<number> = new Set([
  AGENT_RUNNER_EXIT_CODES.ok,
  AGENT_RUNNER_EXIT_CODES.promoted,
]);

/** The executor is told of a run that takes longer, and ends it in time. */
function longRunMsOf({ timeoutMs }: Operation): number {
  return Math.ceil(timeoutMs / 2);
}

/** It runs, and is to be gone on with as an ordinary run: `launcher` hands it over instead of starting one. */
export type ContinuedAgentRun = {
  readonly call: CallId;
  readonly op: Operation;
  readonly mark: string;
  readonly launcher: AgentRunLauncher;
  readonly runningForMs: number;
};

type Options = {
  readonly tools: AgentRunnerTools & { readonly book: AgentRunJournal };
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
  /** Asked for, and whether the agent alone is to be killed. */
  killing?: { readonly isAlone: boolean };
};

export class RepeatedMonitors {
  readonly #options: Options;
  readonly #repeated = new Map<CallId, Repeated>();
  /** What the launcher has left behind, to be looked for at once. */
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
    const found = findOcfAgent(tools.ocfPaths, op.agent.provider, op.agent.type);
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
    if (this.#repeated.size === 0) tools.book.beginRun(agentLauncherMark(mark), ...ON_RECORD);
    this.#repeated.set(call, repeated);
  }

  end(call: CallId): void {
    const repeated = this.#repeated.get(call);
    if (repeated !== undefined) this.#options.launcher.endRepeat(repeated.run.number);
  }

  /** False: it is not repeated. */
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

  /** The launcher has ended or hangs: nobody knows what runs. */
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
    if (this.#repeated.size === 0) this.#options.tools.book.endRun(agentLauncherMark(mark));
  }
}

/** One record for all of them, by which the next daemon finds the launcher. */
const ON_RECORD = ['recurring', 'monitors'] as const;

/** Hands a run over that is under way. */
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
