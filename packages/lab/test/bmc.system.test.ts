/** Tests the simulated BMC with Holdfast's IPMI client: privileges, session limits and every injectable fault. */
import { ok } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  IPMI_COMMAND,
  chassisPowerCommand,
  type ChassisPowerVerb,
  IPMI_CIPHER_SUITES,
} from '@holdfast/ipmi';
import { findLabProcesses } from '@holdfast/lab';
import t from 'tap';
import { bench } from './bench.ts';
import { type BmcBench, bmcBench, PORT, status, story, talk, USERS } from './bmc-bench.ts';
import { COMPUTER } from './lab.ts';

function order(made: BmcBench, verb: ChassisPowerVerb, words = {}): Promise<unknown> {
  return talk(made, words, (session) => session.ask(chassisPowerCommand(verb), true));
}

void t.test(
  'a machine is switched, and reported off only when all its processes are gone',
  async (t) => {
    const made = await bmcBench({}, { command: COMPUTER });
    t.teardown(made.close);
    const alive = (): number => findLabProcesses(made.lab.machine('haone').mark).length;
    await eventuallyValue(
      'it runs',
      () => alive(),
      (seen) => seen === 2,
    );
    t.equal(await status(made), 'on');
    t.not(typeof (await order(made, 'off')), 'string', 'acknowledged');
    await eventually('the status says off', async () => {
      const isOff = (await status(made)) === 'off';
      if (isOff) t.equal(alive(), 0, 'no process is left');
      return isOff;
    });
    t.match(
      await order(made, 'cycle'),
      /0xd5 \(not in this state\)/,
      'a machine that is off cannot be power-cycled',
    );
    t.match(await order(made, 'reset'), /0xd5/);
    await order(made, 'on');
    await eventuallyValue(
      'on again',
      () => alive(),
      (seen) => seen === 2,
    );
    for (const verb of ['cycle', 'reset'] as const) {
      const before = made.lab.machine('haone').pid;
      await order(made, verb);
      await eventually('another computer', () => {
        const { pid } = made.lab.machine('haone');
        return pid !== undefined && pid !== before;
      });
    }
    const orders = story(made).filter((line) => line.endsWith('taken'));
    t.same(orders, ['off taken', 'on taken', 'reboot taken', 'reboot taken']);
  },
);

void t.test(
  'every suite works with or without a group key, and disabled suites are refused',
  async (t) => {
    for (const kg of [undefined, 'twenty bytes of a key']) {
      const suites = IPMI_CIPHER_SUITES.map(({ id }) => id);
      const made = await bmcBench({ suites, ...(kg === undefined ? {} : { kg: kg.slice(0, 20) }) });
      const words = kg === undefined ? {} : { kg: Buffer.from(kg.slice(0, 20)) };
      for (const id of suites)
        t.equal(await status(made, { ...words, suites: [id] }), 'on', `${id}`);
      if (kg !== undefined) {
        t.match(await status(made), 'this BMC requires a group key; set kg');
        t.match(await status(made, { kg: Buffer.from('other') }), "does not match this BMC's");
      }
      await made.close();
    }
    const made = await bmcBench({ suites: [3] });
    t.teardown(made.close);
    t.match(await status(made, { suites: [17] }), 'rejected cipher suite 17');
    t.equal(await status(made, { suites: [17, 3] }), 'on');
  },
);

