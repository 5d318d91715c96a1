/** The rows and the verdict that the status, the alerts and the dashboard share. */
import { bracketIpv6, ownValue, shellLine } from '@holdfast/base';
import { unexaminedFindings } from '@holdfast/findings';
import type { Finding, ServiceIncident, ServiceOverview, ServiceStatus } from '@holdfast/ipc';
import {
  addressParameters,
  type CheckedService,
  checkedServices,
  type Cluster,
  serviceResourceIds,
  topAncestorOf,
} from '@holdfast/status';
import { type ManualMove, manualMoves } from '../manual-moves.ts';
import { type CopyFacts, copyOf } from './copy.ts';
import { isJob, type ServiceState, serviceStates } from './state.ts';
import { serviceVerdict } from './verdict.ts';

export type OverviewFacts = CopyFacts & {
  readonly findings: readonly Finding[];
  readonly now: Date;
};

const TEST_NAMES = {
  'check-unknown': 'the service check',
  'monitor-unknown': 'the monitor',
  'resource-probing': 'the probe',
};

/** Only a daemon knows the incidents, and which services have yet to start for the first time. */
export function serviceOverview(
  facts: OverviewFacts,
  states = serviceStates(facts.found, facts.findings),
  incidents: readonly ServiceIncident[] = [],
): ServiceOverview {
  const checks = new Map(
    checkedServices(facts.found).map((each) => [topAncestorOf(each.resource), each]),
  );
  const moves = manualMoves(facts.found, facts.now).filter(({ isPassing }) => !isPassing);
  const services = states
    .map((each) => ({
      name: each.service.name,
      state: each.state,
      nodes: each.nodes,
      address: addressOf(facts.found, each, checks.get(each.service.main)),
      copy: copyOf(each, facts),
      resources: serviceResourceIds(each.service),
      ...movesOf(each, moves),
    }))
    .sort((a, b) => Number(b.state === 'down') - Number(a.state === 'down'));
  const notExamined = [...new Set(unexaminedFindings(facts.findings).map(testName))];
  const verdict = serviceVerdict(services, facts);
  return { services, incidents, verdict, ...(notExamined.length > 0 && { notExamined }) };
}

function movesOf(
  { service }: ServiceState,
  all: readonly ManualMove[],
): Pick<ServiceStatus, 'moves'> {
  const moves = all
    .filter(({ resource }) => serviceResourceIds(service).includes(resource))
    .map(({ resource, text }) => ({ text, fix: shellLine('crm', 'resource', 'clear', resource) }));
  return moves.length === 0 ? {} : { moves };
}

function testName({ code, subject, node }: Finding): string {
  const test = ownValue(TEST_NAMES, code) ?? 'the preflight test';
  return `${test} of ${subject}${node === null ? '' : ` on ${node}`}`;
}

function addressOf(
  found: Cluster,
  { service }: ServiceState,
  check: CheckedService | undefined,
): string | null {
  if (isJob(service)) return null;
  const { client } = check ?? {};
  if (client?.kind === 'url') {
    const { hostname, port, protocol } = client.url;
    return `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
  }
  if (client !== undefined) return `${bracketIpv6(client.host)}:${client.port}`;
  return service.address === undefined ? null : addressParameters(found, service.address).ip;
}
