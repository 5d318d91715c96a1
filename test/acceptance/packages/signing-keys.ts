/** Throwaway OpenPGP keys for the tests of `npm run release`. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';

export type TestKey = { readonly secretKey: string; readonly publicKey: string };

export type KeyOptions = {
  readonly algorithm?: string;
  readonly usage?: 'sign' | 'cert';
  readonly passphrase?: string;
  readonly isExpired?: boolean;
};

export const MAINTAINER = 'Test key <test@holdfast.example>';

export const RELEASE_COMMAND = [process.execPath, join(CHECKOUT, 'tools/build/release.mjs')];

/** Returns the reason why no release can be built here, or false. */
export function missingReleaseTools(): string | false {
  return (
    missing({ packages: ['dpkg', 'rpm', 'python3'] }) ||
    (!['gpg', 'gpg-agent', 'gpgv', 'apt-ftparchive'].every((name) =>
      existsSync(`/usr/bin/${name}`),
    ) &&
      'needs Debian packages: gnupg, gpgv, apt-utils')
  );
}

export function generateKey(options: KeyOptions = {}): TestKey {
  const { algorithm = 'ed25519', usage = 'sign', passphrase = '', isExpired = false } = options;
  const home = mkdtempSync(join(tmpdir(), 'holdfast-test-key-'));
  const common = ['--homedir', home, '--batch', '--pinentry-mode=loopback', '--armor'];
  const gpg = (...args: readonly string[]): string =>
    execFileSync('gpg', [...common, '--passphrase', passphrase, ...args], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
  try {
    const time = isExpired ? ['--faked-system-time=20200101T000000'] : [];
    gpg(...time, '--quick-generate-key', MAINTAINER, algorithm, usage, '1y');
    return { secretKey: gpg('--export-secret-keys'), publicKey: gpg('--export') };
  } finally {
    execFileSync('gpgconf', ['--homedir', home, '--kill', 'all']);
    rmSync(home, { recursive: true, force: true });
  }
}
