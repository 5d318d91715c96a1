/** Replaces the files of services on this host: all of them, or none. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  lchownSync,
  mkdirSync,
  readlinkSync,
  readSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  unlinkSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { copyJournalIn, errorMessage } from '@holdfast/base';
import { type FileState, type InstallRequest, parentsOf, uploadPath } from '../requests.ts';
import { syntaxTestLine } from '../syntax-tests.ts';
import { inDirectory, inWorkDirectory } from './directories.ts';
import { lookUpAccounts, runWithPaths, withDirectoryLock } from './programs.ts';
import { statsOf, withFile } from './reading.ts';
import { planSteps, type Steps } from './steps.ts';
import {
  byDirectory,
  copyTree,
  flush,
  having,
  pathsOf,
  prepare,
  reloadUnits,
  type Rights,
  rollBack,
  setRights,
  stageIn,
  stateOf,
  type Switch,
  switchFiles,
  writeJournal,
} from './switching.ts';

const TEST_SECONDS_MAX = 60;
const TEST_OUTPUT_MAX = 500;
const ONLY_LABELS = [
  '--attributes-only',
  '--preserve=all',
  '--no-preserve=links,ownership,timestamps',
];

/** Returns one line for each test and reload. */
export function installFiles(request: InstallRequest, archive: Buffer): readonly string[] {
  const backups = dirname(request.backup);
  mkdirSync(backups, { recursive: true, mode: 0o700 });
  return withDirectoryLock(backups, () => {
    rollBack(backups);
    try {
      return replaceFiles(request, archive);
    } finally {
      rollBack(backups);
      for (const path of [stageIn(backups), uploadPath(request.backup)])
        rmSync(path, { recursive: true, force: true });
    }
  });
}

function replaceFiles(request: InstallRequest, archive: Buffer): readonly string[] {
  const { backup, tests = [], databases = [] } = request;
  const backups = dirname(backup);
  const staged = `${stageIn(backups)}/files`;
  const lines = [...new Set(tests.flatMap((test) => syntaxTestLine(test) ?? []))];
  const failedBefore = lines.filter((line) => failureOf(line) !== undefined);
  let changes: readonly Switch[];
  let steps: Steps;
  try {
    changes = stageFiles(request, archive, staged);
    steps = planSteps(staged, changes);
    const all = [...steps.placed, ...steps.switched];
    saveOldFiles(backup, staged, all);
    for (const change of having('new', 'dfl', changes)) finishStaged(staged, change);
    writeJournal({ backup, changes });
    for (const directory of steps.placed) placeDirectory(directory);
    prepare(staged, steps.switched);
    flush(backups, all);
    verify('', 'old', steps.switched);
  } catch (cause) {
    throw new Error(`${errorMessage(cause)}, so nothing was copied`, { cause });
  }
  switchFiles(backups, steps.switched);
  const altered = [...steps.placed, ...having('new', 'df', steps.switched)].find(hasLostRights);
  const results = [
    ...labelNewFiles(changes),
    ...lines.map((line) => judgeTest(line, failedBefore.includes(line))),
  ];
  unlinkSync(copyJournalIn(backups));
  flush(backups, []);
  reloadUnits(changes);
  const reloaded = databases.filter((path) => inDirectory(path, reloadDatabase) === true);
  if (altered !== undefined)
    throw new Error(`the files were copied, but ${altered.path} has not kept its owner and mode`);
  return [...results, ...reloaded.map((path) => `the PostgreSQL server in ${path} was reloaded`)];
}

/** Unpacks the new files. Returns the changes with parents first. */
function stageFiles(request: InstallRequest, archive: Buffer, staged: string): readonly Switch[] {
  const { backup, isUploaded = false } = request;
  rmSync(dirname(staged), { recursive: true, force: true });
  mkdirSync(staged, { recursive: true, mode: 0o700 });
  const source = isUploaded ? uploadPath(backup) : '-';
  const unpack = ['--acls', '--warning=no-timestamp', '-xpf', source];
  const options = { cwd: staged, input: archive, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync('tar', unpack, options);
  if (status !== 0) throw new Error(`the files could not be unpacked (${stderr.split('\n')[0]})`);
  const changes = switchesOf(request.changes);
  return [...missingParents(staged, changes), ...changes].sort((a, b) =>
    a.path < b.path ? -1 : 1,
  );
}

/** Verifies what was unpacked, and corrects its owner and mode if tar has set others. */
function finishStaged(staged: string, { path, rights, old, new: state }: Switch): void {
  // An existing directory only gets other rights. On the source, it may be a link to a directory.
  if (old === 'd' && state === 'd') return;
  const stats = statsOf(staged + path);
  if (stats === undefined || stateOf(staged + path, stats) !== state) throw changedError(path);
  if (rights === undefined || hasRights(stats, rights)) return;
  lchownSync(staged + path, rights.uid, rights.gid);
  if (!stats.isSymbolicLink()) chmodSync(staged + path, rights.mode);
}

function hasRights(stats: Stats, { uid, gid, mode }: Rights): boolean {
  return stats.uid === uid && stats.gid === gid && rightsIn(stats).mode === mode;
}

/** Some filesystems ignore owners and modes. An existing directory may be reached through a link. */
function hasLostRights({ path, rights }: Switch): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && rights !== undefined && !hasRights(stats, rights);
}

