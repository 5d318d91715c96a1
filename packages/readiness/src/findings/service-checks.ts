/** The findings about service checks that fail, are missing, or have not been rehearsed. */
import { isServiceClass } from '@holdfast/base';
import { newFinding } from '@holdfast/crm-status';
import type { Finding } from '@holdfast/ipc';
import {
  addressParameters,
  type CheckedService,
  checkedServices,
  type Cluster,
  type ClusterResource,
  floatingAddresses,
  primitivesOf,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';
import { needsFailover } from '../services.ts';

/** A member's report about the check of one primitive. */
export type ServiceCheckRecord = {
  readonly node: string;
  readonly resource: string;
  /** Whether the service runs on this node and passes its check there. */
  readonly isPassing: boolean;
  /** How often the check has failed the monitor on this node since it last passed on any node. */
  readonly recoveries: number;
  /** The reason for the last failure on this node. It outlasts restarts and moves, until the check passes. */
  readonly failure: string | null;
  /** The reason why this node cannot use the service as a client. */
  readonly clientFailure: string | null;
};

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
    ...running.flatMap((service) => failureOf(service, records) ?? []),
    ...running
      .filter(({ resource, isSubstitute }) => !isSubstitute || isReported(resource))
      .filter(
        ({ resource, isAgentsOwn }) =>
          !isAgentsOwn && wouldMove(resource) && !isRehearsed(resource),
      )
      .map(({ resource: { xmlId: subject } }) =>
        newFinding(
          'check-not-rehearsed',
          `the service check of ${subject} has not passed a rehearsal`,
          { subject, fix: 'crm cluster rehearse' },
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
            `${subject} has no service check, so a hang would not be noticed`,
            details,
          )
        : newFinding(
            'no-service-check',
            `${subject} has no service check, so only a port can be tried`,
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
  { resource, nodes, isAgentsOwn }: CheckedService,
  all: readonly ServiceCheckRecord[],
): Finding | undefined {
  const { xmlId: subject } = resource;
  const records = all.filter((each) => each.resource === subject);
  const failed = records.filter(({ failure }) => failure !== null && !isAgentsOwn);
  const isServed = records.some(({ isPassing }) => isPassing);
  const current = failed.find(({ node }) => nodes.some(({ name }) => name === node));
  const local = isServed ? current : (current ?? failed[0]);
  if (local !== undefined) {
    const { node, failure } = local;
    const text = `the service check of ${subject} has failed on ${node}: ${failure ?? ''}`;
    const fix = `see crm resource log ${subject}`;
    return newFinding(isServed ? 'instance-failing' : 'check-failed', text, { subject, node, fix });
  }
  const client = records.find(({ clientFailure }) => clientFailure !== null);
  if (client === undefined) return undefined;
  const text = `${client.node} cannot use ${subject} over the client network: ${client.clientFailure ?? ''}`;
  const fix = 'check the firewalls and the switch ports of both nodes';
  return newFinding('service-unreachable', text, { subject, node: client.node, fix });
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
    return { part, host: ip.includes(':') ? `[${ip}]` : ip };
  });
}

/** By default, the monitors of these agents show only that a process exists. */
function isUntestedProgram(part: ClusterResource): boolean {
  const { agent, active } = part;
  if (agent === undefined || active.length === 0 || !needsFailover(part)) return false;
  return isServiceClass(agent.class) || ['service', 'anything', 'nginx'].includes(agent.type);
}
