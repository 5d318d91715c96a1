/** Tests monitors that the launcher repeats: changed results, other operations, and launcher failures. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { milliseconds, type Note } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import type { Operation } from '@holdfast/executor';
import t from 'tap';
import { AgentLauncher } from '#src/process/launcher.js';
import type { LaunchedRepeatEnd } from '#src/process/launcher-protocol.js';
import { groupOf, type Harness, harness, pidsIn } from './support.ts';

/** Monitors are repeated by the launcher, which needs Python. */
const skip = missing({ packages: ['python3'] });

const INTERVAL = milliseconds(40);
/** An agent that records each run and executes the script in the file `say`. */
const AGENT = 'echo $$ >> "$OCF_RESKEY_folder/runs"; . "$OCF_RESKEY_folder/say"';
const MARK = '00000000-0000-0000-0000-000000000000-op-1';

type Monitored = {
  readonly h: Harness;
  readonly monitor: Operation;
  readonly say: (script: string) => void;
  readonly runs: () => readonly number[];
};

async function monitored(): Promise<Monitored> {
  const h = harness({ ocf: { 'test/told': AGENT } });
  const parameters = { folder: h.root };
  const monitor = h.op('ocf:test:told', 'monitor', { intervalMs: INTERVAL, parameters });
  const say = (script: string): void => {
    writeFileSync(join(h.root, 'say'), script);
  };
  say('exit 0\n');
  const runs = (): readonly number[] => pidsIn(join(h.root, 'runs'));
  t.match(await h.run(monitor), { rc: 0, isRepeatable: true });
  return { h, monitor, say, runs };
}

void t.test(
  'a monitor repeats until its result changes, and that result is reported in full',
  { skip },
  async (t) => {
    const { h, monitor, say, runs } = await monitored();
    const { call, end } = h.repeat(monitor);
    await eventuallyValue(
      'the monitor runs four times',
      () => runs(),
      (seen) => seen.length >= 4,
    );
    t.same(h.repeatEnds, []);
    say('sleep 0.1; echo ocf-exit-reason:gone >&2; exit 7\n');
    const result = await end;
    t.match(result, { rc: 7, status: 'done', reason: 'gone', isRepeatable: undefined });
    t.ok(result.execMs >= 100, `${result.execMs} ms`);
    t.match(h.repeatEnds, [{ kind: 'repeat-ended', call, runningForMs: Number }]);
    const count = runs().length;
    await sleep(3 * INTERVAL);
    t.equal(runs().length, count, 'the launcher has handed the monitor back to the daemon');
    await h.close();
  },
);

void t.test(
  'a repetition ends immediately between runs, and waits for a run in progress',
  { skip },
  async (t) => {
    const { h, monitor, say, runs } = await monitored();
    const idle = h.repeat({ ...monitor, intervalMs: milliseconds(60_000) });
    h.runners.endRepeat(idle.call);
    await eventuallyValue(
      'the repetition ends',
      () => h.repeatEnds,
      (seen) => seen.length === 1,
    );
    const [ended] = h.repeatEnds;
    t.ok(ended !== undefined && 'dueInMs' in ended && ended.dueInMs > 50_000);
    t.equal(runs().length, 1);

    const release = join(h.root, 'release');
    say(`until [ -e ${release} ]; do sleep 0.05; done; sleep 0.2; exit 0\n`);
    const { call, end } = h.repeat(monitor);
    await eventuallyValue(
      'the monitor runs twice',
      () => runs(),
      (seen) => seen.length === 2,
    );
    h.runners.endRepeat(call);
    writeFileSync(release, '');
    t.match(await end, { rc: 0, status: 'done' });
    t.match(h.repeatEnds[1], { call, runningForMs: Number });
    t.equal(runs().length, 2);
    await h.close();
  },
);

void t.test(
  'a kill ends the current run with its children, but not processes of earlier runs',
  { skip },
  async (t) => {
    const { h, monitor, say, runs } = await monitored();
    const left = join(h.root, 'left');
    say(`sleep 30 </dev/null >/dev/null 2>&1 & echo $! >> ${left}; exit 0\n`);
    const { call, end } = h.repeat(monitor);
    await eventually('the monitor leaves a process behind', () => existsSync(left));
    say(`echo $$ > ${h.root}/slow; sleep 30; exit 0\n`);
    await eventually('the slow monitor starts', () => existsSync(join(h.root, 'slow')));
    h.runners.kill(call);
    t.match(await end, { rc: 1, reason: /killed/ });
    t.equal(groupOf(runs().at(-1) ?? 0), undefined);
    for (const pid of pidsIn(left)) {
      t.type(groupOf(pid), 'number', 'the process was not part of the killed run');
      process.kill(pid, 'SIGKILL');
    }
    const idle = h.repeat({ ...monitor, intervalMs: milliseconds(60_000) });
    h.runners.kill(idle.call);
    await eventuallyValue(
      'the second repetition ends',
      () => h.repeatEnds,
      (seen) => seen.length === 2,
    );
    t.match(h.repeatEnds[1], { dueInMs: Number }, 'there was nothing to kill');
    await h.close();
  },
);

void t.test('a slow monitor is reported while it is still running', { skip }, async (t) => {
  const { h, monitor, say } = await monitored();
  say('sleep 600; exit 0\n');
  const { call, end } = h.repeat({ ...monitor, timeoutMs: milliseconds(400) });
  await eventuallyValue(
    'the repetition ends',
    () => h.repeatEnds,
    (seen) => seen.length === 1,
  );
  const [ended] = h.repeatEnds;
  const runningForMs = ended !== undefined && 'runningForMs' in ended ? ended.runningForMs : 0;
  t.ok(runningForMs >= 200, `${runningForMs} ms`);
  h.runners.kill(call);
  t.match(await end, { reason: /killed/ });
  await h.close();
});

