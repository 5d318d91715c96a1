/** Tests the certificate of the arbitrator client. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import t from 'tap';
import { type CertificateWithKey, makeCertificate } from '@holdfast/certificates';
import { QdeviceCertificates } from '#src/qdevice/certificates.js';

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
