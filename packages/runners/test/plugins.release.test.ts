import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { milliseconds, resourceId } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import t from 'tap';
import { groupOf, type Harness, harness, TEST_PLUGIN } from './support.ts';

function naughty(
  h: Harness,
  how: string,
  more: Partial<Operation> & { forMs?: number } = {},
): Operation {
  const { forMs = 0, ...rest } = more;
  const parameters = { how, for_ms: String(forMs) };
  return h.op('ocf:test:naughty', 'start', { parameters, ...rest });
}

void t.test('a plugin always takes precedence over an executable of the same name', async (t) => {
  const h = harness({ ocf: { 'test/naughty': 'exit 1' }, plugins: [TEST_PLUGIN] });
  t.match(await h.run(naughty(h, 'well')), { rc: 0, status: 'done' });
  const codes = new Set<number>();
  for (let index = 0; index < 20; index += 1) codes.add((await h.run(naughty(h, 'well'))).rc);
  t.same([...codes], [0], 'the executable, which would fail, is never started');
  t.match(await h.runners.listAgents('ocf'), ['ocf:test:naughty']);
  await h.close();
});

void t.test('an exception in a plugin fails its operation', async (t) => {
  const h = harness({ plugins: [TEST_PLUGIN] });
  t.match(await h.run(naughty(h, 'throw')), { rc: 1, status: 'done', reason: 'I threw' });
  await h.close();
});

void t.test(
  'a plugin that terminates its process fails, and other operations do not',
  async (t) => {
    for (const how of ['exit', 'uncaught']) {
      const h = harness({ plugins: [TEST_PLUGIN] });
      const bystander = h.run(naughty(h, 'well', { forMs: 50, resource: resourceId('other') }));
      const guilty = await h.run(naughty(h, how));
      t.match(guilty, { rc: 1, status: 'error' }, how);
      t.match(await bystander, { rc: 0, status: 'done' }, 'the concurrent operation is retried');
      t.match(await h.run(naughty(h, 'well')), { rc: 0 }, 'the process is restarted');
      t.ok(h.notes.some(({ event }) => event === 'plugins-restarted'));
      await h.close();
    }
  },
);

void t.test(
  'a plugin that blocks or hangs can be killed without affecting other operations',
  async (t) => {
    const h = harness({ plugins: [TEST_PLUGIN] });
    await h.run(naughty(h, 'well'));
    for (const how of ['block', 'hang']) {
      const killed = h.runAndKill(naughty(h, how), 100);
      const bystander = h.run(naughty(h, 'well', { forMs: 200, resource: resourceId('other') }));
      t.match(await killed, { rc: 1, status: 'error', reason: /killed/ }, how);
      t.match(await bystander, { rc: 0, status: 'done' });
    }
    await h.close();
  },
);

void t.test('a blocking plugin is detected even if it is not killed', async (t) => {
  const h = harness({ plugins: [TEST_PLUGIN] });
  const bystander = h.run(naughty(h, 'well', { forMs: 300, resource: resourceId('other') }));
  t.match(await h.run(naughty(h, 'block')), { rc: 1, status: 'error', reason: /is blocking/ });
  t.match(await bystander, { rc: 0, status: 'done' });
  await h.close();
});

void t.test('an aborted action ends immediately, without a process restart', async (t) => {
  const h = harness({ plugins: [TEST_PLUGIN] });
  await h.run(naughty(h, 'well'));
  for (const how of ['well', 'command', 'wait']) {
    const killed = await h.runAndKill(naughty(h, how, { forMs: how === 'well' ? 60_000 : 0 }), 50);
    t.match(killed, { rc: 1, status: 'error', reason: /killed/ }, how);
    t.same(h.notes, [], 'the process keeps running');
  }
  await h.close();
});

void t.test('commands that a plugin runs are killed with it', async (t) => {
  const h = harness({ plugins: [TEST_PLUGIN] });
  await h.run(naughty(h, 'well'));
  const path = `/tmp/holdfast-test-${process.pid}`;
  t.teardown(() => {
    rmSync(path, { force: true });
  });
  await h.runAndKill(
    naughty(h, 'command', { forMs: process.pid, timeoutMs: milliseconds(0) }),
    500,
  );
  t.ok(existsSync(path));
  t.equal(groupOf(Number(readFileSync(path, 'utf8'))), undefined);
  await h.close();
});

void t.test('an aborted plugin may finish a file operation on a slow disk', async (t) => {
  const h = harness({ plugins: [TEST_PLUGIN] });
  await h.run(naughty(h, 'well'));
  const pipe = `/tmp/holdfast-test-pipe-${process.pid}`;
  execFileSync('mkfifo', [pipe]);
  t.teardown(() => {
    rmSync(pipe, { force: true });
  });
  const killed = h.runAndKill(naughty(h, 'read', { forMs: process.pid }), 50);
  // Wait longer than the time allowed for an aborted action that has no pending I/O.
  await sleep(1000);
  await writeFile(pipe, 'late');
  t.match(await killed, { rc: 1, status: 'error', reason: /killed/ });
  t.same(h.notes, []);
  await h.close();
});

void t.test('a module that is not a plugin is reported, and the other plugins work', async (t) => {
  const h = harness({ plugins: ['/no/such/module.js', TEST_PLUGIN] });
  t.match(await h.run(naughty(h, 'well')), { rc: 0 });
  t.match(h.notes[0], { event: 'plugin-broken', text: /no\/such\/module/ });
  await h.close();
});

const FRAGILE = fileURLToPath(new URL('./fragile-plugin.js', import.meta.url));

void t.test(
  'a process that exits while loading plugins does not make an agent count as missing',
  async (t) => {
    const path = `/tmp/holdfast-falls-${process.pid}`;
    process.env['HOLDFAST_TEST_FALLS'] = path;
    t.teardown(() => {
      rmSync(path, { force: true });
    });
    writeFileSync(path, '1');
    const h = harness({ plugins: [FRAGILE] });
    t.match(
      await h.run(naughty(h, 'well')),
      { rc: 0, status: 'done' },
      'the operation waits for the next process',
    );
    await h.close();

    writeFileSync(path, '99');
    const broken = harness({ plugins: [TEST_PLUGIN, FRAGILE] });
    t.match(
      await broken.run(naughty(broken, 'well')),
      { rc: 0 },
      'the other plugins are loaded without the broken one',
    );
    const told = broken.notes.filter(({ event }) => event === 'plugin-broken');
    t.match(told, [{ text: /fragile-plugin.*cannot be used/ }]);
    await broken.close();
  },
);
