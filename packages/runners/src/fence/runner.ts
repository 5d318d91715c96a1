/** Runs fence agents, which are either plugins or executables that read all parameters from stdin. */
import { privateAgentParameters } from '@holdfast/cib';
import { milliseconds, redactSecrets, timerDelayMs } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { startFenceExecutable } from './executable.ts';
import { DONE, FAILED } from './exit-codes.ts';
import { agentFileCandidates } from '../metadata/files.ts';
import { whyAgentIsMissing } from '../ocf/missing-agent.ts';
import type { PluginEnd } from '../plugins/pending-operations.ts';
import {
  agentResultWithoutRun,
  agentNotInstalledResult,
  AGENT_RUNNER_EXIT_CODES,
} from '../results.ts';
import { inputsPerPlug, runInTurn } from './plug-lists.ts';
import { withDefaultSbdDisks } from './sbd.ts';
import { hideSecrets } from '../ocf/secrets.ts';
import {
  ENDED_AGENT_RUN,
  type AgentRun,
  type AgentRunnerTools,
  type FenceAgentRunnerExit,
} from '../types.ts';
import {
  fenceAgentAction,
  type FenceAgentRun,
  isRetryableFencingFailure,
  fenceDeviceTries,
} from '@holdfast/fencing';
import { parseAgentWarnings } from '../output/warnings.ts';

/**
 * If an agent has not started because its plugin is not ready, its timeout is extended by `WAIT_MS`, at most
 * `WAITS_MAX` times.
 */
const WAIT_MS = 1000;
const WAITS_MAX = 20;

/** Limits an operation that has no timeout, because an agent may wait indefinitely for a dead device. */
const UNLIMITED_MONITOR_MS = 60_000;

type FenceRequest = {
  /** The device whose secrets are passed to the agent. Absent for a metadata query. */
  readonly device?: string;
  readonly agent: string;
  readonly given: Readonly<Record<string, string>>;
  /** The timeout, or 0 if the caller kills the run when its own timeout expires. */
  readonly timeoutMs: number;
  readonly mark: string;
};

export function fenceAgentRequest(run: FenceAgentRun, mark: string): FenceRequest {
  const hasTarget = run.action !== 'list' && (run.plug !== '' || run.action !== 'monitor');
  const given = {
    ...run.parameters,
    action: run.action,
    ...(hasTarget && { nodename: run.target }),
  };
  return { device: run.device, agent: run.agent, given, timeoutMs: run.timeoutMs, mark };
}

/**
 * Runs a fence agent and calls `onEnd` exactly once. A run that times out is killed, and is reported only after it
 * has exited.
 */
export function runFenceAgent(
  tools: AgentRunnerTools,
  asked: FenceRequest,
  onEnd: (end: FenceAgentRunnerExit) => void,
): AgentRun {
  const { agent, timeoutMs, device = '' } = asked;
  const resolved = tools.secrets.resolve(device, asked.given);
  const request = { ...asked, given: withDefaultSbdDisks(tools, agent, resolved.parameters) };
  let timedOut = false;
  let timer: NodeJS.Timeout | undefined;
  const end = (code: number, output: string): void => {
    clearTimeout(timer);
    const privateNames = privateAgentParameters(tools.host.metadata(`stonith:${agent}`));
    onEnd({ code, output: hideSecrets(output, resolved, privateNames), timedOut });
  };
  if (resolved.fault !== undefined) {
    end(FAILED, resolved.fault);
    return ENDED_AGENT_RUN;
  }
  const running = start(tools, request, end);
  if (running === undefined) {
    end(FAILED, whyFenceAgentIsMissing(tools, agent));
    return ENDED_AGENT_RUN;
  }
  const endAfter = (ms: number, waitsMax: number): void => {
    timer = setTimeout(() => {
      if (running.isWaiting?.() === true && waitsMax > 0) {
        endAfter(WAIT_MS, waitsMax - 1);
        return;
      }
      timedOut = true;
      running.kill();
    }, timerDelayMs(ms));
  };
  if (timeoutMs > 0) endAfter(timeoutMs, WAITS_MAX);
  return running;
}

function start(
  tools: AgentRunnerTools,
  { device = '', agent, given, mark, timeoutMs }: FenceRequest,
  end: (code: number, output: string) => void,
): AgentRun | undefined {
  const plugin = `stonith:${agent}`;
  if (tools.host.has(plugin)) {
    const named = { ...given, ...(device !== '' && { pcmk_resource: device }) };
    return tools.host.perform({ kind: 'fence', plugin, given: named }, mark, (ended) => {
      end(...pluginEnd(ended));
    });
  }
  const path = locatedFenceAgent(tools, agent);
  if (path === undefined) return undefined;
  return runInTurn(
    inputsPerPlug({ id: device, agent, parameters: given }),
    timeoutMs,
    (input, onEnd) => startFenceExecutable(tools, { path, given: input, mark }, onEnd),
    end,
  );
}

