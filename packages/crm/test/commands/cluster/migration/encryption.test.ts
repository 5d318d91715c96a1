/** Tests that the encryption which Corosync 2 uses by default survives the migration. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { readPacemakerCluster } from '#src/commands/cluster/migration/pacemaker-files.js';
import { pacemakerHost, put } from '../../../support/pacemaker-host.js';

const CONF = 'etc/corosync/corosync.conf';
const KEY = 'etc/corosync/authkey';

function setTotem(root: string, settings: string): void {
  const text = readFileSync(join(root, CONF), 'utf8').replace(
    /^ *(transport|crypto_\w+):.*\n/gm,
    '',
  );
  put(root, CONF, text.replace('totem {\n', `totem {\n${settings}\n`));
}

void t.test(
  'the ring is encrypted if the host has a key and the file does not choose',
  async (t) => {
    const rows = [
      ['transport: udpu', true, true],
      ['rrp_mode: none', true, true],
      ['', true, true],
      ['transport: udpu\ncrypto_cipher: none', true, true],
      ['crypto_cipher: aes256', true, true],
      ['transport: udpu\ncrypto_hash: sha1', true, true],
      ['transport: udpu\nkeyfile: /etc/site/key', false, true],
      [`transport: udpu\nkey: ${'k'.repeat(64)}`, false, true],
      ['transport: udpu\nsecauth: off', true, false],
      ['transport: udpu\ncrypto_cipher: none\ncrypto_hash: none', true, false],
      ['transport: udpu', false, false],
      ['transport: knet', true, false],
    ] as const;
    for (const [settings, hasKeyFile, sealed] of rows) {
      const { root } = await pacemakerHost(t);
      setTotem(root, settings);
      if (!hasKeyFile) rmSync(join(root, KEY));
      const read = await readPacemakerCluster(root);
      t.equal(read.ok && read.value.conf.totem.sealed, sealed, settings);
      t.ok(read.ok, settings);
    }
  },
);

void t.test("a key that a variable of Corosync's unit names is copied", async (t) => {
  const assignment = 'COROSYNC_TOTEM_AUTHKEY_FILE=/etc/site/key';
  for (const [path, text] of [
    ['etc/sysconfig/corosync', `${assignment.replace('=', '="')}"\n`],
    ['etc/systemd/system/corosync.service.d/key.conf', `[Service]\nEnvironment="${assignment}"\n`],
  ] as const) {
    const { root } = await pacemakerHost(t);
    setTotem(root, 'transport: udpu');
    put(root, path, text);
    put(root, 'etc/site/key', 's'.repeat(128));
    const read = await readPacemakerCluster(root);
    t.same(read.ok && [String(read.value.key), read.value.isEncryptionAdded], [
      's'.repeat(128),
      true,
    ]);
  }
});
