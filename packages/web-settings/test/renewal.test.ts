/** Tests that only the generated certificate is renewed, and that any other gets a warning. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { assert } from '@holdfast/base';
import {
  certificateExpiryWarning,
  type CertificateWithKey,
  makeCertificate,
  makeHostCertificate,
} from '@holdfast/certificates';
import t, { type Test } from 'tap';
import { DEFAULT_WEB_SETTINGS, maintainWebCertificate, webPaths } from '#src/index.js';

const day = (count: number): number => Date.UTC(2030, 0, 1 + count);

function installed(t: Test, { cert, key }: CertificateWithKey) {
  const root = t.testdir({ etc: { 'holdfast-web': { 'certificate.pem': cert, 'key.pem': key } } });
  return async (count: number) => {
    const state = await maintainWebCertificate(root, DEFAULT_WEB_SETTINGS, day(count));
    assert(state.ok, 'the certificate matches its key');
    const { subjectAltName, keyUsage } = new X509Certificate(
      readFileSync(webPaths(root).certificate),
    );
    return {
      ...state.value,
      subjectAltName,
      keyUsage,
      warning: certificateExpiryWarning(state.value, day(count)) ?? 'none',
    };
  };
}

void t.test('the generated certificate is renewed 70 days ahead', async (t) => {
  const on = installed(
    t,
    makeHostCertificate('haone', { dnsNames: ['haone', 'ha'], ipv4Address: '10.0.0.1' }, day(0)),
  );
  t.match(await on(749), { isRenewed: false, warning: 'none' });
  t.match(await on(751), {
    isRenewed: true,
    validUntilMs: day(751 + 820),
    subjectAltName: 'DNS:haone, DNS:ha, IP Address:10.0.0.1',
    keyUsage: ['1.3.6.1.5.5.7.3.1'],
  });
  t.match(await on(-20_000), { isRenewed: false }, 'a clock that has not been set');
  t.match(await on(9000), { isRenewed: true }, 'long after it has expired');
  t.match(await on(800), { isRenewed: true }, 'after a fast clock was corrected');
});

void t.test('a certificate for a year is reported 60 days ahead', async (t) => {
  const on = installed(t, makeCertificate({ commonName: 'own', days: 365 }, day(0)));
  t.match(await on(304), { warning: 'none' });
  t.match(await on(305), { warning: /expires on/ });
});

void t.test('another certificate is left alone', async (t) => {
  const on = installed(t, makeCertificate({ commonName: 'own', days: 90 }, day(0)));
  t.match(await on(59), { warning: 'none' });
  t.match(await on(61), { isRenewed: false, warning: /certificate.pem expires on 2030-04-01/ });
  t.match(await on(91), { isRenewed: false, warning: /expired on/ });
});
