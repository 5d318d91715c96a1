/** Collects the timers and reports from which the next step of each outage is derived. */
import { wallClockNow } from '@holdfast/base';
import { type CrmStatus, type ServiceState, silentMembers } from '@holdfast/crm-status';
import type { ServiceIncident } from '@holdfast/ipc';
import { serviceIncidents } from '@holdfast/readiness';
import type { NodeDriver } from '../../node/driver.ts';
import { serviceCheckRecords } from '../../services/check-reports.ts';
import { apiFencingStatus } from '../fencing.ts';

export function currentIncidents(
  world: NodeDriver,
  { found, cluster }: Pick<CrmStatus, 'found' | 'cluster'>,
  states: readonly ServiceState[],
): readonly ServiceIncident[] {
  const { node } = world.parts;
  const { wait } = node.controller.resume;
  const waitMs = wait?.phase === 'waiting' ? Math.ceil(wait.until - world.now()) : 0;
  const facts = {
    found,
    cluster,
    silent: silentMembers(cluster.ring),
    fencing: apiFencingStatus(node).targets,
    records: serviceCheckRecords(node, cluster.ring.members),
    resumesInMs: wait && waitMs,
    nowMs: wallClockNow(),
  };
  return serviceIncidents(facts, states);
}
