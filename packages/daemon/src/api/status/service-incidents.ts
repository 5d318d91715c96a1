/** Collects the timers and reports from which the next step of each outage is derived, and has it calculated. */
import { errorMessage, wallClockNow } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import type { ServiceState, StatusWithFindings } from '@holdfast/crm-status';
import { silentMembers } from '@holdfast/findings';
import type { ServiceIncident } from '@holdfast/ipc';
import type { IncidentQuestion } from '@holdfast/readiness';
import { readMemberEntries } from '../../members/reports.ts';
import { clusterSuspensions } from '../../members/suspensions.ts';
import type { NodeDriver } from '../../node/driver.ts';
import { calculateIncidents } from '../../readiness/calculator.ts';
import { apiFencingStatus } from '../fencing.ts';

type Status = Pick<StatusWithFindings, 'found' | 'cluster' | 'findings'>;
type Incidents = readonly ServiceIncident[];

const WAIT_MS_MAX = 5000;
const ATTEMPT_MS = 2 * 60_000;

/** Each node has at most one calculation in progress. */
const pending = new WeakMap<
  NodeDriver,
  { readonly key: string; readonly result: Promise<Incidents> }
>();

/** Returns no incidents if the calculation takes too long. */
export async function currentIncidents(
  world: NodeDriver,
  status: Status,
  states: readonly ServiceState[],
): Promise<Incidents> {
  const namesIn = (wanted: ServiceState['state']): readonly string[] =>
    states.filter(({ state }) => state === wanted).map(({ service }) => service.name);
  const down = namesIn('down');
  if (down.length === 0) return [];
  const [suspension] = clusterSuspensions(world.parts.node, status.found.cib.dc);
  if (suspension !== undefined) return [withoutRecovery(down, suspension.text)];
  const key = down.join();
  for (let other = pending.get(world); other !== undefined; other = pending.get(world)) {
    const shared = await within(other.result, WAIT_MS_MAX);
    if (shared === undefined || other.key === key) return shared ?? [];
  }
  const result = calculateIncidents(
    world.parts.scheduler,
    questionOf(world, status, namesIn('starting')),
  )
    .catch((cause: unknown) => [withoutRecovery(down, errorMessage(cause).replace(/\n.*/s, ''))])
    .finally(() => pending.delete(world));
  pending.set(world, { key, result });
  return (await within(result, WAIT_MS_MAX)) ?? [];
}

function withoutRecovery(services: readonly string[], problem: string): ServiceIncident {
  const advice = [{ label: 'Details', command: 'crm status' }];
  return { services, sinceMs: null, problem, tried: [], next: null, needsPerson: true, advice };
}

function questionOf(
  world: NodeDriver,
  { found, cluster, findings }: Status,
  starting: readonly string[],
): IncidentQuestion {
  const { node } = world.parts;
  const { wait } = node.controller.resume;
  const waitMs = wait?.phase === 'waiting' ? Math.ceil(wait.until - world.now()) : 0;
  return {
    cib: found.cib,
    findings,
    starting,
    cluster,
    silent: silentMembers(cluster.ring),
    fencing: apiFencingStatus(node).targets,
    records: readMemberEntries(node, 'checks', cluster.ring.members),
    retried: [...node.controller.agreement.banRetries.values()]
      .filter(({ count, lastAt }) => count > 0 && world.now() - lastAt < ATTEMPT_MS)
      .map(({ resource }) => resource),
    resumesInMs: wait && waitMs,
    nowMs: wallClockNow(),
  };
}
