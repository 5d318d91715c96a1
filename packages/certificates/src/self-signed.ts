/** Generates and renews the self-signed certificate of a node's web process. */
import { X509Certificate } from 'node:crypto';
import { DAY_MS } from './expiry.ts';
import {
  type CertificateSubject,
  type CertificateWithKey,
  makeCertificate,
} from './make-certificate.ts';

/** Safari rejects certificates that are valid for longer. */
const DAYS = 820;
/** The renewal precedes the warning about the expiry. */
const RENEWAL_MS = 70 * DAY_MS;
const POSTDATED_MS = 30 * DAY_MS;
const NAME_PREFIX = 'Holdfast on ';
/** A clock that shows an earlier time has not been set. */
const PLAUSIBLE_FROM_MS = Date.UTC(2026, 0, 1);

export function makeHostCertificate(
  host: string,
  subject: Pick<CertificateSubject, 'dnsNames' | 'ipv4Address' | 'key'>,
  nowMs: number,
): CertificateWithKey {
  return makeCertificate(
    { ...subject, commonName: `${NAME_PREFIX}${host}`.slice(0, 64), days: DAYS },
    nowMs,
  );
}

/**
 * Renews a certificate from `makeHostCertificate` if it expires within `aheadMs`, or was issued by a clock that was far
 * ahead. Returns undefined otherwise. The key stays the same, so that only one file has to be replaced.
 */
export function renewHostCertificate(
  { cert, key }: CertificateWithKey,
  nowMs: number,
  aheadMs = RENEWAL_MS,
): CertificateWithKey | undefined {
  const { subject, issuer, subjectAltName = '', validFrom, validTo } = new X509Certificate(cert);
  const prefix = `CN=${NAME_PREFIX}`;
  if (subject !== issuer || !subject.startsWith(prefix)) return undefined;
  const isPostdated = nowMs > PLAUSIBLE_FROM_MS && Date.parse(validFrom) - nowMs > POSTDATED_MS;
  if (!isPostdated && Date.parse(validTo) - nowMs > aheadMs) return undefined;
  const names = (type: string): readonly string[] =>
    subjectAltName
      .split(', ')
      .flatMap((each) => (each.startsWith(type) ? each.slice(type.length) : []));
  const [ipv4Address = '127.0.0.1'] = names('IP Address:');
  return makeHostCertificate(
    subject.slice(prefix.length),
    { key, dnsNames: names('DNS:'), ipv4Address },
    nowMs,
  );
}
