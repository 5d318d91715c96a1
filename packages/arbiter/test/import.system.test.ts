/** Tests that clusters migrated from corosync-qnetd can keep their existing certificates. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing, PEERS } from '@holdfast/base/test/needs.js';
import { certificatePem } from '@holdfast/certificates';
import { findFreePort } from '@holdfast/qdevice/test/support/qnetd-peer.js';
import { importCertificateSet, makeClusterCertificate } from '#src/certificate-set.js';
import { parseCommand } from '#src/options.js';
import { ArbiterServer } from '#src/server.js';
import t from 'tap';
import { TestNode } from './test-node.ts';

/** The tool uses a fixed path, so a private tmpfs is mounted there. `$1` is the output directory. */
const MAKE_SET = `set -e
mount -t tmpfs none /etc/corosync
mkdir /etc/corosync/qnetd
corosync-qnetd-certutil -i
openssl req -new -newkey rsa:2048 -nodes -subj /CN=ha -keyout "$1/key.pem" -outform DER -out "$1/csr"
corosync-qnetd-certutil -s -c "$1/csr" -n ha
cp -r /etc/corosync/qnetd/nssdb "$1/nssdb"`;

const skip = missing({ packages: ['corosync', 'corosync-qnetd', 'openssl'], root: true });

function pemOf(path: string): string {
  const bytes = readFileSync(path);
  const [pem] = /-----BEGIN CERTIFICATE[^]*?END CERTIFICATE-----\n/.exec(bytes.toString()) ?? [];
  return pem ?? certificatePem(bytes);
}

void t.test('certificates imported from corosync-qnetd are accepted', { skip }, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'hf-import-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true, force: true });
  });
  process.env['PATH'] = `${PEERS}/usr/bin:${process.env['PATH'] ?? ''}`;
  execFileSync('unshare', ['-m', 'bash', '-c', MAKE_SET, 'bash', directory], { stdio: 'pipe' });
  const database = join(directory, 'nssdb');
  t.match(importCertificateSet(directory, directory), /qnetd-cacert.crt not found/);
  t.equal(importCertificateSet(directory, database), undefined);

  const port = await findFreePort();
  const words = ['--folder', directory, '--listen', '127.0.0.1', '--tls', 'required'];
  const parsed = parseCommand([...words, '--port', String(port)]);
  if (!parsed.ok || parsed.value.kind !== 'serve') throw new Error('not a server');
  const server = new ArbiterServer(parsed.value.options, () => undefined);
  await server.listen();
  t.teardown(() => server.close());
  const old = [
    readFileSync(join(directory, 'key.pem'), 'utf8'),
    pemOf(join(database, 'cluster-ha.crt')),
    pemOf(join(database, 'qnetd-cacert.crt')),
  ].join('');
  for (const [pem, why] of [
    [old, 'a cluster with the certificate it had'],
    [makeClusterCertificate(directory, 'ha'), 'one with a new certificate'],
  ] as const) {
    const node = await TestNode.connect(port);
    await node.preinit('ha');
    await node.secure(pem);
    node.introduce(1);
    t.match(await node.receive('init-reply'), { error: 0 }, why);
    const closed = new Promise((resolve) => node.socket.once('close', resolve));
    node.socket.end();
    await closed;
  }
});
