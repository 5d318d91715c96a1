/** The options of a simulated Redfish BMC, and its certificate. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import { isRecord } from '@holdfast/base';
import { type CertificateWithKey, makeCertificate } from '@holdfast/certificates';
import { labNowMs } from '../clock.ts';
import * as field from '../fields.ts';
import { REDFISH_VENDORS } from './vendors.ts';

const CERTIFICATE_DAYS = 3650;

export type RedfishUser = {
  readonly name: string;
  readonly password: string;
  /** Whether the user may only read, and therefore cannot switch the power. */
  readonly readOnly?: boolean;
};

export type RedfishConfig = {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** The directory that contains the certificate and its key. */
  readonly directory: string;
  readonly users: readonly RedfishUser[];
  readonly vendor: keyof typeof REDFISH_VENDORS;
  /** The number of computer systems. The first is the machine, and the others are always off. */
  readonly systems: number;
  readonly sessions: number;
  /** Whether a reset returns 202 and a task. */
  readonly tasks: boolean;
  /** How long the BMC keeps reporting a power state after it has read that state. */
  readonly cacheMs: number;
};

const usersField: field.FieldCheck = (value) =>
  Array.isArray(value) && value.length > 0 && value.every(isUser)
    ? undefined
    : 'a list of users, each with name, password and optionally readOnly (true or false)';

export const REDFISH_FIELDS: Readonly<Record<string, field.FieldSpec>> = {
  users: { check: usersField, default: [{ name: 'admin', password: 'secret' }] },
  vendor: { check: field.oneOfField(...Object.keys(REDFISH_VENDORS)), default: 'generic' },
  systems: { check: field.integerField(1, 64), default: 1 },
  sessions: { check: field.integerField(1, 100), default: 16 },
  tasks: { check: field.flagField, default: false },
  cacheMs: { check: field.integerField(0, 600_000), default: 0 },
};

/**
 * Returns the certificate in `NAME.crt` and `NAME.key`, and creates a self-signed one if either file is missing. The
 * files are kept so that a pinned fingerprint remains valid when the lab restarts.
 */
export function loadRedfishCertificate({
  name,
  address,
  directory,
}: RedfishConfig): CertificateWithKey {
  const certificatePath = join(directory, `${name}.crt`);
  const keyPath = join(directory, `${name}.key`);
  if (existsSync(certificatePath) && existsSync(keyPath))
    return { cert: readFileSync(certificatePath, 'utf8'), key: readFileSync(keyPath, 'utf8') };
  const subject = { commonName: name, days: CERTIFICATE_DAYS };
  const created = makeCertificate(
    isIPv4(address) ? { ...subject, ipv4Address: address } : subject,
    labNowMs(),
  );
  writeFileSync(keyPath, created.key, { mode: 0o600 });
  writeFileSync(certificatePath, created.cert);
  return created;
}

function isUser(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { name, password, readOnly = false } = value;
  return (
    [name, password].every((each) => field.textField(each) === undefined) &&
    typeof readOnly === 'boolean'
  );
}
