/**
 * Switches a set of files together, and takes an unfinished switch back.
 *
 * The journal holds the changes from before the first one is made until the new files have passed their tests. If it is
 * found later, the copy was killed.
 */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  unlinkSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { copyJournalIn, errorMessage, hasErrorCode, parseJsonText } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';
import {
  groupByDirectory,
  inDirectory,
  inWorkDirectory,
  isOwnDirectory,
  WORK_DIRECTORY,
} from './directories.ts';
import { runWithPaths } from './programs.ts';
import { checksumOf, statsOf, typeOf } from './reading.ts';

export type Rights = { readonly uid: number; readonly gid: number; readonly mode: number };

/** A state is `f` with a checksum, `l` with a target, `d`, or `-` for a missing file. */
export type Switch = {
  readonly path: string;
  readonly new: string;
  readonly old: string;
  readonly rights?: Rights | undefined;
  readonly oldRights?: Rights | undefined;
};

type Journal = { readonly backup: string; readonly changes: readonly Switch[] };

/** The directory in a work directory that holds the new files. */
const PREPARED = 'files';

export const stageIn = (backups: string): string => `${backups}/.stage`;
export const pathsOf = (changes: readonly Switch[]): string[] => changes.map(({ path }) => path);

/** Selects the changes whose state on one side has one of the types. */
export function having(side: 'new' | 'old', types: string, changes: readonly Switch[]): Switch[] {
  return changes.filter((each) => types.includes(each[side].charAt(0)));
}

export function byDirectory(changes: readonly Switch[]): ReadonlyMap<string, readonly string[]> {
  return groupByDirectory(pathsOf(changes));
}

export function stateOf(path: string, stats = statsOf(path)): string {
  if (stats === undefined) return '-';
  const type = typeOf(stats);
  if (type === 'f') return type + checksumOf(path, stats);
  return type === 'l' ? type + readlinkSync(path) : type;
}

export function setRights(path: string, rights: Rights | undefined): void {
  if (rights === undefined) return;
  chownSync(path, rights.uid, rights.gid);
  chmodSync(path, rights.mode);
}

/** Copies the paths below `from` to the same places below `to`, with the options of cp. */
export function copyTree(
  [from, to]: readonly [string, string],
  options: readonly string[],
  changes: readonly Switch[],
): void {
  if (changes.length === 0) return;
  mkdirSync(to, { recursive: true, mode: 0o700 });
  const paths = changes.map(({ path }) => `.${path}`);
  runWithPaths(['cp', ...options, '--parents', '-t', to], paths, `${from}/`);
}

/** Writes the filesystems of the backups and of the changes to the disk. */
export function flush(backups: string, changes: readonly Switch[]): void {
  const directories = [backups, ...byDirectory(changes).keys()].filter((each) => existsSync(each));
  const byDevice = new Map(directories.map((each) => [statSync(each).dev, each]));
  runWithPaths(['sync', '-f'], [...byDevice.values()]);
}

export function writeJournal(journal: Journal): void {
  const backups = dirname(journal.backup);
  // A rollback needs the saved files.
  flush(backups, []);
  replaceFileSync(copyJournalIn(backups), JSON.stringify(journal), { mode: 0o600 });
}

/**
 * Moves the files, links and whole directories below `top` next to their places, so that the switch only has to rename
 * them. All that belong into one directory move together, after those of its subdirectories.
 */
export function prepare(top: string, changes: readonly Switch[]): void {
  for (const directory of [...byDirectory(having('new', 'dfl', changes)).keys()].sort().reverse())
    inWorkDirectory(directory, (work) => {
      rmSync(`${work}/${PREPARED}`, { recursive: true, force: true });
      try {
        renameSync(top + directory, `${work}/${PREPARED}`);
      } catch (cause) {
        if (!hasErrorCode(cause, 'EXDEV')) throw cause;
        runWithPaths(['mv', '-T'], [top + directory, PREPARED], work);
      }
    });
}

/** Links come last, because a link must never lead to a file that has yet to arrive. */
export function switchFiles(backups: string, changes: readonly Switch[]): void {
  for (const types of ['df', 'l'])
    for (const [parent, paths] of byDirectory(having('new', types, changes)))
      inWorkDirectory(parent, (work, directory) => {
        for (const name of paths.map((path) => basename(path)))
          renameSync(`${work}/${PREPARED}/${name}`, `${directory}/${name}`);
      });
  for (const [parent, paths] of byDirectory(having('new', '-', changes)))
    inDirectory(parent, (directory) => {
      for (const path of paths) unlinkSync(`${directory}/${basename(path)}`);
    });
  removeWork(changes);
  flush(backups, changes);
}

function removeWork(changes: readonly Switch[]): void {
  for (const parent of byDirectory(changes).keys())
    inDirectory(parent, (directory) => {
      const work = `${directory}/${WORK_DIRECTORY}`;
      const stats = statsOf(work);
      // The start of a service may have given the directory to another user.
      if (stats === undefined || !isOwnDirectory(stats)) return;
      inWorkDirectory(parent, (own) => {
        for (const name of readdirSync(own)) rmSync(`${own}/${name}`, { recursive: true });
      });
      rmdirSync(work);
    });
}

export function reloadUnits(changes: readonly Switch[]): void {
  if (existsSync('/run/systemd/system') && changes.some(({ path }) => path.includes('/systemd/')))
    runWithPaths(['systemctl'], ['daemon-reload']);
}

/** Returns the directory of the saved files, or undefined if there is no journal. A file that was edited after the switch stays. */
export function rollBack(backups: string): string | undefined {
  const journal = copyJournalIn(backups);
  if (!existsSync(journal)) return undefined;
  const parsed = parseJsonText(readFileSync(journal, 'utf8'));
  if (!parsed.ok)
    throw new Error(`${journal} is damaged; compare the files with ${backups}, and remove it`);
  const { backup, changes } = parsed.value as Journal;
  try {
    removeWork(changes);
    restore(
      backup,
      changes.filter((each) => stateOf(each.path) === each.new),
    );
  } catch (cause) {
    const advice = `restore them by hand, and remove ${journal}`;
    const text = `could not restore the files from ${backup} (${errorMessage(cause)}); ${advice}`;
    throw new Error(text, { cause });
  }
  unlinkSync(journal);
  rmSync(stageIn(backups), { recursive: true, force: true });
  reloadUnits(changes);
  return backup;
}

function restore(backup: string, switched: readonly Switch[]): void {
  const backups = dirname(backup);
  const stage = stageIn(backups);
  const reversed = having('new', 'fl-', switched).map((each) => ({ ...each, new: each.old }));
  rmSync(stage, { recursive: true, force: true });
  copyTree([backup, stage], ['-a'], having('new', 'fl', reversed));
  prepare(stage, reversed);
  flush(backups, reversed);
  switchFiles(backups, reversed);
  for (const { path, old, oldRights } of having('new', 'd', switched).reverse())
    inDirectory(old === 'd' ? path : dirname(path), (directory) => {
      const created = `${directory}/${basename(path)}`;
      if (old === 'd') setRights(directory, oldRights);
      else if (readdirSync(created).length === 0) rmdirSync(created);
    });
}
