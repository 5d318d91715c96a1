/** Tests the agent against the lab's plugs. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { promisify } from 'node:util';
import { missing } from '@holdfast/base/test/needs.js';
import { makeCertificate } from '@holdfast/certificates';
import { bench } from '@holdfast/lab/test/bench.js';
import t, { type Test } from 'tap';
import { PASSWORD, plugAgent } from './run.ts';

const PORT = 18_080;

async function startPlug(t: Test, options: object = {}) {
  const { lab, address, close } = await bench(
    [{ name: 'haone' }, { name: 'hatwo' }],
    [
      {
        name: 'plug',
        kind: 'smartplug',
        port: PORT,
        password: PASSWORD,
        feeds: ['haone', 'hatwo'],
        ...options,
      },
    ],
  );
  t.teardown(close);
  const bank = lab.bank('plug');
  const power = () => bank.outlets.map((outlet) => outlet.power).join();
  return { lab, address, bank, power, act: plugAgent({ ip: address, ipport: String(PORT) }) };
}

void t.test('password_script runs once for an action', async (t) => {
  const { act } = await startPlug(t, { firmware: 'shelly' });
  const directory = t.testdir({ password: PASSWORD });
  const script = `${directory}/script`;
  writeFileSync(script, `#!/bin/sh\ncd "\${0%/*}"; echo >>runs; cat password\n`, { mode: 0o755 });
  t.match(await act('reboot', { password: '', password_script: script }), { code: 0 });
  t.equal(readFileSync(`${directory}/runs`, 'utf8'), '\n');
});

for (const firmware of ['shelly', 'shelly-gen1', 'tasmota']) {
  void t.test(`${firmware}: only the requested relay is switched`, async (t) => {
    const { act, power, bank } = await startPlug(t, { firmware, meterLagMs: 50 });
    t.same(await act('monitor'), { code: 0, output: 'the device is reachable' });
    for (const plug of ['0', '3', 'haone', '1;Power2'])
      t.match(await act('off', { plug }), { code: 1, output: /there is no relay .*only 1, 2/ });
    const other = await act('off', { mac: '02:00:00:00:00:01' });
    t.equal(power(), 'on,on');
    const mac = /MAC address is (\w{12})/.exec(other.output)?.[1]?.toLowerCase() ?? 'missing';
    bank.plant({ loseAnswers: 1, switchMs: 20 });
    t.match(await act('off', { plug: '2', mac }), { code: 0 });
    t.equal(power(), 'on,off');
    t.equal((await act('list-status')).output, '1,,on\n2,,off');
    t.match((await act('status', { pcmk_details: 'true' })).output, /ON\nWatts: [1-9].*\nUptime/);
    t.match(await act('reboot', { plug: '1,2' }), { code: 0 });
    t.equal(power(), 'on,on');
  });

  void t.test(`${firmware}: a fault is never taken for off`, async (t) => {
    const { act, bank, lab } = await startPlug(t, { firmware, feeds: ['haone'] });
    const off = (more = {}) => act('off', { power_timeout: '1ms', ...more });
    t.match(await off({ password: 'wrong' }), { code: 1, output: /login denied/ });
    t.equal(lab.events().filter(({ kind }) => kind === 'session').length, 1, 'one failed login');
    bank.plant({ lie: true });
    t.match(await off(), { code: 1, output: /reports on/ });
    bank.plant({ says: 'ordered' });
    t.match(await off(), { code: 1, output: /welded/ });
    t.match(await act('status', { pcmk_details: 'true' }), { code: 0 });
    bank.plant({ refuse: true });
    t.match(await off(), { code: 1, output: /rejected/ });
    bank.plant({ silent: true });
    t.match(await off({ shell_timeout: '50ms' }), { code: 1, output: /no response/ });
  });

  void t.test(
    `${firmware}: a plug without a meter that stays off after a power failure`,
    async (t) => {
      const { act } = await startPlug(t, { firmware, metered: false, powerOnDefault: 'off' });
      t.match(await act('monitor'), { code: 0, output: /power-on-default.*relay 1 may stay off/ });
      t.match((await act('status', { pcmk_details: 'true' })).output, /ON\nUptime/);
    },
  );
}

void t.test('a query costs one request, and the login survives a restart', async (t) => {
  const { act, bank, lab } = await startPlug(t);
  const query = async () => (await act('status', { pcmk_details: 'true' })).code;
  await query();
  const before = bank.requests;
  for (let round = 0; round < 40; round += 1) await query();
  t.equal(bank.requests - before, 40);
  await lab.stopDevice('plug');
  await lab.startDevice('plug');
  t.same(await Promise.all([query(), query(), query()]), [0, 0, 0]);
});

void t.test('fencing waits while other clients have used up the nonces', async (t) => {
  const { act, address, power } = await startPlug(t);
  while ((await fetch(`http://${address}:${PORT}/rpc/Shelly.GetStatus`)).status !== 429);
  t.match(await act('off'), { code: 0 });
  t.equal(power(), 'off,on');
});

void t.test(
  'curl can log in to the simulated plug',
  { skip: missing({ packages: ['curl'] }) },
  async (t) => {
    const { address } = await startPlug(t);
    const url = `http://${address}:${PORT}/rpc/Switch.GetStatus?id=1`;
    const { stdout } = await promisify(execFile)('curl', [
      '--noproxy',
      '*',
      '--digest',
      '-u',
      `admin:${PASSWORD}`,
      url,
    ]);
    t.match(JSON.parse(stdout), { id: 1, output: true });
  },
);

void t.test('HTTPS requires a trusted certificate', async (t) => {
  const { act, address, power, bank } = await startPlug(t);
  const proxy = createServer(
    makeCertificate({ commonName: 'plug', days: 1 }, Date.now()),
    (socket) => {
      pipeline(socket, connect(PORT, address), socket, () => undefined);
    },
  );
  await once(proxy.listen(18_443, address), 'listening');
  t.teardown(() => proxy.close());
  const { output } = await act('off', { ipport: '18443', ssl_fingerprint: '0'.repeat(64) });
  t.equal(bank.requests, 0);
  const pinned = /(\w\w:){31}\w\w/.exec(output)?.[0];
  t.match(await act('off', { ipport: '18443', ssl_fingerprint: pinned }), { code: 0 });
  t.equal(power(), 'off,on');
});
