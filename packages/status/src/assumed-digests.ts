/** Lets a user who may not read digests predict the restarts that a change of parameters would cause. */
import type { CibStatus, HistoryEntry } from '@holdfast/cib';
import type { Cluster } from './model/cluster.ts';
import { primitivesOf } from './read/meta-attributes.ts';
import { operationDigestsFor } from './read/digests.ts';

/** Returns the status with each masked digest replaced by that of the parameters in the cluster's configuration. */
export function statusWithAssumedDigests(cluster: Cluster): CibStatus {
  const { status } = cluster.cib;
  const primitives = new Map(
    cluster.resources.flatMap(primitivesOf).flatMap((each) => [
      [each.xmlId, each],
      [each.id, each],
    ]),
  );
  const assume = (entry: HistoryEntry, id: string, nodeName: string): HistoryEntry => {
    const resource = primitives.get(id);
    const node = cluster.nodeByName.get(nodeName.toLowerCase());
    if (entry.areDigestsMasked !== true || !resource || !node) return entry;
    const opRestartDigest = entry.opForceRestart === undefined ? undefined : '';
    const digests = operationDigestsFor(cluster, resource, node, { ...entry, opRestartDigest });
    return {
      ...entry,
      areDigestsMasked: false,
      opDigest: digests.all,
      opRestartDigest: digests.restart,
    };
  };
  const nodes = status.nodes.map((node) => ({
    ...node,
    history: node.history.map((each) => ({
      ...each,
      ops: each.ops.map((entry) => assume(entry, each.resource, node.name)),
    })),
  }));
  return { ...status, nodes };
}
