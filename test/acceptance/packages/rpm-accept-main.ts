/** Entry point of `npm run accept -- rpm`. Tests the RPMs with rpm, dnf and zypper on Debian hosts with systemd. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { copyPackages } from '@holdfast/harness/builds.js';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { CHECKOUT } from './npm-project.ts';
import { buildTwoVersions, PACKAGES, readScript, scriptRow } from './script-rows.ts';

function row(number: number, name: string, script: string, setting = ''): Row {
  return scriptRow(
    number,
    name,
    [setting, readScript('rpm/host.sh'), readScript(`rpm/${script}`)].join('\n'),
  );
}

async function lint(): Promise<void> {
  const files = readdirSync(PACKAGES).filter((name) => /(runtime|0\.1\.2)-.*\.rpm$/.test(name));
  const { code, out } = await runProgram([
    ...['rpmlint', '--strict', '--config', join(CHECKOUT, 'packaging/rpm/rpmlint.toml')],
    ...files.map((name) => join(PACKAGES, name)),
  ]);
  assert.match(out, /2 packages .* 0 errors, 0 warnings/, out);
  assert.equal(code, 0, out);
}

const LIFE = 'installed, upgraded under a running daemon and removed';
const ROWS = [
  row(1, `${LIFE} by dnf`, 'life.sh', 'manager=dnf'),
  row(2, `${LIFE} by zypper`, 'life.sh', 'manager=zypper'),
  row(3, 'beside packages with the files of crmsh and Pacemaker', 'beside-pacemaker.sh'),
  row(4, 'dependencies, format, files and firewalld services', 'contents.sh'),
  { number: 5, name: 'rpmlint', run: lint },
];

if (!process.argv.includes('--help')) {
  await buildTwoVersions('rpm');
  await copyPackages(PACKAGES, 'deb', '--only', 'holdfast-runtime');
  await copyPackages(PACKAGES, 'deb', '--only', 'holdfast', '--version', '0.1.2');
}
await runAcceptanceList({ name: 'rpm', rows: ROWS, count: ROWS.length, needsMax: 0, atOnce: 1 });
