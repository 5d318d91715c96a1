/** Runs two real daemons with the fake fence agent, and `crm` against them. */
import { withCluster } from '@holdfast/harness/cluster.js';
import type { TestCluster } from '@holdfast/harness/cluster.js';
import type { Client } from '@holdfast/ipc';
import { FAKE_AGENTS } from './fake-agent.ts';

export type Pair = {
  readonly folder: string;
  readonly cluster: TestCluster;
  readonly clients: readonly [Client, Client];
  /** Runs `crm` on haone and returns all its output, followed by the exit code. */
  readonly crm: (words: string, input?: string) => Promise<string>;
};

/**
 * Starts both daemons with `agents` installed in addition to the fake ones, and calls `act` once both are members.
 * Always kills the daemons afterwards.
 */
export async function withPair(
  act: (pair: Pair) => Promise<void>,
  agents: Readonly<Record<string, string>> = {},
): Promise<void> {
  await withCluster(async (cluster) => {
    for (const [name, script] of Object.entries({ ...FAKE_AGENTS, ...agents }))
      cluster.install(`usr/sbin/${name}`, script);
    await cluster.start();
    const [one, two] = [cluster.node('haone'), cluster.node('hatwo')];
    await act({
      folder: cluster.directory,
      cluster,
      clients: [await one.client(), await two.client()],
      crm: async (words, input) => {
        const { code, out, err } = await one.crm(`--force ${words}`, input);
        return `${out}${err}\nexit code ${code ?? 'none'}`;
      },
    });
  });
}
