/** The cluster as plain data, for `--json` and for monitoring. */
import { type Cib, lastCibChange } from '@holdfast/cib';
import {
  resourceStatusAgent,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  everyTicket,
  type FailedOperation,
  resourceStatusTargetRole,
} from '@holdfast/status';
import { type ShellActiveNode, activeNodesOfParts } from './active-nodes.ts';

type NodeView = {
  readonly name: string;
  readonly isOnline: boolean;
  readonly isPending: boolean;
  /** Whether the node is absent or failed, and not confirmed off. */
  readonly isUnclean: boolean;
  readonly isStandby: boolean;
  readonly isMaintenance: boolean;
  readonly attributes: Readonly<Record<string, string>>;
};

type ResourceView = {
  readonly id: string;
  readonly kind: 'primitive' | 'group' | 'clone' | 'bundle';
  readonly agent: string;
  readonly isPromotable: boolean;
  readonly isDisabled: boolean;
  readonly isManaged: boolean;
  readonly isMaintenance: boolean;
  readonly isBlocked: boolean;
  readonly instances: readonly ShellActiveNode[];
  readonly members: readonly ResourceView[];
};

type FailureView = {
  readonly resource: string;
  readonly operation: string;
  readonly node: string;
  readonly rc: number;
  readonly callId: number;
  readonly reason: string;
  readonly opStatus: number;
  /** Wall-clock time in seconds. */
  readonly at: number;
  readonly execMs: number;
  readonly queueMs: number;
};

type TicketView = { readonly id: string; readonly isGranted: boolean; readonly isStandby: boolean };

type View = {
  readonly nodes: readonly NodeView[];
  readonly resources: readonly ResourceView[];
  readonly failures: readonly FailureView[];
  readonly lastChange: string;
  /** Absent if the cluster has no tickets. */
  readonly tickets?: readonly TicketView[];
};

export function statusForJson(cluster: Cluster): View {
  const isThere = ({ isRemoved, active }: ClusterResource): boolean =>
    !isRemoved || active.length > 0;
  const tickets = everyTicket(cluster).map(({ id, granted, standby }) => ({
    id,
    isGranted: granted,
    isStandby: standby,
  }));
  return {
    nodes: cluster.nodes.map(nodeView),
    resources: cluster.resources.filter(isThere).map((part) => resourceView([part])),
    failures: cluster.failures.map(failureView),
    lastChange: describeLastChange(cluster.cib),
    ...(tickets.length > 0 && { tickets }),
  };
}

/**
 * Returns `DATE by USER via CLIENT on NODE`, omitting the parts that the CIB lacks, or an empty string if no change
 * is recorded.
 */
export function describeLastChange(cib: Cib): string {
  const { time, user, client, origin } = lastCibChange(cib);
  if (time === '') return '';
  return [
    time,
    ...(user ? [`by ${user}`] : []),
    ...(client ? [`via ${client}`] : []),
    ...(origin ? [`on ${origin}`] : []),
  ].join(' ');
}

function nodeView(node: ClusterNode): NodeView {
  const { name, isOnline, isPending, isUnclean, isStandby, isMaintenance } = node;
  const attributes = Object.fromEntries(
    [...node.attributes].filter(([attribute]) => !attribute.startsWith('#')),
  );
  return { name, isOnline, isPending, isUnclean, isStandby, isMaintenance, attributes };
}

/** Returns the view of one configured resource. `parts` holds all its instances. */
function resourceView(parts: readonly ClusterResource[]): ResourceView {
  const [first] = parts;
  if (first === undefined) throw new Error('a resource has at least one part');
  const { xmlId: id, variant: kind, isPromotable, isManaged, isMaintenance } = first;
  const members = new Map<string, ClusterResource[]>();
  for (const child of parts.flatMap(({ children }) => children)) {
    members.set(child.xmlId, [...(members.get(child.xmlId) ?? []), child]);
  }
  return {
    id,
    kind,
    agent: resourceStatusAgent(first),
    isPromotable,
    isDisabled: resourceStatusTargetRole(first) === 'Stopped',
    isManaged,
    isMaintenance,
    isBlocked: parts.some(({ isBlocked }) => isBlocked),
    instances: activeNodesOfParts(parts),
    members: [...members.values()].map(resourceView),
  };
}

function failureView({ resource, node, entry }: FailedOperation): FailureView {
  const { operationKey, rc, callId, exitReason, opStatus, lastRcChange, execMs, queueMs } = entry;
  return {
    resource: resource.xmlId,
    operation: operationKey,
    node: node.name,
    rc,
    callId,
    reason: exitReason,
    opStatus,
    at: lastRcChange,
    execMs,
    queueMs,
  };
}
