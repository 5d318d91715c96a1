/**
 * Manages the arbitrator's certificates: its own certificate authority, and a server certificate with the name that
 * corosync-qdevice expects (T7.12).
 *
 * Certificates imported from corosync-qnetd are stored alongside them. After an import, the server presents the
 * imported certificate and trusts node certificates from both authorities.
 */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { errorMessage, wallClockNow } from '@holdfast/base';
import { flushDirectorySync, replaceFileSync } from '@holdfast/base/replace-file';
import { certificatePem, makeCertificate } from '@holdfast/certificates';
import { enroll } from './enrollment.ts';

const AUTHORITY = 'Holdfast arbiter CA';
/** The server's common name, which corosync-qdevice verifies in place of a host name. */
const SERVER = 'Qnetd Server';
const SERVER_NICKNAME = 'QNetd Cert';
const DAYS = 36_500;

type Paths = { readonly own: string; readonly imported: string };

function pathsIn(directory: string): Paths {
  return {
    own: join(directory, 'certificates'),
    imported: join(directory, 'imported-certificates'),
  };
}

/** Returns the server's certificate and its trusted authorities, creating the certificates if they do not exist. */
export function openCertificateSet(directory: string): SecureContextOptions {
  const { own, imported } = pathsIn(directory);
  makeAuthority(own);
  const authority = readFileSync(join(own, 'ca.pem'), 'utf8');
  if (!existsSync(imported)) {
    return {
      ca: [authority],
      cert: readFileSync(join(own, 'server.pem'), 'utf8'),
      key: readFileSync(join(own, 'server-key.pem'), 'utf8'),
    };
  }
  return {
    ca: [authority, readFileSync(join(imported, 'ca.pem'), 'utf8')],
    pfx: readFileSync(join(imported, 'server.p12')),
    passphrase: readFileSync(join(imported, 'passphrase'), 'utf8'),
  };
}

/**
 * Creates a client certificate for a cluster. Returns the key, the certificate and the server's CA certificate,
 * concatenated in that order.
 */
export function makeClusterCertificate(directory: string, cluster: string): string {
  const { own, imported } = pathsIn(directory);
  makeAuthority(own);
  const issuer = { commonName: AUTHORITY, key: readFileSync(join(own, 'ca-key.pem'), 'utf8') };
  const { key, cert } = makeCertificate(
    { commonName: cluster, days: DAYS, issuer },
    wallClockNow(),
  );
  enroll(directory, cluster);
  const shown = existsSync(imported) ? imported : own;
  return `${key}${cert}${readFileSync(join(shown, 'ca.pem'), 'utf8')}`;
}

/**
 * Imports the certificates from the corosync-qnetd database in `database`. Returns an error message, or undefined on
 * success.
 */
export function importCertificateSet(directory: string, database: string): string | undefined {
  const authority = join(database, 'qnetd-cacert.crt');
  if (!existsSync(authority)) {
    return `${database}: qnetd-cacert.crt not found; check that this is the corosync-qnetd database`;
  }
  const passphrase = randomBytes(24).toString('hex');
  const { imported } = pathsIn(directory);
  const fresh = `${imported}.new`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(fresh, { recursive: true, mode: 0o700 });
  const file = join(fresh, 'server.p12');
  const names = ['-o', file, '-d', database, '-n', SERVER_NICKNAME, '-W', passphrase];
  const password = join(database, 'pwdfile.txt');
  try {
    execFileSync('pk12util', [...names, ...(existsSync(password) ? ['-k', password] : [])], {
      stdio: 'pipe',
    });
  } catch (cause) {
    rmSync(fresh, { recursive: true, force: true });
    return `pk12util could not read ${database}: ${errorMessage(cause)}`;
  }
  // pk12util does not flush its output.
  replaceFileSync(file, readFileSync(file), { mode: 0o600 });
  replaceFileSync(join(fresh, 'passphrase'), passphrase, { mode: 0o600 });
  replaceFileSync(join(fresh, 'ca.pem'), readPem(authority), { mode: 0o644 });
  rmSync(imported, { recursive: true, force: true });
  putInPlace(fresh, imported);
  return undefined;
}

function readPem(path: string): string {
  const bytes = readFileSync(path);
  const text = bytes.toString('latin1');
  return text.includes('-----BEGIN CERTIFICATE-----') ? text : certificatePem(bytes);
}

/**
 * Creates the certificate authority and the server certificate if they do not exist. Their directory is created
 * atomically.
 */
function makeAuthority(place: string): void {
  if (existsSync(place)) return;
  const fresh = `${place}.${process.pid}`;
  mkdirSync(fresh, { recursive: true, mode: 0o700 });
  const now = wallClockNow();
  const authority = makeCertificate({ commonName: AUTHORITY, days: DAYS, isAuthority: true }, now);
  const issuer = { commonName: AUTHORITY, key: authority.key };
  const server = makeCertificate({ commonName: SERVER, days: DAYS, issuer, isServer: true }, now);
  const files = {
    'ca.pem': authority.cert,
    'ca-key.pem': authority.key,
    'server.pem': server.cert,
    'server-key.pem': server.key,
  };
  for (const [name, text] of Object.entries(files)) {
    replaceFileSync(join(fresh, name), text, { mode: 0o600 });
  }
  putInPlace(fresh, place);
}

/**
 * Renames a new directory into place. When run as root, it first transfers ownership of the files to the owner of the
 * parent directory, because the server runs as that user.
 */
function putInPlace(fresh: string, place: string): void {
  const { uid, gid } = statSync(dirname(place));
  if (process.getuid?.() === 0) {
    for (const name of readdirSync(fresh)) chownSync(join(fresh, name), uid, gid);
    chownSync(fresh, uid, gid);
  }
  renameSync(fresh, place);
  flushDirectorySync(dirname(place));
}
