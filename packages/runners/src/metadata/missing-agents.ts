/** Checks whether agents are still installed, without running them or any other program. */
import { join } from 'node:path';
import { type AgentName, formatAgentName, systemdUnitName } from '@holdfast/base';
import { statIfPresent } from './files.ts';
import { findAgentProgram } from './installed-agents.ts';
import { initScriptCandidates } from '../systemd/init-scripts.ts';
import type { AgentRunnerTools } from '../types.ts';

export type AgentPresenceTools = Pick<
  AgentRunnerTools,
  'root' | 'programs' | 'ocfPaths' | 'fencePaths'
> & {
  readonly host: Pick<AgentRunnerTools['host'], 'version' | 'isLoading' | 'refresh'>;
};

const UNIT_DIRECTORIES = ['etc', 'run', 'usr/local/lib', 'usr/lib', 'lib'].map(
  (prefix) => `${prefix}/systemd/system`,
);

/**
 * Returns a function that tells whether an agent is missing. A systemd unit need not have a file in the usual
 * directories, because a generator may create it. A unit is therefore missing only if an earlier call found its file.
 */
export function missingAgentCheck(
  tools: AgentPresenceTools,
): (agent: AgentName) => Promise<boolean> {
  const seenServices = new Set<string>();
  return async (agent) => {
    const name = formatAgentName(agent);
    if (agent.class === 'ocf' || agent.class === 'stonith') return isAgentFileMissing(tools, name);
    if (!(await hasServiceFile(tools, agent)))
      return agent.class === 'lsb' || seenServices.has(name);
    seenServices.add(name);
    return false;
  };
}

async function isAgentFileMissing(tools: AgentPresenceTools, name: string): Promise<boolean> {
  const { host } = tools;
  // Built-in plugins have an empty version, and cannot be removed.
  if (host.version(name) === '') return false;
  if ((await findAgentProgram(tools, name)) !== undefined) return false;
  await host.refresh(false);
  return !host.isLoading && host.version(name) === undefined;
}

async function hasServiceFile(
  { root, programs }: AgentPresenceTools,
  { class: standard, type }: AgentName,
): Promise<boolean> {
  if (
    standard !== 'systemd' &&
    (await programs.search(initScriptCandidates(root, type))) !== undefined
  )
    return true;
  if (standard === 'lsb') return false;
  const unit = systemdUnitName(type);
  const files = [unit, unit.replace(/@.*\./, '@.')];
  const paths = UNIT_DIRECTORIES.flatMap((directory) =>
    files.flatMap((file) => [root, '/'].map((top) => join(top, directory, file))),
  );
  for (const path of new Set(paths)) if ((await statIfPresent(path)) !== undefined) return true;
  return false;
}
