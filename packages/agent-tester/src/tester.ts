/** The driver for the checks. It runs the agent, signals its processes and observes the host. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, hostname, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  CheckResult,
  TestCall,
  TestCallEnd,
  TestEffect,
  AgentTestInput,
  TestProcess,
  AgentTestReport,
  TestObservation,
  TrialResult,
  TestedResource,
} from './conformance/protocol.ts';
import { newTest, stepTest } from './conformance/machine.ts';
import {
  fail,
  instantAfter,
  milliseconds,
  monotonicNow,
  ok,
  type Result,
  timerDelayMs,
} from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import { readProcessStat } from '@holdfast/base/processes';
import { createStandaloneRunner, type StandaloneRunner } from '@holdfast/runners';
import { type NumberedProcess, startProcessNumbered } from './pid-reuse.ts';
import { findTestedAgent, type TestedAgent } from './subject.ts';
import { serveVirtualTools } from './tool-responses.ts';
import { createTrialRunner, type TrialRunner } from './trials.ts';
import { VirtualCluster } from './virtual-cluster.ts';

export type AgentTestOptions = {
  /** A path or the name of an installed agent, such as `ocf:heartbeat:Dummy`. */
  readonly file: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly onCheck: (check: CheckResult) => void;
  /** Aborts the test and terminates all processes that the agent started. */
  readonly signal?: AbortSignal;
};

/** Peer names that never resolve, because some agents contact their peers. */
const PEERS = ['peer1.invalid', 'peer2.invalid'];

/** How long a process that is about to exit may remain visible. */
const SETTLE_MS = 50;

/**
 * Maximum wait for init to reap dead processes. An agent that waits for its dead service must not be blamed for a
 * slow init.
 */
const COLLECTION_MS_MAX = milliseconds(10_000);

/** The maximum length of a Unix socket path on Linux, in bytes. */
const SOCKET_PATH_MAX = 107;

function toolSocketUnder(root: string): string {
  return join(root, 'run/holdfast/tools.sock');
}

