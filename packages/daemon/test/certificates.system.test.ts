/** Tests that real daemons renew the generated certificate, and show a member's expiring one. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { makeCertificate, makeHostCertificate, pemChainValidUntilMs } from '@holdfast/certificates';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { DEFAULT_WEB_SETTINGS, webPaths } from '@holdfast/web-settings';
import t from 'tap';

void t.test('certificates are renewed or reported', async (t) => {
  const cluster = clusterFor(t);
  for (const [name, { cert, key }] of Object.entries({
    haone: makeHostCertificate('haone', {}, wallClockNow() - 830 * 86_400_000),
    hatwo: makeCertificate({ commonName: 'own', days: 20 }, wallClockNow()),
  })) {
    const paths = webPaths(cluster.node(name).root);
    mkdirSync(paths.directory, { recursive: true });
    writeFileSync(paths.certificate, cert);
    writeFileSync(paths.key, key);
    writeFileSync(paths.settings, JSON.stringify({ ...DEFAULT_WEB_SETTINGS, enabled: true }));
  }
  await cluster.start();
  const haone = cluster.node('haone');
  await eventually('the renewal is logged', () => haone.log().includes('renewed the self-signed'));
  t.ok(pemChainValidUntilMs(haone.read('etc/holdfast-web/certificate.pem')) > wallClockNow());
  await eventually('the peer shows the warning', async () =>
    /hatwo: the dashboard's certificate .* expires on/.test(
      (await haone.status())?.warnings.join() ?? '',
    ),
  );
});
