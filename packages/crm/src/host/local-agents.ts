/** Queries this host's agents directly, for use when no daemon is available. */
import { join } from 'node:path';
import { installedAgentModule, installedFolder } from '@holdfast/base/installation';
import type { Methods } from '@holdfast/ipc';
import { createRunners, type Runners } from '@holdfast/runners';

/** Calls `use` with runners that can query and execute agents. */
export async function withLocalAgents<Answer>(
  root: string,
  use: (runners: Runners) => Promise<Answer>,
): Promise<Answer> {
  const runners = createRunners({
    root,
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
  });
  try {
    return await use(runners);
  } finally {
    await runners.close();
  }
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
