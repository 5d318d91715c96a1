/** Takes the services of a pair through a rehearsal and all faults, and judges each service after each fault. */
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { drbdRefusals } from '@holdfast/harness/mock-drbd.js';
import { HOST_WAIT, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { rolesOf } from '../served/roles.ts';
import { type Fault, FAULTS, type Scene } from './faults.ts';
import { Client, PATIENCE_MS, StatusWatch } from './observers.ts';
import type { Service } from './services.ts';
import { moveAll, untilOk } from './setup.ts';
import { disagreement, isServed, longestGap, seconds } from './verdict.ts';

export type Cell = {
  readonly service: Service;
  readonly fault: Fault;
  readonly text: string;
  readonly problems: readonly string[];
};

type Stage = Scene & { readonly status: StatusWatch };

/** Finds the node of a service, and a text that changes with each start of its unit. */
async function instanceOf(hosts: SystemdHosts, { address, unit }: Service) {
  const { active } = await rolesOf(hosts, address);
  return { node: active.name, start: await active.must(`systemctl show -p InvocationID ${unit}`) };
}

function untilServed({ clients }: Scene): Promise<void> {
  const check = (): true | string =>
    clients.find(({ receiptTimes }) => !isServed(receiptTimes, monotonicNow(), 8000))?.service
      .name ?? true;
  return eventually('every client is served', check, HOST_WAIT);
}

/** Returns a function that judges the service after the fault. */
async function watch({ hosts, status }: Stage, fault: Fault, client: Client) {
  const { service } = client;
  const before = await instanceOf(hosts, service);
  const fencingsBefore = (await hosts.fencings()).length;
  const fromMs = monotonicNow();
  return async (): Promise<Cell> => {
    const gapMs = longestGap(client.receiptTimes, fromMs, monotonicNow());
    const samples = status.samplesSince(service, fromMs);
    const states = samples
      .map(({ state }) => state)
      .filter((each, at, all) => each !== all[at - 1]);
    const outage = states.find((state) => state !== 'serving');
    const { node, start } = await instanceOf(hosts, service);
    const isRestarted = start !== before.start;
    const lost = await client.lostItems();
    const fencings = (await hosts.fencings()).length - fencingsBefore;
    const problems = [
      samples.length === 0 && 'missing from the status',
      disagreement(client.receiptTimes, samples, fault.isOutage === undefined),
      fault.isOutage === true && !states.includes('DOWN') && 'never shown as DOWN',
      fault.isOutage === false &&
        gapMs < PATIENCE_MS &&
        outage !== undefined &&
        `shown as ${outage}`,
      node !== fault.to(service) && `runs on ${node}`,
      fault.to(service) === fault.from && isRestarted && 'restarted',
      lost.length > 0 && `lost ${lost.join(', ')}`,
      fencings !== (fault.fencings ?? 0) && `${fencings} fencing operations`,
      ...drbdRefusals(hosts),
    ].filter((each) => typeof each === 'string');
    const action = node === before.node ? 'stays' : 'moves';
    return {
      service,
      fault,
      text: `${seconds(gapMs)}; ${outage ?? 'serving'}; ${action}`,
      problems,
    };
  };
}

export async function runFaults(
  hosts: SystemdHosts,
  services: readonly Service[],
  report: (cell: Cell) => void,
): Promise<void> {
  const clients = services.map((service) => new Client(hosts.three, service));
  const stage = { hosts, services, clients, status: new StatusWatch(hosts.two) };
  try {
    await untilOk(hosts);
    await hosts.two.must('crm cluster rehearse --yes');
    await untilOk(hosts);
    for (const fault of FAULTS) {
      await moveAll(hosts, services, fault.from);
      await untilServed(stage);
      const judges = await Promise.all(clients.map((client) => watch(stage, fault, client)));
      await fault.inject(stage);
      await untilServed(stage);
      const cells = await Promise.all(judges.map((judge) => judge()));
      await untilOk(hosts);
      for (const cell of cells) report(cell);
      await hosts.two.must('crm resource cleanup');
    }
  } finally {
    for (const observer of [...clients, stage.status]) observer.stop();
  }
}
