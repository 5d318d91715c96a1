/** Entry point of `npm run accept -- deb`. Tests the Debian packages on fresh hosts with systemd. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { buildTwoVersions, PACKAGES, readScript, scriptRow } from './script-rows.ts';

const ADD_SOURCE =
  "echo 'deb [trusted=yes] file:/srv/holdfast ./' >/etc/apt/sources.list.d/holdfast.list";

function row(number: number, name: string, script: string): Row {
  return scriptRow(number, name, `${ADD_SOURCE}\n${readScript(script)}`);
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
  await buildTwoVersions('deb');
  const index = execFileSync('apt-ftparchive', ['packages', '.'], { cwd: PACKAGES });
  writeFileSync(join(PACKAGES, 'Packages'), index);
}
await runAcceptanceList({ name: 'deb', rows: ROWS, count: ROWS.length, needsMax: 0, atOnce: 1 });
