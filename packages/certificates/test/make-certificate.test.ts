/**
 * Tests that Node.js accepts the generated certificates, and rejects those signed by a different certificate
 * authority.
 */
import { X509Certificate } from 'node:crypto';
import { makeCertificate } from '#src/index.js';
import t from 'tap';

const NOW_MS = Date.UTC(2026, 0, 2, 3, 4, 5);

void t.test('a certificate authority signs a server certificate', (t) => {
  const authority = makeCertificate(
    { commonName: 'An authority', days: 36500, isAuthority: true },
    NOW_MS,
  );
  const issuer = { commonName: 'An authority', key: authority.key };
  const server = makeCertificate({ commonName: 'Qnetd Server', days: 1000, issuer }, NOW_MS);
  const [root, leaf] = [new X509Certificate(authority.cert), new X509Certificate(server.cert)];
  t.equal(leaf.subject, 'CN=Qnetd Server');
  t.equal(leaf.issuer, 'CN=An authority');
  t.equal(leaf.validFrom, 'Jan  1 03:04:05 2026 GMT');
  t.match(root.validTo, /2125 GMT$/, 'years after 2050 are encoded with four digits');
  t.ok(root.ca);
  t.notOk(leaf.ca);
  t.ok(leaf.checkIssued(root));
  t.ok(leaf.verify(root.publicKey));
  const other = makeCertificate({ commonName: 'An authority', days: 1, isAuthority: true }, NOW_MS);
  t.notOk(leaf.verify(new X509Certificate(other.cert).publicKey));
  t.end();
});

void t.test('a certificate without an issuer is self-signed', (t) => {
  const own = new X509Certificate(makeCertificate({ commonName: 'bmc', days: 10 }, NOW_MS).cert);
  t.equal(own.issuer, own.subject);
  t.ok(own.verify(own.publicKey));
  t.end();
});
