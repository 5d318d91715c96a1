/** Loads the certificate with which this node proves to the arbitrator that it belongs to its cluster. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { promisify } from 'node:util';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';

const OWN = 'etc/holdfast/qdevice';
/** The output of `holdfast arbiter certificate`: key, certificate and CA certificate in one file. */
const WHOLE = 'cluster.pem';
/** The NSS database of an installed corosync-qdevice. */
const INHERITED = 'etc/corosync/qdevice/net/nssdb';
const NICKNAME = 'Cluster Cert';
const EXPORT_MS_MAX = 10_000;

type Source = {
  /** The source's files. The source is present if the first file exists. */
  readonly files: readonly string[];
  readonly read: () => Promise<SecureContextOptions>;
};

/** Returns the certificate sources in order of preference. The first usable one is taken. */
function sourcesBelow(root: string): readonly Source[] {
  const whole = join(root, OWN, WHOLE);
  const [key = '', cert = '', ca = ''] = ['key', 'cert', 'ca'].map((name) =>
    join(root, OWN, `${name}.pem`),
  );
  const database = join(root, INHERITED);
  const exported = join(database, 'qdevice-net-node.p12');
  return [
    {
      files: [whole],
      read: async () => {
        const pem = await readFile(whole);
        if (!pem.includes('PRIVATE KEY')) throw new Error('it contains no private key');
        return { ca: pem, cert: pem, key: pem };
      },
    },
    {
      files: [key, cert, ca],
      read: async () => ({
        key: await readFile(key),
        cert: await readFile(cert),
        ca: await readFile(ca),
      }),
    },
    { files: [join(database, 'cert9.db')], read: () => exportFromDatabase(database) },
    // Corosync's tools leave this file on some nodes. It is the fallback if the NSS tools are not installed.
    { files: [exported], read: async () => ({ pfx: await readFile(exported), passphrase: '' }) },
  ];
}

/** Exports the key, certificate and CA certificate with a cipher that Node.js still supports. */
async function exportFromDatabase(database: string): Promise<SecureContextOptions> {
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-qdevice-'));
  const file = join(directory, 'node.p12');
  const passphrase = randomBytes(24).toString('hex');
  const password = join(database, 'pwdfile.txt');
  const words = [
    ...['-o', file, '-d', `sql:${database}`, '-n', NICKNAME, '-W', passphrase],
    ...['-c', 'AES-256-CBC', '-C', 'AES-256-CBC'],
    ...((await versionOf(password)) !== undefined ? ['-k', password] : ['-K', '']),
  ];
  try {
    await promisify(execFile)('pk12util', words, { timeout: EXPORT_MS_MAX });
    return { pfx: await readFile(file), passphrase };
  } catch (cause) {
    const said = cause instanceof Error && 'stderr' in cause ? String(cause.stderr).trim() : '';
    throw new Error(said || 'reading it requires pk12util from libnss3-tools', { cause });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Returns undefined if the file does not exist. */
async function versionOf(file: string): Promise<string | undefined> {
  const found = await stat(file).catch(() => undefined);
  return found && `${found.ino} ${found.ctimeMs}`;
}

type Loaded = Promise<Result<SecureContext, string>>;

/**
 * Caches the certificates, because exporting them is slow. They are reloaded when a file changes, so new certificates
 * take effect without a restart.
 */
export class QdeviceCertificates {
  readonly #root: string;
  #last: { readonly version: string; readonly loaded: Loaded } | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /** Returns the TLS context, or an error message that completes the sentence "the arbitrator has no vote here: …". */
  async load(): Loaded {
    const all = sourcesBelow(this.#root);
    const versions = await Promise.all(all.map(({ files }) => Promise.all(files.map(versionOf))));
    const sources = all.filter((_, index) => versions[index]?.[0] !== undefined);
    const version = versions.join();
    if (this.#last?.version !== version) this.#last = { version, loaded: this.#read(sources) };
    const loaded = await this.#last.loaded;
    // Do not cache a failure: the next attempt may succeed once a missing tool is installed.
    if (!loaded.ok) this.#last = undefined;
    return loaded;
  }

  async #read(sources: readonly Source[]): Loaded {
    const faults: string[] = [];
    for (const { files, read } of sources) {
      try {
        return ok(createSecureContext(await read()));
      } catch (cause) {
        faults.push(`${files[0] ?? ''} cannot be used (${errorMessage(cause)})`);
      }
    }
    const [why = 'this node has no certificate'] = faults;
    return fail(
      `it requires TLS, but ${why}: run crm cluster init qdevice to get a certificate, or run "holdfast arbiter certificate CLUSTER" on the arbitrator's host and save the output as ${join(this.#root, OWN, WHOLE)}`,
    );
  }
}
