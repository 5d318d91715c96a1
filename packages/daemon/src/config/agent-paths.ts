/** The search paths for agents: the host's directories, and those shipped with this installation. */
import { existsSync } from 'node:fs';
import { BUILT_IN_FENCE_AGENTS } from '@holdfast/base';
import { installedAgentModule, installedFolder } from '@holdfast/base/installation';
import type { DaemonPaths } from './paths.ts';

type AgentPlaces = {
  readonly ocf: string[];
  readonly fence: string[];
  /** Modules of agents that run as plugins. */
  readonly plugins: string[];
  /** Directory of the commands that agents call, such as `crm_attribute`. */
  readonly tools: string;
  /** Directory of the alert agents. */
  readonly alerts: string;
};

const PLUGINS = [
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
  ...BUILT_IN_FENCE_AGENTS,
];

export function agentPaths(paths: DaemonPaths): AgentPlaces {
  return {
    ocf: [...paths.ocf, installedFolder('agents/ocf')],
    fence: [...paths.fence, installedFolder('agents/sbin')],
    plugins: PLUGINS.map(installedAgentModule).filter((path) => existsSync(path)),
    alerts: installedFolder('agents/alerts'),
    tools: installedFolder('libexec'),
  };
}