function whyFenceAgentIsMissing(tools: AgentRunnerTools, agent: string): string {
  const what = `the fence agent ${agent}`;
  return whyAgentIsMissing(tools, { what, type: agent, folders: tools.fencePaths });
}

function locatedFenceAgent(
  { programs, fencePaths }: AgentRunnerTools,
  agent: string,
): string | undefined {
  return programs.lastPath(agentFileCandidates(fencePaths, agent));
}

function pluginEnd(ended: PluginEnd): [number, string] {
  switch (ended.kind) {
    case 'done':
      return [ended.answer.code, ended.answer.output];
    case 'killed':
      return [FAILED, 'the fence agent was killed'];
    case 'died':
      return [FAILED, ended.reason];
  }
}

/**
 * Runs an operation on a fence device as a resource (C1.10). The device counts as running on the node that monitors
 * it. This node tracks that state in `started`, because the device itself has no such concept.
 */
export function runFenceAgentAsResource(
  tools: AgentRunnerTools,
  op: Operation,
  context: { readonly mark: string; readonly started: Set<string> },
  onEnd: (result: OperationResult) => void,
): AgentRun {
  const { started, mark } = context;
  const isProbe = op.task === 'monitor' && op.intervalMs === 0;
  if (isProbe) {
    onEnd(
      agentResultWithoutRun(
        started.has(op.resource) ? AGENT_RUNNER_EXIT_CODES.ok : AGENT_RUNNER_EXIT_CODES.notRunning,
        'done',
        '',
      ),
    );
    return ENDED_AGENT_RUN;
  }
  switch (op.task) {
    case 'stop':
      started.delete(op.resource);
      onEnd(agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', ''));
      return ENDED_AGENT_RUN;
    case 'start':
    case 'monitor':
      return monitorDevice(tools, op, mark, (result) => {
        if (op.task === 'start' && result.rc === AGENT_RUNNER_EXIT_CODES.ok)
          started.add(op.resource);
        onEnd(result);
      });
    default:
      onEnd(
        agentResultWithoutRun(
          AGENT_RUNNER_EXIT_CODES.unimplemented,
          'done',
          `a fence device does not support the ${op.task} action`,
        ),
      );
      return ENDED_AGENT_RUN;
  }
}

function monitorDevice(
  tools: AgentRunnerTools,
  op: Operation,
  mark: string,
  onEnd: (result: OperationResult) => void,
): AgentRun {
  const agent = op.agent.type;
  if (!tools.host.has(`stonith:${agent}`) && locatedFenceAgent(tools, agent) === undefined) {
    onEnd(agentNotInstalledResult(whyFenceAgentIsMissing(tools, agent)));
    return ENDED_AGENT_RUN;
  }
  const begun = agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', '');
  const from = performance.now();
  const own = Object.entries(op.parameters).filter(([name]) => !isForOthers(name));
  const device = { id: op.resource, agent, parameters: op.parameters };
  const action = fenceAgentAction(device, 'monitor');
  const given = { ...Object.fromEntries(own), action };
  const timeoutMs = op.timeoutMs > 0 ? 0 : UNLIMITED_MONITOR_MS;
  const request = { device: op.resource, agent, given, timeoutMs, mark };
  const tries = fenceDeviceTries(device, 'monitor');
  return tryAgent(tools, request, tries, ({ code, output: said }) => {
    const output = redactSecrets(said, op.parameters);
    const execMs = milliseconds(Math.round(performance.now() - from));
    const warnings = parseAgentWarnings(output);
    const isWell = code === 0;
    const reason = isWell ? '' : (output.trim().split('\n').at(-1) ?? '');
    onEnd({
      ...begun,
      execMs,
      rc: isWell ? AGENT_RUNNER_EXIT_CODES.ok : AGENT_RUNNER_EXIT_CODES.error,
      reason,
      output,
      ...(warnings.length > 0 && { warnings }),
    });
  });
}

/** Runs an agent up to `tries` times, because a single lost response does not mean that the device is broken. */
function tryAgent(
  tools: AgentRunnerTools,
  request: FenceRequest,
  tries: number,
  onEnd: (end: FenceAgentRunnerExit) => void,
): AgentRun {
  let isKilled = false;
  let running = ENDED_AGENT_RUN;
  const begin = (left: number): void => {
    running = runFenceAgent(tools, request, (end) => {
      const isLast = left <= 1 || isKilled || !isRetryableFencingFailure(end.output);
      if (end.code === DONE || isLast) onEnd(end);
      else begin(left - 1);
    });
  };
  begin(tries);
  return {
    kill: () => {
      isKilled = true;
      running.kill();
    },
    isWaiting: () => running.isWaiting?.() === true,
  };
}

/** Returns true for parameters that are meant for the fencer or the cluster and are not passed to the agent. */
function isForOthers(name: string): boolean {
  return name.startsWith('pcmk_') || name.startsWith('CRM_meta_') || name === 'crm_feature_set';
}
