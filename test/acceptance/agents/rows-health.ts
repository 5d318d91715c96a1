/** Tests Pacemaker's cloned agents that report node health, and a service that reacts to their reports. */
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { homeOf } from './life.ts';
import {
  MACHINE_WAIT,
  type MachineName,
  type Machines,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';

const SERVICE = 'primitive web ocf:pacemaker:Dummy op monitor interval=10s';

/**
 * A node health problem. The health monitor needs `allow-unhealthy-nodes` so that it keeps running on the affected
 * node and can detect the recovery.
 */
type Trouble = {
  /** Configuration of the cloned health monitor and of the rule that makes the service react to it. */
  readonly lines: string;
  readonly attribute: string;
  /** Values of the attribute on a healthy and on an unhealthy node. */
  readonly good: string;
  readonly bad: string;
  /** Runs before the resources are configured. */
  readonly prepare?: (on: MachineName) => Promise<unknown>;
  readonly begin: (on: MachineName) => Promise<unknown>;
  readonly end: (on: MachineName) => Promise<unknown>;
};

async function heeds(machines: Machines, trouble: Trouble): Promise<void> {
  const { attribute, good, bad } = trouble;
  // Read the committed value. The agent's latest update may still be delayed by dampening.
  const reads = (on: MachineName, value: string): Promise<void> =>
    eventually(
      `${attribute} of ${on} is ${value}`,
      async () => {
        const query = `crm_attribute --node ${on} --name '${attribute}' --lifetime reboot --query --quiet`;
        const { said } = await machines.run(otherMachine(on), query);
        return said === value || said;
      },
      MACHINE_WAIT,
    );
  const runsOn = (name: MachineName, when: string): Promise<void> =>
    eventually(
      `the service is on ${name} ${when}`,
      async () => {
        return (await homeOf(machines, 'web').catch(() => undefined)) === name;
      },
      MACHINE_WAIT,
    );

  for (const name of ['haone', 'hatwo'] as const) await trouble.prepare?.(name);
  await machines.configure(`${SERVICE}\n${trouble.lines}`);
  await reads('haone', good);
  await reads('hatwo', good);
  await eventually(
    'the service runs',
    async () => {
      return (await homeOf(machines, 'web').catch(() => undefined)) !== undefined;
    },
    MACHINE_WAIT,
  );
  const first = await homeOf(machines, 'web');
  const second = otherMachine(first);

  await trouble.begin(first);
  await reads(first, bad);
  await runsOn(second, 'after trouble on the other machine');
  await trouble.end(first);
  await reads(first, good);

  await machines.cutPower(second);
  await runsOn(first, 'after a power cut');
  await machines.settled();
  await reads(second, good);
}

export const ROWS: readonly Row[] = [
  {
    number: 7,
    name: 'ping: a service leaves the machine that has lost its network',
    run: () =>
      withMachines((machines) =>
        heeds(machines, {
          lines: `primitive ping ocf:pacemaker:ping params host_list=${machines.outside} multiplier=1000 dampen=2s attempts=1 timeout=1 \\
  op monitor interval=2s timeout=60s
clone pings ping
location web-is-connected web rule -inf: not_defined pingd or pingd lte 0`,
          attribute: 'pingd',
          good: '1000',
          bad: '0',
          begin: (on) => machines.must(on, `ip route add blackhole ${machines.outside}`),
          end: (on) => machines.must(on, `ip route del blackhole ${machines.outside}`),
        }),
      ),
  },
  {
    number: 9,
    name: 'SysInfo: a service leaves the machine whose disk is full',
    run: () =>
      withMachines((machines) =>
        heeds(machines, {
          lines: `primitive info ocf:pacemaker:SysInfo params disks=/srv/small disk_unit=M min_disk_free=4M op monitor interval=2s
clone infos info meta allow-unhealthy-nodes=true
property node-health-strategy=migrate-on-red`,
          attribute: '#health_disk',
          good: 'green',
          bad: 'red',
          prepare: (on) =>
            machines.must(on, 'mkdir -p /srv/small && mount -t tmpfs -o size=8M tmpfs /srv/small'),
          begin: (on) => machines.must(on, 'head -c 6M /dev/zero >/srv/small/file'),
          end: (on) => machines.must(on, 'rm /srv/small/file'),
        }),
      ),
  },
  {
    number: 10,
    name: 'HealthCPU: a service leaves the machine that is too busy',
    run: () =>
      withMachines((machines) => {
        // Both machines share this host's CPUs, so simulate the load with per-node limits.
        const limits = (on: MachineName, limit: number): Promise<string> =>
          machines.must(on, `crm_attribute --node ${on} --name cpu-limit --update ${limit}`);
        return heeds(machines, {
          lines: `primitive cpu ocf:pacemaker:HealthCPU \\
  params 2: rule cpu-limit eq 101 red_limit=101 yellow_limit=101 \\
  params 1: yellow_limit=0 red_limit=0 op monitor interval=2s timeout=20s
clone cpus cpu meta allow-unhealthy-nodes=true
property node-health-strategy=migrate-on-red`,
          attribute: '#health-cpu',
          good: 'green',
          bad: 'red',
          begin: (on) => limits(on, 101),
          end: (on) => limits(on, 0),
        });
      }),
  },
];
