/** Tests daemons with encrypted traffic: key requirements, and the warnings for weak or disabled encryption. */
import { chmodSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { randomBytes } from 'node:crypto';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import type { Client } from '@holdfast/ipc';
import {
  clientOf,
  conf,
  endDaemon,
  logOf,
  newPlace,
  type Place,
  removePlace,
  rootOf,
  startAndFail,
  startDaemon,
  waitForMembers,
  writeConf,
} from './support/daemons.js';

function sealedConf(place: Place, extra = '  secauth: on\n'): string {
  return conf(place, extra).replace('transport: udpu', 'transport: knet');
}

function writeKey(place: Place, name: string, key: Uint8Array, mode = 0o400): string {
  const path = join(rootOf(place, name), 'etc/corosync/authkey');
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
  const place = newPlace();
  t.teardown(() => {
    removePlace(place);
  });
  writeConf(place, 'haone', sealedConf(place));
  t.match(startAndFail(place, 'haone'), {
    code: 66,
    said: /authkey: the key file does not exist; .*keygen/,
  });
  writeKey(place, 'haone', randomBytes(256), 0o644);
  t.match(startAndFail(place, 'haone'), { code: 78, said: /mode is 0644.*chmod 0400/ });
  writeKey(place, 'haone', randomBytes(16));
  t.match(startAndFail(place, 'haone'), { code: 78, said: /has 16 bytes/ });
  t.end();
});

void t.test(
  'two daemons with the same key form a cluster, and one with another key cannot join',
  async (t) => {
    const place = newPlace();
    const key = randomBytes(256);
    const text = sealedConf(place, '  crypto_cipher: aes128\n  crypto_hash: sha1\n');
    for (const name of ['haone', 'hatwo']) {
      writeConf(place, name, text);
      writeKey(place, name, key);
    }
    const one = startDaemon(place, 'haone');
    let two = startDaemon(place, 'hatwo');
    t.teardown(async () => {
      await Promise.all([endDaemon(one, 'SIGKILL'), endDaemon(two, 'SIGKILL')]);
      removePlace(place);
    });
    const first = await clientOf(place, 'haone');
    await waitForMembers(first, ['haone', 'hatwo']);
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
      const path = join(rootOf(place, name), 'var/lib/pacemaker/lrm/secrets/pdu/community');
      t.equal(readFileSync(path, 'utf8'), 'hush');
      t.equal(statSync(path).mode & 0o777, 0o600);
      t.notMatch(logOf(place, name), 'hush');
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
      t.notMatch(logOf(place, name), /key-active/);
      writeKey(place, name, next);
      child.kill('SIGHUP');
      await eventuallyValue(
        `${name} has both keys`,
        () => logOf(place, name),
        (log) => log.includes('"event":"key-loaded"'),
      );
    }
    for (const name of ['haone', 'hatwo'])
      await eventuallyValue(
        `${name} has moved on`,
        () => logOf(place, name),
        (log) => log.includes('"event":"key-retired"'),
      );
    t.equal(await members(first), 2, 'no member left during key rotation');
    writeConf(place, 'haone', text.replace('nodeid: 2', 'nodeid: 3'));
    one.kill('SIGHUP');
    await eventuallyValue(
      'a bad reload is refused',
      () => logOf(place, 'haone'),
      (log) => log.includes('nothing was changed'),
    );

    await endDaemon(two, 'SIGKILL');
    await eventuallyValue(
      'the dead one is missed',
      () => members(first),
      (seen) => seen === 1,
    );
    writeKey(place, 'hatwo', randomBytes(256));
    two = startDaemon(place, 'hatwo');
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
    const second = await clientOf(place, 'hatwo');
    t.equal(await members(second), 1);
    first.close();
    second.close();
  },
);

void t.test('disabled encryption is allowed, with a warning', async (t) => {
  const place = newPlace();
  writeConf(place, 'haone', conf(place));
  const one = startDaemon(place, 'haone');
  t.teardown(async () => {
    await endDaemon(one, 'SIGKILL');
    removePlace(place);
  });
  const client = await clientOf(place, 'haone');
  const status = await client.call('cluster.status', {});
  t.match(status, { ok: true, value: { warnings: [/neither encrypted nor authenticated/] } });
  client.close();
});
