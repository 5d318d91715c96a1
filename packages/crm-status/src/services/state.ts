/** Derives the state of each service from the findings. */
import { isTimerAgent } from '@holdfast/base';
import { effectiveImpact, inconclusiveFindings } from '@holdfast/findings';
import type { Finding, ServiceStatus } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  type ClusterService,
  clusterServices,
  downServices,
  isHotStandby,
  isProgram,
  primitivesOf,
  reachedNodes,
  serviceResourceIds,
} from '@holdfast/status';

export type ServiceState = Pick<ServiceStatus, 'state' | 'nodes'> & {
  readonly service: ClusterService;
  /** The findings about its resources and its address, and a lack of quorum. */
  readonly findings: readonly Finding[];
};

export function serviceStates(
  found: Cluster,
  findings: readonly Finding[],
): readonly ServiceState[] {
  const byResource = new Map<string, Finding[]>();
  for (const finding of findings) {
    // A subject may name an instance, or a resource on a node.
    const id = finding.code === 'no-quorum' ? '' : finding.subject.replace(/(:\d+)?( on .*)?$/, '');
    if (id !== '' || finding.code === 'no-quorum')
      byResource.set(id, [...(byResource.get(id) ?? []), finding]);
  }
  const isSafeMode = findings.some(({ code }) => code === 'safe-mode');
  const unknown = isSafeMode
    ? downServices(found).filter(({ reason }) => reason === 'unknown')
    : [];
  return clusterServices(found).map((service) => {
    const address = isJob(service) ? '' : (service.address?.xmlId ?? '');
    const ids = new Set(['', ...serviceResourceIds(service), address]);
    const own = [...ids].flatMap((id) => byResource.get(id) ?? []);
    const borrower = own.find(({ code }) => code === 'address-borrowed')?.node ?? undefined;
    const nodes = borrower === undefined ? servingNodes(service) : [borrower];
    const state = stateOf(found, service, nodes, own);
    const isUnknown = state === 'stopped' && unknown.some(({ id }) => ids.has(id));
    return { service, nodes, findings: own, state: isUnknown ? 'unknown' : state };
  });
}

export function isJob({ main }: ClusterService): boolean {
  return providers(main).every(({ agent }) => isTimerAgent(agent));
}

/** Returns the programs or, if there is none, the address or the storage. */
function providers(main: ClusterResource): readonly ClusterResource[] {
  const parts = primitivesOf(main).filter(({ isRemoved }) => !isRemoved);
  return parts.some(isProgram) ? parts.filter(isProgram) : parts;
}

/** A hot standby runs on every node, but serves only on the one that has its address. */
function servingNodes({ main, address }: ClusterService): readonly string[] {
  const holders = isHotStandby(main) ? (address?.active ?? []) : [];
  if (holders.length > 0) return holders.map(({ name }) => name).sort();
  const nodes = providers(main)
    .filter(({ role }) => !main.isPromotable || role === 'Promoted')
    .flatMap(({ active }) => active.map(({ name }) => name));
  return [...new Set(nodes)].sort();
}

function stateOf(
  found: Cluster,
  service: ClusterService,
  nodes: readonly string[],
  findings: readonly Finding[],
): ServiceStatus['state'] {
  const down = findings.filter((each) => effectiveImpact(each) === 'down');
  const ids = serviceResourceIds(service);
  if (down.length === 0 && findings.some(({ code }) => code === 'resource-probing'))
    return 'unknown';
  // A service that is meant to be stopped has no finding of its own.
  if (nodes.length === 0 && !down.some(({ subject }) => ids.includes(subject))) return 'stopped';
  if (down.length > 0) return 'down';
  const parts = providers(service.main);
  const isUnwatched = parts.every(
    ({ isMaintenance, active }) => isMaintenance || active.every((node) => node.isMaintenance),
  );
  if (isUnwatched || findings.some(({ code }) => code === 'nodes-separated')) return 'unknown';
  if (isJob(service)) return 'scheduled';
  if (isPartlyStopped(service, parts, findings)) return 'stopped';
  const doubts = inconclusiveFindings(findings);
  if (doubts.length === 0) return 'serving';
  const reached = reachedNodes(
    found,
    service.main,
    found.nodes.filter(({ name }) => nodes.includes(name)),
  );
  return reached.every(({ name }) => doubts.some(({ node }) => node === name))
    ? 'unknown'
    : 'serving';
}

/** Clients need the address and every program. */
function isPartlyStopped(
  { main, resources, address }: ClusterService,
  parts: readonly ClusterResource[],
  findings: readonly Finding[],
): boolean {
  if (findings.some(({ code }) => code === 'address-borrowed')) return false;
  const needed = main.variant === 'group' ? parts.filter(({ agent }) => !isTimerAgent(agent)) : [];
  const own = resources.flatMap(primitivesOf).filter((part) => part === address);
  return [...needed, ...own].some(({ active }) => active.length === 0);
}
