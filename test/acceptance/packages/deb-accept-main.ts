/** Entry point of `npm run accept -- deb`. Tests the Debian packages on a fresh Debian 12 in a separate root directory. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { CHECKOUT, runBuildProgram } from './npm-project.ts';

const SCRIPTS = join(CHECKOUT, 'test/acceptance/packages');
/** Number of lines of script output to show after a failure. */
const LINES_SHOWN = 15;

const packages = mkdtempSync(join(tmpdir(), 'holdfast-accept-deb-'));
process.once('exit', () => {
  rmSync(packages, { recursive: true, force: true });
});

function row(number: number, name: string, script: string): Row {
  const run = (): Promise<void> => {
    const args = [packages, join(SCRIPTS, script)];
    const done = spawnSync(join(SCRIPTS, 'fresh-debian.sh'), args, { encoding: 'utf8' });
    if (done.status === 0) return Promise.resolve();
    const lines = `${done.stdout}\n${done.stderr}`.trim().split('\n');
    return Promise.reject(new Error(lines.slice(-LINES_SHOWN).join('\n')));
  };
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
}
await runAcceptanceList({ name: 'deb', rows: ROWS, count: ROWS.length, needsMax: 0 });
