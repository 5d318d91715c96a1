/** Holdfast's own series. */
import { isServiceClass } from '@holdfast/base';
import { manualMoveKind } from '@holdfast/cib';
import { type CrmStatus, withFailedAttempts } from '@holdfast/crm-status';
import type { ClusterStatus, FailoverReadiness } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  operationOptionsOf,
  operationTimeoutMs,
  primitivesOf,
  shownStatusHistories,
} from '@holdfast/status';
import { counter, gauge, type Metric, type Sample } from './exposition.ts';

const REFUSALS = [
  'garbage',
  'unlisted',
  'reflected',
  'otherMode',
  'otherKey',
  'forged',
  'replayed',
];

export function readinessMetrics({
  nodes,
  causes,
  overrides,
}: FailoverReadiness): readonly Metric[] {
  const estimates = nodes.flatMap(({ node, estimate }): readonly Sample[] =>
    estimate === null
      ? []
      : [
          [{ node, phase: 'detect' }, estimate.detectMs / 1000],
          [{ node, phase: 'fence' }, estimate.fenceMs / 1000],
          [{ node, phase: 'start' }, estimate.startMs / 1000],
        ],
  );
  return [
    gauge(
      'holdfast_failover_ready',
      'Whether the cluster would recover if the node failed now.',
      nodes.map(({ node, isReady }) => [{ node }, isReady]),
    ),
    gauge(
      'holdfast_failover_obstacle',
      'The causes that would prevent a recovery.',
      causes.map(({ code, subject }) => [{ code, subject }, 1]),
    ),
    gauge('holdfast_failover_estimate_seconds', 'The expected duration of a recovery.', estimates),
    gauge(
      'holdfast_override',
      'The standby and maintenance settings in the configuration.',
      overrides.map(({ kind, scope, id }) => [{ kind, scope, id }, 1]),
    ),
  ];
}

export function fencingMetrics({
  fencing,
  fences,
}: Pick<CrmStatus, 'fencing' | 'fences'>): readonly Metric[] {
  const paths = withFailedAttempts(fencing, fences).paths.map((path) => ({
    ...path,
    labels: { target: path.target, from: path.executor, device: path.device },
  }));
  const latest = new Map(
    fences
      .filter(({ endedAtMs }) => endedAtMs !== null)
      .map((each) => [`${each.target} ${each.state}`, each]),
  );
  return [
    gauge(
      'holdfast_fence_path_ready',
      'Whether the last use of a fencing path succeeded; 0 if it is untested.',
      paths.map(({ labels, last }) => [labels, last?.isGood === true]),
    ),
    gauge(
      'holdfast_fence_last_proof_timestamp_seconds',
      'When a fencing path last worked; 0 if it never has.',
      paths.map(({ labels, goodAtMs }) => [labels, (goodAtMs ?? 0) / 1000]),
    ),
    gauge(
      'holdfast_fence_duration_seconds',
      'The duration of the last fencing operation.',
      [...latest.values()].map(({ target, state: result, startedAtMs, endedAtMs }) => [
        { target, result },
        ((endedAtMs ?? startedAtMs) - startedAtMs) / 1000,
      ]),
    ),
  ];
}

export function networkMetrics({ ring, counters }: ClusterStatus): readonly Metric[] {
  const links = ring.links.map((each) => ({
    ...each,
    labels: { peer: each.node, link: each.link },
  }));
  return [
    gauge(
      'holdfast_link_up',
      'Whether a link reaches a peer.',
      links.map(({ labels, state }) => [labels, state === 'up']),
    ),
    gauge(
      'holdfast_link_rtt_seconds',
      'The mean round-trip time of a link.',
      links.flatMap(({ labels, rttMs }): readonly Sample[] =>
        rttMs === null ? [] : [[labels, rttMs / 1000]],
      ),
    ),
    counter(
      'holdfast_link_downs_total',
      'How often a link has gone down.',
      links.map(({ labels, downs }) => [labels, downs]),
    ),
    counter(
      'holdfast_token_losses_total',
      'How often the token was lost.',
      counters['tokenLosses'] ?? 0,
    ),
    gauge(
      'holdfast_freeze_max_seconds',
      'The longest time for which the daemon was frozen.',
      (counters['frozenMsMax'] ?? 0) / 1000,
    ),
    counter(
      'holdfast_datagrams_refused_total',
      'Datagrams that were rejected.',
      REFUSALS.map((reason) => [
        { reason },
        counters[`sealing.${reason}`] ?? counters[reason] ?? 0,
      ]),
    ),
  ];
}

export function resourceMetrics({
  found,
  cluster,
  fencing,
}: Pick<CrmStatus, 'found' | 'cluster' | 'fencing'>): readonly Metric[] {
  const blocked = found.resources.flatMap(primitivesOf).filter(({ isBlocked }) => isBlocked);
  const moves = found.cib.configuration.constraints.filter(
    (each) =>
      each.kind === 'location' &&
      each.what.kind === 'resource' &&
      manualMoveKind(each.id, each.what.id) !== undefined,
  );
  const isFencingStuck = fencing.targets.some(
    ({ node, attempts }) =>
      attempts !== null && found.nodeByName.get(node.toLowerCase())?.isUnclean === true,
  );
  return [
    gauge(
      'holdfast_resource_blocked',
      'The resources that the cluster cannot recover by itself.',
      blocked.map(({ xmlId: resource, blockCause = 'other' }) => [
        { resource, reason: typeof blockCause === 'string' ? blockCause : blockCause.kind },
        1,
      ]),
    ),
    gauge(
      'holdfast_resource_warning',
      'The warnings that agents report.',
      (cluster.resourceWarnings ?? []).map(({ resource, node, code }) => [
        { resource, node, code },
        1,
      ]),
    ),
    gauge(
      'holdfast_operation_timeout_ratio',
      'The longest recorded run of an operation, divided by its timeout.',
      timeoutRatios(found),
    ),
    gauge(
      'holdfast_waiting_for_human',
      'Whether a blocked resource, failed fencing or an unseen node needs an administrator.',
      blocked.length > 0 || isFencingStuck || cluster.quorum.waitingFor.length > 0,
    ),
    gauge(
      'holdfast_config_warnings',
      'The number of warnings of the daemon.',
      cluster.warnings.length,
    ),
    gauge('holdfast_move_constraints', 'The number of manual moves and bans.', moves.length),
  ];
}

function timeoutRatios(found: Cluster): readonly Sample[] {
  return shownStatusHistories(found)
    .flatMap(({ histories }) => histories)
    .flatMap(({ resource, operations }) =>
      resource === undefined
        ? []
        : operations
            .filter(({ task }) => !mayUseUnitTimeout(found, resource, task))
            .map(({ task: action, intervalMs, execMs }): Sample => [
              { resource: resource.xmlId, action },
              execMs / operationTimeoutMs(found, resource, action, intervalMs),
            ]),
    );
}

/** The timeout of a systemd unit is known only on the node that ran the operation. */
function mayUseUnitTimeout(found: Cluster, resource: ClusterResource, task: string): boolean {
  if (!isServiceClass(resource.agent?.class) || !/^(start|stop)$/.test(task)) return false;
  return !operationOptionsOf(found, resource, task, 0).has('timeout');
}
