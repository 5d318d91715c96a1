/** Tests the lab's console, which allows one login at a time, with Holdfast's agent and the OpenSSH client. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { type Bench, bench, drawAddress, runAgent, SBIN } from './bench.ts';
import { sitDown } from './openssh.ts';
import type { Ran } from './peers.ts';

const MACHINES = [{ name: 'haone' }, { name: 'hatwo' }];
/** A lockout that lasts longer than any test. */
const LOCK_MS = 3_600_000;
/** A lockout that is shorter than the agent's timeout. */
const SHORT_LOCK_MS = 2000;

type Act = (given: Readonly<Record<string, string>>) => Promise<Ran>;

async function consoleBench(
  style: string,
  lockMs = LOCK_MS,
): Promise<{ made: Bench; act: Act; power: () => string }> {
  const made = await bench(MACHINES, [
    { name: 'con', kind: 'console', style, port: 2222, feeds: ['haone', 'hatwo'], lockMs },
  ]);
  const base = { ip: made.address, ipport: '2222', username: 'apc', password: 'apc' };
  return {
    made,
    act: (given) => runAgent('fence_holdfast_console', { ...base, ...given }),
    power: () =>
      made.lab
        .bank('con')
        .views()
        .map((outlet) => outlet.power)
        .join(' '),
  };
}

void t.test('a console with another host key gets no password', async (t) => {
  const root = t.testdir();
  const address = drawAddress();
  const login = { ip: address, ipport: '2222', username: 'apc', password: 'apc' };
  const monitor = async (...attempts: readonly ((last: string) => object)[]) => {
    const device = { name: 'con', kind: 'console', address, port: 2222, feeds: ['haone'] };
    const made = await bench(MACHINES, [device]);
    const results: [code: number | null, logins: number][] = [];
    let last = '';
    for (const attempt of attempts) {
      const given = { ...login, action: 'monitor', ...attempt(last) };
      const { code, out } = await runAgent('fence_holdfast_console', given, root);
      results.push([code, sessions(made, 'opened')]);
      last = out;
    }
    await made.close();
    return results;
  };
  const plain = () => ({});
  const advised = (out: string) => ({ host_key: /set host_key '?([^'\s]+)/.exec(out)?.[1] });
  t.same(await monitor(plain), [[0, 1]]);
  t.same(await monitor(plain, advised, plain), [
    [1, 0],
    [0, 1],
    [0, 2],
  ]);
});

function sessions({ lab }: Bench, what: string): number {
  return lab.events().filter((event) => event.kind === 'session' && event.what === what).length;
}

for (const style of ['command', 'menu']) {
  void t.test(`the agent switches outlets through the console in ${style} style`, async (t) => {
    const { made, act, power } = await consoleBench(style);
    t.teardown(made.close);
    t.same(await act({ action: 'list' }), { code: 0, out: '1,haone\n2,hatwo\n' });
    t.match(await act({ action: 'monitor' }), { code: 0 });
    t.match(await act({ action: 'off', plug: '2' }), { code: 0 });
    t.equal(power(), 'on off');
    t.equal(made.machine('hatwo')?.power, 'off', 'the machine is off too');
    t.match(
      await act({ action: 'status', plug: 'hatwo' }),
      { code: 2 },
      'the outlet is found by name',
    );
    t.match(await act({ action: 'reboot', plug: 'haone' }), { code: 0 });
    t.match(await act({ action: 'on', plug: 'hatwo' }), { code: 0 });
    t.equal(power(), 'on on');
    t.match(await act({ action: 'off', plug: '9' }), {
      code: 1,
      out: /outlet 9 not found on the console/,
    });
    t.equal(sessions(made, 'opened'), sessions(made, 'closed'), 'the agent always logs out');
    t.equal(sessions(made, 'busy'), 0);
  });

  void t.test(`a console fault is never reported as "off" in ${style} style`, async (t) => {
    const { made, act, power } = await consoleBench(style);
    t.teardown(made.close);
    const bank = made.lab.bank('con');
    const off = { action: 'off', plug: '1', power_timeout: '500ms', shell_timeout: '700ms' };
    const rows: readonly [string, Record<string, unknown>, RegExp][] = [
      ['acknowledges and does nothing', { lie: true }, /not confirmed off.*the device reports on/],
      ['the relay is stuck', { stuck: [1] }, /not confirmed off/],
      ['switches another outlet', { wrongOutlet: { '1': 2 } }, /not confirmed off/],
      ['refuses', { refuse: true }, /could not switch/],
      ['falls silent', { silent: true }, /no response|did not print/],
    ];
    for (const [why, fault, out] of rows) {
      bank.plant(fault);
      const ran = await act({ ...off, busy_timeout: '0', login_timeout: '700ms' });
      t.match(ran, { code: 1, out }, why);
      bank.plant({ lie: false, stuck: [], wrongOutlet: {}, refuse: false, silent: false });
    }
    await bank.switch(2, 'on');
    t.equal(power(), 'on on');
    bank.plant({ switchMs: 600 });
    t.match(
      await act({ ...off, power_timeout: '5s' }),
      { code: 0 },
      'the agent waits for a slow relay',
    );
    t.equal(power(), 'off on');
    bank.plant({ switchMs: 0, loseAnswers: 1 });
    t.match(await act({ ...off, plug: '2' }), { code: 1 }, 'the response to the command is lost');
    t.match(await act({ ...off, plug: '2' }), { code: 0 }, 'the status decides the result');
    t.equal(power(), 'off off');
  });
}

