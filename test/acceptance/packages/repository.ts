/** Builds a release with a throwaway key, and offers it to test hosts as an APT repository over HTTP. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { PDU_ADDRESS, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { PACKAGES } from './script-rows.ts';
import { generateKey, RELEASE_COMMAND } from './signing-keys.ts';

/** The root of the web server. */
export const SERVED = join(PACKAGES, 'served');
export const SERVER_URL = `http://${PDU_ADDRESS}:8000`;
const APT_SETTINGS = 'APT::Get::Assume-Yes "true";\nAcquire::http::Proxy "DIRECT";\n';

/** A release directory of this version to test, instead of building one. */
export const GIVEN_RELEASE = process.env['HOLDFAST_TEST_RELEASE'];

async function build(): Promise<string> {
  const passphrase = 'tea at five';
  const [key, out] = [join(PACKAGES, 'key.asc'), join(SERVED, 'release')];
  mkdirSync(SERVED);
  if (GIVEN_RELEASE !== undefined) {
    symlinkSync(realpathSync(GIVEN_RELEASE), out);
    return realpathSync(out);
  }
  writeFileSync(key, generateKey({ algorithm: 'rsa3072', passphrase }).secretKey, { mode: 0o600 });
  writeFileSync(`${key}.passphrase`, `${passphrase}\n`, { mode: 0o600 });
  const options = ['--key', key, '--passphrase-file', `${key}.passphrase`, '--out', out];
  const { code, err } = await runProgram([...RELEASE_COMMAND, ...options, '--uncompressed']);
  assert.equal(code, 0, err);
  return out;
}

let release: Promise<string> | undefined;

/** Returns the release directory, which the server offers as /release. */
export function builtRelease(): Promise<string> {
  release ??= build();
  return release;
}

/** Starts the server, which ends when the hosts are closed. */
export async function serveRepositories(hosts: SystemdHosts): Promise<void> {
  const server = ['/usr/bin/python3', '-m', 'http.server', '-b', PDU_ADDRESS, '-d', SERVED, '8000'];
  hosts.client.start(`exec ${shellLine(...server)}`).stderr.resume();
  await hosts.each(async (host) => {
    await host.write('/etc/apt/apt.conf.d/90test', APT_SETTINGS);
    await host.until(`curl --noproxy '*' -fs ${SERVER_URL}`);
  });
}

/** Returns the manual's commands that add a repository and install from it. */
export function manualCommands(repository = 'release'): string {
  const page = readFileSync(join(CHECKOUT, 'docs/start/installation.md'), 'utf8');
  const [, commands] = /^## APT\n[^]*?^```sh\n([^]*?)^```/m.exec(page) ?? [];
  assert.ok(commands !== undefined, 'installation.md lacks the commands for APT');
  return `export no_proxy=${PDU_ADDRESS}; URL=${SERVER_URL}/${repository}\n${commands}`;
}
