/**
 * A single interface for all ways of running agents. Operations and fence runs are identified by call ID, and each
 * result is reported exactly once.
 */
import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import type { AlertCall, AlertCallEnd } from '@holdfast/alerts';
import { type CallId, formatAgentName, type Milliseconds } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { AgentCalls } from './agent-calls.ts';
import { AgentLauncher } from './process/launcher.ts';
import { AlertProgramRunner } from './alerts.ts';
import { findAgentModules, type FoundAgentModules } from './plugins/discovery.ts';
import {
  type AgentQueries,
  agentQueries,
  type AskAgents,
  locateAgent,
  recordedAgentQueries,
} from './metadata/queries.ts';
import { ProgramLocations } from './metadata/program-locations.ts';
import { AgentReloads } from './ocf/reloadable-parameters.ts';
import { agentVersion, readAgentMetadata } from './metadata/installed-agents.ts';
import { runAgentDirectly } from './direct-run.ts';
import { ProcessExits } from './exits/process-exits.ts';
import { ResourceWatches } from './exits/resource-watches.ts';
import { ScriptProcessSearch } from './exits/script-search.ts';
import type { ChildOptions } from './process/child.ts';
import { agentEnvironment, readHostEnvironment } from './ocf/environment.ts';
import { HeuristicsRunner } from './heuristics.ts';
import { AgentRunJournal } from './journal/operation-journal.ts';
import { OperationOutput } from './output/operation-output.ts';
import { OutputPipes } from './process/output-pipes.ts';
import {
  type Context,
  fenceRecorded,
  type Recording,
  startAgent,
  startAttended,
  failedFenceRun,
  failedOperation,
} from './dispatch.ts';
import { SecretFiles } from './ocf/secrets.ts';
import { NodeUnits } from './systemd/node-units.ts';
import { type UnitSurveys, unitSurveys } from './systemd/survey.ts';
import { PreflightRunner } from './preflight/runner.ts';
import { StallWatch } from './queues/stall-watch.ts';
import { PluginHost } from './plugins/host.ts';
import { agentResultWithoutRun, AGENT_RUNNER_EXIT_CODES } from './results.ts';
import {
  createResourceLogDirectory,
  openAgentStateDirectory,
  openCoresDirectory,
} from './ocf/state-directory.ts';
import {
  type AgentRunnerOptions,
  type AgentRun,
  type AgentRunnerTools,
  type FenceAgentRunnerExit,
} from './types.ts';
import type { FenceAgentRun } from '@holdfast/fencing';

export type RunnersOptions = AgentRunnerOptions & {
  /** The root under which third-party agent modules are found, if it differs from `root`. */
  readonly moduleRoot?: string;
  /**
   * The root of the operation journal and the output pipes, if it differs from `root`. Two processes must not share
   * them, because each would overwrite the other's records and read its agents' output.
   */
  readonly privateRoot?: string;
  /**
   * Called exactly once for every `run`, and never synchronously. After a kill, it is called when all processes have
   * exited.
   */
  readonly onExit: (call: CallId, result: OperationResult) => void;
  /** Called every second while an operation has not started because it is waiting for this node's plugins. */
  readonly onPostponed?: (call: CallId) => void;
  /** Called with the time that a systemd unit's own settings allow for its start or stop. */
  readonly onOwnTimeout?: (call: CallId, timeoutMs: Milliseconds) => void;
  /** Called when a process of a running resource has exited, at most once a second for each resource. */
  readonly onProcessExit?: (resource: string) => void;
  /** Returns true if no service check covers the resource, so that the queues of its ports are to be watched. */
  readonly isUnchecked?: (op: Operation) => boolean;
  /** Called when the warnings that a resource's monitor would report have changed. */
  readonly onMonitorDue?: (resource: string) => void;
  readonly onFenceExit: (call: CallId, end: FenceAgentRunnerExit) => void;
};

export type Runners = AgentQueries & UnitSurveys & OwnCalls;

