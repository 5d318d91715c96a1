/** Tests fence-ipmi, run as other cluster managers run it, against the simulated BMC and its failure modes. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { findLabProcesses } from '@holdfast/lab';
import t from 'tap';
import { runAgent } from './bench.ts';
import { bmcBench, PORT, story } from './bmc-bench.ts';
import { actOn, AGENT } from './ipmi-agent.ts';
import { COMPUTER } from './lab.ts';

void t.test('the agent fences a machine, which is really off afterward', async (t) => {
  const made = await bmcBench({}, { command: COMPUTER });
  t.teardown(made.close);
  const act = actOn(made);
  const alive = (): number => findLabProcesses(made.lab.machine('haone').mark).length;
  await eventuallyValue(
    'it runs',
    () => alive(),
    (seen) => seen === 2,
  );
  t.same(await act({ action: 'status' }), { code: 0, out: 'Status: ON\n' });
  t.same(await act({ action: 'off' }), { code: 0, out: 'Success: powered off\n' });
  t.equal(alive(), 0, 'no process of the machine is left when success is reported');
  t.same(await act({ action: 'status' }), { code: 2, out: 'Status: OFF\n' });
  t.match(await act({ action: 'off' }), { code: 0 }, 'a second off also succeeds');
  t.same(await act({ action: 'on' }), { code: 0, out: 'Success: powered on\n' });
  const before = made.lab.machine('haone').pid;
  t.same(await act({ action: 'reboot' }), {
    code: 0,
    out: 'Success: powered off and on again\n',
  });
  t.not(made.lab.machine('haone').pid, before);
  t.match(await act({ action: 'monitor' }), { code: 0 });
  t.match(await act({ action: 'validate-all' }), { code: 0 });
  t.match(await act({ action: 'list' }), { code: 1, out: /cannot list/ });
  const logins = story(made);
  const count = (word: string): number => logins.filter((line) => line.startsWith(word)).length;
  t.equal(count('opened'), count('closed'), 'the agent always logs out');
});

void t.test(
  'the agent prints its metadata and accepts the usual IPMI parameter names',
  async (t) => {
    const made = await bmcBench({ kg: 'groupkey' });
    t.teardown(made.close);
    const { code, out } = await runAgent(AGENT, { action: 'metadata' });
    t.equal(code, 0);
    t.match(out, /<resource-agent name="fence-ipmi"/);
    for (const name of ['ip', 'ipaddr', 'login', 'passwd', 'privlvl', 'cipher', 'hexadecimal_kg']) {
      t.match(out, new RegExp(`<parameter name="${name}"`), name);
    }
    t.notMatch(out, /<parameter name="(plug|port)"/, 'the metadata has no plug parameter');
    const classic = {
      ipaddr: made.address,
      ipport: PORT,
      login: 'operator',
      passwd: 'oppass',
      lanplus: '1',
      'login-timeout': '2',
      privlvl: 'operator',
      nodename: 'haone',
      plug: 'haone',
      method: 'onoff',
    };
    const hex = Buffer.from('groupkey').toString('hex');
    for (const kg of [
      { kg: 'groupkey' },
      { hexadecimal_kg: hex },
      { hexadecimal_kg: `0x${hex}` },
    ]) {
      for (const cipher of ['3', '17', 'auto']) {
        t.match(await runAgent(AGENT, { ...classic, ...kg, cipher, action: 'status' }), {
          code: 0,
        });
      }
    }
    const script = join(made.folder, 'password.sh');
    writeFileSync(script, '#!/bin/sh\necho oppass\n');
    chmodSync(script, 0o700);
    const scripted = { ...classic, kg: 'groupkey', passwd: '', password_script: script };
    t.match(await runAgent(AGENT, { ...scripted, action: 'off' }), { code: 0 });
    t.equal(made.power(), 'off');
  },
);

const WRONG: readonly { why: string; given: Record<string, string>; out: RegExp }[] = [
  {
    why: 'wrong password',
    given: { password: 'guess' },
    out: /BMC 127\S+ port 6230: login denied: wrong password for user admin/,
  },
  { why: 'nobody', given: { username: 'nobody' }, out: /login denied: user nobody does not exist/ },
  {
    why: 'not allowed to log in as that',
    given: { username: 'viewer', password: 'viewpass' },
    out: /not allowed: user viewer does not have the administrator privilege/,
  },
  {
    why: 'not allowed to switch',
    given: { username: 'viewer', password: 'viewpass', privlvl: 'user' },
    out: /not allowed: privilege user of user viewer is too low for this command/,
  },
  { why: 'a suite it refuses', given: { cipher: '8' }, out: /rejected cipher suite 8/ },
  { why: 'no suite', given: { cipher: '0' }, out: /cipher suite 0 is not supported/ },
  {
    why: 'a group key it does not have',
    given: { kg: 'guess' },
    out: /the group key kg does not match/,
  },
  { why: 'two group keys', given: { kg: 'a', hexadecimal_kg: '61' }, out: /set only one of them/ },
  { why: 'nobody there', given: { ipport: '6231' }, out: /no response from BMC .* ECONNREFUSED/ },
  { why: 'no such host', given: { ip: 'no-such-host.invalid' }, out: /cannot be reached/ },
  { why: 'IPMI 1.5', given: { lanplus: '0' }, out: /only IPMI 2.0 is supported/ },
  {
    why: 'a cycle proves nothing',
    given: { method: 'cycle' },
    out: /method=cycle: expected one of onoff/,
  },
  {
    why: 'no such level',
    given: { privlvl: 'god' },
    out: /privlvl=god: expected one of callback, user/,
  },
  { why: 'no address', given: { ip: '' }, out: /the parameter ip is required/ },
  {
    why: 'a password script that is not there',
    given: { password_script: '/no/such/script' },
    out: /password_script \/no\/such\/script failed/,
  },
];

void t.test('errors are distinguished and never reported as "off"', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  for (const { why, given, out } of WRONG) {
    t.match(await act({ action: 'off', ...given }), { code: 1, out }, why);
    t.equal(made.power(), 'on', `${why}: nothing is switched`);
  }
  const tried = story(made).filter((line) => line === 'denied admin').length;
  t.equal(tried, 0, 'a wrong password is detected before the BMC counts a failed login');
});

void t.test('a BMC fault is never reported as "off"', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  const off = { action: 'off', power_timeout: '700ms' };
  const rows: readonly [string, Record<string, unknown>, RegExp][] = [
    [
      'acknowledges and does nothing',
      { lie: true },
      /machine was not confirmed off .* the device reports on/,
    ],
    ['a stuck relay', { stuck: [1] }, /not confirmed off within 700 ms: the device reports on/],
    ['refuses', { refuse: true }, /could not switch .* off: .*0xff/],
    ['silent', { silent: true }, /could not switch .* no response from BMC .* within \d+ ms/],
    ['busy', { busy: true }, /no session became available within \d+ ms/],
    ['says on whatever is true', { says: 'on' }, /not confirmed off .* the device reports on/],
  ];
  const calm = { lie: false, stuck: [], refuse: false, silent: false, busy: false, says: 'truth' };
  for (const [why, fault, out] of rows) {
    made.bank.plant({ ...calm, ...fault });
    t.match(await act(off), { code: 1, out }, why);
    t.equal(made.power(), why.startsWith('says on') ? 'off' : 'on', why);
  }
  made.bank.plant({ ...calm, slowMs: 250 });
  const patient = { ...off, login_timeout: '6s', power_timeout: '6s' };
  t.match(await act({ ...patient, action: 'on' }), { code: 0 }, 'a slow but correct BMC works');
  made.bank.plant({ slowMs: 0, switchMs: 600 });
  t.match(
    await act({ ...off, power_timeout: '5s' }),
    { code: 0 },
    'the agent waits until the power is off',
  );
  t.equal(made.power(), 'off');
});

void t.test('after a lost response, the next status query decides the result', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  made.bank.plant({ loseAnswers: 1, duplicate: true });
  const lost = await act({ action: 'off', ipmi_repeat: '5s', shell_timeout: '300ms' });
  t.match(lost, { code: 0, out: /may have been executed; checking the power status/ });
  t.equal(made.power(), 'off');
  made.bank.plant({ loseAnswers: 1, lie: true });
  const nothing = await act({
    action: 'on',
    ipmi_repeat: '5s',
    shell_timeout: '300ms',
    power_timeout: '300ms',
    retry_on: '0',
  });
  t.match(nothing, { code: 1, out: /not confirmed on .* the device reports off/ });
});

void t.test('a BMC that lost power with its machine does not confirm fencing', async (t) => {
  const pdu = { name: 'pdu', kind: 'snmp', port: 1610, feeds: ['haone'] };
  const made = await bmcBench({}, {}, [pdu]);
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  await made.lab.bank('pdu').switch(1, 'off');
  for (const action of ['off', 'status', 'monitor', 'reboot']) {
    t.match(await act({ action }), { code: 1, out: /no response from BMC/ }, action);
  }
});

void t.test('two concurrent agents both succeed on a BMC that allows one session', async (t) => {
  const made = await bmcBench({ sessions: 1 });
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  const patient = { login_timeout: '10s' };
  const both = await Promise.all([
    act({ action: 'off', ...patient }),
    act({ action: 'off', ...patient }),
  ]);
  for (const one of both) t.match(one, { code: 0 });
  t.equal(made.power(), 'off');
});

void t.test('a request to a busy BMC is retried', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  made.bank.plant({ nodeBusy: 1 });
  t.match(
    await act({ action: 'status' }),
    { code: 0 },
    'the BMC is busy when the privilege level is set',
  );
  made.bank.plant({ nodeBusy: 3 });
  t.match(await act({ action: 'off', shell_timeout: '5s' }), { code: 0 });
  t.equal(made.power(), 'off');
  t.equal(story(made).filter((line) => line.startsWith('off')).length, 1, 'switched once');
  made.bank.plant({ nodeBusy: 1000 });
  t.match(
    await act({ action: 'status' }),
    { code: 1, out: /0xc0 \(busy\)/ },
    'the retries are limited',
  );
});

void t.test('a response with a bad checksum but a valid signature is accepted', async (t) => {
  const made = await bmcBench({ badChecksum: true });
  t.teardown(made.close);
  const act = actOn(made);
  await eventuallyValue(
    'it runs',
    () => made.power(),
    (seen) => seen === 'on',
  );
  for (const cipher of ['3', '17']) {
    t.match(await act({ action: 'off', cipher }), { code: 0 }, `suite ${cipher}`);
    t.match(await act({ action: 'on', cipher }), { code: 0 }, `suite ${cipher}`);
  }
});
