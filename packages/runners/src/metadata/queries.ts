/** Queries for the available agents and their metadata. */
import { type AgentName, formatAgentName } from '@holdfast/base';
import type { BrokenAgentModule } from '../plugins/discovery.ts';
import { listAgents } from './installed-agents.ts';
import { isAgentProgram, missingAgentCheck } from './missing-agents.ts';
import type { AgentRunJournal } from '../journal/operation-journal.ts';
import { readSecret } from '../ocf/secrets.ts';
import type { PluginHost } from '../plugins/host.ts';
import type { AgentRunnerTools } from '../types.ts';

/** How long a query waits for the plugins to load before it is answered without them. */
const KNOWN_MS_MAX = 5000;

export type AgentQueries = {
  /**
   * Returns the metadata of an agent such as `ocf:heartbeat:IPaddr2` or `stonith:fence_apc_snmp`, or undefined if
   * there is none.
   */
  readonly metadata: (agent: string) => Promise<string | undefined>;
  /** Returns the agent files that cannot be used. */
  readonly brokenAgents: () => Promise<readonly BrokenAgentModule[]>;
  readonly listAgents: (standard?: string, provider?: string) => Promise<readonly string[]>;
  /** Returns true if the agent is known not to be installed. Starts no program. */
  readonly isAgentMissing: (agent: AgentName) => boolean;
  /** Returns true if the file of a secret parameter is absent, empty or damaged. */
  readonly isSecretMissing: (resource: string, parameter: string) => boolean;
};

export type AskAgents = <Answer>(
  agent: string,
  task: string,
  question: (mark: string) => Promise<Answer>,
) => Promise<Answer>;

/**
 * Journals agent queries like other runs, so that a hung query is killed either by this daemon when it exits or by the
 * next daemon.
 */
export function recordedAgentQueries(journal: AgentRunJournal, life: string): AskAgents {
  let asked = 0;
  return (agent, task, question) => {
    asked += 1;
    const mark = `${life}-ask-${asked}`;
    journal.beginRun(mark, agent, task);
    return question(mark).finally(() => {
      journal.endRun(mark);
    });
  };
}

/** Returns the query functions. Each first checks whether an agent has been installed, changed or removed. */
export function agentQueries(
  tools: AgentRunnerTools,
  ask: AskAgents,
  metadata: AgentQueries['metadata'],
): AgentQueries {
  const { host } = tools;
  const refresh = (): Promise<void> => {
    host.refreshModules(true);
    return waitForPlugins(host);
  };
  return {
    isAgentMissing: missingAgentCheck(tools),
    isSecretMissing: (resource, parameter) =>
      'fault' in readSecret(tools.root, resource, parameter),
    metadata: (agent) => refresh().then(() => metadata(agent)),
    brokenAgents: () => refresh().then(() => host.broken),
    listAgents: async (standard, provider) => {
      await refresh();
      return ask(standard ?? '', 'list', (mark) => listAgents(tools, { standard, provider, mark }));
    },
  };
}

/**
 * Rescans the agent modules if necessary, and returns true if this agent may be new or changed. Third-party modules
 * can appear or change while the daemon is running. Built-in agents and executables need no rescan.
 */
export function refreshAgentModules(tools: AgentRunnerTools, agent: AgentName): boolean {
  if (agent.class !== 'ocf' && agent.class !== 'stonith') return false;
  const version = tools.host.version(formatAgentName(agent));
  if (version === '' || (version === undefined && isAgentProgram(tools, agent))) return false;
  tools.host.refreshModules(version === undefined);
  return true;
}

export function waitForPlugins(host: PluginHost): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, KNOWN_MS_MAX);
    host.whenKnown(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}
