/** The sites that need an arbitrator and watchdogs to recover from a power loss. See docs/operate/watchdog.md. */
import assert from 'node:assert/strict';
import {
  installWatchdog,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { initAndJoin, type Site } from './site.ts';

const plugAddress = (outlet: number): string => `10.78.0.${220 + outlet}`;

async function prepareHosts({ one, two, three }: SystemdHosts): Promise<void> {
  await Promise.all([one, two].map(installWatchdog));
  await three.must('systemctl enable --now holdfast-arbiter');
  await three.until('holdfast arbiter status');
  await one.authorizeOn(three);
}

/** Runs the command that the `power-loss` finding offers. Repeating it changes nothing. */
export async function addWatchdogLevel(hosts: SystemdHosts): Promise<void> {
  const { one, two, three } = hosts;
  await prepareHosts(hosts);
  await one.until('sleep 1; crm status', /crm cluster init watchdog --qnetd-hostname HOST/);
  const pids = (): Promise<string[]> =>
    Promise.all([one, two].map((node) => node.must('systemctl show -p MainPID holdfast nginx')));
  const before = await pids();
  const run = (): Promise<string> =>
    one.must(`crm cluster init watchdog --qnetd-hostname ${three.address} >&2; crm configure show`);
  assert.equal(await run(), await run());
  const repeat = `crm cluster init watchdog --qnetd-hostname ${three.address} --json`;
  assert.match(await one.must(repeat), /"changed": false/);
  assert.deepEqual(await pids(), before, 'a daemon or the service was restarted');
}

/** A watchdog that does not fire fails its drill, although the BMC could reset the node. The fix of its finding works. */
async function drillBrokenWatchdog({ one, two }: SystemdHosts): Promise<void> {
  await two.must('touch /etc/watchdog-broken');
  const { err } = await two.crm('--force fence drill hatwo --really --device fence-watchdog');
  assert.match(err, /did not reset hatwo within 5s/);
  await one.until('sleep 1; crm status', /NOT ready.*watchdog of hatwo did not reset it/s);
  await two.must('rm /etc/watchdog-broken');
  await one.must(`crm --wait node standby hatwo
    crm --force fence drill hatwo --really --device fence-watchdog
    crm node online hatwo`);
}

async function powerPlug(node: SystemdHost, { site }: SystemdHosts, isOn: boolean): Promise<void> {
  const device = `plug-${node.name}`;
  const requests = [
    { do: 'fault', device, silent: !isOn },
    { do: 'switch', device, outlet: 1, command: isOn ? 'on' : 'off' },
  ];
  // The plug must never report "off".
  for (const request of isOn ? requests.toReversed() : requests) await site.request(request);
  if (isOn) await node.untilBooted();
}

export const WATCHDOG_SITES: readonly Site[] = [
  {
    name: 'only BMCs',
    options: { count: 3 },
    form: (hosts) =>
      initAndJoin(
        hosts,
        (node) =>
          `--fence ipmi --fence-address ${node.bmcAddress} --fence-user admin --password-file -`,
      ),
    complete: async (hosts: SystemdHosts): Promise<void> => {
      await addWatchdogLevel(hosts);
      await drillBrokenWatchdog(hosts);
    },
  },
  {
    name: 'only smart plugs',
    options: {
      count: 3,
      devices: ['haone', 'hatwo'].map((node, index) => ({
        name: `plug-${node}`,
        kind: 'smartplug',
        address: plugAddress(index + 1),
        port: 80,
        feeds: [node],
      })),
    },
    form: async (hosts: SystemdHosts): Promise<void> => {
      // The standard PDU would be a second power supply.
      for (const node of [hosts.one, hosts.two]) await node.powerOff();
      await initAndJoin(
        hosts,
        (node) => `--fence smartplug --fence-address ${plugAddress(node.outlet)} --password-file -`,
      );
    },
    complete: addWatchdogLevel,
    losePower: (node, hosts) => powerPlug(node, hosts, false),
    restorePower: (node, hosts) => powerPlug(node, hosts, true),
  },
  {
    name: 'no device, but a third host',
    options: { count: 3 },
    form: async (hosts: SystemdHosts): Promise<void> => {
      await prepareHosts(hosts);
      await initAndJoin(hosts, (node) =>
        node === hosts.one ? `--fence watchdog --qnetd-hostname ${hosts.three.address}` : '',
      );
    },
  },
];