type OwnCalls = {
  readonly run: (call: CallId, op: Operation) => void;
  /**
   * Kills the operation and everything that it started, or only the agent if `isAlone` is true. `onExit` is called
   * afterward.
   */
  readonly kill: (call: CallId, isAlone?: boolean) => void;
  /**
   * Runs an operation outside the cluster's control. It does not wait for other operations and is not recorded in the
   * history.
   */
  readonly runDirectly: (op: Operation) => Promise<OperationResult>;
  /** Examines whether a resource could start on this node, and changes nothing. Rejects if there is no result. */
  readonly preflight: PreflightRunner['run'];
  readonly runFence: (call: CallId, run: FenceAgentRun) => void;
  readonly killFence: (call: CallId) => void;
  /** Runs an alert agent. `onEnd` is called once, unless the runners are closed first. */
  readonly callAlert: (call: AlertCall, onEnd: (end: AlertCallEnd) => void) => void;
  /** Returns masked parts of a resource's logs on this node. */
  readonly readLog: OperationOutput['read'];
  /** Runs the heuristics of a quorum device, one run at a time. */
  readonly heuristics: Pick<HeuristicsRunner, 'run' | 'cancel'>;
  readonly queryHost: PreflightRunner['queryHost'];
  /** Returns true while the set of agents is still unknown. */
  readonly isLoading: () => boolean;
  /** Resolves when the set of agents is known. */
  readonly loaded: () => Promise<void>;
  /**
   * Kills all running agents except alert agents, without reporting their results, and terminates the plugin processes.
   * Services keep running.
   */
  readonly close: () => Promise<void>;
};

const POSTPONED_EVERY_MS = 1000;

/** The directory for agent output pipes, relative to the node's root. */
const PIPES_DIRECTORY = 'run/holdfast/pipes';

/** Makes all paths absolute, because agents run in a different working directory. */
function withWholePaths(options: RunnersOptions): RunnersOptions {
  return {
    ...options,
    root: resolve(options.root),
    ocfPaths: options.ocfPaths.map((path) => resolve(path)),
    fencePaths: options.fencePaths.map((path) => resolve(path)),
  };
}

export function createRunners(given: RunnersOptions): Runners {
  const options = withWholePaths(given);
  const { root, privateRoot = root, log, onExit, onFenceExit } = options;
  const stateFolder = openAgentStateDirectory(root);
  createResourceLogDirectory(root);
  const hostEnvironment = readHostEnvironment();
  const env = agentEnvironment({ ...options, stateFolder, hostEnvironment });
  const find = (): Promise<FoundAgentModules> => findAgentModules(options.moduleRoot ?? root);
  const { plugins: modules, resourcePlugins: resourceModules = [] } = options;
  const host = new PluginHost({ modules, resourceModules, find, stateFolder, env }, log);
  const watches = openResourceWatches(options);
  const journal = new AgentRunJournal(privateRoot, log);
  const childOptions = openChildOptions(root, privateRoot, journal);
  const life = randomUUID();
  const launcher = new AgentLauncher(life, log);
  const started = new Set<string>();
  const operations = new AgentCalls(onExit, failedOperation);
  const fences = new AgentCalls(onFenceExit, failedFenceRun);
  const files = { programs: new ProgramLocations(), secrets: new SecretFiles(root), stateFolder };
  const shared = { host, launcher, watches, units: new NodeUnits(options.unitFolder, root) };
  const base = { ...options, ...files, ...shared, hostEnvironment, childOptions };
  const ask = recordedAgentQueries(journal, life);
  const reloads = openAgentReloads(base, ask);
  const output = new OperationOutput(base, reloads.privateNames);
  const tools = { ...base, journal, reloads, output, stalls: openStallWatch(options, watches) };
  const alerts = new AlertProgramRunner(tools);
  const heuristics = new HeuristicsRunner(tools);
  const preflights = new PreflightRunner(tools, ask);
  const postponing = setInterval(() => {
    for (const call of operations.waiting()) options.onPostponed?.(call);
  }, POSTPONED_EVERY_MS).unref();

  return {
    ...operationCalls(tools, operations, { life, started }, preflights),
    runDirectly: (op) => {
      const release = preflights.firewall.listeners.giveWayTo(op);
      return startDirectly(tools, op, ask, started).finally(release);
    },
    ...fenceCalls(tools, fences, life),
    preflight: preflights.run,
    callAlert: alerts.call,
    readLog: output.read,
    heuristics,
    ...agentQueries(tools, ask),
    ...unitSurveys(tools),
    queryHost: preflights.queryHost,
    isLoading: () => host.isLoading,
    loaded: () => host.loaded(),
    close: async () => {
      clearInterval(postponing);
      for (const each of [operations, fences, preflights, shared.units.stamps, tools.stalls])
        each.close();
      heuristics.cancel();
      launcher.close();
      watches.close();
      output.close();
      await Promise.all([host.close(), alerts.close()]);
      journal.close();
    },
  };
}

