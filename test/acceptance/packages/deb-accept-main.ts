/** Entry point of `npm run accept -- deb`. Tests the Debian packages on fresh hosts with systemd. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withHosts } from '@holdfast/harness/systemd-hosts.js';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { CHECKOUT, runBuildProgram } from './npm-project.ts';

const SCRIPTS = join(CHECKOUT, 'test/acceptance/packages');
/** Number of lines of script output to show after a failure. */
const LINES_SHOWN = 15;
const APT_SOURCE = 'deb [trusted=yes] file:/srv/holdfast ./\n';

const packages = mkdtempSync(join(tmpdir(), 'holdfast-accept-deb-'));
process.once('exit', () => {
  rmSync(packages, { recursive: true, force: true });
});

function row(number: number, name: string, script: string): Row {
  const run = (): Promise<void> =>
    withHosts({ count: 1, isInstalled: false, packages }, async ({ one }) => {
      await one.write('/etc/apt/sources.list.d/holdfast.list', APT_SOURCE);
      await one.write('script', readFileSync(join(SCRIPTS, script), 'utf8'));
      const { code, out } = await one.run('bash -euo pipefail script 2>&1');
      if (code !== 0) throw new Error(out.trim().split('\n').slice(-LINES_SHOWN).join('\n'));
    });
  return { number, name, run };
}

const ROWS = [
  row(1, 'installed, upgraded under a running daemon, removed and purged', 'life.sh'),
  row(2, 'beside crmsh and Pacemaker', 'beside-pacemaker.sh'),
  row(3, 'lintian, manual pages, completion', 'quality.sh'),
  row(4, 'a disk that is full in the middle of an upgrade', 'full-disk.sh'),
  row(5, 'PAF, pcs and Booth installed on a running node', 'beside-clients.sh'),
  row(6, 'the web process under its own user', 'web.sh'),
];

if (!process.argv.includes('--help')) {
  runBuildProgram('package-deb.mjs', ['--only', 'holdfast-runtime', '--to', packages]);
  for (const version of ['0.1.1', '0.1.2'])
    runBuildProgram('package-deb.mjs', [
      ...['--only', 'holdfast', '--version', version],
      ...['--to', packages],
    ]);
  const index = execFileSync('apt-ftparchive', ['packages', '.'], { cwd: packages });
  writeFileSync(join(packages, 'Packages'), index);
  chmodSync(packages, 0o755);
}
await runAcceptanceList({ name: 'deb', rows: ROWS, count: ROWS.length, needsMax: 0, atOnce: 1 });
