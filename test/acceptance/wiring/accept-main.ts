/** Entry point of `npm run accept -- wiring`, which cuts each cable and switch of three wirings. */
import assert from 'node:assert/strict';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { KERNEL_WAIT, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { bootCopy } from '../host-pool.ts';
import { runKernelRows } from '../volumes/rows.ts';
import { missingVlan, noCarrier, onlyCable, pduCable, wrongVlan } from './cables.ts';
import { findingsOn, processesOn, type Roles, runRow, untilReady, type WiringRow } from './rows.ts';
import { BOND_WITH_VLAN, LAN_AND_DIRECT, ONE_LAN, type Wiring } from './setup/wirings.ts';

const ONE_LAN_ROWS: readonly WiringRow[] = [
  {
    name: "the active node's cable",
    fault: ({ active }) => onlyCable(active),
    result: 'moves',
    mayFence: true,
  },
  {
    name: "the standby's cable",
    fault: ({ standby }) => onlyCable(standby),
    result: 'continues',
    mayFence: true,
  },
  {
    name: 'the switch',
    fault: ({ hosts }) => noCarrier(hosts.all, 0),
    result: 'waits',
    predictedBy: 'single-link',
    mayFence: true,
  },
  { name: "the PDU's cable", fault: ({ hosts }) => pduCable(hosts), result: 'continues' },
];

const LAN = '10.78.0.0/24';

/** The database runs on the other node, so that only the volume is affected. */
async function replicateOverLan({ hosts, active, standby }: Roles): Promise<void> {
  await active.must(`crm setup update shop --yes --replication-network ${LAN}
    crm --wait resource move db-clone ${standby.name} --until-done`);
  await untilReady(hosts);
}

async function followAdvice({ hosts, active }: Roles): Promise<void> {
  const fixes = async (): Promise<readonly string[]> =>
    (await findingsOn(active)).flatMap(({ code, fix }) =>
      code === 'replication-shares-cable' ? (fix ?? []) : [],
    );
  const processes = await processesOn(active);
  const commands = await eventuallyValue(
    'the shared cable is reported',
    fixes,
    ({ length }) => length > 0,
    KERNEL_WAIT,
  );
  for (const command of commands) await active.must(`${command} --yes`);
  assert.deepEqual(await fixes(), []);
  assert.equal(await processesOn(active), processes, 'a service has restarted');
  await untilReady(hosts);
}

const DIRECT_ROWS: readonly WiringRow[] = [
  {
    name: "the active node's LAN cable",
    fault: ({ active }) => noCarrier([active], 0),
    result: 'moves',
    reportedAs: 'standby-link-down',
  },
  {
    name: "the standby's LAN cable",
    fault: ({ standby }) => noCarrier([standby], 0),
    result: 'continues',
    reportedAs: 'standby-link-down',
  },
  {
    name: 'the direct cable',
    fault: ({ hosts }) => noCarrier(hosts.all, 1),
    result: 'continues',
    reportedAs: 'link-down',
  },
  {
    name: 'the switch',
    fault: ({ hosts }) => noCarrier(hosts.all, 0),
    result: 'waits',
    predictedBy: 'single-switch',
    reportedAs: 'client-link-down',
  },
  {
    name: "the active node's port is in the wrong VLAN",
    fault: ({ active }) => wrongVlan(active),
    result: 'moves',
    reportedAs: 'standby-link-down',
  },
  {
    name: "the standby's port is in the wrong VLAN",
    fault: ({ standby }) => wrongVlan(standby),
    result: 'continues',
    reportedAs: 'standby-link-down',
  },
  {
    name: "the active node's LAN cable, which carries the volume's replication",
    prepare: replicateOverLan,
    predictedBy: 'replication-shares-cable',
    fault: ({ active }) => noCarrier([active], 0),
    result: 'waits',
    reportedAs: 'client-link-down',
    restore: followAdvice,
  },
  {
    name: 'the same, after the fix that the findings give for both services',
    prepare: async (roles) => {
      await roles.active.must(`crm setup update --yes --replication-network ${LAN}`);
      await followAdvice(roles);
    },
    fault: ({ active }) => noCarrier([active], 0),
    result: 'moves',
  },
];

const BOND_ROWS: readonly WiringRow[] = [
  ...([0, 1] as const).flatMap((port): readonly WiringRow[] => [
    {
      name: `the active node's cable to switch ${port + 1}`,
      fault: ({ active }) => noCarrier([active], port),
      result: 'continues',
    },
    {
      name: `the standby's cable to switch ${port + 1}`,
      fault: ({ standby }) => noCarrier([standby], port),
      result: 'continues',
    },
  ]),
  ...([0, 1] as const).map((port): WiringRow => ({
    name: `switch ${port + 1}`,
    fault: ({ hosts }) => noCarrier(hosts.all, port),
    result: 'continues',
  })),
  {
    name: "the clients' VLAN is missing on the active node's ports",
    fault: ({ hosts, active }) => missingVlan(hosts, active),
    result: 'moves',
    reportedAs: 'standby-link-down',
  },
];

const COLUMNS: readonly (readonly [Wiring, readonly WiringRow[]])[] = [
  [LAN_AND_DIRECT, DIRECT_ROWS],
  [ONE_LAN, ONE_LAN_ROWS],
  [BOND_WITH_VLAN, BOND_ROWS],
];

await runKernelRows({
  name: 'wiring',
  packages: ['postgresql'],
  boot: () => bootCopy(ONE_LAN.template),
  rows: COLUMNS.flatMap(([wiring, rows]) => {
    const boot = (): Promise<SystemdHosts> => bootCopy(wiring.template);
    return rows.map((row) => ({
      name: `${wiring.name}: ${row.name}`,
      column: wiring.name,
      boot,
      act: (hosts: SystemdHosts) => runRow(hosts, wiring, row),
    }));
  }),
});
