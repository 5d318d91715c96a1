/** The findings about service checks that fail, are missing, or have not been rehearsed. */
import { bracketIpv6, isServiceClass, isTimerAgent } from '@holdfast/base';
import { lengthText } from '@holdfast/base/length-text';
import type { Finding } from '@holdfast/ipc';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import {
  addressParameters,
  type CheckedService,
  checkedServices,
  checkFailures,
  checkTargetText,
  type Cluster,
  type ClusterResource,
  floatingAddresses,
  needsFailover,
  primitivesOf,
  programName,
  reachedNodes,
  resourceHolds,
  separationOf,
  serviceNameOf,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';
import { isMeantToBeUnreachable, separationFinding } from './client-links.ts';
import { failingStandby, passesFastCheck } from './fast-checks.ts';
import { newFinding } from '../finding.ts';
import { recipeUpdates } from '../outdated-recipes.ts';

export type ServiceCheckFacts = {
  readonly records: readonly ServiceCheckRecord[];
  /** The resources for which the last successful rehearsal has tried more than open ports. */
  readonly rehearsed: readonly string[];
};

export function serviceCheckFindings(
  found: Cluster,
  { records, rehearsed }: ServiceCheckFacts,
): readonly Finding[] {
  const services = checkedServices(found);
  const isRehearsed = (part: ClusterResource): boolean =>
    rehearsed.includes(part.xmlId) || rehearsed.includes(topAncestorOf(part).xmlId);
  const isReported = (part: ClusterResource): boolean =>
    records.some(({ resource }) => resource === part.xmlId);
  const running = services.filter(({ nodes }) => nodes.length > 0);
  return [
    ...running.flatMap(
      (service) => failureOf(found, service, records) ?? failingStandby(found, service) ?? [],
    ),
    ...running.flatMap((service) => unknownsOf(service, records)),
    ...running.flatMap((service) => noticesOf(service, records)),
    ...leftNodes(found),
    ...outdatedRecipes(found),
    ...running
      .filter(({ resource, isSubstitute }) => !isSubstitute || isReported(resource))
      .filter(
        ({ resource, isAgentsOwn }) =>
          !isAgentsOwn && wouldMove(resource) && !isRehearsed(resource),
      )
      .map(({ resource }) =>
        newFinding(
          'check-not-rehearsed',
          `the service check of ${serviceNameOf(found, resource)} has not passed a rehearsal`,
          { subject: resource.xmlId, fix: 'crm cluster rehearse' },
        ),
      ),
    ...uncheckedApplications(found, services).map(({ part, host }) => {
      const { xmlId: subject } = part;
      const details = {
        subject,
        fix: `crm resource meta ${subject} set service-check http://${host}:PORT/`,
      };
      return isRehearsed(part)
        ? newFinding(
            'check-only-rehearsed',
            `${serviceNameOf(found, part)} has no service check, so a hang would not be noticed`,
            details,
          )
        : newFinding(
            'no-service-check',
            `${serviceNameOf(found, part)} has no service check, so only a port can be tried`,
            details,
          );
    }),
  ];
}

function wouldMove(resource: ClusterResource): boolean {
  const { variant, isPromotable } = topAncestorOf(resource);
  return needsFailover(resource) && (variant !== 'clone' || isPromotable);
}

function failureOf(
  found: Cluster,
  service: CheckedService,
  all: readonly ServiceCheckRecord[],
): Finding | undefined {
  const { resource, nodes, isAgentsOwn } = service;
  const { xmlId: subject } = resource;
  const records = all.filter((each) => each.resource === subject);
  const failed = records.filter(({ failure }) => failure !== null && !isAgentsOwn);
  const reached = failed.length === 0 ? nodes : reachedNodes(found, resource, nodes);
  const isOn = (list: typeof nodes) => (record: ServiceCheckRecord) =>
    list.some(({ name }) => name === record.node);
  const standbys = nodes.filter((each) => !reached.includes(each));
  const healthy = reached.filter(({ name }) => !failed.some(({ node }) => node === name));
  const isServed =
    records.some((each) => each.isPassing && !isOn(standbys)(each)) ||
    passesFastCheck(service, healthy);
  const current = failed.find(isOn(reached)) ?? failed.find(isOn(nodes));
  const local = isServed ? current : (current ?? failed[0]);
  if (local !== undefined) {
    const { node, failure, startLimitMs } = local;
    const details = {
      subject,
      node,
      fix: `see crm resource log ${subject}`,
      sinceMs: checkFailingSinceMs(failed),
    };
    const [name, reason] = [programName(resource), `${checkTargetText(service)}: ${failure ?? ''}`];
    const text =
      startLimitMs === null
        ? `the service check of ${name} has failed on ${node}: ${reason}`
        : `${name} is starting on ${node}, and has ${lengthText(startLimitMs)} to pass its service check: ${reason}`;
    return newFinding(isServed ? 'instance-failing' : 'check-failed', text, details);
  }
  const client = records.find(({ clientFailure }) => clientFailure !== null);
  return client && clientFailureOf(found, service, client);
}

/** A failure that has followed the service to another node began on the first. */
export function checkFailingSinceMs(records: readonly ServiceCheckRecord[]): number | null {
  const times = records.flatMap(({ outage }) => outage?.sinceMs ?? []);
  return times.length === 0 ? null : Math.min(...times);
}

/** A node that does not reach the active node at all has learned nothing about the service. */
function clientFailureOf(
  found: Cluster,
  { resource, address }: CheckedService,
  { node, clientFailure }: ServiceCheckRecord,
): Finding | undefined {
  const { xmlId: subject } = resource;
  const client = found.nodes.find(({ name }) => name === node);
  const isTaken = resourceHolds(found).some(
    (hold) => hold.reason === 'address-conflict' && hold.resource.xmlId === address?.xmlId,
  );
  if (address !== undefined && isTaken) {
    const { ip } = addressParameters(found, address);
    return newFinding(
      'service-unreachable',
      `another host uses ${ip}, the address of ${serviceNameOf(found, resource)}, and clients reach that host instead`,
      {
        ...{ subject, node },
        fix: `remove ${ip} from that host; crm explain ${address.xmlId} names it`,
      },
    );
  }
  if (address !== undefined && client !== undefined && !isMeantToBeUnreachable(resource)) {
    const separation = separationOf(address, client);
    if (separation?.kind === 'has-gateway')
      return separationFinding(address, client, 'the gateway does not tell them apart');
    // The findings about links cover the other kinds.
    if (separation !== undefined) return undefined;
  }
  const text = `${node} cannot use ${serviceNameOf(found, resource)} over the client network, so other clients may not be able to either: ${clientFailure ?? ''}`;
  const fix = 'check the firewalls and the switch ports of both nodes';
  return newFinding('service-unreachable', text, { subject, node, fix });
}

/** A client usually has the same difficulty as the active node, and is then not mentioned. */
function unknownsOf(
  service: CheckedService,
  all: readonly ServiceCheckRecord[],
): readonly Finding[] {
  const { resource, nodes } = service;
  const { xmlId: subject } = resource;
  const records = all.filter((each) => each.resource === subject && each.unknown !== undefined);
  const active = records.filter(({ node }) => nodes.some(({ name }) => name === node));
  const shown = active.length > 0 || isMeantToBeUnreachable(resource) ? active : records;
  const fix = `if that is to last, choose another check: crm resource meta ${subject} set service-check CHECK`;
  return shown.map(({ node, unknown = '' }) =>
    newFinding(
      'check-unknown',
      `the service check of ${programName(resource)} has no result on ${node}: ${checkTargetText(service)}: ${unknown}`,
      { subject, node, fix },
    ),
  );
}

function noticesOf(
  { resource: { xmlId: subject } }: CheckedService,
  records: readonly ServiceCheckRecord[],
): readonly Finding[] {
  return records
    .filter(({ resource }) => resource === subject)
    .flatMap(({ node, notices }) =>
      notices.map(({ code, message }) =>
        code === 'check-refused'
          ? newFinding(code, `${subject} is running, but refuses its service check: ${message}`, {
              subject,
              node,
              fix: `if that is to last, check a page that is always open: crm resource meta ${subject} set service-check URL`,
            })
          : newFinding(code, `${subject}: ${message}`, {
              subject,
              node,
              fix: 'renew it on both nodes, and reload the service',
            }),
      ),
    );
}

/** Returns a finding for each node that a service has left because of its check. */
function leftNodes(found: Cluster): readonly Finding[] {
  return checkFailures(found)
    .filter(
      ({ resource, node, recovery }) =>
        recovery === 'move-address' || resource.active.some((each) => each !== node),
    )
    .map(({ resource, resource: { xmlId: subject }, node: { name: node } }) =>
      newFinding(
        'check-failed-there',
        `the service check of ${serviceNameOf(found, resource)} has failed on ${node}, so the service avoids that node`,
        {
          subject,
          node,
          fix: `after the repair: crm resource cleanup ${subject}; crm cluster rehearse`,
        },
      ),
    );
}

function outdatedRecipes(found: Cluster): readonly Finding[] {
  return [...new Set(recipeUpdates(found).map(({ service }) => service))].map((subject) =>
    newFinding('recipe-outdated', `${subject} has the recovery settings of an earlier release`, {
      subject,
      fix: `crm setup update ${subject}`,
    }),
  );
}

/** Returns the last program of each top-level resource that is tied to a floating address and has no check. */
function uncheckedApplications(
  found: Cluster,
  services: readonly CheckedService[],
): readonly { readonly part: ClusterResource; readonly host: string }[] {
  if (floatingAddresses(found.resources).length === 0) return [];
  const tiedTo = tiedResources(found);
  const checked = new Set(services.map(({ resource }) => topAncestorOf(resource)));
  return found.resources.flatMap((top) => {
    const part = checked.has(top) ? undefined : primitivesOf(top).findLast(isUntestedProgram);
    const [address] = part === undefined ? [] : floatingAddresses(tiedTo(top));
    if (part === undefined || address === undefined) return [];
    const { ip } = addressParameters(found, address);
    return { part, host: bracketIpv6(ip) };
  });
}

/** By default, the monitors of these agents show only that a process exists. */
function isUntestedProgram(part: ClusterResource): boolean {
  const { agent, active } = part;
  if (agent === undefined || active.length === 0 || !needsFailover(part)) return false;
  if (isTimerAgent(agent)) return false;
  return isServiceClass(agent.class) || ['service', 'anything', 'nginx'].includes(agent.type);
}
