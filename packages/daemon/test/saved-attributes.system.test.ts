/** Tests that node attributes survive a killed daemon, but not a clean shutdown or a reboot. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';

void t.test('attributes are restored after the daemon is killed', async (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  const file = join(cluster.node('haone').root, 'run/holdfast/attributes.json');
  const user = 'test';
  let daemon = cluster.node('haone').start();
  const values = async (): Promise<unknown> => {
    const client = await cluster.node('haone').connect();
    const read = await client.call('attribute.query', {});
    client.close();
    return read.ok
      ? Object.fromEntries(read.value.attributes.map((each) => [each.name, each.values]))
      : read.fault;
  };
  const client = await cluster.node('haone').connect();
  const set = async (name: string, value: string, isPrivate = false): Promise<boolean> =>
    (await client.call('attribute.update', { name, node: 'haone', value, isPrivate, user })).ok;
  await eventually('it is in a membership', () => set('master-db', '10'));
  t.ok(await set('key', 'hidden', true));
  t.match(await client.call('attribute.update', { pattern: '(', value: '1', user }), {
    ...{
      ok: false,
      fault: { code: 'invalid', message: /not a valid extended regular expression/ },
    },
  });
  t.equal(statSync(file).mode & 0o777, 0o600, 'only root can read private values');
  await stopProcess(daemon, 'SIGKILL');
  daemon = cluster.node('haone').start();
  const before = { 'master-db': { haone: '10' }, key: { haone: 'hidden' } };
  await eventuallyValue(
    'they are back',
    async () => JSON.stringify(await values()),
    (seen) => seen.includes('hidden'),
  );
  t.match(await values(), before);
  await stopProcess(daemon, 'SIGKILL');
  const text = readFileSync(file, 'utf8');
  writeFileSync(file, text.replace(/"boot":"./, '"boot":"x'));
  daemon = cluster.node('haone').start();
  const again = await cluster.node('haone').connect();
  await eventuallyValue(
    'it is in a membership',
    () => again.call('attribute.update', { name: 'new', node: 'haone', value: '1', user }),
    (seen) => seen.ok,
  );
  t.same(await values(), { new: { haone: '1' } }, 'attributes from an earlier boot are discarded');
  t.match(await again.call('cluster.stop', { user }), { ok: true });
  await eventually('it takes them along when it leaves', () => !existsSync(file));
});