/** Tests an agent. All of the test's files are kept in one temporary directory, which is removed afterward. */
export async function testAgent(
  options: AgentTestOptions,
): Promise<Result<AgentTestReport, string>> {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-ra-test-'));
  try {
    if (Buffer.byteLength(toolSocketUnder(root)) > SOCKET_PATH_MAX)
      return fail(
        `a socket path under ${tmpdir()} would be too long: set TMPDIR to a shorter path, such as /tmp`,
      );
    const found = findTestedAgent(options.file, join(root, 'agent'));
    return found.ok ? await testFound(found.value, root, options) : found;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function testFound(
  tested: TestedAgent,
  root: string,
  options: AgentTestOptions,
): Promise<Result<AgentTestReport, string>> {
  // Use a unique resource name, because agents also create files named after the resource outside the test directory.
  const resource = `ra-test-${root.slice(-6)}`;
  const node = hostname();
  const cluster = new VirtualCluster({ nodes: [node, ...PEERS], resource });
  const unanswered = new Set<string>();
  mkdirSync(join(root, 'run/holdfast'), { recursive: true });
  const tools = await serveVirtualTools({
    ...{ path: toolSocketUnder(root), cluster, node },
    onUnanswered: (program) => unanswered.add(program),
  });
  const runner = createStandaloneRunner(root, installedFolder('libexec'));
  const state = newTest({
    ...{ file: options.file, resource, node, peers: PEERS, parameters: options.parameters },
    ...{ type: tested.isModule ? undefined : tested.agent.type, script: tested.script },
  });
  const world: TestWorld = {
    ...{ root, tested, runner, resource, cluster, unanswered, options },
    runTrial: createTrialRunner({
      ...{ root, tested, runner, resource, parameters: options.parameters, signal: options.signal },
      parametersOf: (call) => parametersOf(options, call),
    }),
    strangers: [],
    pids: new Set(),
  };
  options.signal?.addEventListener('abort', () => void endAll(world), { once: true });
  try {
    let input: AgentTestInput = { kind: 'begin' };
    while (options.signal?.aborted !== true) {
      const effects = stepTest(state, input, monotonicNow());
      const report = effects.find((effect) => effect.kind === 'report');
      input = await carryOut(world, effects);
      if (report !== undefined) return ok(report.report);
    }
    return fail('the test was aborted');
  } finally {
    await endAll(world);
    await tools.close();
  }
}

type TestWorld = {
  readonly root: string;
  readonly tested: TestedAgent;
  readonly runner: StandaloneRunner;
  readonly resource: string;
  readonly cluster: VirtualCluster;
  readonly unanswered: Set<string>;
  readonly options: AgentTestOptions;
  readonly runTrial: TrialRunner;
  /** Unrelated processes that reuse the PIDs of those killed by a simulated power cut. */
  readonly strangers: NumberedProcess[];
  /** The PIDs of all of the agent's processes that were running at the end of any step. */
  readonly pids: Set<number>;
};

async function carryOut(world: TestWorld, effects: readonly TestEffect[]): Promise<AgentTestInput> {
  const ends: TestCallEnd[] = [];
  let trial: TrialResult | undefined;
  for (const effect of effects) {
    switch (effect.kind) {
      case 'call':
        ends.push(...(await Promise.all(effect.calls.map((call) => callAgent(world, call)))));
        break;
      case 'signal':
        await world.runner.signal(world.resource, effect.signal);
        break;
      case 'end-all-processes':
        await endAll(world);
        break;
      case 'power-cut':
        await cutPower(world);
        break;
      case 'wait':
        await sleep(timerDelayMs(effect.forMs));
        break;
      case 'trial':
        trial = await world.runTrial(effect);
        break;
      case 'tell':
        world.options.onCheck(effect.check);
        break;
      case 'report':
        break;
    }
  }
  const observed = { ...(await observe(world)), ...(trial === undefined ? {} : { trial }) };
  return { kind: 'done', ends, observed };
}

function idOf({ resource }: TestWorld, which: TestedResource): string {
  return which === 'first' ? resource : `${resource}-second`;
}

async function callAgent(world: TestWorld, call: TestCall): Promise<TestCallEnd> {
  const { root, tested, runner } = world;
  await awaitCollection(world);
  const { how, stdout, stderr, execMs } = await runner.run({
    ...{ path: tested.path, agent: tested.agent, task: call.action, timeoutMs: call.timeoutMs },
    ...{ resource: idOf(world, call.resource), parameters: parametersOf(world.options, call) },
    directory: call.place === 'other-folder' ? '/' : undefined,
    home: call.place === 'with-home' ? root : undefined,
  });
  return { how, stdout, stderr, tookMs: milliseconds(Math.round(execMs)) };
}

function parametersOf(
  options: AgentTestOptions,
  { parameters, meta, checkLevel }: TestCall,
): Readonly<Record<string, string>> | undefined {
  if (parameters === 'none') return undefined;
  const without = parameters === 'given' ? undefined : parameters.without;
  const given = Object.entries(options.parameters).filter(([name]) => name !== without);
  const told = Object.entries(meta).map(([name, value]) => [`CRM_meta_${name}`, value] as const);
  const level = checkLevel === undefined ? {} : { OCF_CHECK_LEVEL: checkLevel };
  return { ...Object.fromEntries([...given, ...told]), ...level };
}

async function observe(world: TestWorld): Promise<TestObservation> {
  const { cluster, unanswered } = world;
  const [first, second] = [
    await lastingProcesses(world, 'first'),
    await lastingProcesses(world, 'second'),
  ];
  const programs = [...unanswered];
  unanswered.clear();
  return {
    processes: { first, second },
    promotionScore: cluster.promotionScore(),
    unanswered: programs,
    isHostBusy: (loadavg()[0] ?? 0) > availableParallelism(),
  };
}

/** Returns the resource's processes, excluding those that are about to exit, such as one that was just killed. */
async function lastingProcesses(
  world: TestWorld,
  which: TestedResource,
): Promise<readonly TestProcess[]> {
  const id = idOf(world, which);
  const found = world.runner.processesOf(id);
  if (found.length === 0) return found;
  await sleep(SETTLE_MS);
  const left = new Set(world.runner.processesOf(id).map(({ pid }) => pid));
  for (const { pid } of found) world.pids.add(pid);
  return found.filter(({ pid }) => left.has(pid));
}

/**
 * Waits until dead processes have been reaped. `kill -0` succeeds for a zombie, and on some hosts init takes several
 * seconds to reap it.
 */
async function awaitCollection({ pids }: TestWorld): Promise<void> {
  const end = instantAfter(monotonicNow(), COLLECTION_MS_MAX);
  for (const pid of pids) {
    while (isUncollected(pid) && monotonicNow() < end) await sleep(SETTLE_MS);
    if (!existsSync(`/proc/${pid}`)) pids.delete(pid);
  }
}

function isUncollected(pid: number): boolean {
  return readProcessStat(pid)?.state === 'Z';
}

async function cutPower({ runner, resource, strangers }: TestWorld): Promise<void> {
  const ended = runner.processesOf(resource);
  await runner.signal(resource, 'SIGKILL');
  runner.forgetState(resource, ended);
  for (const { pid } of ended) {
    const stranger = await startProcessNumbered(pid);
    if (stranger !== undefined) strangers.push(stranger);
  }
}

async function endAll(world: TestWorld): Promise<void> {
  for (const stranger of world.strangers.splice(0)) stranger.end();
  await world.runner.signal(idOf(world, 'first'), 'SIGKILL');
  await world.runner.signal(idOf(world, 'second'), 'SIGKILL');
}
