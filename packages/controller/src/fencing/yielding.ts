/** Decides which members let their peer win a split (`docs/internals/decisions/0039-yielding.md`). */
import { epochMs, type NodeName } from '@holdfast/base';
import {
  type Cluster,
  describeUnableNode,
  isUnableToServe,
  readClusterStatus,
} from '@holdfast/status';
import { cibSnapshot } from '../dc/cib-snapshot.ts';
import type { ControllerState } from '../state.ts';

const SAFE_MODE = 'is in safe mode';

function clusterAt(state: ControllerState, atMs: number): Cluster {
  return readClusterStatus(cibSnapshot(state), epochMs(atMs));
}

/** Returns a clause such as "is in standby", or undefined if the member would not yield in a split now. */
export function whyMemberYields(
  state: ControllerState,
  name: NodeName,
  atMs: number,
): string | undefined {
  const { config, replica, safeMode } = state;
  if (config.names.size !== 2 || replica.nodes.get(name)?.inCluster !== true) return undefined;
  if (safeMode.members.has(name)) return SAFE_MODE;
  // Reading this configuration may be what has made the daemon crash.
  if (safeMode.own !== undefined) return undefined;
  const cluster = clusterAt(state, atMs);
  return isUnableToServe(cluster, name) ? describeUnableNode(cluster, name) : undefined;
}

/** Returns true if the member has entered or left standby, maintenance, a shutdown or safe mode since `reason` applied. */
export function isYieldReasonOutdated(
  state: ControllerState,
  name: NodeName,
  reason: string,
  atMs: number,
): boolean {
  const isSafe = state.safeMode.own !== undefined;
  return reason !== (isSafe ? SAFE_MODE : describeUnableNode(clusterAt(state, atMs), name));
}
