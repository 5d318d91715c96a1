/** The faults, in the order of their injection. Each affects all services of a pair at once. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { cutPower } from '@holdfast/harness/mock-drbd.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { type SystemdHosts, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import type { Client } from './observers.ts';
import type { Service } from './services.ts';
import { moveAll } from './setup.ts';

export type Scene = {
  readonly hosts: SystemdHosts;
  readonly services: readonly Service[];
  readonly clients: readonly Client[];
};

export type Fault = {
  readonly name: string;
  /** The node that runs the services before the fault. */
  readonly from: 'haone' | 'hatwo';
  readonly inject: (scene: Scene) => Promise<unknown>;
  /** The node that must run the service afterwards. If that is `from`, the service must not have been restarted. */
  readonly to: (service: Service) => 'haone' | 'hatwo';
  /**
   * If true, the status must show an outage. If false, it may only if the client has run out of patience. If undefined,
   * the outage may be too short for either to see.
   */
  readonly isOutage?: boolean;
  readonly fencings?: number;
};

const FLOOD = readFileSync(join(CHECKOUT, 'test/acceptance/debian-services/flood.py'), 'utf8');
/** More than twice the timeout of a check. */
const OVERLOAD_SECONDS = 45;
/** Longer than the status may take to show an outage. */
const FREEZE_MS = 65_000;

/** The service runs for only a sixth of the time, so that few clients suffice to fill its queue. */
async function overload({ one, three }: SystemdHosts, service: Service): Promise<void> {
  const { unit, address, port, floodRate, datagram = '' } = service;
  const countDrops = async (): Promise<number> => {
    const sockets = await one.must(`ss -Hlnmtu 'sport = :${port}'; ss -Hanm0`);
    return [...sockets.matchAll(/,d(\d+)\)/g)].reduce((sum, [, count]) => sum + Number(count), 0);
  };
  const before = await countDrops();
  await Promise.all([
    one.must(`while ((SECONDS < ${OVERLOAD_SECONDS})); do
      systemctl kill -s STOP ${unit} || true; sleep 2.5; systemctl kill -s CONT ${unit} || true; sleep 0.5
    done`),
    three.must(`python3 - ${address} ${port} ${OVERLOAD_SECONDS} ${floodRate} ${datagram}`, FLOOD),
  ]);
  assert.notEqual(await countDrops(), before, `the queue of ${unit} has never overflowed`);
}

/** Nothing recovers a service without a check, so it is thawed. */
async function freeze({ two }: SystemdHosts, { unit, check }: Service): Promise<void> {
  await two.must(`systemctl kill -s STOP ${unit}`);
  if (check !== undefined) {
    await two.until(`sleep 2; ! systemctl is-active ${unit}`);
    return;
  }
  await sleep(FREEZE_MS);
  await two.must(`systemctl kill -s CONT ${unit}`);
}

async function cutActiveNode({ hosts, clients }: Scene): Promise<void> {
  const careless = clients.filter(({ service }) => service.skipsFlush === true);
  const flushedAtMs = monotonicNow();
  for (const mount of careless.flatMap(({ service }) => service.volume?.mounts ?? []))
    await hosts.one.must(`sync -f ${mount}`);
  await hosts.one.reboot(async () => {
    await cutPower(hosts, hosts.one);
    for (const client of careless) client.excuseSince(flushedAtMs);
  });
  await untilPairOnline(hosts);
}

export const FAULTS: readonly Fault[] = [
  {
    name: 'overload',
    from: 'haone',
    inject: ({ hosts, services }) => Promise.all(services.map((each) => overload(hosts, each))),
    to: () => 'haone',
    isOutage: false,
  },
  {
    name: 'move',
    from: 'haone',
    inject: ({ hosts, services }) => moveAll(hosts, services, 'hatwo'),
    to: () => 'hatwo',
  },
  {
    name: 'freeze',
    from: 'hatwo',
    inject: ({ hosts, services }) => Promise.all(services.map((each) => freeze(hosts, each))),
    to: ({ check }) => (check === undefined ? 'hatwo' : 'haone'),
    isOutage: true,
  },
  {
    name: 'power cut',
    from: 'haone',
    inject: cutActiveNode,
    to: () => 'hatwo',
    isOutage: true,
    fencings: 1,
  },
];
