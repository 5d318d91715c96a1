/** The snapshot that serves all requests without a session, however many there are. */
import { fail, type Result } from '@holdfast/base';
import { type Client, type RpcFault, sessionClient } from '@holdfast/ipc';
import { type ClusterSnapshot, readSnapshot } from './snapshot.ts';
import { subscribe, type Subscription } from './subscription.ts';

export type SharedSnapshot = Subscription & {
  /**
   * Returns the latest snapshot, or the reason why the last refresh failed. While the daemon is frozen, the snapshot
   * ages, so check `readAt`. Its CIB contains no resource parameters.
   */
  latest(): Result<ClusterSnapshot, RpcFault>;
};

/** Keeps a snapshot current until `close` is called. The daemon allows this only if metrics are enabled. */
export function followCluster(daemon: Client): SharedSnapshot {
  const client = sessionClient(daemon, {});
  let latest: Result<ClusterSnapshot, RpcFault> = fail({
    code: 'not-ready',
    message: 'The daemon has not responded yet.',
  });
  const subscription = subscribe(daemon, async (revision) => {
    const previous = latest.ok ? latest.value : undefined;
    latest = revision.ok ? await readSnapshot(client, revision.value, previous) : revision;
  });
  return { ...subscription, latest: () => latest };
}
