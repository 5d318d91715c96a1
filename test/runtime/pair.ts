/** Runs two real daemons on loopback with the recording agent and without fencing. */
import type { ChildProcess } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  clientOf,
  conf,
  endDaemon,
  logOf,
  newPlace,
  type Place,
  removePlace,
  rootOf,
  startDaemon,
  writeConf,
} from '@holdfast/daemon/test/support/daemons.js';
import type { Client } from '@holdfast/ipc';
import { changeClusterCib, installRecordingAgent } from './node.ts';
import { type AgentCall, readAgentCalls } from './recording-agent.ts';

type ClusterStatus = Extract<Awaited<ReturnType<typeof statusOf>>, { ok: true }>['value'];

function statusOf(client: Client) {
  return client.call('cluster.status', {});
}

/** One of the two nodes. Its daemon can be terminated and restarted. */
export class PairNode {
  readonly name: string;
  readonly #place: Place;
  daemon: ChildProcess;
  #client: Client | undefined;

  constructor(place: Place, name: string) {
    this.#place = place;
    this.name = name;
    this.daemon = startDaemon(place, name);
  }

  async client(): Promise<Client> {
    this.#client ??= await clientOf(this.#place, this.name);
    return this.#client;
  }

  /** Sends the signal to the daemon and resolves to its exit code, or to null if a signal terminated it. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    this.#client?.close();
    this.#client = undefined;
    return endDaemon(this.daemon, signal);
  }

  restart(): void {
    this.daemon = startDaemon(this.#place, this.name);
  }

  async status(): Promise<ClusterStatus | undefined> {
    const answer = await statusOf(await this.client());
    return answer.ok ? answer.value : undefined;
  }

  log(): string {
    return logOf(this.#place, this.name);
  }

  /** Returns the calls that the recording agent has logged for a resource on this node. */
  calls(id: string): readonly AgentCall[] {
    return readAgentCalls(join(rootOf(this.#place, this.name), 'rec', `${id}.calls`));
  }
}

export type RealPair = {
  readonly one: PairNode;
  readonly two: PairNode;
  /** Replaces all resources. */
  readonly configure: (resources: string) => Promise<void>;
  readonly isWhole: () => Promise<boolean>;
};

export async function withRealPair(
  act: (pair: RealPair) => Promise<void>,
  tokenMs = 1000,
): Promise<void> {
  const place = newPlace();
  chmodSync(place.folder, 0o755);
  for (const name of ['haone', 'hatwo']) {
    writeConf(place, name, conf(place).replace('token: 1000', `token: ${tokenMs}`));
    installRecordingAgent(rootOf(place, name));
  }
  const [one, two] = [new PairNode(place, 'haone'), new PairNode(place, 'hatwo')];
  const isWhole = async (): Promise<boolean> => {
    const both = await Promise.all([one.status(), two.status()]);
    return both.every(
      (status) =>
        status?.ring.members.length === 2 && status.quorum.quorate && status.controller === 'idle',
    );
  };
  try {
    await eventually('both are members', isWhole);
    await act({
      one,
      two,
      isWhole,
      configure: async (text) => configure(await one.client(), text),
    });
  } finally {
    await Promise.all([one.end('SIGKILL'), two.end('SIGKILL')]);
    removePlace(place);
  }
}

const PROPERTIES =
  '<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>';

function configure(client: Client, resources: string): Promise<void> {
  return changeClusterCib(client, (cib) =>
    cib
      .replace(/<crm_config>.*<\/crm_config>|<crm_config\/>/s, PROPERTIES)
      .replace(
        /<resources>.*<\/resources>|<resources\/>/s,
        () => `<resources>${resources}</resources>`,
      ),
  );
}
