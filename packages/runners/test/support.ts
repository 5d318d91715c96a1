/** A test harness with a node root directory that contains agents, and runners whose results can be awaited. */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type AgentName,
  type CallId,
  callId,
  milliseconds,
  nodeName,
  type Note,
  resourceId,
} from '@holdfast/base';
import { readProcessStat } from '@holdfast/base/processes';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { FenceAgentRun, SbdDiskId } from '@holdfast/fencing';
import { createRunners, type FenceAgentRunnerExit, type Runners } from '@holdfast/runners';
import type { ConfiguredService } from '#src/systemd/node-units.js';

/** The project directory, resolved from dist-test. */
export const PROJECT = join(dirname(fileURLToPath(import.meta.url)), '../../..');

export const TEST_PLUGIN = fileURLToPath(new URL('./test-plugin.js', import.meta.url));

export type Harness = {
  readonly root: string;
  readonly runners: Runners;
  readonly notes: Note[];
  /** Calls that were postponed until the plugins are loaded. */
  readonly postponed: CallId[];
  /** The resources for which the exit of a process was reported. */
  readonly processExits: string[];
  readonly op: (agent: string, task: string, more?: Partial<Operation>) => Operation;
  readonly run: (op: Operation) => Promise<OperationResult>;
  /** Runs an operation and kills it after `afterMs` milliseconds. */
  readonly runAndKill: (op: Operation, afterMs: number) => Promise<OperationResult>;
  readonly fence: (run: Partial<FenceAgentRun>) => Promise<FenceAgentRunnerExit>;
  /** Starts a fence agent like `fence`, and also returns the call ID for `runners.killFence`. */
  readonly beginFence: (run: FenceAgentRun) => {
    readonly call: CallId;
    readonly end: Promise<FenceAgentRunnerExit>;
  };
  readonly close: () => Promise<void>;
};

export type Agents = {
  readonly ocf?: Readonly<Record<string, string>>;
  readonly fence?: Readonly<Record<string, string>>;
  readonly init?: Readonly<Record<string, string>>;
  readonly plugins?: readonly string[];
  readonly resourcePlugins?: readonly string[];
  readonly ocfPaths?: readonly string[];
  readonly unitFolder?: string;
  readonly configuredServices?: () => readonly ConfiguredService[];
  readonly toolFolder?: string;
  readonly sbdDisks?: readonly SbdDiskId[];
  /** Uses a relative root directory, as with `--root .demo/haone`. */
  readonly hasRelativeRoot?: boolean;
  /** Directories to search in addition to the one that holds the `fence` agents. */
  readonly fencePaths?: readonly string[];
};

export function harness(agents: Agents = {}): Harness {
  const place = mkdtempSync(join(tmpdir(), 'holdfast-runners-'));
  const root = agents.hasRelativeRoot === true ? relative(process.cwd(), place) : place;
  for (const [name, text] of Object.entries(agents.ocf ?? {}))
    script(join(root, 'ocf', name), text);
  for (const [name, text] of Object.entries(agents.fence ?? {}))
    script(join(root, 'sbin', name), text);
  for (const [name, text] of Object.entries(agents.init ?? {}))
    script(join(root, 'etc/init.d', name), text);
  const ends = new Map<CallId, (result: OperationResult) => void>();
  const fenceEnds = new Map<CallId, (end: FenceAgentRunnerExit) => void>();
  const notes: Note[] = [];
  const postponed: CallId[] = [];
  const processExits: string[] = [];
  const runners = createRunners({
    root,
    ocfPaths: agents.ocfPaths ?? [join(root, 'ocf')],
    fencePaths: [join(root, 'sbin'), ...(agents.fencePaths ?? [])],
    plugins: agents.plugins ?? [],
    resourcePlugins: agents.resourcePlugins,
    unitFolder: agents.unitFolder,
    configuredServices: agents.configuredServices ?? (() => []),
    toolFolder: agents.toolFolder,
    sbdDisks: agents.sbdDisks ?? [],
    log: (note) => notes.push(note),
    onExit: (call, result) => {
      take(ends, call)(result);
    },
    onPostponed: (call) => postponed.push(call),
    onProcessExit: (resource) => processExits.push(resource),
    onFenceExit: (call, end) => {
      take(fenceEnds, call)(end);
    },
  });
  let lastCall = 0;
  const next = (): CallId => {
    lastCall += 1;
    return callId(lastCall);
  };
  const begin = (op: Operation): { call: CallId; end: Promise<OperationResult> } => {
    const call = next();
    const end = new Promise<OperationResult>((resolve) => ends.set(call, resolve));
    runners.run(call, op);
    return { call, end };
  };
  const beginFence = (run: FenceAgentRun): { call: CallId; end: Promise<FenceAgentRunnerExit> } => {
    const call = next();
    const end = new Promise<FenceAgentRunnerExit>((resolve) => fenceEnds.set(call, resolve));
    runners.runFence(call, run);
    return { call, end };
  };
  return {
    root,
    runners,
    notes,
    postponed,
    processExits,
    op: operation,
    run: (op) => begin(op).end,
    runAndKill: async (op, afterMs) => {
      const { call, end } = begin(op);
      setTimeout(() => {
        runners.kill(call);
      }, afterMs);
      return end;
    },
    fence: (run) => beginFence({ ...DEVICE_RUN, ...run }).end,
    beginFence,
    close: async () => {
      await runners.close();
      rmSync(root, { recursive: true, force: true });
    },
  };
}

export const DEVICE_RUN: FenceAgentRun = {
  device: 'fence-a',
  agent: 'fence_test',
  action: 'off',
  target: nodeName('haone'),
  plug: '3',
  parameters: { plug: '3', ip: '127.0.0.1' },
  timeoutMs: milliseconds(20_000),
};

/**
 * Removes and returns the callback that waits for a call. Throws if there is none, because the result was then
 * reported twice or for a call that was never made.
 */
function take<End>(ends: Map<CallId, (end: End) => void>, call: CallId): (end: End) => void {
  const end = ends.get(call);
  if (end === undefined) throw new Error(`call ${call} ended, but nobody waits for it`);
  ends.delete(call);
  return end;
}

export function operation(agent: string, task: string, more: Partial<Operation> = {}): Operation {
  return {
    resource: resourceId('web'),
    agent: agentName(agent),
    task,
    intervalMs: milliseconds(0),
    timeoutMs: milliseconds(20_000),
    startDelayMs: milliseconds(0),
    parameters: {},
    userData: 'key',
    ...more,
  };
}

export function agentName(text: string): AgentName {
  const [standard = '', second = '', third] = text.split(':');
  if (third === undefined) return { class: standard, provider: '', type: second };
  return { class: standard, provider: second, type: third };
}

export function script(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
}

/** Returns the process group ID of a process, or undefined if the process is dead. */
export function groupOf(pid: number): number | undefined {
  const stat = readProcessStat(pid);
  if (stat === undefined || stat.hasExited) return undefined;
  return stat.group;
}

export function pidsIn(path: string): readonly number[] {
  return readFileSync(path, 'utf8').trim().split(/\s+/).map(Number);
}