void t.test('users and privilege levels are enforced', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const rows: readonly { why: string; words: object; answer: string | RegExp }[] = [
    { why: 'the right one', words: {}, answer: 'on' },
    {
      why: 'twenty bytes of password',
      words: { username: 'long', password: '0123456789abcdefghij' },
      answer: 'on',
    },
    { why: 'a wrong password', words: { password: 'guess' }, answer: /denied: wrong password/ },
    { why: 'nobody', words: { username: 'nobody' }, answer: /denied: user nobody does not exist/ },
    {
      why: 'more than the user may be',
      words: { username: 'viewer', password: 'viewpass' },
      answer: /not allowed: user viewer does not have the administrator privilege/,
    },
    {
      why: 'as much as it may be',
      words: { username: 'viewer', password: 'viewpass', privilege: 'user' },
      answer: 'on',
    },
    {
      why: 'looked up by name and privilege, there is none',
      words: { username: 'viewer', password: 'viewpass', lookup: 'name-and-privilege' },
      answer: /user viewer does not exist/,
    },
    {
      why: 'a name that is too long for IPMI',
      words: { username: 'seventeen letters' },
      answer: 'username is 17 bytes long; IPMI 2.0 allows at most 16',
    },
    {
      why: 'a password that is too long for IPMI',
      words: { password: 'p'.repeat(21) },
      answer: 'password is 21 bytes long; IPMI 2.0 allows at most 20',
    },
  ];
  for (const { why, words, answer } of rows) t.match(await status(made, words), answer, why);
  const viewer = { username: 'viewer', password: 'viewpass', privilege: 'user' };
  t.match(await order(made, 'off', viewer), /privilege user of user viewer is too low/);
  t.equal(made.power(), 'on', 'nothing is switched');
  const operator = { username: 'operator', password: 'oppass', privilege: 'operator' };
  t.not(typeof (await order(made, 'off', operator)), 'string', 'an operator may power off');
  t.ok(story(made).includes('denied nobody') && story(made).includes('denied viewer'));
});

void t.test('a session cannot raise its privilege above the login level', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const raise = (level: number) => ({ ...IPMI_COMMAND.setPrivilege, data: Uint8Array.of(level) });
  const answer = await talk(made, { privilege: 'operator' }, async (session) => {
    const lower = await session.ask(raise(2), true);
    t.same(lower.ok && [...lower.value], [2]);
    const denied = await session.ask(chassisPowerCommand('off'), true);
    t.match(denied, { ok: false, fault: { kind: 'not-allowed', what: 'command' } });
    t.match(await session.ask(raise(4), true), { ok: false, fault: { completion: 0x81 } });
    t.match(await session.ask(raise(5), true), { ok: false, fault: { completion: 0x80 } });
    t.match(await session.ask({ netFn: 6, command: 0x99, data: new Uint8Array() }, true), {
      fault: { completion: 0xc1 },
    });
    return session.ask(raise(3), true);
  });
  t.same(answer, Uint8Array.of(3));
  t.equal(made.power(), 'on');
});

void t.test(
  'with a limit of one session, the second waits until the first has closed',
  async (t) => {
    const made = await bmcBench({ sessions: 1 });
    t.teardown(made.close);
    const inner = await talk(made, {}, async () => ok(await status(made)));
    t.match(inner, /no session became available within \d+ ms/);
    t.ok(story(made).filter((line) => line === 'busy').length >= 2, 'the login was retried');
    const leaves = talk(made, {}, async (session) => {
      await new Promise((resolve) => setTimeout(resolve, 300));
      return session.ask(chassisPowerCommand('on'), true);
    });
    await eventuallyValue(
      'the first is in',
      () => made.lab.status().devices[0]?.sessions,
      (seen) => seen === 1,
    );
    t.equal(await status(made, { loginMs: 5000 }), 'on');
    await leaves;

    const single = await bmcBench();
    t.teardown(single.close);
    const only = { username: 'onlyone', password: 'one' };
    const second = await talk(single, only, async () => ok(await status(single, only)));
    t.match(second, /no session became available/, 'the per-user limit applies');
    t.equal(await status(single, only), 'on');
  },
);

void t.test('an idle session is logged out', async (t) => {
  const made = await bmcBench({ sessions: 1, idleMs: 200 });
  t.teardown(made.close);
  const answer = await talk(made, { commandMs: 500 }, async (session) => {
    await new Promise((resolve) => setTimeout(resolve, 300));
    t.equal(await status(made, { loginMs: 3000 }), 'on', 'another client can log in');
    return session.ask(chassisPowerCommand('off'), true);
  });
  t.match(answer, /no response from bmc to a command/);
  t.equal(made.power(), 'on', 'the expired session cannot switch the power');
});

