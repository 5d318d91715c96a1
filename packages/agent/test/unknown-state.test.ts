/** Tests the result of an action that cannot examine its resource. */
import { defineAgent, failed, hostAgentContext, OCF, UnknownStateError } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

const UNKNOWN = [{ code: 'monitor-unknown' }];
const RECURRING = { CRM_meta_interval: '10000' };

function agentOf(run: Parameters<typeof defineAgent>[0]['actions']['monitor']['run']) {
  const action = { timeout: '1s', run };
  const texts = { name: 'app', provider: 'test', version: '1', shortdesc: 'a', longdesc: 'a' };
  return defineAgent({
    ...texts,
    parameters: {},
    actions: { start: action, stop: action, monitor: action },
  });
}

void t.test('only a recurring monitor of a running resource keeps its role', async (t) => {
  const rows = [
    ['monitor', RECURRING, { code: OCF.ok, warnings: UNKNOWN }],
    [
      'monitor',
      { ...RECURRING, CRM_meta_role: 'Promoted' },
      { code: OCF.promoted, warnings: UNKNOWN },
    ],
    ['monitor', { ...RECURRING, CRM_meta_role: 'Stopped' }, { code: OCF.error }],
    ['monitor', { CRM_meta_interval: '0' }, { code: OCF.error }],
    ['stop', {}, { code: OCF.error }],
  ] as const;
  for (const cause of [
    new UnknownStateError('no'),
    Object.assign(new Error('no'), { code: 'EMFILE' }),
  ])
    for (const [task, parameters, expected] of rows) {
      const agent = agentOf(() => Promise.reject(cause));
      t.match(
        await agent.perform({ task, resource: 'r', parameters }, createAgentTestHost()),
        expected,
      );
    }
  const asked = { task: 'monitor', resource: 'r', parameters: RECURRING };
  const broken = agentOf(() => Promise.reject(new Error('no')));
  t.match(await broken.perform(asked, createAgentTestHost()), { code: OCF.error });
});

void t.test('a command that the host cannot start does not fail a monitor', async (t) => {
  const spawn: typeof processHost.spawn = (...args) => {
    const child = processHost.spawn(...args);
    child.once('error', (cause) => Object.assign(cause, { code: 'EAGAIN' }));
    return child;
  };
  const host = hostAgentContext(
    { ...processHost, spawn },
    { env: {}, stateFolder: '', log: () => undefined },
  );
  const agent = agentOf(async ({ run }) => failed(`${(await run(['/no/such/program'])).failure}`));
  const asked = { task: 'monitor', resource: 'r', parameters: RECURRING };
  t.match(await agent.perform(asked, host), { code: OCF.ok, warnings: UNKNOWN });
});

void t.test('without free descriptors, a process does not seem to have exited', async (t) => {
  const script = `const { processHost: { system } } = await import(process.argv[1]);
    const { openSync, writeSync } = await import('node:fs');
    try { for (;;) openSync('/dev/null'); } catch {}
    try { system.read('/proc/self/stat'); } catch ({ code }) { writeSync(1, code); }`;
  const node = [process.execPath, '--input-type=module', '--eval', script];
  const module = import.meta.resolve('@holdfast/agent/process');
  const { out } = await runProgram(['sh', '-c', 'ulimit -n 512; exec "$@"', 'sh', ...node, module]);
  t.equal(out, 'EMFILE');
});
