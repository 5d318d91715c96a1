/** Tests daemons with encrypted traffic: key requirements, and the warnings for weak or disabled encryption. */
import { chmodSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { randomBytes } from 'node:crypto';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { type TestCluster, clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';
import type { Client } from '@holdfast/ipc';

function sealedConf(cluster: TestCluster, extra = '  secauth: on\n'): string {
  return cluster.conf({ totem: extra }).replace('transport: udpu', 'transport: knet');
}

function writeKey(cluster: TestCluster, name: string, key: Uint8Array, mode = 0o400): string {
  const path = join(cluster.node(name).root, 'etc/corosync/authkey');
  mkdirSync(join(path, '..'), { recursive: true });
  rmSync(path, { force: true });
  writeFileSync(path, key);
  chmodSync(path, mode);
  return path;
}

async function members(client: Client): Promise<number> {
  const status = await client.call('cluster.status', {});
  return status.ok ? status.value.ring.members.length : 0;
}

void t.test('a daemon that requires encryption fails to start without a valid key', (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(sealedConf(cluster));
  t.match(cluster.node('haone').startAndFail(), {
    code: 66,
    stderr: /authkey: the key file does not exist; .*keygen/,
  });
  writeKey(cluster, 'haone', randomBytes(256), 0o644);
  t.match(cluster.node('haone').startAndFail(), { code: 78, stderr: /mode is 0644.*chmod 0400/ });
  writeKey(cluster, 'haone', randomBytes(16));
  t.match(cluster.node('haone').startAndFail(), { code: 78, stderr: /is 16 bytes/ });
  t.end();
});

void t.test(
  'two daemons with the same key form a cluster, and one with another key cannot join',
  async (t) => {
    const cluster = clusterFor(t);
    const key = randomBytes(256);
    const text = sealedConf(cluster, '  crypto_cipher: aes128\n  crypto_hash: sha1\n');
    for (const name of ['haone', 'hatwo']) {
      cluster.node(name).writeConf(text);
      writeKey(cluster, name, key);
    }
    const one = cluster.node('haone').start();
    let two = cluster.node('hatwo').start();
    const first = await cluster.node('haone').connect();
    await waitForMembers(cluster.node('haone'), ['haone', 'hatwo']);
    const status = await first.call('cluster.status', {});
    const warnings = status.ok ? status.value.warnings.join('\n') : '';
    t.match(
      warnings,
      /aes128 with crypto_hash: sha1 is weak and is ignored; traffic is encrypted with aes-256-gcm|chacha20/,
    );
    t.notMatch(warnings, /neither encrypted/);

    const secret = { resource: 'pdu', parameter: 'community', value: 'hush' } as const;
    const about = { ...secret, membersOnly: false, user: 'root' };
    t.match(await first.call('resource.secret', about), { ok: true, value: { outcome: '' } });
    for (const name of ['haone', 'hatwo']) {
      const path = join(cluster.node(name).root, 'var/lib/pacemaker/lrm/secrets/pdu/community');
      t.equal(readFileSync(path, 'utf8'), 'hush');
      t.equal(statSync(path).mode & 0o777, 0o600);
      t.notMatch(cluster.node(name).log(), 'hush');
    }
    const outside = { ...about, resource: '../../../../../etc' };
    t.match(await first.call('resource.secret', outside), {
      fault: { message: /is not a valid secret name/ },
    });

    const next = randomBytes(256);
    for (const [name, child] of [
      ['haone', one],
      ['hatwo', two],
    ] as const) {
      t.notMatch(cluster.node(name).log(), /key-active/);
      writeKey(cluster, name, next);
      child.kill('SIGHUP');
      await eventuallyValue(
        `${name} has both keys`,
        () => cluster.node(name).log(),
        (log) => log.includes('"event":"key-loaded"'),
      );
    }
    for (const name of ['haone', 'hatwo'])
      await eventuallyValue(
        `${name} has moved on`,
        () => cluster.node(name).log(),
        (log) => log.includes('"event":"key-retired"'),
      );
    t.equal(await members(first), 2, 'no member left during key rotation');
    cluster.node('haone').writeConf(text.replace('nodeid: 2', 'nodeid: 3'));
    one.kill('SIGHUP');
    await eventuallyValue(
      'a bad reload is refused',
      () => cluster.node('haone').log(),
      (log) => log.includes('nothing was changed'),
    );

    await stopProcess(two, 'SIGKILL');
    await eventuallyValue(
      'the dead one is missed',
      () => members(first),
      (seen) => seen === 1,
    );
    writeKey(cluster, 'hatwo', randomBytes(256));
    two = cluster.node('hatwo').start();
    const counted = async (): Promise<number> => {
      const now = await first.call('cluster.status', {});
      const counters = now.ok ? now.value.counters : {};
      return (counters['sealing.otherKey'] ?? 0) + (counters['sealing.forged'] ?? 0);
    };
    await eventuallyValue(
      'its datagrams are dropped and counted',
      () => counted(),
      (seen) => seen > 5,
    );
    t.equal(await members(first), 1);
    const second = await cluster.node('hatwo').connect();
    t.equal(await members(second), 1);
    first.close();
    second.close();
  },
);

void t.test('disabled encryption is allowed, with a warning', async (t) => {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf());
  cluster.node('haone').start();
  const client = await cluster.node('haone').connect();
  const status = await client.call('cluster.status', {});
  t.match(status, { ok: true, value: { warnings: [/neither encrypted nor authenticated/] } });
  client.close();
});