void t.test('faults', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const { bank } = made;
  const plant = (fault: object): void => {
    bank.plant({ ...CALM, ...fault });
  };
  plant({ silent: true });
  t.match(await status(made), /^no response from bmc within \d+ ms/);
  plant({ busy: true });
  t.match(await status(made), /no session became available/);
  plant({ slowMs: 120 });
  t.equal(await status(made), 'on', 'slow, but in time');
  plant({ slowMs: 300 });
  t.equal(await status(made, { loginMs: 5000 }), 'on', 'slower than the retransmission interval');
  plant({ duplicate: true });
  t.equal(await status(made), 'on', 'every response is duplicated');
  plant({ refuse: true });
  t.match(await order(made, 'off'), /refused with completion code 0xff/);
  plant({ lie: true });
  t.not(typeof (await order(made, 'off')), 'string', 'acknowledged');
  t.equal(await status(made), 'on', 'the command was not executed');
  plant({ says: 'off' });
  t.equal(await status(made), 'off', 'the BMC reports a false status');
  t.equal(made.power(), 'on');
  plant({ loseAnswers: 1 });
  t.not(
    typeof (await order(made, 'off')),
    'string',
    'the lost response arrives after a retransmission',
  );
  await eventuallyValue(
    'off',
    () => made.power(),
    (seen) => seen === 'off',
  );
  const done = story(made).filter((line) => line === 'off taken');
  t.equal(done.length, 1, 'a retransmitted command is executed once');
});

const CALM = {
  silent: false,
  busy: false,
  slowMs: 0,
  duplicate: false,
  refuse: false,
  lie: false,
  says: 'truth',
};

void t.test('a BMC loses power with its machine and restarts without its sessions', async (t) => {
  const pdu = { name: 'pdu', kind: 'snmp', port: 1610, feeds: ['haone'] };
  const made = await bmcBench({}, {}, [pdu]);
  t.teardown(made.close);
  await eventuallyValue(
    'it has power',
    () => made.power(),
    (seen) => seen === 'on',
  );
  const answer = await talk(made, {}, async (session) => {
    await made.lab.bank('pdu').switch(1, 'off');
    t.match(await status(made), /^no response from bmc within/);
    t.equal(made.power(), 'off');
    await made.lab.bank('pdu').switch(1, 'on');
    t.equal(await status(made), 'on', 'the BMC responds again');
    return session.ask(chassisPowerCommand('off'), true);
  });
  t.match(answer, /no response/, 'the earlier session is gone');
  t.equal(made.power(), 'on');
});

void t.test('invalid datagrams get no response and have no effect', async (t) => {
  const made = await bmcBench();
  t.teardown(made.close);
  const { createSocket } = await import('node:dgram');
  const socket = createSocket('udp4');
  t.teardown(() => {
    socket.close();
  });
  const heard: string[] = [];
  socket.on('message', (bytes) => heard.push(bytes.toString('hex')));
  const send = (hex: string): void => {
    socket.send(Buffer.from(hex, 'hex'), PORT, made.address);
  };
  for (const garbage of ['00', '0600ff07', '0600ff0706', '0600ff0706c0ffffffff01000000ffff00']) {
    send(garbage);
  }
  // A power-off command outside any session, in both frame formats.
  send('0600ff07000000000000000000082000e081000200' + '7d');
  send('0600ff07060000000000000000000800' + '2000e0810002007d');
  send('0600ff06000011be80050000');
  await eventuallyValue(
    'the ping is answered',
    () => heard,
    (seen) => seen.length > 0,
  );
  t.match(heard, [/^0600ff06000011be40050010/]);
  t.equal(await status(made), 'on');
});

void t.test('an invalid scenario produces a one-line error', async (t) => {
  const rows: readonly [object, RegExp][] = [
    [{ suites: [0] }, /suites is \[0\]; it must be a list of cipher suites/],
    [{ suites: [] }, /must be a list of cipher suites/],
    [{ kg: 'x'.repeat(21) }, /must be a string of at most 20 bytes/],
    [{ users: [] }, /must be a list of users/],
    [{ users: [{ ...USERS[0], privilege: 'god' }] }, /privilege \(callback, user, operator/],
    [{ users: [{ ...USERS[0], password: 'x'.repeat(21) }] }, /password \(at most 20\)/],
    [{ sessions: 0 }, /sessions/],
  ];
  for (const [bmc, sentence] of rows) {
    const device = { name: 'bmc', kind: 'bmc', port: PORT, machine: 'haone', ...bmc };
    await t.rejects(bench([{ name: 'haone' }], [device]), { message: sentence });
  }
});
