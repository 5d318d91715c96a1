/** Selects the primitives that this node examines. */
import { type EpochMs, type NodeName, nodeName, PREFLIGHT_FAILED } from '@holdfast/base';
import type { Cib, HistoryEntry } from '@holdfast/cib';
import type { PreflightRecord } from '@holdfast/ipc';
import { preflightSettings } from '@holdfast/readiness';
import type { PreflightRequest } from '@holdfast/runners';
import {
  checkedServices,
  type Cluster,
  type ClusterResource,
  isDeclaredHarmless,
  metaList,
  needsFailover,
  primitivesOf,
  readClusterStatus,
} from '@holdfast/status';
import { type LocalNode, localOperation } from '../node/direct-operation.ts';

export type PreflightTarget = {
  readonly resource: string;
  readonly settings: string;
  /** If false, the agent is called only on request. */
  readonly isManaged: boolean;
  readonly history: readonly HistoryEntry[];
  /** Another node that runs the resource. Unset if the resource is unmanaged, and so may be started by hand. */
  readonly peer?: NodeName | undefined;
  /** Set if there are too many primitives for this one to be examined. */
  readonly isBeyondLimit?: boolean;
  /** Undefined while the agent must not be called, because the resource is stopped or not probed here. */
  readonly request: PreflightRequest | undefined;
};

export type FileTarget = { readonly resource: string; readonly fileRequest: PreflightRequest };

/** Limits the work and the size of the report, which every membership change carries. */
const TARGETS_MAX = 100;

export function preflightTargets(
  cib: Cib,
  self: LocalNode,
  now: EpochMs,
): readonly (PreflightTarget & FileTarget)[] {
  const cluster = readClusterStatus(cib, now);
  const histories = cib.status.nodes.find(({ name }) => name === self.name)?.history ?? [];
  const parts = cluster.resources
    .flatMap(primitivesOf)
    .filter(({ agent, isRemoved }) => agent?.class !== 'stonith' && !isRemoved);
  const active = new Set(
    parts.filter((part) => part.active.some(({ name }) => name === self.name)),
  );
  // A clone is represented by its instance on this node, if it has one.
  const chosen = [...new Map([...parts, ...active].map((part) => [part.xmlId, part])).values()]
    .sort((a, b) => Number(needsFailover(b)) - Number(needsFailover(a)))
    .flatMap((part) => {
      const { primitive } = part;
      if (primitive === undefined) return [];
      const op = localOperation(
        cluster,
        self,
        { part, primitive },
        { task: 'preflight', overrides: migrationParameters(cluster, part, self) },
      );
      const isActive = active.has(part);
      // With more than two nodes, the resources of the others are not all expected here at once.
      const isWanted = isActive || (needsFailover(part) && cluster.nodes.length <= 2);
      return { part, local: { op, isActive, isWanted, localFiles: metaList(part, 'local-files') } };
    });
  const resources = chosen.map(({ local }) => local);
  const peers = activePeers(parts, self);
  const checks = checkPrograms(cluster);
  return chosen.map(({ part, local }, index) => {
    const history = histories.find(({ resource }) => resource === local.op.resource)?.ops ?? [];
    const mayRun = history.length > 0 && needsFailover(part);
    const request = {
      ...local,
      resources,
      sharedFiles: metaList(part, 'shared-files'),
      check: checks.get(part.xmlId),
      acceptsBlockedPorts: isDeclaredHarmless(part, 'port-blocked'),
    };
    const isManaged = part.isManaged && cluster.nodeByName.get(self.name)?.isMaintenance !== true;
    return {
      resource: part.xmlId,
      settings: preflightSettings(cluster, part, self.name),
      history,
      isManaged,
      peer: isManaged ? peers.get(part.xmlId) : undefined,
      isBeyondLimit: mayRun && index >= TARGETS_MAX,
      request: mayRun && index < TARGETS_MAX ? request : undefined,
      fileRequest: { ...request, listsFiles: true },
    };
  });
}

export function omittedRecords(
  targets: readonly PreflightTarget[],
  node: string,
): readonly PreflightRecord[] {
  const problems = [
    { code: PREFLIGHT_FAILED, message: `only ${TARGETS_MAX} primitives are examined` },
  ];
  const empty = { node, fingerprint: '', problems, unknown: [], files: [], starts: [] };
  return targets
    .filter(({ isBeyondLimit }) => isBeyondLimit === true)
    .map(({ resource, settings }) => ({ ...empty, resource, settings }));
}

/** An agent's `preflight` action covers its own check. */
function checkPrograms(cluster: Cluster): ReadonlyMap<string, PreflightRequest['check']> {
  return new Map(
    checkedServices(cluster).flatMap(({ resource, target, isAgentsOwn }) =>
      target.kind === 'command' && !isAgentsOwn ? [[resource.xmlId, target] as const] : [],
    ),
  );
}

/** Returns another node on which each primitive runs. */
function activePeers(
  parts: readonly ClusterResource[],
  self: LocalNode,
): ReadonlyMap<string, NodeName> {
  return new Map(
    parts.flatMap(({ xmlId, active }) =>
      active
        .filter(({ name, isOnline, isUnclean }) => name !== self.name && isOnline && !isUnclean)
        .map(({ name }) => [xmlId, nodeName(name)] as const),
    ),
  );
}

/** Names a node to which the resource could migrate from here, so that the connection can be examined. */
function migrationParameters(
  { nodes }: Cluster,
  part: ClusterResource,
  self: LocalNode,
): Record<string, string> {
  if (!part.isMigratable) return {};
  const peer = [...part.active, ...nodes].find(
    ({ name, isOnline, isUnclean, isLeaving }) =>
      name !== self.name && isOnline && !isUnclean && !isLeaving,
  );
  return { CRM_meta_allow_migrate: 'true', ...(peer && { CRM_meta_migrate_target: peer.name }) };
}
