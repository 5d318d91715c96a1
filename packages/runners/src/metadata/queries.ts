/** Queries for the available agents and their metadata. */
import {
  type AgentName,
  fail,
  formatAgentName,
  isServiceClass,
  ok,
  type Result,
  SECRET_IN_FILE,
} from '@holdfast/base';
import type { BrokenAgentModule } from '../plugins/discovery.ts';
import { findAgentProgram, listAgents, readAgentMetadata } from './installed-agents.ts';
import { missingAgentCheck } from './missing-agents.ts';
import type { AgentRunJournal } from '../journal/operation-journal.ts';
import { locateService } from '../systemd/init-scripts.ts';
import { isDoneWithin } from '../time-limit.ts';
import { type AgentRunnerTools, QUERY_TIMED_OUT } from '../types.ts';

/** How long a query waits for the plugins to load before it is answered without them. */
const KNOWN_MS_MAX = 5000;

export type AgentQueries = {
  /**
   * Returns the metadata of an agent such as `ocf:heartbeat:IPaddr2` or `stonith:fence_apc_snmp`, or undefined if
   * there is none.
   */
  readonly metadata: (agent: string) => Promise<string | undefined>;
  /**
   * Like `metadata`, but fails with a message if the answer took too long, in which case the agent may well exist.
   * `loadMs` limits the wait for plugins that are being loaded.
   */
  readonly queryMetadata: (
    agent: string,
    loadMs?: number,
  ) => Promise<Result<string | undefined, string>>;
  /** Returns the agent files that cannot be used. */
  readonly brokenAgents: () => Promise<readonly BrokenAgentModule[]>;
  readonly listAgents: (standard?: string, provider?: string) => Promise<readonly string[]>;
  /** Returns true if the agent is known not to be installed. Starts no program. */
  readonly isAgentMissing: (agent: AgentName) => Promise<boolean>;
  /** Returns true if the file of a secret parameter is absent, empty or damaged. */
  readonly isSecretMissing: (resource: string, parameter: string) => Promise<boolean>;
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
export function agentQueries(tools: AgentRunnerTools, ask: AskAgents): AgentQueries {
  const { host } = tools;
  const refresh = (): Promise<boolean> =>
    isDoneWithin(
      host.refresh(true).then(() => host.loaded()),
      KNOWN_MS_MAX,
    );
  const queryMetadata: AgentQueries['queryMetadata'] = async (agent, loadMs = KNOWN_MS_MAX) => {
    if (!(await isDoneWithin(locatePluginOrProgram(tools, agent), loadMs)) && !host.has(agent))
      return fail("this node's agents are still being loaded; try again in a moment");
    const xml = await ask(agent, 'meta-data', (mark) => readAgentMetadata(tools, agent, mark));
    return xml === QUERY_TIMED_OUT
      ? fail(
          `the query for the metadata of ${agent} timed out; check the agent and the load on this node, and try again`,
        )
      : ok(xml);
  };
  return {
    isAgentMissing: missingAgentCheck(tools),
    isSecretMissing: async (resource, parameter) =>
      (await tools.secrets.load(resource, { [parameter]: SECRET_IN_FILE })).fault !== undefined,
    queryMetadata,
    metadata: (agent) => queryMetadata(agent).then((xml) => (xml.ok ? xml.value : undefined)),
    brokenAgents: () => refresh().then(() => host.broken),
    listAgents: async (standard, provider) => {
      await refresh();
      return ask(standard ?? '', 'list', (mark) => listAgents(tools, { standard, provider, mark }));
    },
  };
}

/** Finds the plugin or the programs that a run needs. Returns undefined for a built-in agent, which needs no search. */
export function locateAgent(tools: AgentRunnerTools, agent: AgentName): Promise<void> | undefined {
  if (isServiceClass(agent.class)) return locateService(tools, agent);
  const name = formatAgentName(agent);
  return tools.host.version(name) === '' ? undefined : locatePluginOrProgram(tools, name);
}

async function locatePluginOrProgram(tools: AgentRunnerTools, name: string): Promise<void> {
  const { host } = tools;
  if (!/^(ocf|stonith):/.test(name)) return;
  if (host.has(name)) await host.locate(name, false);
  // If the plugin has just been removed, an executable may take its place.
  if (!host.has(name)) await host.locate(name, (await findAgentProgram(tools, name)) !== undefined);
}