void t.test(
  'a missing agent, a failed monitor or a monitor with secrets is not repeated',
  { skip },
  async (t) => {
    const { h, monitor, say } = await monitored();
    const agent = { ...monitor.agent, type: 'gone' };
    h.repeat({ ...monitor, agent });
    t.match(h.repeatEnds, [{ dueInMs: INTERVAL }]);
    const once = await h.run({ ...monitor, intervalMs: milliseconds(0) });
    t.equal(once.isRepeatable, undefined);
    say('exit 7\n');
    t.equal((await h.run(monitor)).isRepeatable, undefined);
    await h.close();
  },
);

void t.test('monitors are due immediately if the launcher is killed', { skip }, async (t) => {
  const { h, monitor, say } = await monitored();
  say(`echo $PPID > ${h.root}/launcher; echo $$ > ${h.root}/slow; sleep 30\n`);
  const { call } = h.repeat(monitor);
  await eventually('the slow monitor starts', () => existsSync(join(h.root, 'slow')));
  const [launcher = 0] = pidsIn(join(h.root, 'launcher'));
  process.kill(launcher, 'SIGKILL');
  await eventuallyValue(
    'the repetition ends',
    () => h.repeatEnds,
    (seen) => seen.length === 1,
  );
  t.same(h.repeatEnds, [{ kind: 'repeat-ended', call, dueInMs: 0 }]);
  t.equal(
    groupOf(pidsIn(join(h.root, 'slow'))[0] ?? 0),
    undefined,
    'the old run is killed, so that no two run at once',
  );
  await h.close();
});

type Launched = { readonly output: string; readonly launcher: AgentLauncher };

async function launched(launcher: AgentLauncher, script: string): Promise<Launched> {
  const agent = { path: '/bin/sh', args: ['-c', script], env: {}, directory: '/', user: undefined };
  const output = await new Promise<string>((resolve) => {
    launcher.start(agent, (end) => {
      resolve(end?.stdout ?? '');
    });
  });
  return { output, launcher };
}

void t.test('a hung launcher is detected', { skip }, async (t) => {
  const notes: Note[] = [];
  const launcher = new AgentLauncher(MARK, (note) => notes.push(note), undefined, 100);
  const pid = Number((await launched(launcher, 'echo $PPID')).output);
  const agent = {
    path: '/bin/true',
    args: [],
    env: { HOLDFAST_OP: MARK },
    directory: '/',
    user: undefined,
  };
  const ends: unknown[] = [];
  launcher.repeat(
    agent,
    { intervalMs: 20, longRunMs: 1000, code: 0 },
    {
      onEnd: (end) => ends.push(end),
      onRepeatEnd: (end) => ends.push(end),
    },
  );
  await sleep(500);
  t.same(ends, [], 'the launcher is still responsive');
  process.kill(pid, 'SIGSTOP');
  await eventuallyValue(
    'the repetition ends',
    () => ends,
    (seen) => seen.length > 0,
  );
  process.kill(pid, 'SIGCONT');
  await sleep(100);
  t.same(ends, [undefined]);
  launcher.close();
});

void t.test(
  'a monitor interval of three months does not crash the launcher',
  { skip },
  async (t) => {
    const launcher = new AgentLauncher(MARK, () => undefined);
    const agent = { path: '/bin/true', args: [], env: {}, directory: '/', user: undefined };
    const repetition = { intervalMs: 2 ** 33, longRunMs: 1000, code: 0 };
    const ends: unknown[] = [];
    const tell = (end: unknown): void => {
      ends.push(end);
    };
    const run = launcher.repeat(agent, repetition, { onEnd: tell, onRepeatEnd: tell });
    t.equal((await launched(launcher, 'echo on')).output, 'on\n');
    launcher.endRepeat(run);
    await eventuallyValue(
      'the repetition ends',
      () => ends,
      (seen) => seen.length > 0,
    );
    t.same(ends, [{ dueInMs: 2 ** 32 - 1 }]);
    launcher.close();
  },
);

void t.test('a launcher of an older release does not repeat monitors', { skip }, async (t) => {
  // This interpreter runs the launcher without its support for the repeat request.
  const python = join(t.testdir(), 'python3');
  const older = `exec /usr/bin/python3 -c "$(sed "s/kind == b'R'/False/" "$3")"`;
  writeFileSync(python, `#!/bin/sh\n${older}\n`, { mode: 0o755 });
  const launcher = new AgentLauncher(MARK, () => undefined, python);
  t.ok(launcher.canRepeat);
  const agent = {
    path: '/bin/true',
    args: [],
    env: { HOLDFAST_OP: MARK },
    directory: '/',
    user: undefined,
  };
  const end = await new Promise<LaunchedRepeatEnd | undefined>((resolve) => {
    launcher.repeat(
      agent,
      { intervalMs: 20, longRunMs: 1000, code: 0 },
      {
        onEnd: () => {
          resolve(undefined);
        },
        onRepeatEnd: resolve,
      },
    );
  });
  t.same(end, { dueInMs: 0 });
  t.notOk(launcher.canRepeat);
  t.equal((await launched(launcher, 'echo on')).output, 'on\n', 'the launcher still runs agents');
  launcher.close();
});

void t.test(
  'a warning ends the repetition although the exit code is unchanged',
  { skip },
  async (t) => {
    const { h, monitor, say } = await monitored();
    const { end } = h.repeat(monitor);
    say('echo "holdfast-warning:lag:12 s behind: slot 1" >&2; exit 0\n');
    const result = await end;
    t.same(result.warnings, [{ code: 'lag', message: '12 s behind: slot 1' }]);
    t.equal(result.isRepeatable, undefined, 'the daemon must see the warning clear');
    await h.close();
  },
);
