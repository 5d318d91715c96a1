/** Unpacks ticket constraints, which let resources run only while the site holds a ticket (A4.2.15, B4.4.3). */
import { MINUS_INFINITY } from '@holdfast/base';
import { parseRole, type TicketConstraint } from '@holdfast/cib';
import {
  addScoreEverywhere,
  type ResourceStatusRole,
  blockResource,
  type ClusterResource,
  isFencingWithheld,
  primitivesOf,
  TICKET_FENCE_REASON,
} from '@holdfast/status';
import { scheduleFencingIfPossible } from '../work/fence-action.ts';
import type { ScheduledTicketDependency, SchedulerWork } from '../work/work.ts';
import { effectiveColocationRole } from './colocations.ts';
import { resolveResourceReference, resourcesOfSet } from './references.ts';

type LossPolicy = 'stop' | 'demote' | 'fence' | 'freeze';

export function unpackTicket(work: SchedulerWork, constraint: TicketConstraint): void {
  const { what } = constraint;
  if (what.kind === 'resource') {
    const named = resolveResourceReference(work.cluster, what.id);
    if (named === undefined) return;
    const resources =
      named.kind === 'resource'
        ? [named.resource]
        : (resourcesOfSet(work.cluster, { resources: named.names }) ?? []);
    for (const resource of resources) depend(work, constraint, resource, what.role);
    return;
  }
  for (const set of what.sets) {
    for (const resource of resourcesOfSet(work.cluster, set) ?? []) {
      depend(work, constraint, resource, set.role);
    }
  }
}

function depend(
  work: SchedulerWork,
  { id, ticket, lossPolicy }: TicketConstraint,
  resource: ClusterResource,
  roleText: string | undefined,
): void {
  const role = parseRole(roleText) === undefined ? undefined : effectiveColocationRole(roleText);
  const dependency: ScheduledTicketDependency = { kind: 'ticket', id, ticket, resource, role };
  work.ticketsOf.set(resource, [...(work.ticketsOf.get(resource) ?? []), dependency]);
  if (isTicketGrantedForPlacement(work, ticket)) return;
  const policy = policyOf(work, lossPolicy, role);
  for (const primitive of primitivesOf(resource)) lose(work, primitive, dependency, policy);
}

/** Returns true if the ticket is granted and not on standby. */
export function isTicketGrantedForPlacement({ cluster }: SchedulerWork, ticket: string): boolean {
  const state = cluster.tickets.get(ticket);
  return state?.granted === true && !state.standby;
}

function policyOf(
  { cluster }: SchedulerWork,
  text: string | undefined,
  role: ResourceStatusRole | undefined,
): LossPolicy {
  switch (text?.toLowerCase() ?? '') {
    case 'fence':
      return cluster.options.isFencing ? 'fence' : 'stop';
    case 'freeze':
      return 'freeze';
    case 'demote':
      return 'demote';
    case 'stop':
      return 'stop';
    default:
      return role === 'Promoted' ? 'demote' : 'stop';
  }
}

function lose(
  work: SchedulerWork,
  primitive: ClusterResource,
  dependency: ScheduledTicketDependency,
  policy: LossPolicy,
): void {
  const { ticket, role } = dependency;
  const isGranted = work.cluster.tickets.get(ticket)?.granted === true;
  const forbid = (): void => {
    addScoreEverywhere(work.cluster, primitive, MINUS_INFINITY, dependency);
  };
  if (isGranted || primitive.active.length === 0) {
    if (role !== 'Promoted' || policy === 'stop') forbid();
    return;
  }
  const concerns = role === undefined || role === primitive.role;
  switch (policy) {
    case 'stop':
      forbid();
      return;
    case 'demote':
      if (role !== 'Promoted') forbid();
      return;
    case 'fence':
      if (!concerns) return;
      forbid();
      for (const node of primitive.active) {
        if (!isFencingWithheld(primitive, node))
          scheduleFencingIfPossible(work, node, TICKET_FENCE_REASON);
      }
      return;
    case 'freeze':
      if (concerns) blockResource(primitive, dependency);
  }
}