function switchesOf(changes: InstallRequest['changes']): readonly Switch[] {
  const resolver = (database: 'passwd' | 'group', part: number) => {
    const keyOf = ({ owner }: FileState): string => owner.split(':')[part] ?? '';
    const found = lookUpAccounts(
      database,
      changes.flatMap(({ here }) => (here ? keyOf(here) : [])),
    );
    return (path: string, file: FileState): number => {
      const key = keyOf(file);
      const id = /^\d+$/.test(key) ? key : found.find(({ name }) => name === key)?.id;
      if (id !== undefined) return Number(id);
      throw new Error(`${path} belongs to ${file.owner}, which does not exist on this node`);
    };
  };
  const [uidOf, gidOf] = [resolver('passwd', 0), resolver('group', 1)];
  const state = (file?: FileState): string => (file ? file.type + file.digest : '-');
  return changes.map(({ path, here, there }) => ({
    path,
    new: state(here),
    old: state(there),
    rights: here && {
      uid: uidOf(path, here),
      gid: gidOf(path, here),
      mode: parseInt(here.mode, 8),
    },
    oldRights: there?.type === 'd' && existsSync(path) ? rightsIn(statSync(path)) : undefined,
  }));
}

function rightsIn({ uid, gid, mode }: Stats): Rights {
  return { uid, gid, mode: mode & 0o7777 };
}

/** A new parent gets its owner and mode from the archive, because they may protect its files. */
function missingParents(staged: string, changes: readonly Switch[]): readonly Switch[] {
  const known = new Set(pathsOf(changes));
  return [...parentsOf(pathsOf(having('new', 'dfl', changes)))]
    .filter((path) => !known.has(path) && !existsSync(path))
    .map((path) => ({ path, new: 'd', old: '-', rights: rightsIn(statSync(staged + path)) }));
}

/** A replaced file keeps its ACL and SELinux label. */
function saveOldFiles(backup: string, staged: string, changes: readonly Switch[]): void {
  for (const directory of byDirectory(changes).keys()) inDirectory(directory, () => undefined);
  // The saved copies are verified instead of the files. Anything but a file must not reach cp.
  verify('', 'old', having('old', 'dl-', changes));
  for (const { path } of having('old', 'f', changes))
    if (statsOf(path)?.isFile() !== true) throw changedError(path);
  const saved = having('old', 'fl', changes);
  copyTree(['', backup], ['-a', '--remove-destination'], saved);
  verify(backup, 'old', saved);
  copyTree([backup, staged], ONLY_LABELS, having('new', 'f', having('old', 'f', saved)));
}

function verify(top: string, side: 'new' | 'old', changes: readonly Switch[]): void {
  for (const { path, [side]: state } of changes)
    if (state === 'd' ? !existsSync(`${top}${path}/.`) : stateOf(top + path) !== state)
      throw changedError(path);
}

function changedError(path: string): Error {
  return new Error(`${path} has changed since the comparison`);
}

function placeDirectory({ path, old, rights }: Switch): void {
  if (old === 'd')
    inDirectory(path, (directory) => {
      setRights(directory, rights);
    });
  else
    inWorkDirectory(dirname(path), (work, directory) => {
      const draft = `${work}/${basename(path)}`;
      mkdirSync(draft, 0o700);
      setRights(draft, rights);
      renameSync(draft, `${directory}/${basename(path)}`);
    });
}

/** Returns a warning if that fails. */
function labelNewFiles(changes: readonly Switch[]): readonly string[] {
  try {
    if (existsSync('/sys/fs/selinux/enforce'))
      runWithPaths(['restorecon'], pathsOf(having('old', '-', changes)));
    return [];
  } catch (cause) {
    return [`the new files have no SELinux labels: ${errorMessage(cause).replaceAll('\n', ' ')}`];
  }
}

/** Returns the end of the test's output, or undefined if it passes. */
function failureOf(line: string): string | undefined {
  const script = `umask 022; PATH=$PATH:/usr/sbin:/sbin; exec timeout -k 5 ${TEST_SECONDS_MAX} ${line} 2>&1`;
  const { status, stdout } = spawnSync('sh', ['-c', script], { cwd: '/', encoding: 'utf8' });
  if (status === 0) return undefined;
  return stdout.trim().replace(/\s+/g, ' ').slice(-TEST_OUTPUT_MAX) || 'no output';
}

function judgeTest(line: string, hasFailedBefore: boolean): string {
  const failure = failureOf(line);
  if (failure === undefined) return `${line} has passed`;
  if (hasFailedBefore)
    return `the new files are untested, because ${line} also failed before: ${failure}`;
  throw new Error(`${line} fails with the new files, so the old ones were restored: ${failure}`);
}

/** The database's user writes the PID file, so the process must be that user's server in this directory. */
function reloadDatabase(directory: string): boolean {
  try {
    const head = Buffer.alloc(20);
    withFile(`${directory}/postmaster.pid`, (descriptor) => readSync(descriptor, head));
    const [, pid] = /^([1-9]\d*)\n/.exec(head.toString()) ?? [];
    const [data, cwd] = [statSync(directory), statSync(`/proc/${pid}/cwd`)];
    const isServer =
      data.dev === cwd.dev &&
      data.ino === cwd.ino &&
      statSync(`/proc/${pid}`).uid === data.uid &&
      /\/post(gres|master)( \(deleted\))?$/.test(readlinkSync(`/proc/${pid}/exe`));
    return isServer && process.kill(Number(pid), 'SIGHUP');
  } catch {
    // No server is running, and the next start reads the files.
    return false;
  }
}
