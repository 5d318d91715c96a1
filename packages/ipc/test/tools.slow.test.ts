/** Tests the client of the tool socket against the real server. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { serveToolSocket, type ToolSocketHandler } from '@holdfast/ipc';
import t, { type Test } from 'tap';

const run = promisify(execFile);
const CLIENT = fileURLToPath(new URL('../../../libexec/tool-client', import.meta.url));

type End = { readonly code: number; readonly stdout: string; readonly stderr: string };

/** Starts a server in a temporary root directory, and returns a function that runs the client as `program`. */
async function start(
  t: Test,
  handler: ToolSocketHandler,
  program = 'crm_test',
): Promise<{
  readonly root: string;
  readonly command: string;
  readonly call: (words: readonly string[], env?: NodeJS.ProcessEnv) => Promise<End>;
}> {
  const root = await mkdtemp(join(tmpdir(), 'holdfast-tools-'));
  await mkdir(join(root, 'run/holdfast'), { recursive: true });
  const server = await serveToolSocket({ path: join(root, 'run/holdfast/tools.sock'), handler });
  t.teardown(async () => {
    await server.close();
    await rm(root, { recursive: true });
  });
  const command = join(root, program);
  await symlink(CLIENT, command);
  const call = async (words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<End> => {
    const options = { env: { PATH: process.env['PATH'], HOLDFAST_ROOT: root, ...env } };
    try {
      return { code: 0, ...(await run(command, [...words], options)) };
    } catch (cause) {
      return cause as End;
    }
  };
  return { root, command, call };
}

void t.test('sends arguments and variables, and receives output and exit code', async (t) => {
  const { call } = await start(t, ({ call }) =>
    Promise.resolve({ code: 105, stdout: JSON.stringify(call), stderr: 'näh\n' }),
  );
  const { code, stdout, stderr } = await call(['-n', 'a b', '', 'ü'], {
    OCF_RESOURCE_INSTANCE: 'web',
    OCF_RESKEY_CRM_meta_on_node: 'one=two',
    OCF_RESKEY_password: 'secret',
    CIB_file: '/x',
  });
  t.equal(code, 105);
  t.equal(stderr, 'näh\n');
  t.same(JSON.parse(stdout), {
    program: 'crm_test',
    words: ['-n', 'a b', '', 'ü'],
    environment: {
      OCF_RESOURCE_INSTANCE: 'web',
      OCF_RESKEY_CRM_meta_on_node: 'one=two',
      CIB_file: '/x',
    },
    uid: process.geteuid?.(),
  });
});

void t.test('files are read and written by the caller', async (t) => {
  const { root, call } = await start(t, async ({ readFile, writeFile }) => {
    const missing = await readFile(join(root, 'missing'));
    const read = await readFile(join(root, 'in'));
    const content = read.ok ? Buffer.from(read.value) : Buffer.alloc(0);
    const written = await writeFile(join(root, 'out'), Buffer.concat([content, content]));
    const words = missing.ok ? 'it is there' : missing.fault;
    return { code: written.ok ? 0 : 1, stdout: words, stderr: '' };
  });
  const long = Buffer.alloc(300_000, 'a\0\n');
  await writeFile(join(root, 'in'), long);
  const { code, stdout } = await call([]);
  t.equal(code, 0);
  t.match(stdout, /no such file/i);
  t.ok((await readFile(join(root, 'out'))).equals(Buffer.concat([long, long])));
});

void t.test('secret files are readable only by the caller', async (t) => {
  const { root, call } = await start(t, async ({ writeFile, removeFile }) => {
    const written = await writeFile(join(root, 'new/folder/secret'), 'a', true);
    const removed = [await removeFile(join(root, 'old')), await removeFile(join(root, 'old'))];
    return { code: written.ok && removed.every(({ ok }) => ok) ? 0 : 1, stdout: '', stderr: '' };
  });
  await writeFile(join(root, 'old'), '');
  t.equal((await call([])).code, 0);
  t.equal((await stat(join(root, 'new/folder/secret'))).mode & 0o777, 0o600);
  await t.rejects(stat(join(root, 'old')));
});

void t.test('forwards standard input and receives a megabyte of output', async (t) => {
  const { root, command } = await start(t, async ({ readInput }) => {
    const input = Buffer.from(await readInput()).toString();
    return { code: 0, stdout: input.repeat(100_000), stderr: '' };
  });
  const child = spawn(command, { env: { PATH: process.env['PATH'], HOLDFAST_ROOT: root } });
  let length = 0;
  child.stdout.on('data', (chunk: Buffer) => (length += chunk.length));
  child.stdin.end('0123456789\n');
  t.same(await once(child, 'close'), [0, null]);
  t.equal(length, 1_100_000);
});

void t.test('fails if no daemon is running', async (t) => {
  const { call } = await start(t, () => new Promise(() => undefined), 'cibadmin');
  const nobody = await call(['--query'], { HOLDFAST_ROOT: '/nowhere' });
  t.equal(nobody.code, 102);
  t.match(nobody.stderr, /^cibadmin: holdfastd does not answer on \/nowhere\/run\/holdfast/);
});

void t.test('runs a call itself if the daemon hands it back', async (t) => {
  const handBack = { code: 3, stdout: '', stderr: '', isLocal: true } as const;
  const { call } = await start(t, () => Promise.resolve(handBack), 'cibadmin');
  t.match(await call(['--empty']), { code: 0, stdout: /^<cib / });
});

void t.test('fails if the daemon exits without a response', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'holdfast-tools-'));
  t.teardown(() => rm(root, { recursive: true }));
  await mkdir(join(root, 'run/holdfast'), { recursive: true });
  const server = await serveToolSocket({
    path: join(root, 'run/holdfast/tools.sock'),
    handler: () => {
      void server.close();
      return new Promise(() => undefined);
    },
  });
  const options = { env: { PATH: process.env['PATH'], HOLDFAST_ROOT: root } };
  const end = await run(CLIENT, [], options).catch((cause: unknown) => cause as End);
  t.match(end, { code: 102, stderr: /ended before it had answered/ });
});

void t.test('repeats a call in the background until it is terminated', async (t) => {
  let calls = 0;
  const { root, call } = await start(t, ({ writeFile }) => {
    calls += 1;
    const repeat = { everyMs: 100, isDaemon: true, pidFile: join(root, 'pid') };
    return writeFile(join(root, 'page'), String(calls)).then(() => {
      return { code: 0, stdout: '', stderr: '', repeat };
    });
  });
  t.equal((await call([])).code, 0);
  const pid = Number(await readFile(join(root, 'pid'), 'utf8'));
  t.teardown(() => {
    try {
      process.kill(pid);
    } catch {
      // The process has already exited, as expected.
    }
  });
  await eventuallyValue(
    'the tool is called three times',
    () => calls,
    (seen) => seen >= 3,
  );
  t.ok(calls >= 3, 'the tool was called repeatedly');
  process.kill(pid, 'SIGTERM');
  await eventually('the PID file is removed', () => !existsSync(join(root, 'pid')));
  t.notOk(existsSync(join(root, 'pid')), 'the PID file is removed on exit');
});
