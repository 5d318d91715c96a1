/** `npm run accept -- served`: injects one fault at a time into a rehearsed pair, and lets a client judge. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, monotonicNow } from '@holdfast/base';
import { drbdRefusals } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { statusOf } from '../host-pool.ts';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { Client } from './client.ts';
import { ENGINE_FAULTS, type Fault, faultsOf, HEAVY_LOAD } from './faults.ts';
import { GUEST_FAULTS } from './guest-faults.ts';
import { missingFor, withRehearsedPair } from './pair.ts';
import { rolesOf } from './roles.ts';
import { type Application, EXISTING_ORDERS } from './setup/application.ts';
import { COMPOSE } from './setup/compose.ts';
import { MARIADB, POSTGRES } from './setup/databases.ts';
import { HAPROXY } from './setup/haproxy.ts';
import { NGINX } from './setup/nginx.ts';
import { VM } from './setup/vm.ts';
import { hiddenOutage, lengthOf } from './verdict.ts';
import { weekRows, weekTable } from './week/rows.ts';

/** Longer than the cluster takes to react to a fault that the client has not noticed. */
const STEADY_MS = 60_000;

/** More orders would saturate a host with its own kernel, because the applications start programs for each. */
const SLOW_INTERVAL_MS = 1000;

/** Returns the total outage in milliseconds. */
async function judge(hosts: SystemdHosts, application: Application, fault: Fault): Promise<number> {
  const client = new Client(hosts, hosts.site.hasOwnKernels ? SLOW_INTERVAL_MS : undefined);
  await client.untilHeartbeatsAreOk();
  await client.untilServedFor(5000);
  const roles = await rolesOf(hosts);
  const recoveries = async (): Promise<unknown> => [
    await roles.active.must(application.identityCommand),
    await hosts.fencings(),
  ];
  const before = await recoveries();
  const fromMs = monotonicNow();
  const scene = { hosts, application, ...roles };
  await fault.inject(scene);
  await sleep(STEADY_MS);
  await client.untilServedFor(STEADY_MS);

  const outages = client.outagesSince(fromMs);
  const earlier = application.storage.kind === 'volume' ? EXISTING_ORDERS : [];
  assert.deepEqual(await client.lostOrders(earlier), []);
  assert.deepEqual(drbdRefusals(hosts), []);
  await fault.verify?.(scene);
  for (const outage of outages)
    assert.equal(hiddenOutage(client.observations, outage, fault.isSilent !== true), undefined);
  if (fault.forbidsRecovery === true) assert.deepEqual(await recoveries(), before);
  const alarms = client.heartbeats().filter(({ ok, atMs }) => !ok && atMs > fromMs);
  if (fault.forbidsAlarm === true) assert.deepEqual(alarms, []);
  if (fault.alarm !== undefined)
    assert.match(alarms.map(({ text }) => text).join('\n'), fault.alarm);
  return outages.reduce((sum, each) => sum + lengthOf(each), 0);
}

function rowOf([application, fault]: readonly [Application, Fault], index: number): Row {
  const isAlone = fault === HEAVY_LOAD;
  const column = isAlone ? 'load' : application.key;
  const row = { number: index + 1, name: `${application.name}: ${fault.name}`, column, isAlone };
  const needs = missingFor(application);
  if (needs !== false) return { ...row, needs };
  const act = async (hosts: SystemdHosts): Promise<void> => {
    const outageMs = await judge(hosts, application, fault).catch(async (cause: unknown) => {
      process.stdout.write(`row ${row.number} has failed: ${errorMessage(cause)}\n`);
      throw new Error(`${errorMessage(cause)}\n${await statusOf(hosts)}`);
    });
    process.stdout.write(`outage ${(outageMs / 1000).toFixed(1).padStart(6)} s  ${row.name}\n`);
  };
  return { ...row, run: () => withRehearsedPair(application, act) };
}

function columnOf(
  application: Application,
  faults = faultsOf(application),
): readonly (readonly [Application, Fault])[] {
  return faults.map((fault) => [application, fault]);
}

/** The long rows start first, so that the run does not end by waiting for one of them. */
function rankOf({ name }: Row): number {
  return [/for a while|hung|migration/, /frozen|erroring|switch/, /./].findIndex((each) =>
    each.test(name),
  );
}

const faultRows = [
  ...columnOf(NGINX),
  ...columnOf(POSTGRES),
  ...columnOf(POSTGRES, [HEAVY_LOAD]),
  ...columnOf(HAPROXY),
  ...columnOf(MARIADB),
  ...columnOf(COMPOSE, [...faultsOf(COMPOSE), ...ENGINE_FAULTS]),
  ...columnOf(VM, GUEST_FAULTS),
]
  .map(rowOf)
  .sort((a, b) => rankOf(a) - rankOf(b));

const rows = [...faultRows, ...weekRows(faultRows.length + 1)];

await runAcceptanceList({
  name: 'served',
  rows,
  count: rows.length,
  needsMax: 0,
  atOnce: 3,
  summary: weekTable,
});
