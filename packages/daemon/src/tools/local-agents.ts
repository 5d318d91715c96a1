/** Queries and runs this host's agents for a tool that runs in the caller's process. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  callId,
  fail,
  formatAgentName,
  milliseconds,
  nodeName,
  ok,
  resourceId,
} from '@holdfast/base';
import type { RpcResourceRunEnd } from '@holdfast/ipc';
import type { AgentValidation, ToolRequests } from '@holdfast/pacemaker-tools';
import { createRunners, type Runners, type RunnersOptions } from '@holdfast/runners';
import { agentPaths } from '../config/agent-paths.ts';
import { pathsUnder } from '../config/paths.ts';

const LOAD_MS_MAX = 60_000;
const VALIDATE_MS = milliseconds(120_000);

/** Matches agents that are always executables. For these, the built-in plugins need not be loaded. */
const EXECUTABLE = /^(ocf:(heartbeat|pacemaker)\b|stonith:fence_|lsb|service|systemd)/;

/**
 * Calls `use` with runners whose journal and pipes are in a temporary directory. The caller may not be root, and a
 * daemon may be using the node's own directories.
 */
async function withHostAgents<Value>(
  agent: string,
  use: (runners: Runners) => Promise<Value>,
  onFenceExit: RunnersOptions['onFenceExit'] = () => undefined,
): Promise<Value> {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-tool-'));
  const remove = (): void => {
    rmSync(root, { recursive: true, force: true });
  };
  process.once('exit', remove);
  // Metadata is read as an unprivileged user.
  chmodSync(root, 0o711);
  const paths = pathsUnder(process.env['HOLDFAST_ROOT'] ?? '/', undefined);
  const places = agentPaths(paths);
  const plugins = EXECUTABLE.test(agent) ? [] : [...places.resourcePlugins, ...places.fencePlugins];
  const runners = createRunners({
    ...{ root, moduleRoot: paths.root, ocfPaths: places.ocf, fencePaths: places.fence },
    ...{ plugins, toolFolder: places.tools },
    ...{ log: () => undefined, onExit: () => undefined, onFenceExit },
  });
  try {
    return await use(runners);
  } finally {
    await runners.close();
  }
}

export async function listHostAgents({
  class: standard,
  provider,
}: ToolRequests['agent.list']['params']): Promise<ToolRequests['agent.list']['result']> {
  const prefix = `${standard ?? ''}:${provider ?? ''}`;
  const agents = await withHostAgents(prefix, ({ listAgents }) => listAgents(standard, provider));
  return ok({ agents });
}

export async function readHostAgentMetadata(
  agent: string,
): Promise<ToolRequests['agent.metadata']['result']> {
  const answer = await withHostAgents(agent, ({ queryMetadata }) =>
    queryMetadata(agent, LOAD_MS_MAX),
  );
  if (!answer.ok) return fail({ code: 'not-ready', message: answer.fault });
  const xml = answer.value;
  return xml === undefined
    ? fail({ code: 'unknown-agent', message: `this host has no agent ${agent}` })
    : ok({ xml });
}

export async function validateWithHostAgent({
  agent,
  parameters,
}: AgentValidation): Promise<RpcResourceRunEnd> {
  if (agent.class === 'stonith') return validateFenceDevice(agent.type, parameters);
  const { rc, reason, output } = await withHostAgents(formatAgentName(agent), ({ runDirectly }) =>
    runDirectly({
      ...{ resource: resourceId('test'), agent, task: 'validate-all', userData: '' },
      parameters: { ...parameters, CRM_meta_timeout: `${VALIDATE_MS}` },
      ...{ intervalMs: milliseconds(0), startDelayMs: milliseconds(0), timeoutMs: VALIDATE_MS },
    }),
  );
  return { rc, reason, output };
}

/** The cluster supplies the target and its plug when it fences, so validation uses a placeholder for both. */
const TARGET = nodeName('node1');

function validateFenceDevice(
  agent: string,
  given: AgentValidation['parameters'],
): Promise<RpcResourceRunEnd> {
  const own = Object.entries(given).filter(([name]) => !name.startsWith('pcmk_'));
  const argument = given['pcmk_host_argument'] ?? 'plug';
  const hasPlug = argument === 'none' || 'port' in given;
  const parameters = { ...(hasPlug ? {} : { [argument]: TARGET }), ...Object.fromEntries(own) };
  const run = { device: 'test', agent, action: 'validate-all', target: TARGET, plug: TARGET };
  let onEnd: (end: RpcResourceRunEnd) => void = () => undefined;
  const start = ({ runFence }: Runners): Promise<RpcResourceRunEnd> =>
    new Promise((resolve) => {
      onEnd = resolve;
      runFence(callId(1), { ...run, parameters, timeoutMs: VALIDATE_MS });
    });
  return withHostAgents(`stonith:${agent}`, start, (_call, { code, output }) => {
    onEnd({ rc: code, reason: '', output });
  });
}
