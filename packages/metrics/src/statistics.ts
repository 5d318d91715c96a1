/** The series from the daemon's statistics. */
import type { CrmStatus } from '@holdfast/crm-status';
import type { NodeStatistics } from '@holdfast/ipc';
import { primitivesOf } from '@holdfast/status';
import { counter, gauge, type Metric, type Sample } from './exposition.ts';

export function statisticsMetrics(
  { members, decisions, lastFailover, replicaLags }: NodeStatistics,
  { cluster, found }: Pick<CrmStatus, 'cluster' | 'found'>,
): readonly Metric[] {
  const { detectMs = null, fenceMs = null, startMs = null } = lastFailover ?? {};
  const phases = Object.entries({ detect: detectMs, fence: fenceMs, start: startMs });
  const promoted = found.resources.flatMap(primitivesOf).filter(({ role }) => role === 'Promoted');
  // The report of a demoted instance is outdated.
  const lags = replicaLags.filter(({ resource, source }) =>
    promoted.some(
      ({ xmlId, active }) => xmlId === resource && active.some((n) => n.name === source),
    ),
  );
  return [
    gauge(
      'ha_cluster_corosync_member_votes',
      'The votes of each member.',
      members.map(({ id, name, votes }) => [
        { node_id: id, node: name, local: id === cluster.nodeId },
        votes,
      ]),
    ),
    counter(
      'holdfast_decisions_total',
      'The decisions that this node has made as DC.',
      Object.entries(decisions).map(([cause, count]) => [{ cause }, count]),
    ),
    gauge(
      'holdfast_last_failover_seconds',
      'The duration of each finished phase of the last recovery from a lost node.',
      phases.flatMap(([phase, ms]): readonly Sample[] =>
        ms === null ? [] : [[{ phase }, ms / 1000]],
      ),
    ),
    gauge(
      'holdfast_replica_lag_bytes',
      'The data that a connected replica has not confirmed.',
      lags.map(({ resource, node, bytes }) => [{ resource, node }, bytes]),
    ),
  ];
}
