/** Says in a few words whether another node could take a service over. */
import { effectiveImpact } from '@holdfast/findings';
import type { FailoverReadiness, Finding, NodeStatistics, ServiceStatus } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  isHotStandby,
  isInstanceRunning,
  primitivesOf,
} from '@holdfast/status';
import type { ServiceState } from './state.ts';

export type CopyFacts = {
  readonly found: Cluster;
  readonly failover?: FailoverReadiness | undefined;
  readonly replicaLags?: NodeStatistics['replicaLags'];
};

const UNSYNCED_WARNINGS = /^(copies-differ|disk-lost|no-standby|not-replicating|not-up-to-date)$/;

export function copyOf(state: ServiceState, facts: CopyFacts): ServiceStatus['copy'] {
  const others = facts.found.nodes.filter(({ name }) => !state.nodes.includes(name));
  if (others.length === 0 || state.nodes.length === 0) return null;
  const replicas = state.service.resources
    .filter(({ isPromotable }) => isPromotable)
    .flatMap(primitivesOf);
  const problem =
    nodeProblem(others) ??
    replicaProblem(replicas, state.findings) ??
    instanceProblem(state, others) ??
    startProblem(state);
  const nodes = others.map(({ name }) => name);
  if (problem !== undefined) return { nodes, isReady: false, text: problem };
  // Only Holdfast's own agents report a copy that is out of date.
  const isReported = replicas.some(({ agent }) => agent?.provider === 'holdfast');
  if (isReported) return { nodes, isReady: true, text: lagText(replicas, facts) };
  const ready = isHotStandby(state.service.main) ? 'hot standby' : 'ready';
  const isKnown = ['ready', 'not-ready'].includes(facts.failover?.state ?? '');
  return { nodes, isReady: isKnown, text: isKnown ? ready : 'unknown' };
}

function nodeProblem(nodes: readonly ClusterNode[]): string | undefined {
  const problems = nodes.map(({ isOnline, isUnclean, isStandby, isMaintenance }) => {
    if (!isOnline || isUnclean) return 'offline';
    if (isMaintenance) return 'in maintenance';
    return isStandby ? 'in standby' : undefined;
  });
  return problems.includes(undefined) ? undefined : problems[0];
}

function replicaProblem(
  replicas: readonly ClusterResource[],
  findings: readonly Finding[],
): string | undefined {
  if (replicas.length === 0) return undefined;
  const isRunning = replicas.some(
    ({ active, role, isFailed, pending }) =>
      active.length > 0 && role !== 'Promoted' && !isFailed && pending?.task !== 'start',
  );
  if (!isRunning) return 'no running copy';
  return findings.some(({ agentCode = '' }) => UNSYNCED_WARNINGS.test(agentCode))
    ? 'NOT in sync'
    : undefined;
}

function instanceProblem(
  { service: { main }, findings }: ServiceState,
  others: readonly ClusterNode[],
): string | undefined {
  if (!isHotStandby(main)) return undefined;
  const running = others.filter((node) => isInstanceRunning(main, node));
  if (running.length === 0) return 'NOT running';
  const isFailing = ({ name }: ClusterNode): boolean =>
    findings.some(({ code, node }) => code === 'instance-failing' && node === name);
  return running.every(isFailing) ? 'check FAILS' : undefined;
}

function startProblem({ findings, nodes }: ServiceState): string | undefined {
  const causes = findings.filter((each) => effectiveImpact(each) === 'no-failover');
  if (causes.some(({ code }) => code === 'files-differ')) return 'files differ';
  if (causes.length > 0) return 'NOT ready';
  const hasFailed = findings.some(
    ({ code, node }) => code === 'check-failed-there' && !nodes.includes(node ?? ''),
  );
  return hasFailed ? 'failed there' : undefined;
}

function lagText(replicas: readonly ClusterResource[], { replicaLags = [] }: CopyFacts): string {
  const lags = replicaLags.filter(({ resource, source }) =>
    replicas.some(
      ({ xmlId, role, active }) =>
        xmlId === resource && role === 'Promoted' && active[0]?.name === source,
    ),
  );
  const kib = Math.ceil(Math.max(0, ...lags.map(({ bytes }) => bytes)) / 1024);
  if (kib === 0) return 'in sync';
  return kib < 1024 ? `${kib} KiB behind` : `${Math.ceil(kib / 1024)} MiB behind`;
}
