/** Starts the agent of an operation or a fencing action according to its class, and records the run in the journal. */
import type { Operation, OperationResult } from '@holdfast/executor';
import { type FenceAgentRun, isSbdFenceDevice } from '@holdfast/fencing';
import type { AgentReloads } from './ocf/reloadable-parameters.ts';
import { fenceAgentRequest, runFenceAgent, runFenceAgentAsResource } from './fence/runner.ts';
import { runOcfScript } from './ocf/runner.ts';
import type { AgentRunJournal } from './journal/operation-journal.ts';
import type { OperationOutput } from './output/operation-output.ts';
import {
  AGENT_RUNNER_EXIT_CODES,
  agentNotInstalledResult,
  agentResultWithoutRun,
  withLastKnownRole,
} from './results.ts';
import { runSbdFenceAgent } from './fence/sbd.ts';
import { runService } from './systemd/init-scripts.ts';
import type { ServiceRequest } from './systemd/unit-run.ts';
import {
  ENDED_AGENT_RUN,
  type AgentRun,
  type AgentRunnerTools,
  type FenceAgentRunnerExit,
} from './types.ts';
import { beginOrFail, errorPlace } from './agent-calls.ts';

export type Recording = AgentRunnerTools & {
  readonly journal: AgentRunJournal;
  readonly reloads: AgentReloads;
  readonly output: OperationOutput;
};

export type Context = Pick<ServiceRequest, 'onOwnTimeout'> & {
  readonly mark: string;
  readonly started: Set<string>;
};

export function failedOperation(reason: string): OperationResult {
  return agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.error, 'error', reason);
}

export function failedFenceRun(output: string): FenceAgentRunnerExit {
  return { code: 1, output, timedOut: false };
}

/** Starts an operation. For an OCF agent, also determines which parameters can change while the resource is running. */
export function startAttended(
  tools: Recording,
  op: Operation,
  context: Context,
  onEnd: (result: OperationResult) => void,
): AgentRun {
  const isOcf = op.agent.class === 'ocf';
  const named = isOcf ? { ...op, task: tools.reloads.taskOf(op) } : op;
  return withCompletion(tools, op, onEnd, (onAgentEnd) =>
    startRecorded(tools, named, context, onAgentEnd),
  );
}

/** Masks and logs the output, and explains a failure, before the result is reported. */
function withCompletion(
  { reloads, output }: Recording,
  op: Operation,
  onEnd: (result: OperationResult) => void,
  begin: (onEnd: (result: OperationResult) => void) => AgentRun,
): AgentRun {
  const attend = op.agent.class === 'ocf' ? reloads.attend(op) : undefined;
  let isKilled = false;
  output.begin(op);
  const run = begin((raw) => {
    const wasKilled = isKilled;
    void Promise.resolve(attend?.(raw) ?? raw)
      .then((result) => output.complete(op, result, wasKilled))
      .catch((cause: unknown) => {
        // The exit code is still valid, but the texts have not been masked.
        const reason = `the agent's output could not be processed: ${errorPlace(cause)}`;
        return { ...raw, reason, output: '', lastOutput: undefined, warnings: [] };
      })
      .then(onEnd);
  });
  return {
    kill: (isAlone) => {
      isKilled = true;
      run.kill(isAlone);
    },
    isWaiting: () => run.isWaiting?.() === true,
  };
}

/**
 * Records the operation before starting it, and keeps the record until the operation finishes. If the record cannot be
 * written, the operation fails without being started.
 */
function startRecorded(
  tools: Recording,
  op: Operation,
  context: Context,
  onEnd: (result: OperationResult) => void,
): AgentRun {
  const { journal } = tools;
  const fault = journal.begin(context.mark, op);
  if (fault !== undefined) {
    onEnd(failedOperation(fault));
    return ENDED_AGENT_RUN;
  }
  return beginOrFail(startAgent.bind(undefined, tools, op, context), failedOperation, (result) => {
    journal.end(context.mark, op, result);
    onEnd(result);
  });
}

export function fenceRecorded(
  tools: Recording,
  run: FenceAgentRun,
  mark: string,
  onEnd: (end: FenceAgentRunnerExit) => void,
): AgentRun {
  const begin = (onAgentEnd: typeof onEnd): AgentRun => {
    tools.journal.beginRun(mark, run.agent, run.action);
    const start = (onExit: typeof onEnd): AgentRun =>
      runFenceAgent(tools, fenceAgentRequest(run, mark), onExit);
    return beginOrFail(start, failedFenceRun, (end) => {
      tools.journal.endRun(mark);
      onAgentEnd(end);
    });
  };
  return isSbdFenceDevice(run) ? runSbdFenceAgent(tools, run, begin, onEnd) : begin(onEnd);
}

/** Starts the agent, and updates the resource's watched processes when the agent has finished. */
export function startAgent(
  tools: AgentRunnerTools,
  op: Operation,
  context: Context,
  onEnd: (result: OperationResult) => void,
): AgentRun {
  if (op.agent.class === 'stonith') return runFenceAgentAsResource(tools, op, context, onEnd);
  tools.watches.begin(context.mark, op);
  const begin = startResourceAgent.bind(undefined, tools, op, context);
  return beginOrFail(begin, failedOperation, (raw) => {
    // A process that has exited is evidence of a failure, even if the monitor cannot confirm it.
    const isUnknown = raw.isUnknown === true && !tools.watches.hasExit(op.resource);
    const result = isUnknown ? withLastKnownRole(op, raw) : raw;
    tools.watches.end(context.mark, result);
    onEnd(result);
  });
}

function startResourceAgent(
  tools: AgentRunnerTools,
  op: Operation,
  context: Context,
  onEnd: (result: OperationResult) => void,
): AgentRun {
  const { mark, onOwnTimeout } = context;
  switch (op.agent.class) {
    case 'ocf':
      return runOcfScript(tools, op, mark, onEnd);
    case 'systemd':
    case 'lsb':
    case 'service':
      return runService({ tools, op, mark, onOwnTimeout, onEnd });
    default:
      onEnd(agentNotInstalledResult(`agents of class ${op.agent.class} are not supported`));
      return ENDED_AGENT_RUN;
  }
}
