/** Rolls a host back to Pacemaker, with or without the configuration changes made since the migration. */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ok, type Result } from '@holdfast/base';
import {
  changeChild,
  changedCibObjects,
  cibFileDigest,
  firstChild,
  formatXml,
  readCibVersion,
  withAttributes,
  type XmlElement,
  withDefaultTimeZone,
  readConfiguration,
} from '@holdfast/cib';
import { removeUnitGuards } from '@holdfast/runners';
import { restoreCorosyncConf } from '../../../host/corosync-link.ts';
import { switchPacemakerCommands } from '../../../host/packaged-commands.ts';
import { writeHostFile } from '../../../host/replace-file.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { isSystemdNode } from '../../../host/service.ts';
import { readCibAt, readHoldfastCib, STATE_DIRECTORY } from '../../../host/stored-cib.ts';
import { PACEMAKER_CIB } from './pacemaker-files.ts';
import { hostFileDigest, type PacemakerMoveRecord } from './record.ts';
import { switchBootUnits, HOLDFAST_UNIT } from './switchover.ts';

export type CibsOfMove = {
  readonly pacemaker: XmlElement;
  readonly holdfast: XmlElement;
  /** IDs of the objects changed since the migration. */
  readonly changed: readonly string[];
};

export async function compareCibsOfMove(root: string): Promise<Result<CibsOfMove, string>> {
  const [pacemaker, holdfast] = await Promise.all([
    readCibAt(join(root, PACEMAKER_CIB)),
    readHoldfastCib(root),
  ]);
  if (!pacemaker.ok) return pacemaker;
  if (!holdfast.ok) return holdfast;
  // The time zone that the migration added is not a change.
  const zone = readConfiguration(holdfast.value.root).configuration.timeZone ?? 'UTC';
  const [before, after] = [pacemaker.value, holdfast.value].map((file) =>
    firstChild(withDefaultTimeZone(file.root, zone), 'configuration'),
  );
  const changed =
    before === undefined || after === undefined ? [] : changedCibObjects(before, after);
  return ok({ pacemaker: pacemaker.value.root, holdfast: holdfast.value.root, changed });
}

/** Returns Pacemaker's CIB with Holdfast's latest configuration and a version higher than that of either CIB. */
export function writeBackCib({ pacemaker, holdfast }: CibsOfMove): XmlElement {
  const [old, fresh] = [readCibVersion(pacemaker), readCibVersion(holdfast)];
  const configuration = firstChild(holdfast, 'configuration');
  const changed = changeChild(pacemaker, 'configuration', (before) => configuration ?? before);
  return withAttributes(changed, {
    admin_epoch: `${Math.max(old.adminEpoch, fresh.adminEpoch)}`,
    epoch: `${Math.max(old.epoch, fresh.epoch) + 1}`,
    num_updates: '0',
  });
}

/**
 * Performs the rollback and returns one message per step. `cib` is the CIB for Pacemaker to start with; if it is
 * undefined, Pacemaker keeps its old one.
 */
export async function switchBackToPacemaker(
  root: string,
  record: PacemakerMoveRecord,
  cib: XmlElement | undefined,
  at: string,
): Promise<readonly string[]> {
  const aside = join(root, STATE_DIRECTORY, `left-${at.replace(/[:.]/g, '-')}`);
  const written = cib === undefined ? [] : await writePacemakerCib(root, cib, aside);
  return [
    ...written,
    ...(await switchBootUnits(root, [HOLDFAST_UNIT], 'disable')),
    ...(await releaseGuardedUnits(root)),
    ...(await restoreCorosyncConf(root)),
    ...(await takeFilesAway(root, record, aside)),
    ...(await switchBootUnits(root, record.units, 'enable')),
    ...(await switchPacemakerCommands(root, 'restore')),
    ...(await putStateAside(root, aside)),
  ];
}

async function releaseGuardedUnits(root: string): Promise<readonly string[]> {
  const units = await removeUnitGuards(root);
  if (units.length === 0) return [];
  if (isSystemdNode(root)) await runHostProgram('systemctl', ['daemon-reload']);
  return [`removed the drop-ins that let only Holdfast start ${units.join(', ')}`];
}

/**
 * Backs up the old CIB file and writes the new one with the same owner and permissions. The signature is written
 * last.
 */
async function writePacemakerCib(
  root: string,
  cib: XmlElement,
  aside: string,
): Promise<readonly string[]> {
  const path = join(root, PACEMAKER_CIB);
  const { uid, gid, mode } = await stat(path);
  const rights = { mode: mode & 0o777, owner: { uid, gid } };
  const kept = join(aside, 'pacemaker-cib.xml');
  await writeHostFile(kept, await readFile(path), { mode: 0o600 });
  await writeHostFile(path, formatXml(cib), rights);
  await writeHostFile(`${path}.sig`, cibFileDigest(cib), rights);
  return [`${path} now includes the changes; the previous version is saved as ${kept}`];
}

/** Removes the files created by the migration. Files that have been edited since then are moved aside instead. */
async function takeFilesAway(
  root: string,
  { files }: PacemakerMoveRecord,
  aside: string,
): Promise<readonly string[]> {
  const said: string[] = [];
  for (const { path, sha256 } of files) {
    const full = join(root, path);
    if (path.startsWith(STATE_DIRECTORY) || !existsSync(full)) continue;
    if (hostFileDigest(await readFile(full)) === sha256) {
      await rm(full);
      said.push(`removed ${full}`);
      continue;
    }
    await mkdir(aside, { recursive: true, mode: 0o700 });
    const kept = join(aside, path.replaceAll('/', '-'));
    await rename(full, kept);
    said.push(`${full} was modified after the migration; it is saved as ${kept}`);
  }
  return said;
}

/** Moves the state files aside. The migration record is moved last. */
async function putStateAside(root: string, aside: string): Promise<readonly string[]> {
  const directory = join(root, STATE_DIRECTORY);
  await mkdir(aside, { recursive: true, mode: 0o700 });
  const names = (await readdir(directory)).filter((name) => !name.startsWith('left-'));
  const record = 'from-pacemaker.json';
  for (const name of [...names.filter((each) => each !== record), record])
    await rename(join(directory, name), join(aside, name));
  return [`Holdfast's state is saved in ${aside}`];
}
