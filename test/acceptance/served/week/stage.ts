/** A running pair and its control, with two clients for each service. A boot is slow, so rows reuse them in turn. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { Client } from '../client.ts';
import { bootCopy } from '../pair.ts';
import { LOGIN } from '../setup/week/install.ts';
import { CONTROL_ADDRESS, type Service, SERVICES } from '../setup/week/services.ts';
import { WEEK } from '../setup/week/template.ts';

const REQUEST_INTERVAL_MS = 500;
/** The next row takes a stage at once. Without one, the hosts would only slow the remaining rows down. */
const IDLE_MS_MAX = 1000;

export type Clients = {
  readonly service: Service;
  readonly pair: Client;
  readonly control: Client;
};
export type Stage = { readonly hosts: SystemdHosts; readonly clients: readonly Clients[] };

const idle = new Set<Stage>();

/** Returns an idle stage, or boots one. The caller releases it or closes its hosts. */
export async function takeStage(): Promise<Stage> {
  const [stage] = idle;
  if (stage !== undefined && idle.delete(stage)) return stage;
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

export function releaseStage(stage: Stage): void {
  idle.add(stage);
  void sleep(IDLE_MS_MAX).then(() => (idle.delete(stage) ? stage.hosts.close() : undefined));
}

/** Returns true if no order of the last `steadyMs` has failed or is overdue. */
export function isSteady(client: Client, steadyMs: number): boolean {
  return client.hasBeenServedFor(steadyMs) && client.lossSince(monotonicNow() - steadyMs) === 0;
}
