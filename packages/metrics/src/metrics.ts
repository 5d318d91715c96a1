/** Assembles the response to a scrape. */
import type { CrmStatus } from '@holdfast/crm-status';
import type {
  FailoverReadiness,
  Finding,
  NodeDevices,
  NodeStatistics,
  QuorumDeviceRecord,
  ServiceOverview,
} from '@holdfast/ipc';
import { corosyncMetrics } from './corosync.ts';
import { drbdMetrics, sbdMetrics } from './devices.ts';
import { formatExposition, gauge, type Metric } from './exposition.ts';
import { fencingMetrics, networkMetrics, readinessMetrics, resourceMetrics } from './holdfast.ts';
import { pacemakerMetrics } from './pacemaker.ts';
import { statisticsMetrics } from './statistics.ts';
import { type MetricTotals, totalMetrics } from './totals.ts';
import { findingMetric, serviceMetrics, verdictMetrics } from './verdict.ts';

type Status = Omit<CrmStatus, 'problems' | 'failover'> & {
  readonly arbitrator: QuorumDeviceRecord | null;
};

/** A part is undefined if the daemon did not provide it. */
export type MetricsInput = {
  readonly status: Status | undefined;
  readonly failover: FailoverReadiness | undefined;
  readonly findings: readonly Finding[];
  readonly overview?: ServiceOverview | undefined;
  readonly devices: NodeDevices | undefined;
  readonly statistics?: NodeStatistics | undefined;
  readonly tookMs: number;
  /** Set if the series are pushed, so that rules can tell when they are out of date. */
  readonly heartbeatMs?: number;
  /** Set if the reader has not authenticated, and therefore gets no node attributes. */
  readonly isAnonymous?: boolean;
};

export function formatMetrics(input: MetricsInput, totals: MetricTotals): string {
  const { status, failover, devices, statistics, tookMs } = input;
  const drbd = devices?.drbd ?? undefined;
  const collectors = Object.entries({ pacemaker: status, corosync: status, sbd: devices, drbd });
  return formatExposition([
    gauge('holdfast_up', 'Whether the daemon responds.', status !== undefined),
    findingMetric(input.findings),
    ...(input.overview === undefined ? [] : serviceMetrics(input.overview)),
    ...(status === undefined
      ? []
      : [...statusMetrics(status, totals, input), ...verdictMetrics(failover)]),
    ...(status && statistics ? statisticsMetrics(statistics, status) : []),
    ...(failover === undefined ? [] : readinessMetrics(failover)),
    ...(devices === undefined ? [] : sbdMetrics(devices)),
    ...heartbeatMetrics(input),
    ...drbdMetrics(drbd ?? []),
    gauge(
      'ha_cluster_scrape_success',
      'Whether a collector has succeeded.',
      collectors.map(([collector, part]) => [{ collector }, part !== undefined]),
    ),
    gauge(
      'ha_cluster_scrape_duration_seconds',
      'The time that the daemon needed to provide the data.',
      collectors.map(([collector]) => [{ collector }, tookMs / 1000]),
    ),
  ]);
}

function heartbeatMetrics({ heartbeatMs }: MetricsInput): readonly Metric[] {
  if (heartbeatMs === undefined) return [];
  return [
    gauge(
      'holdfast_heartbeat_interval_seconds',
      'The time between two pushes.',
      heartbeatMs / 1000,
    ),
  ];
}

function statusMetrics(
  status: Status,
  totals: MetricTotals,
  { isAnonymous = false }: MetricsInput,
): readonly Metric[] {
  const { cluster, found, arbitrator } = status;
  const build = { version: cluster.version, cluster: cluster.cluster, node: cluster.node };
  return [
    gauge('holdfast_build_info', 'The version and identity of the daemon.', [[build, 1]]),
    gauge(
      'holdfast_arbiter_connected',
      'Whether the arbitrator is connected.',
      arbitrator?.isConnected ?? [],
    ),
    ...pacemakerMetrics(found, !isAnonymous),
    ...corosyncMetrics(status),
    ...fencingMetrics(status),
    ...networkMetrics(cluster),
    ...resourceMetrics(status),
    ...totalMetrics(totals, status),
  ];
}
