/** Lists the agents on this node and reads their metadata. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentName } from '@holdfast/base';
import { type ClusterUser, clusterUser } from '../process/cluster-user.ts';
import { ocfScriptBaseEnvironment } from '../ocf/environment.ts';
import { findFenceAgent, runFenceAgent } from '../fence/runner.ts';
import { startLaunchedAgent } from '../process/launched-child.ts';
import { findOcfAgent } from '../ocf/runner.ts';
import { isServiceClass, listServices, serviceMetadata } from '../systemd/metadata.ts';
import { isExecutable } from '../systemd/init-scripts.ts';
import type { AgentRunnerTools } from '../types.ts';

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
    for (const each of entries(directory, isDirectory)) {
      for (const type of entries(join(directory, each), isExecutable))
        names.add(`ocf:${each}:${type}`);
    }
  }
  for (const directory of tools.fencePaths) {
    for (const type of entries(directory, isExecutable)) {
      if (type.startsWith('fence_')) names.add(`stonith:${type}`);
    }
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
): Promise<string | undefined> {
  const own = tools.host.metadata(agent);
  if (own !== undefined) return own;
  const [standard = '', second = '', third = ''] = agent.split(':');
  if (standard === 'ocf') return ocfMetadata(tools, second, third, mark);
  if (standard === 'stonith') return fenceMetadata(tools, second, mark);
  if (isServiceClass(standard))
    return serviceMetadata(tools, standard, agent.slice(standard.length + 1), mark);
  return undefined;
}

/**
 * Reads OCF metadata as an unprivileged user if possible (C1.9.1), because the caller often has not yet decided
 * whether to use the agent.
 */
async function ocfMetadata(
  tools: AgentRunnerTools,
  provider: string,
  type: string,
  mark: string,
): Promise<string | undefined> {
  const found = findOcfAgent(tools.ocfPaths, provider, type);
  if (found.kind !== 'found') return undefined;
  const user = clusterUser();
  const own = user === undefined ? undefined : await askOcfAgent(tools, found.path, mark, user);
  return own ?? askOcfAgent(tools, found.path, mark, undefined);
}

function askOcfAgent(
  tools: AgentRunnerTools,
  path: string,
  mark: string,
  user: ClusterUser | undefined,
): Promise<string | undefined> {
  const env = ocfScriptBaseEnvironment(tools);
  const options = tools.childOptions;
  return new Promise((resolve) => {
    const command = { path, args: ['meta-data'], env, options, mark, user };
    const child = startLaunchedAgent(tools.launcher, command, ({ how, stdout }) => {
      clearTimeout(timer);
      resolve(how.kind === 'exited' && how.code === 0 && stdout !== '' ? stdout : undefined);
    });
    const timer = setTimeout(child.kill, METADATA_MS);
  });
}

/** Returns a string that changes whenever the agent changes, in which case its metadata may also have changed. */
export function agentVersion(tools: AgentRunnerTools, { provider, type }: AgentName): string {
  const plugin = tools.host.version(`ocf:${provider}:${type}`);
  if (plugin !== undefined) return plugin;
  const found = findOcfAgent(tools.ocfPaths, provider, type);
  const stat = found.kind === 'found' ? statSync(found.path, { throwIfNoEntry: false }) : undefined;
  return stat === undefined ? '' : `${stat.ino} ${stat.size} ${stat.mtimeMs}`;
}

function fenceMetadata(
  tools: AgentRunnerTools,
  agent: string,
  mark: string,
): Promise<string | undefined> {
  if (findFenceAgent(tools.fencePaths, agent) === undefined) return Promise.resolve(undefined);
  const request = { agent, given: { action: 'metadata' }, timeoutMs: METADATA_MS, mark };
  return new Promise((resolve) => {
    runFenceAgent(tools, request, ({ code, output }) => {
      resolve(code === 0 && output !== '' ? output : undefined);
    });
  });
}

function entries(directory: string, isWanted: (path: string) => boolean): readonly string[] {
  let names: string[];
  try {
    names = readdirSync(directory);
  } catch {
    return [];
  }
  return names.filter((name) => !name.startsWith('.') && isWanted(join(directory, name)));
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
