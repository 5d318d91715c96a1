/**
 * Adds safety conditions that Pacemaker does not apply before shutting down a node, because a shutdown cannot be
 * undone. The scheduled actions stay the same, but their ordering is stricter or the shutdown is postponed.
 */
import type { HistoryEntry } from '@holdfast/cib';
import type { ClusterNode } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { actionInputsOf, type ActionSequence } from './graph.ts';

/**
 * Makes a node's shutdown wait for all probes on that node.
 *
 * A clean shutdown counts as proof that no resource runs on the node, so every resource must be probed first. A probe
 * that finds an active resource fails, which postpones the shutdown.
 */
export function withSafeShutdown(work: SchedulerWork, sequence: ActionSequence): ActionSequence {
  const goodbyes = [...work.ownerless.values()].flat().filter(isGoodbye);
  if (goodbyes.length === 0) return sequence;
  const probes = sequence.actions.filter(isProbe);
  const inputs = [...sequence.inputs];
  for (const goodbye of goodbyes) {
    const looks = probes.filter(({ node }) => node === goodbye.node).map(({ id }) => id);
    inputs[goodbye.id] = [...new Set([...actionInputsOf(sequence, goodbye), ...looks])];
  }
  const actions = sequence.actions.filter(
    ({ task, node }) => task !== 'do_shutdown' || node === undefined || !isBusy(work, node),
  );
  return { actions, inputs };
}

function isGoodbye({ task, node, isGraphed }: ScheduledAction): boolean {
  return isGraphed && task === 'do_shutdown' && node !== undefined;
}

function isProbe({ task, intervalMs }: ScheduledAction): boolean {
  return task === 'monitor' && intervalMs === 0;
}

/**
 * Returns true if an operation is pending on the node. Operations interrupted by a daemon crash do not count: their
 * resource is stopped like any other active resource, or left alone if it is unmanaged.
 */
function isBusy({ cluster }: SchedulerWork, node: ClusterNode): boolean {
  const state = cluster.cib.status.nodes.find(
    ({ id, name }) => id === node.id || name === node.name,
  );
  return (state?.history ?? []).some(({ ops }) => ops.some(isUnderWay));
}

function isUnderWay({ opStatus, transitionKey }: HistoryEntry): boolean {
  const [, transition] = transitionKey.split(':');
  return opStatus === -1 && transition !== '-1';
}
