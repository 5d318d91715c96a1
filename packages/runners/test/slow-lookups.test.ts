import { execFileSync } from 'node:child_process';
import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import t from 'tap';
import { writeAgentSecret } from '#src/ocf/secrets.js';
import { AgentReloads } from '#src/ocf/reloadable-parameters.js';
import { type AgentQueryOutput, QUERY_TIMED_OUT } from '#src/types.js';
import { harness, operation } from './support.ts';

void t.test(
  'parameters stay private after a metadata timeout, and the query is repeated',
  async (t) => {
    const answers: AgentQueryOutput[] = [
      QUERY_TIMED_OUT,
      '<resource-agent><parameters><parameter name="pin" private="1"/></parameters></resource-agent>',
    ];
    const reloads = new AgentReloads(
      () => Promise.resolve(answers.shift()),
      () => '1',
    );
    const op = operation('ocf:test:shop', 'start', { parameters: { pin: '4711', port: '80' } });
    t.same(await reloads.privateNames(op, true), ['pin', 'port']);
    await reloads.privateNames(op, true);
    t.same(await reloads.privateNames(op, true), ['pin']);
  },
);

void t.test('a stalled search occupies one thread, and the last location is used', async (t) => {
  const h = harness({ init: { stalled: 'exit 0' }, fence: { fence_test: 'cat >/dev/null' } });
  t.teardown(h.close);
  const monitor = h.op('lsb:stalled', 'monitor');
  await h.run(monitor);
  const { stat } = files;
  const replace = (replacement: unknown): void => {
    Object.assign(files, { stat: replacement });
    syncBuiltinESMExports();
  };
  let stalled = 0;
  replace((path: string) =>
    path.endsWith('/stalled') ? new Promise(() => (stalled += 1)) : stat(path),
  );
  t.teardown(() => {
    replace(stat);
  });
  const first = h.run(monitor);
  t.match(await h.fence({}), { code: 0 });
  t.match(await Promise.all([first, h.run(monitor)]), [{ rc: 0 }, { rc: 0 }]);
  t.equal(stalled, 1);
});

void t.test('if the file of a secret stalls, the agent receives the last value', async (t) => {
  const h = harness({ ocf: { 'test/shop': '[ "$OCF_RESKEY_pin" = 4711 ]' } });
  t.teardown(h.close);
  const start = h.op('ocf:test:shop', 'start', { parameters: { pin: 'lrm://' } });
  await writeAgentSecret(h.root, { resource: start.resource, parameter: 'pin' }, '4711');
  t.notOk(await h.runners.isSecretMissing(start.resource, 'pin'));
  const path = join(h.root, 'var/lib/pacemaker/lrm/secrets', start.resource, 'pin');
  await files.rm(path);
  execFileSync('mkfifo', [path]);
  t.match(await h.run(start), { rc: 0 });
  await files.writeFile(path, '4711');
});
