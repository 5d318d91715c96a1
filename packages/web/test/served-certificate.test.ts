/** Tests that a web process that runs for years never serves an expired generated certificate. */
import { makeHostCertificate, pemChainValidUntilMs } from '@holdfast/certificates';
import t from 'tap';
import { certificateToServe } from '#src/served-certificate.js';

const day = (count: number): number => Date.UTC(2030, 0, 1 + count);

void t.test('the process renews in memory until the file is replaced', (t) => {
  const file = makeHostCertificate('haone', {}, day(0));
  const first = certificateToServe(file, undefined, day(800));
  t.equal(first.served, file);
  const second = certificateToServe(file, first, day(819));
  t.equal(pemChainValidUntilMs(second.served.cert), day(819 + 820));
  t.equal(certificateToServe(file, second, day(900)).served, second.served);
  const replaced = makeHostCertificate('haone', {}, day(900));
  t.equal(certificateToServe(replaced, second, day(900)).served, replaced);
  t.end();
});
