/** Finds out when certificates expire, and warns ahead of that time. */
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';

export const DAY_MS = 86_400_000;
export const CERTIFICATE_NOTICE_MS = 60 * DAY_MS;
/** ACME clients renew a certificate for 90 days when a third of that time is left. */
const SHORT_LIFETIME_MS = 100 * DAY_MS;
const SHORT_NOTICE_MS = 30 * DAY_MS;
const CHAIN_MAX = 10;

/** `name` describes the certificate to the user, and `fix` says how to replace it. */
export type CertificateExpiry = {
  readonly name: string;
  readonly validUntilMs: number;
  /** Given if a program may renew the certificate. A short-lived one then gets only 30 days' notice. */
  readonly validFromMs?: number;
  readonly fix: string;
};

/** Returns a warning if the certificate has expired or expires within 60 days. */
export function certificateExpiryWarning(
  { name, validUntilMs, validFromMs = -Infinity, fix }: CertificateExpiry,
  nowMs: number,
): string | undefined {
  const lifetimeMs = validUntilMs - validFromMs;
  const noticeMs = lifetimeMs <= SHORT_LIFETIME_MS ? SHORT_NOTICE_MS : CERTIFICATE_NOTICE_MS;
  if (!Number.isFinite(validUntilMs) || validUntilMs - nowMs > noticeMs) return undefined;
  const day = new Date(validUntilMs).toISOString().slice(0, 10);
  return `${name} ${validUntilMs < nowMs ? 'expired' : 'expires'} on ${day}; ${fix}`;
}

/** Returns the time at which the first certificate of a chain in PEM format expires. Throws if one is damaged. */
export function pemChainValidUntilMs(pem: string): number {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return Math.min(...blocks.map((block) => Date.parse(new X509Certificate(block).validTo)));
}

/** Returns the time at which the peer's certificate or one of its issuers expires. */
export function peerChainValidUntilMs(socket: TLSSocket): number {
  const ends = [];
  let link: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(true);
  while (link?.valid_to !== undefined && ends.length < CHAIN_MAX) {
    ends.push(Date.parse(link.valid_to));
    link = link.issuerCertificate;
  }
  return Math.min(...ends);
}
