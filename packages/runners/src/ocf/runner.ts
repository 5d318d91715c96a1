/**
 * Runs OCF resource agents, which are either plugins or executables that receive all parameters in their environment.
 */
import {
  type AgentName,
  isCanceledMigration,
  milliseconds,
  note,
  OCF_OPERATION_STATUS,
} from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { cleanAgentWarnings, parseAgentWarnings } from '../output/warnings.ts';
import {
  agentParameters,
  ocfLogFileEnvironment,
  ocfOperationEnvironment,
  ocfScriptBaseEnvironment,
} from './environment.ts';
import { type LaunchedAgentCommand, startLaunchedAgent } from '../process/launched-child.ts';
import { agentFileCandidates } from '../metadata/files.ts';
import type { ProgramLocation } from '../metadata/program-locations.ts';
import { whyAgentIsMissing } from './missing-agent.ts';
import {
  agentResultWithoutRun,
  agentNotInstalledResult,
  ocfScriptExitCode,
  AGENT_RUNNER_EXIT_CODES,
  agentRunResult,
} from '../results.ts';
import { hideSecrets } from './secrets.ts';
import { ENDED_AGENT_RUN, type AgentRun, type AgentRunnerTools } from '../types.ts';

/** With `keepsOutput`, the output is not masked, and the caller must mask whatever it takes from there. */
export function runOcfScript(
  tools: AgentRunnerTools & { readonly keepsOutput?: boolean },
  asked: Operation,
  mark: string,
  onEnd: (result: OperationResult) => void,
): AgentRun {
  const resolved = tools.secrets.resolve(asked.resource, asked.parameters);
  const { parameters, fault } = resolved;
  if (fault !== undefined && asked.task !== 'stop') {
    onEnd(agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.badArgument, 'no-secrets', fault));
    return ENDED_AGENT_RUN;
  }
  const op = { ...asked, parameters };
  const onDone = (result: OperationResult): void => {
    const { reason, output, warnings: reported, ...rest } = result;
    const mask = (text: string): string => hideSecrets(text, resolved);
    const warnings = cleanAgentWarnings(reported, mask);
    onEnd({
      ...rest,
      reason: mask(reason),
      output: tools.keepsOutput === true ? output : mask(output),
      ...(warnings.length > 0 && { warnings }),
    });
  };
  const { provider, type } = op.agent;
  const plugin = `ocf:${provider}:${type}`;
  const secretNames = Object.keys(resolved.secrets);
  if (tools.host.has(plugin))
    return runPlugin(tools, plugin, op, { mark, secretNames, onEnd: onDone });
  const found = locatedOcfAgent(tools, op.agent);
  if (found.kind !== 'found') {
    const why = { what: plugin, type, folders: tools.ocfPaths };
    onEnd(
      found.kind === 'missing'
        ? agentNotInstalledResult(whyAgentIsMissing(tools, why))
        : unreachable(found),
    );
    return ENDED_AGENT_RUN;
  }
  return runExecutable(tools, found.path, op, { mark, onEnd: onDone });
}

type Run = { readonly mark: string; readonly onEnd: (result: OperationResult) => void };

function runExecutable(
  tools: AgentRunnerTools,
  path: string,
  op: Operation,
  { mark, onEnd }: Run,
): AgentRun {
  return startLaunchedAgent(tools.launcher, ocfScriptCommand(tools, path, op, mark), (ended) => {
    if (ended.isTruncated) {
      const text = `${op.task} of ${op.resource} printed too much output; the rest was discarded`;
      tools.log(note('warning', 'output-truncated', text));
    }
    const warnings = parseAgentWarnings(ended.stderr);
    onEnd({ ...agentRunResult(ended, (code) => exitCodeOf(op, code), path), warnings });
  });
}

function exitCodeOf({ agent, task }: Operation, rc: number): number {
  const opStatus = OCF_OPERATION_STATUS.done;
  return isCanceledMigration(agent, { task, rc, opStatus }) ? rc : ocfScriptExitCode(rc);
}

export function ocfScriptCommand(
  tools: AgentRunnerTools,
  path: string,
  op: Operation,
  mark: string,
): LaunchedAgentCommand {
  return {
    ...{ path, args: [op.task], options: tools.childOptions, mark },
    commonEnv: ocfScriptBaseEnvironment(tools),
    env: { ...ocfLogFileEnvironment(tools, op), ...ocfOperationEnvironment(op) },
  };
}

type Unreachable = Extract<ProgramLocation, { kind: 'unreachable' }>;

/**
 * Returns the result for an agent whose directory is inaccessible, in which case it is unknown whether the agent
 * exists (C1.2.3).
 */
function unreachable({ errno, reason }: Unreachable): OperationResult {
  const isForbidden = errno === 'EACCES' || errno === 'EPERM';
  const rc = isForbidden ? AGENT_RUNNER_EXIT_CODES.noPrivilege : AGENT_RUNNER_EXIT_CODES.error;
  return agentResultWithoutRun(rc, 'error', reason);
}

export function locatedOcfAgent(
  { programs, ocfPaths }: AgentRunnerTools,
  { provider, type }: AgentName,
): ProgramLocation {
  return programs.last(agentFileCandidates(ocfPaths, provider, type));
}

function runPlugin(
  { host, watches }: AgentRunnerTools,
  plugin: string,
  op: Operation,
  { mark, secretNames, onEnd }: Run & { readonly secretNames: readonly string[] },
): AgentRun {
  const begun = agentResultWithoutRun(AGENT_RUNNER_EXIT_CODES.ok, 'done', '');
  const from = performance.now();
  const { task, resource } = op;
  const parameters = agentParameters(op);
  return host.perform(
    { kind: 'resource', plugin, task, resource, parameters, secretNames },
    mark,
    (end) => {
      const timed = { ...begun, execMs: milliseconds(Math.round(performance.now() - from)) };
      switch (end.kind) {
        case 'done': {
          const { code, reason, output, warnings = [], watched = [] } = end.answer;
          watches.declare(mark, watched, 'plugin');
          onEnd({ ...timed, rc: exitCodeOf(op, code), reason, output, warnings });
          return;
        }
        case 'killed':
          onEnd({
            ...timed,
            rc: AGENT_RUNNER_EXIT_CODES.error,
            status: 'error',
            reason: 'the agent was killed',
            output: end.output ?? '',
          });
          return;
        case 'died':
          onEnd({
            ...timed,
            rc: AGENT_RUNNER_EXIT_CODES.error,
            status: 'error',
            reason: end.reason,
          });
          return;
      }
    },
  );
}
