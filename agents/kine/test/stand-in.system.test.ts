/** Tests the agent as an executable, with the Kine stand-in as a real process. Requires only Node.js. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { askEtcd, createEtcdKey, readEtcdKeys } from './etcd-client.js';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const KINE = fileURLToPath(new URL('../test/kine', import.meta.url));

void t.test('Kine is started, detected as hung or killed, and restarted', async (t) => {
  // The length of a Unix socket path is limited.
  const directory = mkdtempSync(join(tmpdir(), 'hf-kine-'));
  const address = `unix://${directory}/etcd.sock`;
  const given = {
    ...{ endpoint: 'memory://', listen_address: address, program: KINE, password: 'secret' },
    log_file: join(directory, 'log'),
  };
  const ask = (task: string, more: Readonly<Record<string, string>> = {}): object => {
    const env: NodeJS.ProcessEnv = { ...process.env, ...more };
    Object.assign(env, { HA_RSCTMP: directory, OCF_RESOURCE_INSTANCE: 'etcd' });
    for (const [name, value] of Object.entries(given)) env[`OCF_RESKEY_${name}`] = value;
    const done = spawnSync(process.execPath, [MAIN, task], { env, encoding: 'utf8' });
    return { code: done.status, said: done.stderr };
  };
  const pid = (): number =>
    Number(readFileSync(join(directory, 'kine-etcd.pid'), 'utf8').split(' ')[0]);
  t.teardown(() => {
    ask('stop');
    rmSync(directory, { recursive: true, force: true });
  });
  const deep = { OCF_CHECK_LEVEL: '10', OCF_RESKEY_CRM_meta_interval: '30000' };

  t.match(ask('monitor'), { code: 7, said: '' });
  t.match(ask('start'), { code: 0, said: '' });
  t.match(ask('monitor', deep), { code: 0, said: '' });
  t.notMatch(readFileSync(`/proc/${pid()}/cmdline`, 'utf8'), /secret/);
  t.match(readFileSync(`/proc/${pid()}/environ`, 'utf8'), /PGPASSWORD=secret/);

  const pair = { key: '/registry/pods/a', value: 'x'.repeat(300) };
  t.equal(await createEtcdKey(address, pair), true);
  t.equal(await createEtcdKey(address, pair), false);
  t.same(await readEtcdKeys(address, '/registry/'), [pair]);
  t.same(await readEtcdKeys(address, '/registry/nodes/'), []);
  const reason = 'the stand-in of Kine cannot do that';
  await t.rejects(askEtcd(address, 'KV/Compact', Buffer.alloc(0)), { message: reason });

  process.kill(pid(), 'SIGSTOP');
  t.match(ask('monitor'), { code: 0 }, 'the process still exists');
  t.match(ask('monitor', deep), {
    code: 1,
    said: /is not responding at .*: no response within 5 s/,
  });
  process.kill(pid(), 'SIGKILL');
  t.match(ask('monitor'), { code: 7 });
  t.match(ask('start'), { code: 0 });
  t.match(ask('stop'), { code: 0 });
  t.match(ask('monitor'), { code: 7 });
});
