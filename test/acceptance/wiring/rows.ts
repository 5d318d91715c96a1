/** Cuts one cable or switch under the clients of both services, repairs it, and judges what they saw. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  KERNEL_WAIT,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import type { Finding } from '@holdfast/ipc';
import { findPrimary, IN_SYNC, log, untilDrbd } from '../volumes/drbd.ts';
import { tillInvocation } from '../volumes/till-pair.ts';
import type { Fault } from './cables.ts';
import { Clients } from './clients.ts';
import type { Wiring } from './setup/wirings.ts';

export type Roles = {
  readonly hosts: SystemdHosts;
  /** The node that runs both services before the fault. */
  readonly active: SystemdHost;
  readonly standby: SystemdHost;
};

export type WiringRow = {
  readonly name: string;
  readonly fault: (roles: Roles) => Fault;
  /**
   * - `continues`: the clients are served during the fault, and no service restarts.
   * - `moves`: the clients are served during the fault, by the other node.
   * - `waits`: the clients are served after the repair, and no service restarts before it.
   */
  readonly result: 'continues' | 'moves' | 'waits';
  /** The finding that must announce the result beforehand. */
  readonly predictedBy?: string;
  /** The finding that must report the fault. */
  readonly reportedAs?: string;
  readonly mayFence?: boolean;
  /** Runs before the fault, while the clients write. */
  readonly prepare?: (roles: Roles) => Promise<unknown>;
  /** Runs after the repair, and undoes `prepare`. */
  readonly restore?: (roles: Roles) => Promise<unknown>;
};

/** Longer than the ring, DRBD and PostgreSQL need to notice a fault, and than a node needs to fence its peer. */
const FAULT_MS = 35_000;

export async function findingsOn(host: SystemdHost): Promise<readonly Finding[]> {
  const { out } = await host.crm('status --json');
  return out === '' ? [] : (JSON.parse(out) as { readonly findings: readonly Finding[] }).findings;
}

/** Waits until both copies of both services are current, and the cluster finds no obstacle to a failover. */
export async function untilReady(hosts: SystemdHosts): Promise<void> {
  await untilPairOnline(hosts);
  for (const host of hosts.all) await untilDrbd(host, IN_SYNC);
  const isReady = async (): Promise<true | string> => {
    const obstacles = (await findingsOn(hosts.one)).filter(
      ({ impact, code }) => /^(down|no-failover)$/.test(impact) || code === 'forecast-pending',
    );
    return obstacles.length === 0 || obstacles.map(({ text }) => text).join('\n');
  };
  await hosts.one.must('crm_resource --wait');
  await eventually('the failover is ready', isReady, KERNEL_WAIT);
}

/** Returns an empty string if the host's server does not run. */
async function localSql(host: SystemdHost, sql: string): Promise<string> {
  return (await host.run(`cd /; runuser -u postgres -- psql -XAtc '${sql}'`)).out.trim();
}

async function isDatabasePrimary(host: SystemdHost): Promise<boolean> {
  return (await localSql(host, 'select pg_is_in_recovery()')) === 'f';
}

/** The services are independent, so the database is moved to the volume's node if necessary. */
async function gatherServices(hosts: SystemdHosts): Promise<Roles> {
  await untilReady(hosts);
  const active = await findPrimary(hosts);
  if (!(await isDatabasePrimary(active))) {
    await active.must(`crm --wait resource move db-clone ${active.name} --until-done`);
    await untilReady(hosts);
  }
  return { hosts, active, standby: hosts.peerOf(active) };
}

/** Returns a text that changes whenever one of the services restarts. */
export async function processesOn(host: SystemdHost): Promise<string> {
  const database = await localSql(host, 'select pg_postmaster_start_time()');
  return `${await tillInvocation(host)}\n${database}`;
}

async function judgeFault(clients: Clients, roles: Roles, row: WiringRow): Promise<void> {
  const { active, standby } = roles;
  const processes = await processesOn(active);
  const fault = row.fault(roles);
  await fault.begin();
  const beganAt = monotonicNow();
  if (row.result !== 'waits') {
    await clients.untilServed();
    log(
      `both services responded ${Math.round((monotonicNow() - beganAt) / 1000)} s after the fault`,
    );
  }
  await sleep(Math.max(0, beganAt + FAULT_MS - monotonicNow()));
  if (row.result !== 'waits') await clients.untilServed();
  const server = row.result === 'moves' ? standby : active;
  if (row.result === 'moves') assert.ok(await isDatabasePrimary(standby));
  else assert.equal(await processesOn(active), processes, 'a service has restarted');
  if (row.reportedAs !== undefined)
    await server.until('crm status --json', new RegExp(`"code": ?"${row.reportedAs}"`));
  const outages = (await findingsOn(server)).filter(({ impact }) => impact === 'down');
  if (row.result !== 'waits') assert.deepEqual(outages, [], 'the status reports a false outage');
  await fault.repair();
}

export async function runRow(hosts: SystemdHosts, wiring: Wiring, row: WiringRow): Promise<void> {
  const roles = await gatherServices(hosts);
  const clients = new Clients(hosts, wiring);
  try {
    await clients.untilServed();
    const fencings = (await hosts.fencings()).length;
    await row.prepare?.(roles);
    if (row.predictedBy !== undefined)
      await roles.active.until('crm status --json', new RegExp(`"code": ?"${row.predictedBy}"`));
    await judgeFault(clients, roles, row);
    await clients.untilServed();
    await untilReady(hosts);
    await row.restore?.(roles);
    await clients.untilServed();
    if (row.mayFence !== true) assert.deepEqual((await hosts.fencings()).slice(fencings), []);
  } finally {
    await clients.stop();
  }
  log(await clients.audit(await findPrimary(hosts)));
}
