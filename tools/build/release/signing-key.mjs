// Signs with the caller's OpenPGP key. The key is imported into a temporary keyring, which exists only while it signs.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * @typedef {object} SigningKey
 * @property {string} path
 * @property {Buffer} secret
 * @property {Buffer} [passphrase]
 *
 * @typedef {object} Signer
 * @property {string} fingerprint
 * @property {string} userId
 * @property {boolean} isRsa
 * @property {string} publicKey
 * @property {(path: string, to: string, mode: '--clearsign' | '--detach-sign') => void} sign
 * @property {(paths: string[]) => void} signRpms
 */

const EXPORT_ADVICE = 'export one with: gpg --armor --export-secret-keys KEY_ID';
/** The numbers of the algorithm in RFC 4880, and of the errors in libgpg-error. */
const [RSA, BAD_PASSPHRASE, NO_PASSPHRASE] = ['1', 11, 177];

/**
 * Reads each file once, so that it may be a pipe.
 *
 * @param {string} path
 * @param {string} [passphrasePath]
 * @returns {SigningKey}
 */
export function readSigningKey(path, passphrasePath) {
  const read = (option, file, advice) => {
    try {
      return readFileSync(file);
    } catch (error) {
      throw new Error(`${option} ${file}: cannot read the file (${error.code}); ${advice}`, {
        cause: error,
      });
    }
  };
  const secret = read('--key', path, `it must contain a secret key; ${EXPORT_ADVICE}`);
  if (passphrasePath === undefined) return { path, secret };
  const advice = 'its first line must be the passphrase';
  return { path, secret, passphrase: read('--passphrase-file', passphrasePath, advice) };
}

/**
 * Calls `use` with a signer, and then removes the keyring and ends its agent. Throws if the key cannot sign.
 *
 * @template Result
 * @param {SigningKey} key
 * @param {(signer: Signer) => Result} use
 * @returns {Result}
 */
export function withSigner(key, use) {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-keyring-'));
  const env = { ...process.env, GNUPGHOME: home };
  const call = (program, args, input) => spawnSync(program, args, { env, input, encoding: 'utf8' });
  const must = (program, ...args) => {
    const { status, stdout, stderr, error } = call(program, args);
    if (status !== 0) throw new Error(`${program} failed: ${error?.message ?? stderr.trim()}`);
    return stdout;
  };
  try {
    writeFileSync(join(home, 'gpg.conf'), 'batch\npinentry-mode loopback\ndigest-algo SHA512\n');
    // A failed import would look like a file without a key.
    must('gpgconf', '--launch', 'gpg-agent');
    call('gpg', ['--import'], key.secret);
    const identity = identify(key, must('gpg', '--with-colons', '--list-secret-keys'));
    const isRsa = unlock(key, home, call);
    // Debian's rpmsign would look for gpg2, and does not search PATH.
    const gpg = must('sh', '-c', 'command -v gpg').trim();
    const macros = [`__gpg ${gpg}`, `_gpg_name ${identity.fingerprint}`, `_gpg_path ${home}`];
    return use({
      ...identity,
      isRsa,
      publicKey: must('gpg', '--armor', '--export'),
      sign: (path, to, mode) => void must('gpg', '--armor', '--output', to, mode, path),
      signRpms: (paths) =>
        void must('rpmsign', ...macros.map((macro) => `--define=${macro}`), '--addsign', ...paths),
    });
  } finally {
    call('gpgconf', ['--kill', 'all']);
    call('gpgconf', ['--remove-socketdir']);
    rmSync(home, { recursive: true, force: true });
  }
}

/** Returns the fingerprint and the user ID from gpg's listing. Throws unless it has exactly one valid key. */
function identify({ path }, listing) {
  const records = listing.split('\n').map((line) => line.split(':'));
  const ofType = (type) => records.filter(([each]) => each === type);
  const keys = ofType('sec');
  if (keys.length !== 1)
    throw new Error(
      `--key ${path}: the file has ${keys.length || 'no'} secret keys; ${EXPORT_ADVICE}`,
    );
  const problem = { e: 'has expired', r: 'is revoked' }[keys[0][1]];
  if (problem !== undefined) throw new Error(`--key ${path}: the key ${problem}; use a valid key`);
  return { fingerprint: ofType('fpr')[0][9], userId: ofType('uid')[0][9] };
}

/** Makes a trial signature, after which the agent knows the passphrase. Returns true if the signature uses RSA. */
function unlock({ path, passphrase }, home, call) {
  const options = ['--status-fd=1', '--passphrase-fd=0', '--output', join(home, 'trial')];
  const args = [...options, '--detach-sign', join(home, 'gpg.conf')];
  const { status, stdout, stderr } = call('gpg', args, passphrase ?? '\n');
  if (status === 0) return /SIG_CREATED \w (\d+)/.exec(stdout)?.[1] === RSA;
  // The upper bits name the component that has failed.
  const code = Number(/FAILURE sign (\d+)/.exec(stdout)?.[1]) & 0xffff;
  if (code !== BAD_PASSPHRASE && code !== NO_PASSPHRASE)
    throw new Error(`--key ${path}: the key cannot sign; use a signing key\n${stderr.trim()}`);
  throw new Error(
    passphrase === undefined
      ? `--key ${path}: the key has a passphrase; supply it with --passphrase-file`
      : `--passphrase-file: the first line is not the passphrase of ${path}`,
  );
}
