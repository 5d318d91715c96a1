// The environment in which tests run.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { ROOT } from '../build/workspaces.mjs';

/**
 * Returns an environment that isolates the tests from the user's own cluster and preferences. Its directories exist
 * until this process exits.
 *
 * @returns {NodeJS.ProcessEnv}
 */
export function testEnvironment() {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-test-run-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  chmodSync(directory, 0o755);
  const config = join(directory, 'config');
  mkdirSync(config, { mode: 0o700 });
  const kept = Object.entries(process.env).filter(
    ([name]) =>
      !/^(CIB_|OCF_|PCMK_|HOLDFAST_(ROOT|SOCKET|TEST_BUNDLE)$|EDITOR$|VISUAL$)/.test(name),
  );
  const { NODE_EXTRA_CA_CERTS: certificates, ...others } = Object.fromEntries(kept);
  return {
    ...certificatesForNpm(certificates, directory),
    // A run that is part of a larger one inherits this directory, and so shares its packages.
    HOLDFAST_TEST_BUILDS: join(directory, 'builds'),
    ...others,
    XDG_CONFIG_HOME: config,
  };
}

/**
 * Updates the bundle, and makes the tests use its programs, which start faster and are what users install.
 *
 * @param {NodeJS.ProcessEnv} environment
 * @returns {NodeJS.ProcessEnv}
 */
export function withBundle(environment) {
  execFileSync(process.execPath, ['tools/build/prepare.mjs'], { cwd: ROOT, stdio: 'inherit' });
  return { ...environment, HOLDFAST_TEST_BUNDLE: join(ROOT, 'build') };
}

/** Node.js parses the extra certificates at every start, which can triple its startup time. Only npm needs them. */
function certificatesForNpm(extraFile, directory) {
  if (extraFile === undefined || !existsSync(extraFile)) return {};
  const path = join(directory, 'certificates.pem');
  writeFileSync(path, [...rootCertificates, readFileSync(extraFile, 'utf8')].join('\n'));
  return { npm_config_cafile: path };
}
