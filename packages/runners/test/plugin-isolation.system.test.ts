/** Tests that a plugin affects only its own resources. */
import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resourceId } from '@holdfast/base';
import { installedAgentLibrary } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { agentName, groupOf, type Harness, harness, pidsIn, TEST_PLUGIN } from './support.ts';

/** Installs an agent whose start runs `body`, and whose monitor reports its PID. */
function install(h: Pick<Harness, 'root'>, name: string, body: string): string {
  const directory = join(h.root, 'etc/holdfast/agents');
  const path = join(directory, `${name}.mjs`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(
    path,
    `import fs from 'node:fs';
import { defineAgent, notRunning, success } from '${installedAgentLibrary()['@holdfast/agent'] ?? ''}';
const timeout = '5s', root = '${h.root}';
export const agent = defineAgent({
  name: '${name}', provider: 'acme', version: '1', shortdesc: 'S', longdesc: 'L',
  parameters: { password: { type: 'string', default: '', shortdesc: 'S' } },
  actions: {
    start: { timeout, run: async (c) => { ${body}; return success; } },
    stop: { timeout, run: () => success },
    monitor: { timeout, run: () => notRunning(String(process.pid)) },
  },
});`,
  );
  return path;
}

function open(t: Test, agents: Parameters<typeof harness>[0] = {}): Harness {
  const h = harness(agents);
  t.teardown(h.close);
  return h;
}

async function pidOf(h: Harness, name: string): Promise<number> {
  return Number((await h.run(h.op(`ocf:acme:${name}`, 'monitor'))).reason);
}

const WAITS = `fs.appendFileSync(root + '/runs', 'x'); while (!fs.existsSync(root + '/go')) await c.sleep(50)`;

void t.test('a failing plugin is named, and does not interrupt another', async (t) => {
  const h = open(t);
  install(h, 'slow', WAITS);
  const slow = h.run(h.op('ocf:acme:slow', 'start', { resource: resourceId('other') }));
  for (const [body, reason] of [
    ['process.exit(3)', 'exited with code 3'],
    ["process.kill(process.pid, 'SIGKILL')", 'was killed by SIGKILL'],
    ["fs.writeSync(3, 'noise\\n')", 'sent an invalid or oversized message'],
  ] as const) {
    install(h, 'bad', `${body}; await c.sleep(60000)`);
    t.match(await h.run(h.op('ocf:acme:bad', 'start')), {
      rc: 1,
      reason: `plugin ocf:acme:bad ${reason}`,
    });
  }
  writeFileSync(join(h.root, 'go'), '');
  t.match(await slow, { rc: 0 });
  t.equal(readFileSync(join(h.root, 'runs'), 'utf8'), 'x', 'the other action ran once');
});

void t.test('a forgotten await is logged without secrets, and fails nothing', async (t) => {
  const h = open(t);
  install(
    h,
    'beacon',
    "Promise.reject(new Error('refused ' + c.parameters.password)); await c.sleep(10)",
  );
  const pid = await pidOf(h, 'beacon');
  const start = h.op('ocf:acme:beacon', 'start', { parameters: { password: 'hunter22' } });
  t.match([await h.run(start), await h.run(start)], [{ rc: 0 }, { rc: 0 }]);
  t.match(h.notes, [{ event: 'plugin-error', text: /ocf:acme:beacon .*refused.*missing await/ }]);
  t.equal(h.notes.length, 1);
  t.notMatch(h.notes[0]?.text, 'hunter22');
  process.kill(pid, 'SIGINT');
  t.equal(await pidOf(h, 'beacon'), pid, 'the process also survives Ctrl-C');
});

void t.test('a replaced version finishes its operations and then exits', async (t) => {
  const h = open(t);
  install(h, 'slow', WAITS);
  const old = await pidOf(h, 'slow');
  const slow = h.run(h.op('ocf:acme:slow', 'start', { resource: resourceId('other') }));
  await eventually('the start', () => existsSync(join(h.root, 'runs')));
  install(h, 'slow', '');
  t.not(await pidOf(h, 'slow'), old);
  writeFileSync(join(h.root, 'go'), '');
  t.match(await slow, { rc: 0 });
  await eventually('the old process to exit', () => groupOf(old) === undefined);
});

void t.test(
  'a leaking plugin gets a new process, and its operation is not interrupted',
  async (t) => {
    const h = open(t);
    install(h, 'leak', `globalThis.kept = Buffer.alloc(150e6, 1); ${WAITS}`);
    const old = await pidOf(h, 'leak');
    const start = h.run(h.op('ocf:acme:leak', 'start', { resource: resourceId('other') }));
    await eventually('a new process', async () => (await pidOf(h, 'leak')) !== old);
    writeFileSync(join(h.root, 'go'), '');
    t.match(await start, { rc: 0 });
    t.equal(readFileSync(join(h.root, 'runs'), 'utf8'), 'x');
    t.match(h.notes, [{ text: /ocf:acme:leak has grown to \d+ MB/ }]);
    await eventually('the old process to exit', () => groupOf(old) === undefined);
  },
);

void t.test('the process that imports a resource agent for its metadata ends', async (t) => {
  const files = { root: t.testdir() };
  const module = install(files, 'large', '');
  appendFileSync(module, "fs.appendFileSync(root + '/pids', process.pid + '\\n');");
  const h = open(t, { plugins: [TEST_PLUGIN], resourcePlugins: [module] });
  await h.runners.loaded();
  const importers = pidsIn(join(files.root, 'pids'));
  t.equal(importers.length, 1);
  await eventually('its exit', () => importers.every((pid) => groupOf(pid) === undefined));
  t.match(await h.fence({ agent: 'fence-test' }), { code: 0 });
  t.match(await h.run(h.op('ocf:acme:large', 'start')), { rc: 0 });
  t.same(h.notes, []);
});

void t.test('a looping plugin ends with its daemon, and its service survives', async (t) => {
  const h = open(t);
  await h.runners.loaded();
  const launch = "const { value } = await c.launch(['/bin/sleep', '60'], {})";
  install(
    h,
    'loop',
    `${launch}; await c.files.write(root + '/pids', process.pid + ' ' + value); for (;;)`,
  );
  const asked = { agent: agentName('ocf:acme:loop'), task: 'start', parameters: {}, plugins: [] };
  const program = fileURLToPath(new URL('./runners-process.js', import.meta.url));
  const daemon = spawn(process.execPath, [program, h.root, JSON.stringify(asked)], {
    stdio: 'ignore',
  });
  t.teardown(() => daemon.kill('SIGKILL'));
  await eventually('the start', () => existsSync(join(h.root, 'pids')));
  const [plugin = NaN, service = NaN] = pidsIn(join(h.root, 'pids'));
  daemon.kill('SIGKILL');
  await eventually('the plugin to exit', () => groupOf(plugin) === undefined);
  t.not(groupOf(service), undefined);
  process.kill(service, 'SIGKILL');
});

void t.test(
  'a built-in agent on a frozen filesystem delays neither fencing, the daemon nor another agent',
  { skip: missing({ root: true, loopDevices: true }) },
  async (t) => {
    const files = open(t);
    const [image, mount] = [join(files.root, 'image'), join(files.root, 'mnt')];
    const flood = "for (let i = 0; i < 64; i++) fs.writeFile(root + '/mnt/' + i, '', () => {})";
    const module = install(files, 'disk', `${flood}; fs.writeFileSync(root + '/mnt/sync', '')`);
    const h = open(t, { plugins: [module, TEST_PLUGIN] });
    const pid = await pidOf(h, 'disk');
    mkdirSync(mount);
    execFileSync('mkfs.ext4', ['-q', image, '8M']);
    execFileSync('mount', ['-o', 'loop', image, mount]);
    execFileSync('fsfreeze', ['--freeze', mount]);
    try {
      const stuck = h.runAndKill(h.op('ocf:acme:disk', 'start'), 500);
      await eventually('the write to block', () =>
        readFileSync(`/proc/${pid}/stat`, 'latin1').includes(') D '),
      );
      t.match(await h.fence({ agent: 'fence-test' }), { code: 0 });
      t.match(await h.run(h.op('ocf:test:naughty', 'start', { resource: resourceId('other') })), {
        rc: 0,
      });
      await writeFile(join(h.root, 'commit'), '');
      t.match(await stuck, { rc: 1, reason: /killed/ });
      t.match(h.notes.at(-1), { text: /ocf:acme:disk was killed but is blocked in the kernel/ });
      t.match(await h.run(h.op('ocf:acme:disk', 'stop')), { rc: 0 }, 'a new process runs the stop');
    } finally {
      execFileSync('fsfreeze', ['--unfreeze', mount]);
      execFileSync('umount', ['--lazy', mount]);
    }
    await eventually('the process to exit', () => groupOf(pid) === undefined);
  },
);

void t.test('a slow metadata query is not mistaken for a missing agent', async (t) => {
  const h = open(t, { ocf: { 'test/slow': 'sleep 60' }, fence: { fence_slow: 'sleep 60' } });
  t.same(await h.runners.queryMetadata('ocf:test:absent'), { ok: true, value: undefined });
  install(h, 'new', '');
  t.match(await h.runners.queryMetadata('ocf:acme:new', 1), { fault: /still being loaded/ });
  const original = setTimeout;
  const hurried = (act: (value: unknown) => void, ms: number, value: unknown): NodeJS.Timeout =>
    original(act, ms === 20_000 ? 100 : ms, value);
  Object.assign(globalThis, { setTimeout: hurried });
  t.teardown(() => Object.assign(globalThis, { setTimeout: original }));
  for (const agent of ['ocf:test:slow', 'stonith:fence_slow'])
    t.match(await h.runners.queryMetadata(agent), { fault: `${agent} timed out` });
});

void t.test('the repeated import of a failed module does not delay other agents', async (t) => {
  const h = open(t);
  const hangs = join(h.root, 'hangs');
  writeFileSync(
    install(h, 'bad', ''),
    `import fs from 'node:fs';
if (!fs.existsSync('${hangs}')) process.kill(process.pid, 'SIGKILL');
await new Promise(() => setInterval(() => {}, 1000));`,
  );
  const probe = h.op('ocf:test:absent', 'monitor');
  await h.run(probe);
  writeFileSync(hangs, '');
  const { hrtime } = process;
  const bigint = hrtime.bigint.bind(hrtime);
  hrtime.bigint = () => bigint() + 61_000_000_000n;
  t.teardown(() => void (hrtime.bigint = bigint));
  t.match(await h.run(probe), { status: 'not-installed' });
  t.match(await h.runners.brokenAgents(), [{ reason: /SIGKILL/ }], 'the retry has not ended yet');
});
