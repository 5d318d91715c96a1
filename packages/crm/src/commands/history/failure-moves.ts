/** Finds the resources that have moved because they failed on a node that stayed in the cluster. */
import { type Cluster, everyResourcePart, topAncestorOf } from '@holdfast/status';
import { type DaemonLogLine, logFieldsOf } from '../../host/daemon-log.ts';
import { type Operation, readOperation } from './timeline/resources.ts';

export type FailureMove = {
  /** The consecutive failures on the old node, oldest first. */
  readonly failures: readonly Operation[];
  readonly lastFailure: Operation;
  /** The start or promotion on the new node. */
  readonly arrival: Operation;
};

/** The recent failures of one resource on one node. */
type Trouble = Omit<FailureMove, 'arrival'> & { isRecovered: boolean; wasPromoted: boolean };

/** Failures that are further apart are not counted together. */
const SERIES_GAP_MS = 600_000;

/** Returns the moves in one node's log, oldest first. Every member logs the operations of all members. */
export function findFailureMoves(
  events: readonly DaemonLogLine[],
  cluster: Cluster,
): readonly FailureMove[] {
  const tasks = servingTasks(cluster);
  const troubles = new Map<string, Map<string, Trouble>>();
  return events.flatMap((line) => {
    // The log has a gap before a start of the daemon, and the loss of a node has its own explanation.
    if (line.event === 'start') troubles.clear();
    if (line.event === 'node-lost')
      for (const byNode of troubles.values()) byNode.delete(logFieldsOf(line).node ?? '');
    return readOperation(line).flatMap((operation) => {
      const task = tasks.get(operation.resource);
      if (task === undefined) return [];
      const byNode = troubles.get(operation.resource) ?? new Map<string, Trouble>();
      troubles.set(operation.resource, byNode);
      if (!operation.hasFailed) return applySuccess(byNode, operation, task) ?? [];
      byNode.set(operation.node, withFailure(byNode.get(operation.node), operation));
      return [];
    });
  });
}

/** Returns the operation that makes each resource serve. Fence devices and plain clones do not fail over. */
function servingTasks({ resources }: Cluster): ReadonlyMap<string, string> {
  return new Map(
    everyResourcePart(resources).flatMap((part): [string, string][] => {
      const { isPromotable, variant } = topAncestorOf(part);
      if (isPromotable) return [[part.xmlId, 'promote']];
      return variant === 'clone' || part.agent?.class === 'stonith' ? [] : [[part.xmlId, 'start']];
    }),
  );
}

function withFailure(before: Trouble | undefined, failure: Operation): Trouble {
  const isSeries = before !== undefined && failure.atMs - before.lastFailure.atMs <= SERIES_GAP_MS;
  return {
    failures: [...(isSeries ? before.failures : []), failure],
    lastFailure: failure,
    isRecovered: false,
    wasPromoted:
      ['promote', 'demote'].includes(failure.task) ||
      (isSeries && !before.isRecovered && before.wasPromoted),
  };
}

function applySuccess(
  byNode: Map<string, Trouble>,
  operation: Operation,
  servingTask: string,
): FailureMove | undefined {
  const { node, task, isRecurring } = operation;
  const own = byNode.get(node);
  if (own !== undefined) {
    own.wasPromoted ||= task === 'demote';
    // A failed primary may return as a standby before its peer is promoted.
    own.isRecovered ||= task === servingTask || (isRecurring && !own.wasPromoted);
  }
  if (task !== servingTask) return undefined;
  const left = [...byNode.values()].find(
    ({ isRecovered, wasPromoted }) => !isRecovered && (task === 'start' || wasPromoted),
  );
  if (left === undefined) return undefined;
  byNode.clear();
  return { failures: left.failures, lastFailure: left.lastFailure, arrival: operation };
}
