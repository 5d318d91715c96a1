/** Lists the agents on this node and reads their metadata. */
import { join } from 'node:path';
import { type AgentName, formatAgentName, isServiceClass } from '@holdfast/base';
import { type ClusterUser, readClusterUser } from '../process/cluster-user.ts';
import { ocfScriptBaseEnvironment } from '../ocf/environment.ts';
import { runFenceAgent } from '../fence/runner.ts';
import { startLaunchedAgent } from '../process/launched-child.ts';
import { locatedOcfAgent } from '../ocf/runner.ts';
import { listServices, serviceMetadata } from '../systemd/metadata.ts';
import { agentFileCandidates, listExecutables, listVisibleNames } from './files.ts';
import { type AgentQueryOutput, type AgentRunnerTools, QUERY_TIMED_OUT } from '../types.ts';

/** Timeout for an agent's metadata action (C1.9.1). */
const METADATA_MS = 20_000;

export type AgentQuery = {
  readonly standard: string | undefined;
  readonly provider: string | undefined;
  /** The mark for any processes started by the query. */
  readonly mark: string;
};

/**
 * Returns the sorted full names of the agents of a class and provider, or of all classes if none is given. System
 * services are listed only if their class is given, because there are so many of them.
 */
export async function listAgents(
  tools: AgentRunnerTools,
  { standard, provider, mark }: AgentQuery,
): Promise<readonly string[]> {
  if (isServiceClass(standard))
    return provider === undefined ? listServices(tools, standard, mark) : [];
  const names = new Set(tools.host.keys());
  for (const directory of tools.ocfPaths) {
    for (const each of await listVisibleNames(directory)) {
      for (const type of await listExecutables(join(directory, each)))
        names.add(`ocf:${each}:${type}`);
    }
  }
  for (const directory of tools.fencePaths) {
    for (const type of await listExecutables(directory, 'fence_')) names.add(`stonith:${type}`);
  }
  const prefix = `${standard ?? ''}${standard === undefined ? '' : ':'}`;
  const wanted = [...names].filter((name) => name.startsWith(prefix));
  const ofProvider = wanted.filter(
    (name) => provider === undefined || name.split(':').at(-2) === provider,
  );
  return ofProvider.sort();
}

/** Returns an agent's metadata XML, or undefined if the agent does not exist or provides none. */
export async function readAgentMetadata(
  tools: AgentRunnerTools,
  agent: string,
  mark: string,
): Promise<AgentQueryOutput> {
  const own = tools.host.metadata(agent);
  if (own !== undefined) return own;
  const [standard = '', second = ''] = agent.split(':');
  if (isServiceClass(standard))
    return serviceMetadata(tools, standard, agent.slice(standard.length + 1), mark);
  const path = await findAgentProgram(tools, agent);
  if (path === undefined) return undefined;
  return standard === 'ocf' ? ocfMetadata(tools, path, mark) : fenceMetadata(tools, second, mark);
}

/** Returns the path of an executable OCF or fence agent. */
export function findAgentProgram(
  {
    programs,
    ocfPaths,
    fencePaths,
  }: Pick<AgentRunnerTools, 'programs' | 'ocfPaths' | 'fencePaths'>,
  agent: string,
): Promise<string | undefined> {
  const [standard, ...names] = agent.split(':');
  const [provider = '', ...type] = names;
  if (standard === 'ocf')
    return programs.search(agentFileCandidates(ocfPaths, provider, type.join(':')));
  return programs.search(
    standard === 'stonith' ? agentFileCandidates(fencePaths, names.join(':')) : [],
  );
}

/**
 * Reads OCF metadata as an unprivileged user if possible (C1.9.1), because the caller often has not yet decided
 * whether to use the agent.
 */
async function ocfMetadata(
  tools: AgentRunnerTools,
  path: string,
  mark: string,
): Promise<AgentQueryOutput> {
  const user = await readClusterUser();
  const own = user === undefined ? undefined : await askOcfAgent(tools, path, mark, user);
  return typeof own === 'string' ? own : askOcfAgent(tools, path, mark, undefined);
}

function askOcfAgent(
  tools: AgentRunnerTools,
  path: string,
  mark: string,
  user: ClusterUser | undefined,
): Promise<AgentQueryOutput> {
  const env = ocfScriptBaseEnvironment(tools);
  const options = tools.childOptions;
  return new Promise((resolve) => {
    const command = { path, args: ['meta-data'], env, options, mark, user };
    const child = startLaunchedAgent(tools.launcher, command, ({ how, stdout }) => {
      clearTimeout(timer);
      if (isLate) resolve(QUERY_TIMED_OUT);
      else resolve(how.kind === 'exited' && how.code === 0 && stdout !== '' ? stdout : undefined);
    });
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      child.kill();
    }, METADATA_MS);
  });
}

/** Returns a string that changes whenever the agent changes, in which case its metadata may also have changed. */
export function agentVersion(tools: AgentRunnerTools, agent: AgentName): string {
  const found = locatedOcfAgent(tools, agent);
  return (
    tools.host.version(formatAgentName(agent)) ?? (found.kind === 'found' ? found.version : '')
  );
}

function fenceMetadata(
  tools: AgentRunnerTools,
  agent: string,
  mark: string,
): Promise<AgentQueryOutput> {
  const request = { agent, given: { action: 'metadata' }, timeoutMs: METADATA_MS, mark };
  return new Promise((resolve) => {
    runFenceAgent(tools, request, ({ code, output, timedOut }) => {
      if (timedOut) resolve(QUERY_TIMED_OUT);
      else resolve(code === 0 && output !== '' ? output : undefined);
    });
  });
}
