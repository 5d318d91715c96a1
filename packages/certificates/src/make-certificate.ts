/** Generates keys and certificates in DER (RFC 5280). */
import {
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  createPublicKey,
} from 'node:crypto';
import { derBytes, derElement, DER_INTEGER, DER_OBJECT_ID, DER_SEQUENCE, DER_SET } from './der.ts';

const DAY_MS = 86_400_000;

const OID = {
  commonName: [0x55, 0x04, 0x03],
  basicConstraints: [0x55, 0x1d, 0x13],
  subjectAltName: [0x55, 0x1d, 0x11],
  keyUsage: [0x55, 0x1d, 0x0f],
  extendedKeyUsage: [0x55, 0x1d, 0x25],
  serverAuth: [0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x01],
  /** ecdsa-with-SHA256 */
  signature: [0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02],
} as const;

const DER_BOOLEAN = 0x01;
const DER_BIT_STRING = 0x03;
const DER_OCTET_STRING = 0x04;
const DER_UTF8_STRING = 0x0c;
const DER_UTC_TIME = 0x17;
const DER_GENERAL_TIME = 0x18;
/** The `dNSName` and `iPAddress` choices of a `GeneralName`. */
const DER_DNS_NAME = 0x82;
const DER_IP_ADDRESS = 0x87;

/** A key and its certificate, both in PEM format. */
export type CertificateWithKey = { readonly key: string; readonly cert: string };

export type CertificateSubject = {
  readonly commonName: string;
  readonly days: number;
  /** The signer. If absent, the certificate is self-signed. */
  readonly issuer?: { readonly commonName: string; readonly key: string };
  /** Whether the certificate may sign other certificates. */
  readonly isAuthority?: boolean;
  /** Whether the certificate has the `serverAuth` usage. Defaults to true if it has an address or a host name. */
  readonly isServer?: boolean;
  /** The key to certify, in PEM format. If absent, a new one is generated. */
  readonly key?: string;
  /** The address for which a server's certificate is valid, in dotted notation. Ignored for an authority. */
  readonly ipv4Address?: string;
  /** The host names for which a server's certificate is valid. */
  readonly dnsNames?: readonly string[];
};

/** Creates a key and certificate. Validity starts one day in the past, to allow for clock differences between hosts. */
export function makeCertificate(subject: CertificateSubject, nowMs: number): CertificateWithKey {
  const { commonName, days, issuer, isAuthority = false } = subject;
  const privateKey =
    subject.key === undefined ? newKeyPair().privateKey : createPrivateKey(subject.key);
  const publicKey = createPublicKey(privateKey);
  const serial = randomBytes(8);
  serial[0] = ((serial[0] ?? 0) & 0x7f) | 0x40;
  const body = derElement(
    DER_SEQUENCE,
    derElement(0xa0, derElement(DER_INTEGER, derBytes(2))),
    derElement(DER_INTEGER, serial),
    signatureAlgorithm(),
    distinguishedName(issuer?.commonName ?? commonName),
    derElement(DER_SEQUENCE, time(nowMs - DAY_MS), time(nowMs + days * DAY_MS)),
    distinguishedName(commonName),
    publicKey.export({ type: 'spki', format: 'der' }),
    ...(isAuthority ? [authorityExtensions()] : serverExtensions(subject)),
  );
  const whole = signed(body, issuer ? createPrivateKey(issuer.key) : privateKey);
  return { key: keyPem(privateKey), cert: certificatePem(whole) };
}

/** Returns a new key in PEM format and a certificate signing request for it in DER (RFC 2986). */
export function makeCertificateRequest(commonName: string): {
  readonly key: string;
  readonly request: Buffer;
} {
  const { publicKey, privateKey } = newKeyPair();
  const body = derElement(
    DER_SEQUENCE,
    derElement(DER_INTEGER, derBytes(0)),
    distinguishedName(commonName),
    publicKey.export({ type: 'spki', format: 'der' }),
    derElement(0xa0),
  );
  return { key: keyPem(privateKey), request: signed(body, privateKey) };
}

function newKeyPair(): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } {
  return generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
}

function keyPem(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' });
}

function signatureAlgorithm(): Buffer {
  return derElement(DER_SEQUENCE, oid(OID.signature));
}

function signed(body: Buffer, key: KeyObject): Buffer {
  const signature = derElement(DER_BIT_STRING, derBytes(0), sign('sha256', body, key));
  return derElement(DER_SEQUENCE, body, signatureAlgorithm(), signature);
}

/** Converts a certificate from DER to PEM. */
export function certificatePem(der: Buffer): string {
  const lines = der.toString('base64').match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}

function distinguishedName(commonName: string): Buffer {
  const text = derElement(DER_UTF8_STRING, Buffer.from(commonName));
  const attribute = derElement(DER_SEQUENCE, oid(OID.commonName), text);
  return derElement(DER_SEQUENCE, derElement(DER_SET, attribute));
}

function authorityExtensions(): Buffer {
  const isCritical = derElement(DER_BOOLEAN, derBytes(0xff));
  const extension = (id: readonly number[], value: Buffer): Buffer =>
    derElement(DER_SEQUENCE, oid(id), isCritical, derElement(DER_OCTET_STRING, value));
  const isAuthority = derElement(DER_SEQUENCE, derElement(DER_BOOLEAN, derBytes(0xff)));
  /** The key may sign certificates and revocation lists. */
  const usage = derElement(DER_BIT_STRING, derBytes(1, 0x06));
  const all = [extension(OID.basicConstraints, isAuthority), extension(OID.keyUsage, usage)];
  return derElement(0xa3, derElement(DER_SEQUENCE, ...all));
}

function serverExtensions({ ipv4Address, dnsNames = [], isServer }: CertificateSubject): Buffer[] {
  const subjects = dnsNames.map((name) => derElement(DER_DNS_NAME, Buffer.from(name)));
  if (ipv4Address !== undefined)
    subjects.push(derElement(DER_IP_ADDRESS, derBytes(...ipv4Address.split('.').map(Number))));
  const extension = (id: readonly number[], ...values: readonly Buffer[]): Buffer =>
    derElement(
      DER_SEQUENCE,
      oid(id),
      derElement(DER_OCTET_STRING, derElement(DER_SEQUENCE, ...values)),
    );
  const all = subjects.length === 0 ? [] : [extension(OID.subjectAltName, ...subjects)];
  if (isServer ?? subjects.length > 0)
    all.push(extension(OID.extendedKeyUsage, oid(OID.serverAuth)));
  return all.length === 0 ? [] : [derElement(0xa3, derElement(DER_SEQUENCE, ...all))];
}

function oid(bytes: readonly number[]): Buffer {
  return derElement(DER_OBJECT_ID, Buffer.from(bytes));
}

/** Encodes a time with a resolution of one second. The encoding depends on the year (RFC 5280, 4.1.2.5). */
function time(ms: number): Buffer {
  const digits = new Date(ms).toISOString().replace(/[-:T]/g, '').slice(0, 14);
  return digits < '2050'
    ? derElement(DER_UTC_TIME, Buffer.from(`${digits.slice(2)}Z`))
    : derElement(DER_GENERAL_TIME, Buffer.from(`${digits}Z`));
}
