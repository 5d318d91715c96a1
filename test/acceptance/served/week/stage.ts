/** A running pair and its control, with two clients for each service. */
import { monotonicNow } from '@holdfast/base';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { bootCopy, HostPool } from '../../host-pool.ts';
import { Client } from '../client.ts';
import { LOGIN } from '../setup/week/install.ts';
import { CONTROL_ADDRESS, type Service, SERVICES } from '../setup/week/services.ts';
import { WEEK } from '../setup/week/template.ts';

const REQUEST_INTERVAL_MS = 500;

export type Clients = {
  readonly service: Service;
  readonly pair: Client;
  readonly control: Client;
};
export type Stage = { readonly hosts: SystemdHosts; readonly clients: readonly Clients[] };

export const STAGES = new HostPool(bootStage);

async function bootStage(): Promise<Stage> {
  const hosts = await bootCopy(WEEK);
  const clientOf = (address: string, port: number): Client =>
    new Client(hosts, REQUEST_INTERVAL_MS, `http://${LOGIN}@${address}:${port}`);
  const clients = Object.values(SERVICES).map((service) => ({
    service,
    pair: clientOf(service.address, service.port),
    control: clientOf(CONTROL_ADDRESS, service.port),
  }));
  return { hosts, clients };
}

/** Returns true if no order of the last `steadyMs` has failed or is overdue. */
export function isSteady(client: Client, steadyMs: number): boolean {
  return client.hasBeenServedFor(steadyMs) && client.lossSince(monotonicNow() - steadyMs) === 0;
}
