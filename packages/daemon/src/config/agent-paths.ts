/** The search paths for agents: the host's directories, and those shipped with this installation. */
import { existsSync } from 'node:fs';
import { BUILT_IN_FENCE_AGENTS } from '@holdfast/base';
import { installedAgentModule, installedFolder } from '@holdfast/base/installation';
import type { DaemonPaths } from './paths.ts';

type AgentPlaces = {
  readonly ocf: string[];
  readonly fence: string[];
  /** Modules of agents that run as plugins. */
  readonly fencePlugins: string[];
  readonly resourcePlugins: string[];
  /** Directory of the commands that agents call, such as `crm_attribute`. */
  readonly tools: string;
  /** Directory of the alert agents. */
  readonly alerts: string;
};

const RESOURCE_PLUGINS = [
  'dummy',
  'service',
  'compose',
  'filesystem',
  'address',
  'postgres',
  'kine',
  'kubernetes',
  'vm',
  'volume',
];

function installedModules(agents: readonly string[]): string[] {
  return agents.map(installedAgentModule).filter((path) => existsSync(path));
}

export function agentPaths(paths: DaemonPaths): AgentPlaces {
  return {
    ocf: [...paths.ocf, installedFolder('agents/ocf')],
    fence: [...paths.fence, installedFolder('agents/sbin')],
    fencePlugins: installedModules(BUILT_IN_FENCE_AGENTS),
    resourcePlugins: installedModules(RESOURCE_PLUGINS),
    alerts: installedFolder('agents/alerts'),
    tools: installedFolder('libexec'),
  };
}
