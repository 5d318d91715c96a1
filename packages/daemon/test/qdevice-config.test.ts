/** Tests the local configuration and certificate of the arbitrator client. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import t from 'tap';
import { type CertificateWithKey, makeCertificate } from '@holdfast/certificates';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import { QdeviceCertificates } from '#src/qdevice/certificates.js';
import { qdeviceConfig } from '#src/qdevice/config.js';

function configWith(net: string): QdeviceClientConfig | undefined {
  const nodes = [1, 2].map(
    (id) => `node {\nnodeid: ${id}\nname: n${id}\nring0_addr: 127.0.0.${id}\n}`,
  );
  const device = `device {\nmodel: net\nvotes: 1\nnet {\n${net}\n}\n}`;
  const text = `totem {\nversion: 2\ncluster_name: ha\n}\nnodelist {\n${nodes.join('\n')}\n}\nquorum {\nprovider: corosync_votequorum\n${device}\n}\n`;
  const conf = parseCorosyncConf(text, 'corosync.conf');
  if (!conf.ok) throw new Error(JSON.stringify(conf.fault));
  const [self] = conf.value.nodes;
  return self && qdeviceConfig(conf.value, self);
}

void t.test('a different host or port means a different arbitrator', (t) => {
  const before = configWith('host: one.example');
  t.same(configWith('host: one.example\nport: 5403'), before);
  t.notSame(configWith('host: other.example'), before);
  t.notSame(configWith('host: one.example\nport: 5404'), before);
  t.end();
});

void t.test('heuristics run periodically only in mode on', (t) => {
  const withMode = (mode: string): unknown =>
    configWith(`host: q\n}\nheuristics {\nmode: ${mode}\nexec_a: /bin/true "a b"`)?.heuristics;
  const commands = [{ name: 'exec_a', words: ['/bin/true', 'a b'] }];
  const common = { commands, timeoutMs: 5000, syncTimeoutMs: 15_000 };
  t.same(withMode('on'), { ...common, intervalMs: 30_000 });
  t.same(withMode('sync'), { ...common, intervalMs: undefined });
  t.equal(withMode('off'), undefined);
  t.end();
});

void t.test(
  'a missing or damaged certificate is reported, and a replacement is loaded',
  async (t) => {
    const root = mkdtempSync(join(tmpdir(), 'holdfast-qdevice-'));
    t.teardown(() => {
      rmSync(root, { recursive: true });
    });
    const certificates = new QdeviceCertificates(root);
    const file = join(root, 'etc/holdfast/qdevice/cluster.pem');
    t.match(await certificates.load(), {
      fault: `on the arbitrator's host and save the output as ${file}`,
    });
    mkdirSync(dirname(file), { recursive: true });
    const made = (): CertificateWithKey => makeCertificate({ commonName: 'ha', days: 1 }, 0);
    const { key, cert } = made();
    for (const damaged of ['', cert, key, `${key.slice(0, 90)}\n${cert}`, `${made().key}${cert}`]) {
      writeFileSync(file, damaged);
      t.match(await certificates.load(), { fault: `${file} cannot be used (` });
    }
    writeFileSync(file, `${key}${cert}`);
    t.match(await certificates.load(), { ok: true });
  },
);
