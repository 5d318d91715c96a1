/** Entry point of `npm run accept -- repository`. Tests the directory that `npm run release` builds. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  missingKernelHosts,
  missingSystemdHosts,
  wantsOwnKernels,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { missingEngines } from '@holdfast/harness/engines.js';
import { LATEST_RELEASE, missingRelease } from '../../compatibility/build-release.ts';
import { runAcceptanceList } from '../program.ts';
import type { Row } from '../row.ts';
import { upgradeFromRepository } from './repository-upgrade.ts';
import {
  builtRelease,
  GIVEN_RELEASE,
  manualCommands,
  SERVED,
  serveRepositories,
} from './repository.ts';
import { PACKAGES } from './script-rows.ts';
import { generateKey, MAINTAINER, missingReleaseTools } from './signing-keys.ts';

type Component = { name: string; version: string; type: string; hashes?: [{ content: string }] };

const VERSION = installedVersion();
const DEB = `holdfast_${VERSION}-1_all.deb`;

async function checkFiles(): Promise<void> {
  const cwd = await builtRelease();
  const sh = (script: string): string =>
    execFileSync('bash', ['-euo', 'pipefail', '-c', script], {
      cwd,
      env: { ...process.env, LC_ALL: 'C', WORK: PACKAGES },
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  const { version: node } = JSON.parse(sh(`cat ${CHECKOUT}/packaging/runtime.json`)) as Component;
  const listed = [
    ...[DEB, `holdfast-${VERSION}-1.noarch.rpm`, `holdfast-${VERSION}.cdx.json`],
    ...['amd64', 'arm64'].map((each) => `holdfast-runtime_${node}-1_${each}.deb`),
    ...['x86_64', 'aarch64'].map((each) => `holdfast-runtime-${node}-1.${each}.rpm`),
    ...['', '-agent', '-client'].map((each) => `holdfast${each}-${VERSION}.tgz`),
    ...['InRelease', 'Release', 'Release.gpg', 'Packages', 'Packages.gz', 'holdfast.asc'],
  ].sort();
  assert.deepEqual(readdirSync(cwd).sort(), [...listed, 'SHA256SUMS', 'SHA256SUMS.asc'].sort());
  assert.equal(sh('sha256sum --check SHA256SUMS'), listed.map((each) => `${each}: OK`).join('\n'));
  sh(`gpg --homedir "$WORK" --dearmor <holdfast.asc >"$WORK/key.gpg"
    for files in 'SHA256SUMS.asc SHA256SUMS' 'Release.gpg Release' InRelease; do
      gpgv --homedir "$WORK" --keyring "$WORK/key.gpg" $files
    done`);
  assert.doesNotMatch(sh('gpg --homedir "$WORK" --list-packets holdfast.asc'), /secret/);
  const rpm = 'rpmkeys --dbpath "$WORK/rpm"';
  const verdicts = sh(`${rpm} --import holdfast.asc; ${rpm} --checksig *.rpm`);
  assert.equal(verdicts.match(/: digests signatures OK$/gm)?.length, 3, verdicts);
  if ((GIVEN_RELEASE ?? process.env['DEBEMAIL']) === undefined)
    assert.equal(sh(`dpkg-deb --field ${DEB} Maintainer`), MAINTAINER);

  const extract = (deb: string, path: string): string =>
    `dpkg-deb --fsys-tarfile ${deb} | tar -xO ./usr/${path}`;
  const licenses = sh(`${extract(DEB, 'share/doc/holdfast/copyright')}
    tar -xOf holdfast-client-*.tgz package/dist/licenses.txt`);
  const { components } = JSON.parse(sh('cat *.cdx.json')) as { components: Component[] };
  const ofType = (wanted: string): Component[] => components.filter(({ type }) => type === wanted);
  assert.deepEqual(
    new Set(ofType('library').map(({ name, version }) => `${name} ${version}`)),
    new Set(licenses.match(/^\S+ \d+\.\d+\.\d\S*(?= \(.*\)$)/gm)),
  );
  assert.deepEqual(
    ofType('platform').map(({ hashes }) => `${hashes?.[0].content ?? ''}  -`),
    ['amd64', 'arm64'].map((each) =>
      sh(`${extract(`*_${each}.deb`, 'lib/holdfast/runtime/bin/node')} | sha256sum`),
    ),
  );
}

/** Serves a copy of the release in which `change` has replaced one file, and returns the copy's name. */
function changedCopy(release: string, file: string, change: (text: string) => string): string {
  const copy = `changed-${file}`;
  mkdirSync(join(SERVED, copy));
  for (const name of readdirSync(release).filter((each) => each !== file))
    symlinkSync(join(release, name), join(SERVED, copy, name));
  const text = change(readFileSync(join(release, file), 'latin1'));
  writeFileSync(join(SERVED, copy, file), text, 'latin1');
  return copy;
}

async function installWithApt(): Promise<void> {
  const release = await builtRelease();
  const changeEnd = (text: string): string => `${text.slice(0, -4)}XXXX`;
  const refusals = [
    ['holdfast.asc', () => generateKey().publicKey, /NO_PUBKEY|Missing key/],
    ['InRelease', (text: string) => text.replace('Label: H', 'Label: G'), /is not signed/],
    ['Packages.gz', changeEnd, /Hash Sum mismatch/],
    [DEB, changeEnd, /Hash Sum mismatch/],
  ] as const;
  await withHosts({ count: 1, isInstalled: false, packages: release }, async (hosts) => {
    const { one } = hosts;
    await serveRepositories(hosts);
    for (const [file, change, reason] of refusals) {
      const commands = manualCommands(changedCopy(release, file, change));
      const { out } = await one.run(`exec 2>&1; ${commands}`);
      assert.match(out, reason);
      assert.equal(await one.exists('/usr/lib/holdfast'), false, `${file} was accepted: ${out}`);
      await one.must('apt-get clean');
    }
    assert.doesNotMatch(await one.must(`exec 2>&1; ${manualCommands()}`), /^(W|Warning): .*:8000/m);
    assert.equal(await one.must('holdfastd --version'), `holdfastd ${VERSION}\n`);
    await one.must(`crm cluster init --name solo ${one.pduOptions}`);
    await one.until('crm_mon -1', /Online: \[ haone \]/);
  });
}

function row(number: number, name: string, reason: string | false, run: () => Promise<void>): Row {
  const needs = missingReleaseTools() || reason;
  return needs === false ? { number, name, run } : { number, name, needs };
}

const hasOwnKernel = wantsOwnKernels(true);
const rows = [
  row(1, 'the packages, checksums, signatures and components', false, checkFiles),
  row(
    2,
    'apt installs, and refuses another key and changed files',
    missingSystemdHosts(),
    installWithApt,
  ),
  row(
    3,
    `a ${LATEST_RELEASE.version} pair with Compose on ${hasOwnKernel ? 'real' : 'mock'} DRBD and with PostgreSQL upgrades under clients`,
    (hasOwnKernel ? missingKernelHosts() : missingEngines()) || missingRelease(LATEST_RELEASE),
    () => upgradeFromRepository(hasOwnKernel),
  ),
];
await runAcceptanceList({ name: 'repository', rows, count: rows.length, needsMax: 0, atOnce: 1 });
