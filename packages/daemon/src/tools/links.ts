/** Creates the links that make the Pacemaker-compatible commands available to scripts and other programs. */
import {
  existsSync,
  lstatSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { distributionFamily, OS_RELEASE, pacemakerDaemonDirectories } from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import { DAEMON_TOOL_NAMES, TOOL_NAMES } from '@holdfast/pacemaker-tools';

/** A stable link that the package keeps when an upgrade removes the versioned directory. */
const PACKAGE_COMMANDS = '/usr/lib/holdfast/bin';

/** Returns the target for user-facing links, preferring a path that survives an upgrade. */
function lastingToolClient(): string {
  const client = join(installedFolder('libexec'), 'tool-client');
  const lasting = join(PACKAGE_COMMANDS, basename(client));
  return existsSync(lasting) && realpathSync(lasting) === realpathSync(client) ? lasting : client;
}

/** Returns the directories in which this distribution's clients expect the commands, with the names for each. */
export function standardToolPlaces(): readonly (readonly [string, readonly string[]])[] {
  const family = distributionFamily(existsSync(OS_RELEASE) ? readFileSync(OS_RELEASE, 'utf8') : '');
  return [
    ['/usr/sbin', TOOL_NAMES.filter((name) => !DAEMON_TOOL_NAMES.includes(name))],
    ...pacemakerDaemonDirectories(family).map((path) => [path, DAEMON_TOOL_NAMES] as const),
  ];
}

export type ToolLinks = {
  readonly changed: readonly string[];
  /** Files that do not belong to Holdfast and were left unchanged. */
  readonly others: readonly string[];
};

/** Creates a link for every command that does not exist in the directory yet. */
export function linkTools(directory: string, names = TOOL_NAMES): ToolLinks {
  const changed: string[] = [];
  const others: string[] = [];
  const client = lastingToolClient();
  for (const name of names) {
    const path = join(directory, name);
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found !== undefined) {
      if (!isOurLink(path)) others.push(name);
      continue;
    }
    symlinkSync(client, path);
    changed.push(name);
  }
  return { changed, others };
}

/** Removes only the links that `linkTools` created. */
export function unlinkTools(directory: string, names = TOOL_NAMES): ToolLinks {
  const there = names.filter(
    (name) => lstatSync(join(directory, name), { throwIfNoEntry: false }) !== undefined,
  );
  const changed = there.filter((name) => isOurLink(join(directory, name)));
  for (const name of changed) unlinkSync(join(directory, name));
  return { changed, others: there.filter((name) => !changed.includes(name)) };
}

function isOurLink(path: string): boolean {
  return lstatSync(path).isSymbolicLink() && readlinkSync(path).endsWith('/tool-client');
}
