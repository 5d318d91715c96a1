/** Tests the agent against the lab's Redfish BMC, with each vendor's behavior and with injected faults. */
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { type Bench, bench, runAgent } from '@holdfast/lab/test/bench.js';
import t, { type Test } from 'tap';
import { runRedfishAgent } from './run.ts';

async function startBmc(t: Test, options: object = {}) {
  const lab: Bench = await bench(
    [{ name: 'haone' }],
    [
      { name: 'bmc', kind: 'redfish', port: 4430, machine: 'haone', ...options },
      { name: 'pdu', kind: 'snmp', port: 1161, feeds: ['haone'] },
    ],
  );
  t.teardown(lab.close);
  const device = {
    ip: lab.address,
    ipport: '4430',
    ssl_ca_file: join(lab.folder, 'bmc.crt'),
    settle_time: '10ms',
  };
  return {
    lab: lab.lab,
    device,
    bank: lab.lab.bank('bmc'),
    power: () => lab.machine('haone')?.power,
    act: (action: string, more = {}) => runRedfishAgent({ ...device, action, ...more }),
  };
}

for (const vendor of ['generic', 'idrac', 'ilo', 'supermicro']) {
  void t.test(`the agent switches a BMC that behaves like ${vendor}`, async (t) => {
    const { act, bank, power, lab } = await startBmc(t, { vendor });
    t.match(await act('monitor'), { code: 0 });
    t.match(await act('on'), { code: 0 }, 'the machine is already on');
    bank.plant({ nodeBusy: 1, switchMs: 50 });
    t.match(await act('off'), { code: 0 }, 'the BMC is busy at first');
    t.equal(power(), 'off');
    t.match(await act('status'), { code: 2 });
    t.match(await act('reboot'), { code: 0, output: /on again/ }, 'the machine is already off');
    await eventually('the machine has finished powering on', () => power() === 'on');
    t.same(
      lab.events().filter(({ kind }) => kind === 'session'),
      [],
      'no session was opened',
    );
  });
}

void t.test('off waits for a task, and reports its failure', async (t) => {
  const { act, bank, power } = await startBmc(t, { tasks: true });
  bank.plant({ refuse: true });
  t.match(await act('off'), { code: 1, output: /the reset task failed \(HTTP 500/ });
  bank.plant({ refuse: false, switchMs: 100 });
  t.match(await act('off'), { code: 0 });
  t.equal(power(), 'off');
});

void t.test('a cached Off does not confirm that a running machine is off', async (t) => {
  const { act, bank, power, lab } = await startBmc(t, { cacheMs: 500 });
  await lab.machine('haone').press('off');
  t.match(await act('status'), { code: 2 });
  await lab.machine('haone').press('on');
  bank.plant({ switchMs: 700 });
  t.match(await act('off', { settle_time: '500ms' }), { code: 0 });
  t.equal(power(), 'off');
});

void t.test('a system that is off is not mistaken for the machine', async (t) => {
  const { act, power } = await startBmc(t, { systems: 2 });
  t.match(await act('off'), { code: 1, output: /several systems/ });
  t.match(await act('off', { systems_uri: '/redfish/v1/Systems/1' }), { code: 0 });
  t.equal(power(), 'off');
});

void t.test('a fault of the BMC never counts as off', async (t) => {
  const users = [
    { name: 'admin', password: 'secret' },
    { name: 'viewer', password: 'secret', readOnly: true },
  ];
  const { act, bank, power, lab } = await startBmc(t, { vendor: 'idrac', users });
  t.match(await act('reboot', { password: 'wrong' }), { code: 1, output: /login denied/ });
  t.equal(lab.events().filter(({ kind }) => kind === 'session').length, 1, 'one failed login');
  t.match(await act('off', { username: 'viewer' }), { code: 1, output: /InsufficientPrivilege/ });
  const rows = [
    ['lie', { power_timeout: '100ms' }, /the device reports on/],
    ['refuse', {}, /ForceOff was rejected \(HTTP 500/],
    ['busy', { shell_timeout: '1s' }, /RAC0218/],
    ['silent', { shell_timeout: '100ms' }, /timed out/],
  ] as const;
  for (const [fault, timeouts, output] of rows) {
    bank.plant({ [fault]: true });
    t.match(await act('off', timeouts), { code: 1, output }, fault);
    bank.plant({ [fault]: false });
  }
  t.equal(power(), 'on');
  bank.plant({ loseAnswers: 1 });
  t.match(await act('off'), { code: 0 }, 'a lost response');
  await lab.bank('pdu').setSupply(1, 'dead');
  t.match(
    await act('off', { login_timeout: '200ms' }),
    { code: 1, output: /no response/ },
    'a dead supply',
  );
});

void t.test('the agent runs as an executable', async (t) => {
  const { device, power } = await startBmc(t);
  const given = { ...device, action: 'off', login: 'admin', passwd: 'secret' };
  t.match(await runAgent('fence_holdfast_redfish', given), { code: 0, out: /powered off/ });
  t.equal(power(), 'off');
});
