/** Explains a failover in which no node was lost. */
import { shellLine } from '@holdfast/base';
import { clockText } from '@holdfast/crm-status';
import {
  type ClusterFacts,
  type FullAnswer,
  secondsText,
  timeText,
  wayOut,
} from '@holdfast/crm-status/explain';
import { clusterServices, serviceResourceIds } from '@holdfast/status';
import type { FailureMove } from '../history/failure-moves.ts';

export function explainFailureMove(
  { found, now }: ClusterFacts,
  { failures, lastFailure, arrival }: FailureMove,
): FullAnswer {
  const { resource, node: to, atMs } = arrival;
  const from = lastFailure.node;
  const service =
    clusterServices(found).find((each) => serviceResourceIds(each).includes(resource))?.name ??
    resource;
  const sinceMs = (failures[0] ?? lastFailure).atMs;
  const command = shellLine('crm', 'resource', 'log', resource, '--node', from);
  return {
    state: `${service} moved from ${from} to ${to} at ${timeText(atMs, now)}, ${secondsText(atMs - sinceMs)} after its first failure`,
    reason: `it failed ${failures.length === 1 ? 'once' : `${failures.length} times`} on ${from}`,
    notes: [`last failure: ${lastFailure.text}`],
    waysLabel: 'To find the cause',
    ways: [wayOut({ command })],
    sinceMs,
    record: [...failures, arrival].map((each) => `${clockText(each.atMs)}  ${each.text}`),
    facts: {
      failover: null,
      steps: [],
      move: { service, resource, from, to, atMs, failures: failures.length },
    },
  };
}
