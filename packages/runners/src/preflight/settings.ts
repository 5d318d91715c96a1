/** Finds the settings of a service beyond those that its start is known to need: its packages' and its check's. */
import { resolve } from 'node:path';
import { isBelow, isHostFile } from '@holdfast/base';
import { checkCommand } from './commands.ts';
import { readReferences } from './contents.ts';
import { expandPattern } from './files.ts';
import type { Inspection } from './inspection.ts';
import { findPackagedSettings } from './packages.ts';
import { isWholeSetting } from './references.ts';
import { isSettingLink, readTree, treeDigest, type TreeEntry } from './trees.ts';

/** A check that cannot run would stop the service after a failover. Its files may differ, as settings may. */
export async function examineCheck(inspection: Inspection): Promise<void> {
  const { check } = inspection.request;
  if (check === undefined) return;
  const launch = { ...inspection.asAgent, directory: resolve('/', check.directory ?? '') };
  let found = inspection.files;
  await inspection.aside(async () => {
    await checkCommand(inspection, check.command, launch);
    found = inspection.files;
  });
  for (const [name, file] of found) {
    if (inspection.files.has(name) || isHostFile(file.path)) continue;
    inspection.files.set(name, { ...file, mustMatch: false });
    if (file.mustMatch || file.path === resolve(launch.directory, check.command[0] ?? ''))
      inspection.listSetting(file.path);
  }
}

/** Lists the configuration directories whole, with the settings that their files name, and records one digest for each. */
export async function examineSettings(inspection: Inspection): Promise<void> {
  const tops = [...(await findPackagedSettings(inspection)), ...inspection.settingDirectories];
  const pending = new Set(tops);
  for (const path of pending) {
    const state = await inspection.paths.look(path);
    if (state.kind !== 'found' || [path, state.path].some(isHostFile)) continue;
    if (!tops.includes(path) && (!isWholeSetting(state) || inspection.isCreated(path))) continue;
    inspection.settings.add(path);
    const tree = await readTree(inspection, path, {
      followsLinkTo: isSettingLink,
      contents: 'references',
    });
    const entries = tree.filter((entry) => !inspection.isCreated(entry.path));
    for (const each of await referencesOf(inspection, entries))
      if (!tops.some((top) => isBelow(top, each))) pending.add(each);
    if (inspection.request.listsFiles || inspection.files.has(path)) continue;
    const digest = await treeDigest(inspection, entries);
    inspection.files.set(path, { name: path, path, digest, mustMatch: false });
  }
}

async function referencesOf(
  inspection: Inspection,
  entries: readonly TreeEntry[],
): Promise<readonly string[]> {
  const paths = [];
  for (const entry of entries.filter((each) => 'summary' in each || each.isFollowed)) {
    const found = 'summary' in entry ? entry.summary.references : await readReferences(entry.state);
    for (const pattern of found ?? []) paths.push(...(await expandPattern(inspection, pattern)));
  }
  // A mail server reads the compiled form of a table such as /etc/aliases.
  return paths.flatMap((path) => [path, `${path}.db`]);
}