void t.test(
  'the agent waits for a busy console and tries a wrong password only once',
  { skip: missing({ packages: ['openssh-client'] }) },
  async (t) => {
    const { made, act, power } = await consoleBench('command');
    t.teardown(made.close);
    const person = { address: made.address, port: 2222, password: 'apc' };
    const first = sitDown(made.folder, person);
    await eventuallyValue(
      'OpenSSH is let in',
      () => first.seen(),
      (seen) => seen.includes('apc>'),
    );
    first.type('olStatus all\r');
    await eventuallyValue(
      'it answers',
      () => first.seen(),
      (seen) => seen.includes('2: hatwo: On'),
    );

    const second = sitDown(made.folder, person);
    await second.gone;
    t.match(second.seen(), /Another user is logged in/, 'OpenSSH is shown the reason');
    const impatient = await act({ action: 'off', plug: '1', busy_timeout: '500ms' });
    t.match(impatient, { code: 1, out: /busy: another user is logged in/ });
    t.equal(power(), 'on on');

    const patient = act({ action: 'off', plug: '1' });
    await eventuallyValue(
      'the agent is turned away',
      () => sessions(made, 'busy'),
      (seen) => seen >= 3,
    );
    first.type('exit\r');
    await first.gone;
    t.match(await patient, { code: 0 }, 'the agent retries within its timeout');
    t.equal(power(), 'off on');

    const denied = await act({ action: 'off', plug: '2', password: 'wrong' });
    t.match(denied, { code: 1, out: /login denied/ });
    t.notMatch(denied.out, /wrong,|"wrong"|apc"/, 'no password is printed');
    t.equal(
      sessions(made, 'denied'),
      1,
      'only one attempt is made, because three would lock out all users',
    );
    await act({ action: 'off', plug: '2', password: 'wrong' });
    await act({ action: 'off', plug: '2', password: 'wrong' });
    const locked = await act({ action: 'off', plug: '2', busy_timeout: '300ms' });
    t.match(locked, { code: 1, out: /busy.*locked after failed logins/ });
  },
);

void t.test('the agent waits for a lockout after wrong passwords to expire', async (t) => {
  const { made, act } = await consoleBench('command', SHORT_LOCK_MS);
  t.teardown(made.close);
  for (let turn = 0; turn < 3; turn += 1)
    t.match(await act({ action: 'off', plug: '2', password: 'wrong' }), { out: /login denied/ });
  t.match(await act({ action: 'off', plug: '2' }), { code: 0 });
});

void t.test('one node survives a fence race over a single-login console', async (t) => {
  for (let turn = 0; turn < 3; turn += 1) {
    const address = drawAddress();
    // Each agent runs on the machine that the other one fences, so a fenced node can no longer fence.
    const shooting = (victim: string): string[] => [
      '/bin/sh',
      '-c',
      `printf 'ip=${address}\\nipport=2222\\nusername=apc\\npassword=apc\\naction=off\\nplug=${victim}\\n' | ${SBIN}fence_holdfast_console; exec sleep 1000`,
    ];
    const made = await bench(
      [
        { name: 'haone', command: shooting('hatwo') },
        { name: 'hatwo', command: shooting('haone') },
      ],
      [{ name: 'con', kind: 'console', address, port: 2222, feeds: ['haone', 'hatwo'] }],
    );
    const alive = (): string[] =>
      ['haone', 'hatwo'].filter((name) => made.machine(name)?.power === 'on');
    await eventuallyValue(
      'one is off',
      () => alive(),
      (seen) => seen.length < 2,
    );
    await eventuallyValue(
      'the winner has left the console',
      () => sessions(made, 'closed'),
      (seen) => seen > 0,
    );
    t.equal(alive().length, 1, 'the loser could not log in before it was fenced');
    t.ok(sessions(made, 'busy') <= 20, 'the loser did not flood the console with logins');
    await made.close();
  }
});
