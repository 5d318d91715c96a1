/** Queries this host's agents directly, whether or not its daemon is running. */
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BUILT_IN_FENCE_AGENTS, callId } from '@holdfast/base';
import { installedAgentModule, installedFolder } from '@holdfast/base/installation';
import type { FenceAgentRun } from '@holdfast/fencing';
import type { Methods } from '@holdfast/ipc';
import {
  createRunners,
  type FenceAgentRunnerExit,
  type Runners,
  type RunnersOptions,
} from '@holdfast/runners';

const LOAD_MS_MAX = 60_000;

/** Calls `use` with runners that can query and execute agents. */
export async function withLocalAgents<Answer>(
  root: string,
  use: (runners: Runners) => Promise<Answer>,
  more: Partial<Pick<RunnersOptions, 'plugins' | 'onFenceExit'>> = {},
): Promise<Answer> {
  // The runners create this directory only if they need it, and work without it on a full disk.
  const privateRoot = join(tmpdir(), `holdfast-crm-${randomUUID()}`);
  const runners = createRunners({
    root,
    privateRoot,
    ocfPaths: [
      join(root, 'usr/lib/ocf/resource.d'),
      '/usr/lib/ocf/resource.d',
      installedFolder('agents/ocf'),
    ],
    fencePaths: [join(root, 'usr/sbin'), '/usr/sbin', installedFolder('agents/sbin')],
    // external/sbd has no executable.
    plugins: [installedAgentModule('fence-sbd')],
    log: () => undefined,
    onExit: () => undefined,
    onFenceExit: () => undefined,
    ...more,
  });
  try {
    return await use(runners);
  } finally {
    await runners.close();
    rmSync(privateRoot, { recursive: true, force: true });
  }
}

/** Returns an agent's metadata. A built-in fence agent is known by its documented name only if its module is loaded. */
export function readLocalAgentMetadata(
  root: string,
  agent: string,
): ReturnType<Runners['queryMetadata']> {
  const [, name] = /^stonith:(fence-[a-z-]+)$/.exec(agent) ?? [];
  const plugins = (name === undefined ? [] : [installedAgentModule(name)]).filter((path) =>
    existsSync(path),
  );
  return withLocalAgents(
    root,
    ({ queryMetadata }) => queryMetadata(agent, LOAD_MS_MAX),
    plugins.length > 0 || !agent.startsWith('stonith:') ? { plugins } : {},
  );
}

/** Runs one action of a fence agent. */
export async function runLocalFenceAgent(
  root: string,
  run: FenceAgentRun,
): Promise<FenceAgentRunnerExit> {
  let onExit: (end: FenceAgentRunnerExit) => void = () => undefined;
  const start = (runners: Runners): Promise<FenceAgentRunnerExit> =>
    new Promise((resolve) => {
      onExit = resolve;
      runners.runFence(callId(1), run);
    });
  return withLocalAgents(root, start, {
    plugins: BUILT_IN_FENCE_AGENTS.includes(run.agent) ? [installedAgentModule(run.agent)] : [],
    onFenceExit: (_call, end) => {
      onExit(end);
    },
  });
}

/** Cache of agent lists, because every line of a script repeats the same query. */
const namesKnown = new Map<string, readonly string[]>();

export async function listLocalAgents(
  root: string,
  { class: standard = '', provider = '' }: Methods['agent.list']['params'],
): Promise<readonly string[]> {
  const key = [root, standard, provider].join('\n');
  const known =
    namesKnown.get(key) ??
    (await withLocalAgents(root, (runners) =>
      runners.listAgents(standard || undefined, provider || undefined),
    ));
  namesKnown.set(key, known);
  return known;
}
