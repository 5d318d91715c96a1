import type { FenceOutcome, Ran, AgentContext } from '@holdfast/agent';
import { agent } from '@holdfast/fence-heuristics-ping';
import t from 'tap';

/** Simulates a network in which each address replies to the given number of three pings. */
function network(answers: Readonly<Record<string, number>>): {
  world: AgentContext;
  ran: string[];
} {
  const ran: string[] = [];
  let now = 0;
  const world: AgentContext = {
    run: (command, options) => {
      const address = command.at(-1) ?? '';
      const isEnglish = options?.env?.['LC_ALL'] === 'C';
      ran.push(command.join(' '));
      const received = answers[address] ?? 0;
      const stdout = isEnglish
        ? `3 packets transmitted, ${received} received, 0% packet loss, time 400ms\n`
        : `3 Pakete übertragen, ${received} empfangen, 0% packet loss, time 400ms\n`;
      const done: Ran = { code: received > 0 ? 0 : 1, stdout, stderr: '', failure: undefined };
      return Promise.resolve(done);
    },
    launch: () => Promise.reject(new Error('nothing is launched')),
    files: {
      read: () => Promise.resolve(undefined),
      write: () => Promise.resolve(),
      remove: () => Promise.resolve(),
    },
    processes: {
      info: () => Promise.resolve(undefined),
      signal: () => Promise.resolve(false),
    },
    sleep: (ms) => {
      now += ms;
      return Promise.resolve();
    },
    now: () => now,
    log: () => undefined,
    stateFolder: '/nowhere',
  };
  return { world, ran };
}

const ping_targets = '192.0.2.1,192.0.2.2';

void t.test('a fencing level continues only if the ping targets respond', async (t) => {
  const rows: readonly [string, Record<string, number>, Record<string, string>, number, RegExp][] =
    [
      ['both answer', { '192.0.2.1': 3, '192.0.2.2': 2 }, {}, 0, /off/],
      [
        'one is lost',
        { '192.0.2.1': 3 },
        {},
        1,
        /this node will not fence other nodes: 192.0.2.2 replied to 0 of 3/,
      ],
      ['one may be lost', { '192.0.2.1': 3 }, { ping_maxfail: '1' }, 0, /off/],
      ['both are lost', {}, { ping_maxfail: '1' }, 1, /192.0.2.1 replied to 0/],
      [
        'too few answers',
        { '192.0.2.1': 1, '192.0.2.2': 3 },
        {},
        1,
        /replied to 1 of 3 pings, 2 required/,
      ],
      ['impossible', { '192.0.2.1': 3 }, { ping_good_count: '4' }, 1, /exceeds ping_count=3/],
      ['an option is no address', {}, { ping_targets: '-f' }, 1, /-f is not a valid address/],
      ['no target', {}, { ping_targets: ' , ' }, 1, /contains no address/],
    ];
  for (const [why, answers, more, code, output] of rows) {
    for (const action of ['off', 'on', 'reboot']) {
      const { world } = network(answers);
      const given = { action, plug: 'haone', ping_targets, power_timeout: '1s', ...more };
      const outcome: FenceOutcome = await agent.perform(given, world);
      t.equal(outcome.code, code, `${why}: ${action}`);
      if (action === 'off') t.match(outcome.output, output, why);
    }
  }
});

void t.test('the description warns that the agent does not switch power', async (t) => {
  const { world, ran } = network({ '192.0.2.1': 3 });
  t.match(agent.longdesc, /ALONE IN A LEVEL/);
  t.match(await agent.perform({ action: 'monitor', ping_targets }, world), {
    code: 0,
  });
  t.match(await agent.perform({ action: 'off', plug: 'a' }, world), {
    code: 1,
    output: /ping_targets is required/,
  });
  t.equal(ran.length, 0, 'neither action sends a ping');
  await agent.perform({ action: 'off', plug: 'a', ping_targets: 'inet6:2001:db8::1' }, world);
  t.equal(ran[0], 'ping -6 -n -q -c 3 -i 0.2 -W 1 2001:db8::1');
});
