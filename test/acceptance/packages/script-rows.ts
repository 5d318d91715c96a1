/** Acceptance rows that run Bash scripts on a fresh host, with a directory of packages at /srv/holdfast. */
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { copyPackages } from '@holdfast/harness/builds.js';
import { withHosts } from '@holdfast/harness/systemd-hosts.js';
import type { Row } from '../row.ts';
import { CHECKOUT } from './npm-project.ts';

/** Number of lines of script output to show after a failure. */
const LINES_SHOWN = 15;

export const PACKAGES = mkdtempSync(join(tmpdir(), 'holdfast-accept-packages-'));
chmodSync(PACKAGES, 0o755);
process.once('exit', () => {
  rmSync(PACKAGES, { recursive: true, force: true });
});

export function readScript(name: string): string {
  return readFileSync(join(CHECKOUT, 'test/acceptance/packages', name), 'utf8');
}

/** Builds the runtime, and this checkout as the versions 0.1.1 and 0.1.2. */
export async function buildTwoVersions(format: 'deb' | 'rpm'): Promise<void> {
  await copyPackages(PACKAGES, format, '--only', 'holdfast-runtime');
  for (const version of ['0.1.1', '0.1.2'])
    await copyPackages(PACKAGES, format, '--only', 'holdfast', '--version', version);
}

export function scriptRow(number: number, name: string, script: string): Row {
  const run = (): Promise<void> =>
    withHosts({ count: 1, isInstalled: false, packages: PACKAGES }, async ({ one }) => {
      await one.write('script', script);
      const { code, out } = await one.run('bash -euo pipefail script 2>&1');
      if (code !== 0) throw new Error(out.trim().split('\n').slice(-LINES_SHOWN).join('\n'));
    });
  return { number, name, run };
}
