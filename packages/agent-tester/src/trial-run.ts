/** One run of a trial: calls the agent in a sandbox, and lists what the agent has created there. */
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestCall, TestCallEnd, TrialRequest, TrialResult } from './conformance/protocol.ts';
import { milliseconds, quoteShellWord } from '@holdfast/base';
import type { StandaloneRunner } from '@holdfast/runners';
import {
  hasExited,
  readSandboxProcess,
  type Sandbox,
  type SandboxMount,
  type SandboxProcess,
  waitForExit,
} from './sandbox.ts';
import type { TestedAgent } from './subject.ts';

export type AgentParameters = Readonly<Record<string, string>>;

export type TrialOptions = {
  readonly root: string;
  readonly tested: TestedAgent;
  readonly runner: StandaloneRunner;
  readonly resource: string;
  /** The parameters as specified by the user. */
  readonly parameters: AgentParameters;
  /** Returns the parameters for a call, including those that the cluster adds. */
  readonly parametersOf: (call: TestCall) => AgentParameters | undefined;
  readonly signal: AbortSignal | undefined;
};

export type Bystander = { readonly description: string; readonly hasExited: () => boolean };

/** Short-lived helpers, such as one that announces an address, are not leftovers. */
const LINGER_POLLS = 40;
const POLL_MS = 50;

/** A shell command that runs until it is signalled or the trial ends. */
export const WAITING_SCRIPT = 'echo ready; read line';

export class TrialRun {
  readonly options: TrialOptions;
  readonly request: TrialRequest;
  readonly sandbox: Sandbox;
  /** The directory that holds this run's files. */
  readonly directory: string;
  /** Parameter values that override those specified by the user. */
  overrides: AgentParameters = {};
  /** The resource name. Each run uses a different name, so that the agent finds no state left by an earlier run. */
  resource: string;
  /** A process that counts as the service although the agent did not start it. */
  adopted: number | undefined;
  readonly #mountsBefore: ReadonlySet<string>;
  readonly #agentPath: string;

  constructor(options: TrialOptions, request: TrialRequest, sandbox: Sandbox) {
    this.options = options;
    this.request = request;
    this.sandbox = sandbox;
    this.directory = mkdtempSync(join(options.root, 'trial-'));
    this.resource = `${options.resource}-${this.directory.slice(-6)}`;
    this.#mountsBefore = new Set(sandbox.mounts().map(({ id }) => id));
    this.#agentPath = join(this.directory, 'agent');
    this.wrapAgent([]);
  }

  /** Makes later calls run the agent through this command prefix. */
  wrapAgent(prefix: readonly string[]): void {
    // nsenter changes to the root directory.
    const enter = [...this.sandbox.enter, ...prefix].map(quoteShellWord).join(' ');
    const agent = quoteShellWord(this.options.tested.path);
    const script = `#!/bin/sh\nexec ${enter} sh -c 'cd "$0" && exec "$@"' "$PWD" ${agent} "$@"\n`;
    writeFileSync(this.#agentPath, script, { mode: 0o755 });
  }

  async call(action: 'start' | 'monitor' | 'stop'): Promise<TestCallEnd> {
    const { runner, tested, parametersOf } = this.options;
    const call = this.request.calls[action];
    const { how, stdout, stderr, execMs } = await runner.run({
      ...{ path: this.#agentPath, agent: tested.agent, task: action, timeoutMs: call.timeoutMs },
      ...{ resource: this.resource, parameters: { ...parametersOf(call), ...this.overrides } },
    });
    return { how, stdout, stderr, tookMs: milliseconds(Math.round(execMs)) };
  }

  /** Returns the result of the trial if the start fails. */
  async start(): Promise<TrialResult | undefined> {
    if (hasExitCode(await this.call('start'), 0)) return undefined;
    await this.call('stop');
    return { untried: 'the agent did not start in this scenario' };
  }

  /** Stops the resource. `isOwnMount` excludes mounts that the trial has added. */
  async stop(isOwnMount: (mount: SandboxMount) => boolean = () => true): Promise<TrialResult> {
    const stop = await this.call('stop');
    for (let poll = 0; poll < LINGER_POLLS && this.processes().length > 0; poll += 1)
      await sleep(POLL_MS);
    // Without isolation, a new mount may belong to another program.
    const mounts = this.sandbox.isIsolated ? this.mounts().filter(isOwnMount) : [];
    const left = [
      ...this.processes().map(({ argv }) => `the process "${argv.join(' ').trim()}"`),
      ...mounts.map(({ source, directory }) => `${source} mounted on ${directory}`),
    ];
    return { stop, left };
  }

  /** Returns the service's processes, excluding its log writer and the unrelated ones that the trial started. */
  processes(): readonly SandboxProcess[] {
    if (this.sandbox.isIsolated)
      return this.sandbox
        .processes()
        .filter(
          ({ argv }) => !argv.includes(WAITING_SCRIPT) && argv.at(-1) !== 'holdfast-service-log',
        );
    const pids = this.options.runner.processesOf(this.resource).map(({ pid }) => pid);
    return [...pids, this.adopted ?? 0].flatMap((pid) => readSandboxProcess(pid) ?? []);
  }

  /** The mounts that have appeared since the trial began. */
  mounts(): readonly SandboxMount[] {
    return this.sandbox.mounts().filter(({ id }) => !this.#mountsBefore.has(id));
  }

  /** Returns whether the command succeeded. */
  async execute(command: readonly string[]): Promise<boolean> {
    const child = this.sandbox.start(command);
    await waitForExit(child);
    return child.exitCode === 0;
  }

  /**
   * Starts an unrelated process with `command`, which runs `WAITING_SCRIPT`. Returns undefined if the process cannot
   * be started in the given directory.
   */
  async startBystander(
    description: string,
    directory: string,
    command = ['sh', '-c', WAITING_SCRIPT],
  ): Promise<Bystander | undefined> {
    const child = this.sandbox.start(command, { directory });
    if (child.stdout !== null) await Promise.race([once(child.stdout, 'data'), waitForExit(child)]);
    return hasExited(child) ? undefined : { description, hasExited: () => hasExited(child) };
  }

  async findHarmed(bystanders: readonly (Bystander | undefined)[]): Promise<readonly string[]> {
    await sleep(POLL_MS);
    return bystanders.flatMap((each) => (each?.hasExited() === true ? each.description : []));
  }
}

export function hasExitCode({ how }: TestCallEnd, code: number): boolean {
  return how.kind === 'exited' && how.code === code;
}
