import type { Ran, AgentContext } from '@holdfast/agent';
import { agent } from '@holdfast/fence-ssh';
import t from 'tap';

type Mood = keyof typeof ANSWERS;
type Host = {
  mood: Mood;
  /**
   * The host's successive responses after it accepts the power-off command. After the last one, it stops responding.
   */
  lastWords: Mood[];
  readonly told: string[];
};

/** Exit codes and error messages of OpenSSH. */
const ANSWERS = {
  obeys: { code: 0 },
  denies: { code: 255, stderr: 'root@haone: Permission denied (publickey).\n' },
  refuses: { code: 255, stderr: 'ssh: connect to host haone port 22: Connection refused\n' },
  closes: { code: 255, stderr: 'Connection closed by 192.0.2.7 port 22\n' },
  resets: { code: 255, stderr: 'kex_exchange_identification: read: Connection reset by peer\n' },
  hangs: { code: 255, stderr: 'Connection timed out during banner exchange\n' },
  silent: { code: 255, stderr: 'ssh: connect to host haone port 22: Connection timed out\n' },
  absent: { code: 255, stderr: 'ssh: connect to host haone port 22: No route to host\n' },
  cutOff: { code: 255, stderr: 'ssh: connect to host haone port 22: Network is unreachable\n' },
  unknown: {
    code: 255,
    stderr: 'ssh: Could not resolve hostname haone: Name or service not known\n',
  },
} as const satisfies Readonly<Record<string, Partial<Ran> & Pick<Ran, 'code'>>>;

/** Simulates one node reachable by SSH, with a virtual clock and in-memory files. */
function laboratory(): {
  world: AgentContext;
  host: Host;
  pass: (ms: number) => void;
  setClock: (ms: number) => void;
  warned: string[];
} {
  const host: Host = { mood: 'obeys', lastWords: [], told: [] };
  const files = new Map<string, string>();
  const warned: string[] = [];
  let now = 1000;
  let wallClock = Date.parse('2026-01-01T00:00:00Z');
  const world: AgentContext = {
    run: (command) => {
      host.told.push(command.at(-1) ?? '');
      const ran: Ran = { stdout: '', stderr: '', failure: undefined, ...ANSWERS[host.mood] };
      const isOrder = ran.code === 0 && command.at(-1) !== 'true';
      if (isOrder || host.lastWords.length > 0) host.mood = host.lastWords.shift() ?? 'silent';
      return Promise.resolve(ran);
    },
    launch: () => Promise.reject(new Error('nothing is launched')),
    files: {
      read: (path) => Promise.resolve(files.get(path)),
      write: (path, text) => {
        files.set(path, text);
        return Promise.resolve();
      },
      remove: (path) => {
        files.delete(path);
        return Promise.resolve();
      },
    },
    processes: { info: () => Promise.resolve(undefined), signal: () => Promise.resolve(false) },
    sleep: (ms) => {
      now += ms;
      return Promise.resolve();
    },
    now: () => wallClock + now,
    monotonicNow: () => now,
    log: (_severity, text) => warned.push(text),
    stateFolder: '/run/test',
  };
  return {
    world,
    host,
    pass: (ms) => (now += ms),
    setClock: (ms) => (wallClock += ms),
    warned,
  };
}

void t.test(
  'a node is off only if it accepted the command and has not responded since',
  async (t) => {
    const { world, host, pass, warned } = laboratory();
    const ask = (action: string) =>
      agent.perform({ action, plug: 'haone', power_timeout: '1s' }, world);
    t.match(await ask('status'), { code: 0 }, 'a responding node is on');
    t.match(await ask('off'), { code: 0 }, 'the node accepted the command and stopped responding');
    t.match(host.told[1], /sysrq-trigger/);
    t.match(warned[0], /test clusters only/);
    t.match(await ask('status'), { code: 2 });
    t.match(await ask('off'), { code: 0 }, 'a repeated off succeeds while the node is still down');
    host.mood = 'denies';
    t.match(await ask('status'), { code: 0 }, 'a node that denies a login is alive');
    host.mood = 'silent';
    t.match(
      await ask('status'),
      { code: 1, output: /so it cannot be confirmed off/ },
      'the earlier command no longer counts',
    );
    t.match(await ask('off'), { code: 1, output: /could not switch/ });
    host.mood = 'obeys';
    t.match(await ask('off'), { code: 0 });
    pass(61_000);
    t.match(
      await ask('status'),
      { code: 1 },
      'after a minute, the node may have rebooted and hung',
    );
  },
);

void t.test('an unresponsive node is not reported as off, and on is not supported', async (t) => {
  const { world, host } = laboratory();
  host.mood = 'silent';
  t.match(await agent.perform({ action: 'status', plug: 'haone' }, world), { code: 1 });
  t.match(await agent.perform({ action: 'off', plug: 'haone' }, world), { code: 1 });
  t.match(await agent.perform({ action: 'on', plug: 'haone', retry_on: '0' }, world), {
    code: 1,
    output: /cannot be powered on/,
  });
  t.match(
    await agent.perform({ action: 'off', plug: '-oProxyCommand=x' }, world),
    { code: 1, output: /not a valid address or host name/ },
    'a plug cannot inject an ssh option',
  );
  t.match(agent.longdesc, /FOR TEST CLUSTERS ONLY/);
});

void t.test(
  'a host that refuses, resets or hangs counts as alive, and off times out',
  async (t) => {
    for (const mood of ['refuses', 'closes', 'resets', 'hangs', 'denies'] as const) {
      const { world, host } = laboratory();
      host.mood = mood;
      t.match(await agent.perform({ action: 'status', plug: 'haone' }, world), { code: 0 }, mood);
      host.mood = 'obeys';
      host.lastWords = Array<Mood>(100).fill(mood);
      const off = { action: 'off', plug: 'haone', power_timeout: '2s' };
      t.match(await agent.perform(off, world), { code: 1, output: /not confirmed off/ }, mood);
    }
  },
);

void t.test('a node may keep responding for a while after it accepts the command', async (t) => {
  const { world, host } = laboratory();
  host.lastWords = ['obeys', 'obeys', 'refuses', 'absent'];
  t.match(await agent.perform({ action: 'off', plug: 'haone' }, world), { code: 0 });
  t.match(await agent.perform({ action: 'status', plug: 'haone' }, world), { code: 2 });
});

void t.test('a local network or DNS error does not confirm that the node is off', async (t) => {
  for (const mood of ['cutOff', 'unknown'] as const) {
    const { world, host } = laboratory();
    host.lastWords = Array<Mood>(100).fill(mood);
    const off = { action: 'off', plug: 'haone', power_timeout: '2s' };
    t.match(await agent.perform(off, world), { code: 1 }, mood);
    t.match(await agent.perform({ action: 'status', plug: 'haone' }, world), { code: 1 }, mood);
  }
});

void t.test(
  'setting the wall clock back does not extend the validity of an off command',
  async (t) => {
    const { world, host, pass, setClock } = laboratory();
    t.match(await agent.perform({ action: 'off', plug: 'haone' }, world), { code: 0 });
    setClock(-3_600_000);
    pass(61_000);
    host.mood = 'silent';
    t.match(await agent.perform({ action: 'status', plug: 'haone' }, world), { code: 1 });
  },
);
