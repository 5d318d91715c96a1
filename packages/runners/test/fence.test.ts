import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { md5, milliseconds, resourceId } from '@holdfast/base';
import t from 'tap';
import { DEVICE_RUN, groupOf, harness, pidsIn, TEST_PLUGIN } from './support.ts';

void t.test(
  'a fence executable receives all parameters on stdin and reports its result by exit code',
  async (t) => {
    const h = harness({
      fence: {
        fence_test: 'cat > "$HOLDFAST_ROOT/stdin"; echo "args:$*"; exit 0',
        fence_off: 'exit 2',
        fence_bad: 'echo "Unable to connect" >&2; exit 1',
        fence_dead: 'kill -9 $$',
      },
    });
    t.same(await h.fence({}), { code: 0, output: 'args:\n', timedOut: false });
    t.same(readFileSync(join(h.root, 'stdin'), 'utf8').split('\n').sort(), [
      '',
      'action=off',
      'ip=127.0.0.1',
      'nodename=haone',
      'plug=3',
      'port=3',
    ]);
    t.match(await h.fence({ agent: 'fence_off', action: 'status' }), { code: 2, timedOut: false });
    t.match(await h.fence({ agent: 'fence_bad' }), { code: 1, output: 'Unable to connect\n' });
    t.match(await h.fence({ agent: 'fence_dead' }), { code: 1, output: /SIGKILL/ });
    t.match(await h.fence({ agent: 'fence_none' }), {
      code: 1,
      output: /fence_none is not installed/,
    });
    await h.close();
  },
);

void t.test('a plug that hangs does not keep the others off', async (t) => {
  const h = harness({
    fence: { fence_apc: 'sed -n s/^plug=//p | tee -a "$HOLDFAST_ROOT/plugs" | grep 5 || sleep 60' },
  });
  const run = { agent: 'fence_apc', parameters: { plug: '1,5' }, timeoutMs: milliseconds(2000) };
  t.match(await h.fence({ ...run, action: 'on' }), { code: 1 });
  t.equal(readFileSync(join(h.root, 'plugs'), 'utf8'), '1\n5\n');
  await h.close();
});

void t.test('a fence device may have its password in a file', async (t) => {
  const h = harness({
    fence: {
      fence_test:
        'while read -r line; do case $line in pass*) echo "$line" >&2; echo "$line" > "$HOLDFAST_ROOT/told";; esac; done; exit 1',
    },
  });
  const parameters = { ...DEVICE_RUN.parameters, passwd: 'lrm://' };
  t.match(await h.fence({ parameters }), {
    code: 1,
    output: /^Unable to load CIB secrets: .*passwd/,
  });
  const path = join(h.root, 'var/lib/pacemaker/lrm/secrets/fence-a/passwd');
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, 'open sesame\n');
  writeFileSync(`${path}.sign`, md5('open sesame'));
  t.match(await h.fence({ parameters }), { code: 1, output: 'passwd=******\n' });
  t.equal(readFileSync(join(h.root, 'told'), 'utf8'), 'passwd=open sesame\n');
  await h.close();
});

void t.test('a fence agent that times out is killed with all its child processes', async (t) => {
  const h = harness({
    fence: { fence_slow: 'sleep 60 & echo $$ $! > "$HOLDFAST_ROOT/pids"; wait' },
  });
  const end = await h.fence({ agent: 'fence_slow', timeoutMs: milliseconds(500) });
  t.match(end, { code: 1, timedOut: true });
  t.same(pidsIn(join(h.root, 'pids')).map(groupOf), [undefined, undefined]);
  await h.close();
});

void t.test(
  'a fence device resource runs where it was started, and its monitor queries the device',
  async (t) => {
    const h = harness({
      fence: {
        fence_test:
          'cat > "$HOLDFAST_ROOT/stdin"; grep -q fails "$HOLDFAST_ROOT/stdin" && exit 1; exit 0',
      },
      plugins: [TEST_PLUGIN],
    });
    for (const agent of ['stonith:fence_test', 'stonith:fence-test']) {
      const resource = resourceId(agent.replace(':', '-'));
      const parameters = { pcmk_host_map: 'a:1', CRM_meta_timeout: '1', ip: 'x' };
      const more = { resource, parameters };
      const every = { ...more, intervalMs: milliseconds(10_000) };
      t.match(
        await h.run(h.op(agent, 'monitor', more)),
        { rc: 7, status: 'done' },
        'never started',
      );
      t.match(await h.run(h.op(agent, 'start', more)), { rc: 0, status: 'done' });
      t.match(await h.run(h.op(agent, 'monitor', more)), { rc: 0 });
      t.match(await h.run(h.op(agent, 'monitor', every)), { rc: 0 });
      const failing = { ...every, parameters: { fails: 'true' } };
      t.match(await h.run(h.op(agent, 'monitor', failing)), { rc: 1, status: 'done' });
      t.match(await h.run(h.op(agent, 'stop', more)), { rc: 0 });
      t.match(await h.run(h.op(agent, 'monitor', more)), { rc: 7 });
      t.match(await h.run(h.op(agent, 'promote', more)), { rc: 3 });
    }
    t.same(readFileSync(join(h.root, 'stdin'), 'utf8').trim().split('\n').sort(), [
      'action=monitor',
      'fails=true',
    ]);
    t.match(await h.run(h.op('stonith:fence_none', 'start')), { rc: 5, status: 'not-installed' });
    await h.close();
  },
);

void t.test('a fence plugin behaves like an executable', async (t) => {
  const h = harness({ plugins: [TEST_PLUGIN] });
  t.match(await h.fence({ agent: 'fence-test' }), {
    code: 0,
    output: /powered off/,
    timedOut: false,
  });
  t.match(await h.fence({ agent: 'fence-test', action: 'status' }), { code: 2 });
  t.match(await h.fence({ agent: 'fence-test', parameters: {} }), {
    code: 1,
    output: /plug is required/,
  });
  t.match(await h.runners.metadata('stonith:fence-test'), /<resource-agent name="fence-test"/);
  await h.close();
});

void t.test('exit code 2 means off unless the output shows another reason', async (t) => {
  const rows = [
    ['if then', 1],
    ['[ x -eq 1 ]', 1],
    ['. /nonexistent/file', 1],
    ['set -u; echo $unset', 1],
    ['grep -q on /nonexistent/file', 1],
    ['echo "Usage: fence_x on|off"; exit 2', 1],
    ['echo "unknown action: status" >&2; exit 2', 1],
    ['echo "Status: ON"; exit 2', 1],
    ['echo "Ignoring unknown option x" >&2; exit 2', 2],
    ['echo "invalid option x" >&2; echo "Status: OFF"; exit 2', 2],
  ] as const;
  const h = harness({
    fence: Object.fromEntries(rows.map(([text], index) => [`fence_${index}`, text])),
  });
  t.teardown(h.close);
  for (const [index, [text, code]] of rows.entries())
    t.match(await h.fence({ agent: `fence_${index}`, action: 'status' }), { code }, text);
});

void t.test('a timeout of more than 24.8 days does not expire at once', async (t) => {
  const h = harness({ fence: { fence_test: 'sleep 0.1' } });
  t.match(await h.fence({ timeoutMs: milliseconds(30 * 86_400_000) }), {
    code: 0,
    timedOut: false,
  });
  await h.close();
});
