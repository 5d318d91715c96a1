/** Checks whether agents are still installed, without running them or any other program. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentName, formatAgentName } from '@holdfast/base';
import { findFenceAgent } from '../fence/runner.ts';
import { findOcfAgent } from '../ocf/runner.ts';
import { findInitScript } from '../systemd/init-scripts.ts';
import { systemdUnitName } from '../systemd/runner.ts';
import type { AgentRunnerTools } from '../types.ts';

export type AgentPresenceTools = Pick<AgentRunnerTools, 'root' | 'ocfPaths' | 'fencePaths'> & {
  readonly host: Pick<AgentRunnerTools['host'], 'version' | 'isLoading' | 'refreshModules'>;
};

const UNIT_DIRECTORIES = ['etc', 'run', 'usr/local/lib', 'usr/lib', 'lib'].map(
  (prefix) => `${prefix}/systemd/system`,
);

/** Returns true if the agent is an executable OCF or fence agent, as opposed to a plugin. */
export function isAgentProgram(
  { ocfPaths, fencePaths }: Pick<AgentRunnerTools, 'ocfPaths' | 'fencePaths'>,
  { class: standard, provider, type }: AgentName,
): boolean {
  return standard === 'stonith'
    ? findFenceAgent(fencePaths, type) !== undefined
    : findOcfAgent(ocfPaths, provider, type).kind === 'found';
}

/**
 * Returns a function that tells whether an agent is missing. A systemd unit need not have a file in the usual
 * directories, because a generator may create it. A unit is therefore missing only if an earlier call found its file.
 */
export function missingAgentCheck(tools: AgentPresenceTools): (agent: AgentName) => boolean {
  const seenServices = new Set<string>();
  return (agent) => {
    const name = formatAgentName(agent);
    if (agent.class === 'ocf' || agent.class === 'stonith')
      return !isAgentProgram(tools, agent) && isPluginMissing(tools, name);
    if (!hasServiceFile(tools.root, agent)) return agent.class === 'lsb' || seenServices.has(name);
    seenServices.add(name);
    return false;
  };
}

function isPluginMissing({ host }: AgentPresenceTools, name: string): boolean {
  // Built-in plugins have an empty version, and cannot be removed.
  if (host.version(name) === '') return false;
  host.refreshModules(false);
  return !host.isLoading && host.version(name) === undefined;
}

function hasServiceFile(root: string, { class: standard, type }: AgentName): boolean {
  if (standard !== 'systemd' && findInitScript(root, type) !== undefined) return true;
  if (standard === 'lsb') return false;
  const unit = systemdUnitName(type);
  const files = [unit, unit.replace(/@.*\./, '@.')];
  return UNIT_DIRECTORIES.some((directory) =>
    files.some((file) => [root, '/'].some((top) => existsSync(join(top, directory, file)))),
  );
}
