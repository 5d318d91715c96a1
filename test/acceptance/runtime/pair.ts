/** Runs two real daemons on loopback with the recording agent and without fencing. */
import { withCluster } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import type { Client } from '@holdfast/ipc';
import { changeClusterCib } from './node.ts';
import { installRecordingAgent } from './recording-agent.ts';

export type RealPair = {
  readonly one: TestNode;
  readonly two: TestNode;
  /** Replaces all resources. */
  readonly configure: (resources: string) => Promise<void>;
};

export function withRealPair(
  act: (pair: RealPair) => Promise<void>,
  tokenMs = 1000,
): Promise<void> {
  return withCluster(async (cluster) => {
    for (const node of cluster.nodes) installRecordingAgent(node);
    await cluster.start({ tokenMs });
    const [one, two] = [cluster.node('haone'), cluster.node('hatwo')];
    await act({ one, two, configure: async (text) => configure(await one.client(), text) });
  });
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
