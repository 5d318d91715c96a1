/** Tests that the real processes of scripts and systemd units are found, and that their exits are reported. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t, { type Test } from 'tap';
import { ResourceProcessRecords } from '#src/exits/process-records.js';
import { ScriptProcessSearch } from '#src/exits/script-search.js';
import { identifyProcess } from '#src/process/process-tree.js';
import { fakeSystemd } from './fake-systemd.ts';
import { groupOf, type Harness, harness, operation, pidsIn, script } from './support.ts';

const MONITOR = { intervalMs: milliseconds(10_000) };
const QUIET = '</dev/null >/dev/null 2>&1';

function harnessFor(t: Test): Harness {
  const h = harness();
  t.teardown(() => h.close());
  return h;
}

/** Installs an OCF script and an init script whose start runs `start`. Their other actions succeed. */
function install({ root }: Harness, start: string): void {
  for (const path of ['ocf/test/web', 'etc/init.d/web'])
    script(join(root, path), `cd ${root}; [ "$1" = start ] || exit 0\n${start}`);
}

/** Returns the PID in a file once it is written, and kills that process at the end of the test. */
async function pidIn(t: Test, { root }: Harness, name: string): Promise<number> {
  const path = join(root, name);
  await eventually(`${name} is written`, () => existsSync(path) && pidsIn(path)[0] !== 0);
  const [pid = 0] = pidsIn(path);
  t.teardown(() => {
    if (groupOf(pid) !== undefined) process.kill(pid, 'SIGKILL');
  });
  return pid;
}

function whenRecorded({ root }: Harness, pid: number): Promise<void> {
  return eventually(`process ${pid} is recorded`, () =>
    new ResourceProcessRecords(root).get('web').some((each) => each.pid === pid),
  );
}

async function killAndAwaitReport(h: Harness, pid: number): Promise<void> {
  const before = h.processExits.length;
  process.kill(pid, 'SIGKILL');
  await eventually('the exit is reported', () => h.processExits.length > before);
}

/** Runs the search of a daemon that has just started and probed the resource. */
async function searchAfterRestart(root: string, parameters = {}): Promise<readonly number[]> {
  let found: readonly number[] | undefined;
  new ScriptProcessSearch(root).find({
    op: operation('ocf:test:web', 'monitor', { parameters }),
    periods: [],
    onFound: (processes) => (found = processes.map(({ pid }) => pid)),
  });
  await eventually('the search has finished', () => found !== undefined);
  return found ?? [];
}

const STARTS = [
  ['an OCF script', 'ocf:test:web', 'sleep 600'],
  ['an init script', 'lsb:web', 'sleep 600'],
  ['a script that clears the environment', 'ocf:test:web', 'env -i setsid sleep 600'],
] as const;

for (const [why, agent, command] of STARTS) {
  void t.test(`the service of ${why} is watched and recorded for the next daemon`, async (t) => {
    const h = harnessFor(t);
    install(h, `${command} ${QUIET} & echo $! > pid; sleep 0.1`);
    await h.run(h.op(agent, 'start'));
    const pid = await pidIn(t, h, 'pid');
    await whenRecorded(h, pid);
    t.ok((await searchAfterRestart(h.root)).includes(pid));
    await killAndAwaitReport(h, pid);
    t.equal(h.processExits[0], 'web');
  });
}

void t.test('a service that daemonizes after its start is followed', async (t) => {
  const h = harnessFor(t);
  const daemonize = 'until [ -e go ]; do sleep 0.05; done; env -i sleep 600 & echo $! > second';
  install(h, `sh -c '${daemonize}' ${QUIET} & echo $! > first`);
  await h.run(h.op('ocf:test:web', 'start'));
  await whenRecorded(h, await pidIn(t, h, 'first'));
  writeFileSync(join(h.root, 'go'), '');
  const pid = await pidIn(t, h, 'second');
  await eventually('the first exit is reported', () => h.processExits.length > 0);
  await h.run(h.op('ocf:test:web', 'monitor', MONITOR));
  await whenRecorded(h, pid);
  await killAndAwaitReport(h, pid);
  t.same(h.processExits.slice(0, 2), ['web', 'web']);
});

void t.test('a probe finds a service by its environment, but not its workers', async (t) => {
  const h = harnessFor(t);
  const start = `
    OCF_RESOURCE_INSTANCE=web sh -c 'sleep 600 & echo $! > worker; wait' & echo $! > pid
    OCF_RESOURCE_INSTANCE=web HOLDFAST_ROOT=/other sleep 600 & echo $! > other-node
    OCF_RESOURCE_INSTANCE=db sleep 600 & echo $! > other-resource
    sleep 600 & echo $! > unrelated`;
  await once(spawn('sh', ['-c', start], { cwd: h.root, stdio: 'ignore', detached: true }), 'exit');
  const pid = await pidIn(t, h, 'pid');
  for (const name of ['worker', 'other-node', 'other-resource', 'unrelated'])
    await pidIn(t, h, name);
  t.same(await searchAfterRestart(h.root), [pid]);
});

void t.test('a probe finds a service by its PID file, and ignores other files', async (t) => {
  const h = harnessFor(t);
  const service = spawn('sleep', ['600']);
  t.teardown(() => service.kill('SIGKILL'));
  const pidfile = join(h.root, 'pid');
  for (const text of ['', '0\n', '-1\n', '12abc\n', '9'.repeat(100)]) {
    writeFileSync(pidfile, text);
    const parameters = { pidfile, pid_dir: h.root, pid: '/not/there', other_pid: '/dev/zero' };
    t.same(await searchAfterRestart(h.root, parameters), [], JSON.stringify(text));
  }
  writeFileSync(pidfile, ` ${service.pid ?? 0}\n/var/lib/web\n`);
  install(h, ':');
  await h.run(h.op('ocf:test:web', 'monitor', { parameters: { pidfile } }));
  await whenRecorded(h, service.pid ?? 0);
  await killAndAwaitReport(h, service.pid ?? 0);
});

void t.test('records of another boot, of a reused PID, or with damage are ignored', (t) => {
  const { root } = harnessFor(t);
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
  const line = `${process.pid} ${identifyProcess(process.pid)?.startTime ?? ''} web\n`;
  mkdirSync(join(root, 'run/holdfast'), { recursive: true });
  const table = [
    ['valid', `${boot}\0\0 x\n${line}17`, 1],
    ['another boot', `0${boot}${line}`, 0],
    ['a reused PID', `${boot}${process.pid} 1 web\n`, 0],
    ['empty', '', 0],
  ] as const;
  for (const [why, text, count] of table) {
    writeFileSync(join(root, 'run/holdfast/processes'), text);
    t.equal(new ResourceProcessRecords(root).get('web').length, count, why);
  }
  t.end();
});

void t.test("a unit's main process is reported once it has been reaped", async (t) => {
  const systemd = fakeSystemd();
  const h = harnessFor(t);
  t.teardown(systemd.close);
  // The parent does not reap the service while it is stopped.
  const options = { cwd: h.root, stdio: 'ignore' } as const;
  const parent = spawn('sh', ['-c', 'sleep 600 & echo $! > pid; wait'], options);
  const pid = await pidIn(t, h, 'pid');
  systemd.set('web.service', 'loaded', 'active');
  systemd.setMainPid('web.service', pid);
  await h.run(h.op('systemd:web', 'monitor', MONITOR));
  parent.kill('SIGSTOP');
  setTimeout(() => parent.kill('SIGCONT'), 300);
  await killAndAwaitReport(h, pid);
  t.notOk(existsSync(`/proc/${pid}`), 'the monitor would not see a zombie');
});
