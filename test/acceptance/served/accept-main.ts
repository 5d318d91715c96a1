/** `npm run accept -- served`: injects one fault at a time into a rehearsed pair, and lets a client judge. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, monotonicNow } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { missingSystemdHosts, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { type Application, APPLICATIONS } from './applications.ts';
import { Client } from './client.ts';
import { type Fault, faultsOf, HEAVY_LOAD } from './faults.ts';
import { rolesOf, withRehearsedPair } from './pair.ts';
import { hiddenOutage, lengthOf } from './verdict.ts';

/** Longer than the cluster takes to react to a fault that the client has not noticed. */
const STEADY_MS = 60_000;

/** Returns the total outage in milliseconds. */
async function judge(hosts: SystemdHosts, application: Application, fault: Fault): Promise<number> {
  const client = new Client(hosts);
  await client.untilHeartbeatsAreOk();
  await client.untilServedFor(5000);
  const roles = await rolesOf(hosts);
  const recoveries = async (): Promise<unknown> => [
    await roles.active.must(`systemctl show -p InvocationID -p ActiveState ${application.unit}`),
    await hosts.fencings(),
  ];
  const before = await recoveries();
  const fromMs = monotonicNow();
  await fault.inject({ hosts, application, ...roles });
  await sleep(STEADY_MS);
  await client.untilServedFor(STEADY_MS);

  const outages = client.outagesSince(fromMs);
  assert.deepEqual(await client.lostOrders(), []);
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
  const row = { number: index + 1, name: `${application.name}: ${fault.name}` };
  const needs = missingSystemdHosts(application.packages) || missing({ loopDevices: true });
  if (needs !== false) return { ...row, needs };
  const act = async (hosts: SystemdHosts): Promise<void> => {
    const outageMs = await judge(hosts, application, fault).catch(async (cause: unknown) => {
      throw new Error(`${errorMessage(cause)}\n${await statusOf(hosts)}`);
    });
    process.stdout.write(`outage ${(outageMs / 1000).toFixed(1).padStart(6)} s  ${row.name}\n`);
  };
  return { ...row, run: () => withRehearsedPair(application, act) };
}

/** A host that hangs never responds. */
async function statusOf(hosts: SystemdHosts): Promise<string> {
  const results = await hosts.each((host) =>
    Promise.race([
      host.run('crm status; journalctl -u holdfast -n 40'),
      sleep(20_000, { out: `${host.name} does not respond` }, { ref: false }),
    ]),
  );
  return results.map(({ out }) => out).join('\n');
}

const rows = [
  ...APPLICATIONS.flatMap((each) => faultsOf(each).map((fault) => [each, fault] as const)),
  [APPLICATIONS[1], HEAVY_LOAD] as const,
].map(rowOf);

await runAcceptanceList({ name: 'served', rows, count: rows.length, needsMax: 0, atOnce: 3 });
