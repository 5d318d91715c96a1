import { type ChildProcess, spawn } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Note } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { endLeftoverProcesses } from '@holdfast/runners';
import t from 'tap';
import { agentName, groupOf, pidsIn, script, TEST_PLUGIN } from './support.ts';

const NEXT_DAEMON = fileURLToPath(new URL('./next-daemon.js', import.meta.url));
const PROGRAM = fileURLToPath(new URL('./runners-process.js', import.meta.url));

type Asked = {
  readonly agent: string;
  readonly task: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly plugins?: readonly string[];
};

/** Creates a node's root directory with agents that write their PID to `pid` and keep running for a minute. */
function nodeDirectory(): string {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-leftovers-'));
  const body = `echo $$ > ${root}/pid.new; mv ${root}/pid.new ${root}/pid; exec sleep 60`;
  script(join(root, 'ocf/test/slow'), body);
  script(join(root, 'ocf/test/quiet'), `[ "$1" = meta-data ] && exit 0; ${body}`);
  script(join(root, 'ocf/test/bare'), `exec env -i /bin/sh -c 'sleep 61 & ${body}'`);
  script(
    join(root, 'ocf/test/service'),
    `sleep 60 </dev/null >/dev/null 2>&1 & echo $! > ${root}/pid`,
  );
  script(join(root, 'sbin/fence_slow'), body);
  script(join(root, 'etc/init.d/slow'), body);
  return root;
}

