/** The daemon's current view of the services. */
import { ok, type Result, wallClockNow } from '@holdfast/base';
import { serviceOverview } from '@holdfast/crm-status';
import type { Methods, ServiceOverview } from '@holdfast/ipc';
import type { NodeDriver } from '../../node/driver.ts';
import { outageRecorder } from '../../outages/recorder.ts';
import { currentFindings } from './findings.ts';
import { replicaLags } from './node-statistics.ts';
import { currentIncidents } from './service-incidents.ts';

export async function currentServices(
  world: NodeDriver,
  waitMs?: number,
  current = currentFindings(world, waitMs),
): Promise<ServiceOverview> {
  const { findings, found, failover, cluster } = await current;
  const facts = {
    found,
    findings,
    failover,
    replicaLags: replicaLags(world),
    now: new Date(wallClockNow()),
  };
  const states = outageRecorder(world).states(found, findings);
  const incidents = await currentIncidents(world, { found, cluster, findings }, states);
  return serviceOverview(facts, states, outageRecorder(world).dated(incidents));
}

export async function apiServices(
  { world }: { readonly world: NodeDriver },
  { waitMs }: Methods['cluster.services']['params'],
): Promise<Result<ServiceOverview, never>> {
  return ok(await currentServices(world, waitMs));
}
