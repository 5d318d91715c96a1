/** Runs fence agents against the devices of the lab, and kills them in the middle of an action. */
import { setTimeout as sleep } from 'node:timers/promises';
import { installedAgentModule } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { bench } from '@holdfast/lab/test/bench.js';
import { USERS } from '@holdfast/lab/test/bmc-bench.js';
import t, { type Test } from 'tap';
import { DEVICE_RUN, harness } from './support.ts';

/** Longer than the retransmission interval of every agent and of TCP. */
const QUIET_MS = 1500;
const LOGIN = { username: 'admin', password: 'secret' };
const PDU = { kind: 'snmp', feeds: ['haone'] };
const BMC = { machine: 'haone' };
const IPMI = { ...BMC, kind: 'bmc', users: USERS };
const SNMP = { plug: '1', community: 'private' };

async function start(t: Test, agent: string, device: object, given: object) {
  const made = await bench([{ name: 'haone' }], [{ name: 'device', port: 1161, ...device }]);
  const plugins = agent.startsWith('fence-') ? [installedAgentModule(agent)] : [];
  const h = harness({ plugins, fencePaths: ['/usr/sbin'] });
  t.teardown(async () => {
    await h.close();
    await made.close();
  });
  const parameters = { ip: made.address, ipport: '1161', ...given };
  return { made, h, bank: made.lab.bank('device'), run: { ...DEVICE_RUN, agent, parameters } };
}

const ROWS = [
  ['fence-pdu', PDU, { ...SNMP, snmp_timeout: '500ms', snmp_retries: '10' }],
  ['fence_apc_snmp', PDU, SNMP],
  ['fence-ipmi', IPMI, LOGIN],
  ['fence-redfish', { kind: 'redfish', ...BMC }, { ...LOGIN, ssl_insecure: '1' }],
  [
    'fence-console',
    { ...PDU, kind: 'console', style: 'command' },
    { plug: '1', username: 'apc', password: 'apc' },
  ],
] as const;

t.jobs = ROWS.length;
for (const [agent, device, given] of ROWS) {
  const skip = agent === 'fence_apc_snmp' && missing({ packages: ['snmp', 'fence-agents'] });
  void t.test(`${agent} sends no command after it was killed`, { skip }, async (t) => {
    const { made, h, bank, run } = await start(t, agent, device, given);
    const commands = (): number => made.lab.events().filter(({ kind }) => kind === 'set').length;
    bank.plant({ lie: true, loseAnswers: 1000 });
    const off = h.beginFence(run);
    await eventually('the first command arrives', () => commands() > 0, { intervalMs: 10 });
    h.runners.killFence(off.call);
    t.match(await off.end, { code: 1, output: /killed/ });
    await sleep(50);
    const before = commands();
    await sleep(QUIET_MS);
    t.equal(commands(), before);
    t.notOk(made.lab.status().devices[0]?.sessions, 'no session is left');

    bank.plant({ silent: true, lie: false, loseAnswers: 0 });
    const runs = ['off', 'on', 'status', 'monitor'].map((action) =>
      h.beginFence({ ...run, action }),
    );
    await sleep(300);
    for (const { call } of runs) h.runners.killFence(call);
    await Promise.all(runs.map(({ end }) => end));
    bank.plant({ silent: false });
    await sleep(QUIET_MS);
    t.equal(commands(), before, 'a device that returns receives no command');
    t.match(await h.fence({ ...run, action: 'status' }), { code: 0 });
    t.notMatch(JSON.stringify(h.notes), /plugins-restarted/);
  });
}

void t.test('a meter without a reading does not show 0 W', async (t) => {
  for (const [family, version] of [
    ['raritan', '1'],
    ['raritan', '2c'],
    ['apc-rpdu', '2c'],
  ]) {
    const given = { ...SNMP, snmp_version: version, pcmk_details: 'true' };
    const { h, bank, run } = await start(t, 'fence-pdu', { ...PDU, family, metered: true }, given);
    t.match(await h.fence({ ...run, action: 'status' }), { output: /Watts: 240/ });
    bank.plant({ meterDown: true });
    t.match(await h.fence({ ...run, action: 'status' }), { output: /^Status: ON\nUptime/ });
  }
});

void t.test('a rejected IPMI command is judged by the power state', async (t) => {
  const { made, h, bank, run } = await start(t, 'fence-ipmi', IPMI, {
    ...LOGIN,
    power_timeout: '0',
  });
  bank.plant({ refuse: true });
  t.match(await h.fence({ ...run, action: 'on' }), { code: 0 });
  t.match(await h.fence(run), { code: 1 });
  await made.lab.machine('haone').press('off');
  t.match(await h.fence(run), { code: 0 });
});