function begin(root: string, { agent, ...asked }: Asked, limit = ''): ChildProcess {
  const order = { parameters: {}, plugins: [], ...asked, agent: agentName(agent) };
  const words = [process.execPath, PROGRAM, root, JSON.stringify(order)];
  return spawn('/bin/sh', ['-c', `${limit} exec "$@"`, 'sh', ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

async function kill(child: ChildProcess): Promise<void> {
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGKILL');
  await ended;
}

void t.test(
  'the next daemon kills whatever a crashed daemon was running, for every kind of agent',
  async (t) => {
    const command = { how: 'command', for_ms: String(process.pid) };
    const table: readonly (Asked & { readonly why: string; readonly isUnknown: boolean })[] = [
      { why: 'an OCF executable', agent: 'ocf:test:slow', task: 'start', isUnknown: true },
      {
        why: 'one that clears its environment',
        agent: 'ocf:test:bare',
        task: 'promote',
        isUnknown: true,
      },
      {
        why: 'a command of a plugin',
        agent: 'ocf:test:naughty',
        task: 'start',
        parameters: command,
        plugins: [TEST_PLUGIN],
        isUnknown: true,
      },
      { why: 'an init script', agent: 'lsb:slow', task: 'stop', isUnknown: true },
      { why: 'a look changes nothing', agent: 'ocf:test:slow', task: 'monitor', isUnknown: false },
      { why: 'a fence agent', agent: 'stonith:fence_slow', task: 'off', isUnknown: false },
      { why: 'a question', agent: 'ocf:test:slow', task: 'meta-data', isUnknown: false },
    ];
    for (const { why, isUnknown, ...asked } of table) {
      const root = nodeDirectory();
      const file =
        asked.plugins === undefined ? join(root, 'pid') : `/tmp/holdfast-test-${process.pid}`;
      const daemon = begin(root, asked);
      await eventually(
        'the file is written',
        () => existsSync(file) && readFileSync(file, 'utf8') !== '',
      );
      await kill(daemon);
      const [pid = 0] = pidsIn(file);
      t.type(groupOf(pid), 'number', `${why} outlives the daemon`);
      const notes: Note[] = [];
      const options = { root, log: (note: Note) => notes.push(note) };
      const unknown = await endLeftoverProcesses(options);
      t.equal(groupOf(pid), undefined, `${why} is killed`);
      const { task } = asked;
      t.match(
        unknown,
        isUnknown ? [{ resource: 'web', agent: agentName(asked.agent), task }] : [],
        why,
      );
      t.match(notes, [{ severity: 'warning', event: 'leftovers' }]);
      t.match(
        await endLeftoverProcesses(options),
        unknown,
        'the interrupted operation stays recorded until the resource is stopped',
      );
      rmSync(root, { recursive: true });
      rmSync(file, { force: true });
    }
  },
);

void t.test('a service keeps running once its start has finished', async (t) => {
  const root = nodeDirectory();
  const daemon = begin(root, { agent: 'ocf:test:service', task: 'start' });
  await new Promise((resolve) => daemon.stdout?.once('data', resolve));
  await kill(daemon);
  const [pid = 0] = pidsIn(join(root, 'pid'));
  t.same(await endLeftoverProcesses({ root, log: (told) => t.fail(told.text) }), []);
  t.type(groupOf(pid), 'number');
  process.kill(pid, 'SIGKILL');
  rmSync(root, { recursive: true });
});

void t.test(
  'nothing is killed while its daemon is running, or for a record from an earlier boot',
  async (t) => {
    const root = nodeDirectory();
    const daemon = begin(root, { agent: 'ocf:test:slow', task: 'start' });
    await eventually('the agent writes its PID', () => existsSync(join(root, 'pid')));
    const [pid = 0] = pidsIn(join(root, 'pid'));
    t.same(await endLeftoverProcesses({ root, log: (told) => t.fail(told.text) }), {
      livingDaemon: daemon.pid,
    });
    await kill(daemon);
    const file = join(root, 'run/holdfast/operations');
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    const text = readFileSync(file, 'utf8');
    t.ok(text.includes(boot));
    writeFileSync(file, text.replaceAll(boot, boot.replaceAll(/[0-9a-f]/g, '0')));
    t.same(
      await endLeftoverProcesses({ root, log: (told) => t.fail(told.text) }),
      [],
      'records from an earlier boot are ignored',
    );
    t.type(groupOf(pid), 'number', 'the unrelated process that now has the PID is left alone');
    process.kill(pid, 'SIGKILL');
    t.equal(readFileSync(file, 'utf8').trim(), '');
    rmSync(root, { recursive: true });
  },
);

const isRoot = process.getuid?.() === 0;
const NOBODY = 65_534;

void t.test(
  'a process that cannot be killed is logged and waited for',
  { skip: isRoot ? false : 'only root has processes that others cannot end' },
  async (t) => {
    const root = nodeDirectory();
    const daemon = begin(root, { agent: 'ocf:test:quiet', task: 'start' });
    await eventually('the agent writes its PID', () => existsSync(join(root, 'pid')));
    const [pid = 0] = pidsIn(join(root, 'pid'));
    // Only root can find the process by its environment, so its PID must be recorded.
    const records = join(root, 'run/holdfast/operations');
    await eventuallyValue(
      'the PID is recorded',
      () => readFileSync(records, 'utf8'),
      (seen) => seen.includes(`"pid":${pid},`),
    );
    await kill(daemon);
    for (const directory of ['', 'run', 'run/holdfast', 'run/holdfast/operations'])
      chownSync(join(root, directory), NOBODY, NOBODY);
    const powerless = spawn(process.execPath, [NEXT_DAEMON, root], { uid: NOBODY, gid: NOBODY });
    let said = '';
    powerless.stdout.on('data', (text: Buffer) => (said += text.toString()));
    await eventuallyValue(
      'the daemon logs something',
      () => said,
      (seen) => seen !== '',
    );
    t.match(said, new RegExp(`"critical".*cannot join the cluster.*: ${pid} \\(sleep 60\\)`));
    t.notMatch(said, /"resource":"web"/, 'the cleanup has not returned yet');
    process.kill(pid, 'SIGKILL');
    await eventuallyValue(
      'the log names the resource',
      () => said,
      (seen) => seen.includes('"resource":"web"'),
    );
    t.match(said, /"resource":"web"/, 'the cleanup then finishes normally');
    rmSync(root, { recursive: true });
  },
);

void t.test('a daemon that exits on its own leaves no agent running', async (t) => {
  const root = nodeDirectory();
  const daemon = begin(root, {
    agent: 'ocf:test:slow',
    task: 'start',
    parameters: { exits: 'yes' },
  });
  const ended = new Promise((resolve) => daemon.once('exit', resolve));
  await eventually('the agent writes its PID', () => existsSync(join(root, 'pid')));
  const [pid = 0] = pidsIn(join(root, 'pid'));
  await ended;
  await eventuallyValue(
    'the process group exits',
    () => groupOf(pid),
    (seen) => seen === undefined,
  );
  t.equal(groupOf(pid), undefined);
  t.match(await endLeftoverProcesses({ root, log: () => undefined }), [
    { resource: 'web', task: 'start' },
  ]);
  rmSync(root, { recursive: true });
});

void t.test(
  'a start that cannot be recorded is refused, but monitors and stops still run',
  async (t) => {
    const table = [
      {
        task: 'start',
        want: {
          status: 'error',
          reason: /^start was refused because .*operations cannot be written/,
        },
      },
      { task: 'monitor', want: { status: 'done', rc: 0 } },
      { task: 'stop', want: { status: 'done', rc: 0 } },
    ];
    for (const { task, want } of table) {
      const root = nodeDirectory();
      script(join(root, 'ocf/test/well'), 'exit 0');
      const daemon = begin(root, { agent: 'ocf:test:well', task }, 'ulimit -f 0;');
      let said = '';
      daemon.stdout?.on('data', (text: Buffer) => (said += text.toString()));
      await eventuallyValue(
        'the daemon logs a second line',
        () => said.trim().split('\n'),
        (seen) => seen.length > 1,
      );
      const [told, result] = said
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as unknown);
      t.match(told, { severity: 'error', event: 'unrecorded' }, 'the disk error is logged once');
      t.match(result, want, task);
      await kill(daemon);
      rmSync(root, { recursive: true });
    }
  },
);