function fenceCalls(
  tools: Recording,
  fences: AgentCalls<FenceAgentRunnerExit>,
  life: string,
): Pick<Runners, 'runFence' | 'killFence'> {
  return {
    runFence: (call, run) => {
      const agent = { class: 'stonith', provider: '', type: run.agent };
      // An agent that is already loaded does not wait for a rescan.
      const located = tools.host.has(formatAgentName(agent))
        ? undefined
        : locateAgent(tools, agent);
      const begin = (onEnd: (end: FenceAgentRunnerExit) => void): AgentRun =>
        fenceRecorded(tools, run, `${life}-fence-${call}`, onEnd);
      fences.start(call, begin, tools.secrets.loadWith(located, run.device, run.parameters));
    },
    killFence: (call) => {
      fences.kill(call, { code: 1, output: 'the fence agent was killed', timedOut: false });
    },
  };
}

function operationCalls(
  tools: Recording & Pick<RunnersOptions, 'onOwnTimeout'> & { readonly stalls: StallWatch },
  operations: AgentCalls<OperationResult>,
  { life, started }: Pick<Context, 'started'> & { life: string },
  preflights: PreflightRunner,
): Pick<Runners, 'run' | 'kill'> {
  return {
    run: (call, op) => {
      preflights.giveWayTo(op);
      const located = locateAgent(tools, op.agent);
      const context: Context = {
        mark: `${life}-op-${call}`,
        started,
        onOwnTimeout: (timeoutMs) => tools.onOwnTimeout?.(call, timeoutMs),
      };
      const begin = (onEnd: (result: OperationResult) => void): AgentRun => {
        const release = preflights.firewall.listeners.giveWayTo(op);
        return startAttended(tools, op, context, (result) => {
          release();
          onEnd(tools.stalls.attend(op, result));
        });
      };
      operations.start(call, begin, tools.secrets.loadWith(located, op.resource, op.parameters));
    },
    kill: (call, isAlone) => {
      operations.kill(call, killedBeforeItBegan(), isAlone);
    },
  };
}

function openAgentReloads(tools: AgentRunnerTools, ask: AskAgents): AgentReloads {
  return new AgentReloads(
    (agent) => ask(agent, 'meta-data', (mark) => readAgentMetadata(tools, agent, mark)),
    (agent) => agentVersion(tools, agent),
  );
}

function openResourceWatches({ root, log, onProcessExit }: RunnersOptions): ResourceWatches {
  return new ResourceWatches({
    exits: new ProcessExits(log),
    search: new ScriptProcessSearch(root),
    onExit: (resource) => onProcessExit?.(resource),
  });
}

function openStallWatch(options: RunnersOptions, watches: ResourceWatches): StallWatch {
  return new StallWatch({
    processesOf: (resource) => watches.processesOf(resource),
    isUnchecked: (op) => options.isUnchecked?.(op) === true,
    onChange: (resource) => options.onMonitorDue?.(resource),
  });
}

function openChildOptions(
  root: string,
  privateRoot: string,
  { onSpawned }: AgentRunJournal,
): ChildOptions {
  const pipes = new OutputPipes(join(privateRoot, PIPES_DIRECTORY));
  return { directory: openCoresDirectory(root), pipes, onSpawned };
}

function killedBeforeItBegan(): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.error, 'error', 'the agent was killed');
}

async function startDirectly(
  tools: AgentRunnerTools,
  op: Operation,
  ask: AskAgents,
  started: Set<string>,
): Promise<OperationResult> {
  await tools.secrets.loadWith(locateAgent(tools, op.agent), op.resource, op.parameters);
  return ask(formatAgentName(op.agent), op.task, (mark) =>
    runAgentDirectly(op.timeoutMs, (onEnd) => startAgent(tools, op, { mark, started }, onEnd)),
  );
}
