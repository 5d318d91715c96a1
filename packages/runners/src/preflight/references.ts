/** Checks the paths that arguments, scripts and configuration files mention. Each check is a guess. */
import { X509Certificate } from 'node:crypto';
import { dirname } from 'node:path';
import { distributionFamily, OS_RELEASE, wallClockNow } from '@holdfast/base';
import { checkDirectory, checkFile, checkOutputFile, expandPattern } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { Launch } from './launch.ts';
import type { FoundPath, PathState } from './paths.ts';
import { CONFIGURATION, isConfiguration, OTHER_SETTINGS, OUTPUT, pathsIn } from './summaries.ts';

/** Files that every host has, and that differ between hosts. */
const OF_THE_HOST =
  /^\/(proc\/|sys\/|dev\/(null|zero|std|fd\/|u?random|tty$|log)|etc\/(hosts|hostname|resolv\.conf|passwd|group|shadow|machine-id|mtab|fstab|localtime|ssl\/certs\/ca-)|(usr\/)?s?bin(\/|$)|$)/;
const WRITTEN_DIRECTORY = /^\/(run|var\/lib)\/|\b(logs?|data|spool|cache|state|run)\b/;
/** A file whose presence the configuration tests, as in nginx's `if (-f PATH)`, is not required. */
const TESTED_PATH = /(?<=[(\s"']!?-[defx]\s+["']?)\/\S+/g;
const TEXTS_MAX = 300;

/** Returns true for a file, or for a directory from which a service reads every file. */
export function isWholeSetting({ path, stats }: FoundPath): boolean {
  return stats.isFile() || (stats.isDirectory() && OTHER_SETTINGS.test(path));
}

/** Returns false if the text has been searched already, or if too many have been. */
export function noteText(inspection: Inspection, name: string, text: string): boolean {
  const { texts } = inspection;
  if (texts.has(name)) return false;
  if (texts.size < TEXTS_MAX) texts.set(name, text);
  else
    inspection.cannotTell(
      `only the first ${TEXTS_MAX} scripts and configuration files are examined`,
    );
  return texts.has(name);
}

export async function guessPaths(
  inspection: Inspection,
  patterns: readonly string[],
  launch: Launch,
): Promise<void> {
  for (const pattern of patterns.filter((each) => !OF_THE_HOST.test(each))) {
    if (pattern.includes('*') && !CONFIGURATION.test(pattern)) continue;
    for (const path of await expandPattern(inspection, pattern))
      if (inspection.isFirstVisit(path)) await guessPath(inspection, path, launch);
  }
}

async function guessPath(inspection: Inspection, path: string, launch: Launch): Promise<void> {
  const state = await inspection.paths.look(path);
  if (state.kind === 'unknown') {
    await inspection.find('file', path);
    return;
  }
  const isOutput = OUTPUT.test(path) || inspection.isCreated(path);
  await guessDirectory(inspection, path, launch);
  if (!isOutput && isConfiguration(path)) {
    await guessConfiguration(inspection, path, launch);
    return;
  }
  const isFile = state.kind === 'found' && !state.stats.isDirectory();
  const isInput = !isOutput && isUnwritten(inspection, state);
  await inspection.guess(
    `file ${path}`,
    () => checkFile(inspection, path, launch.account),
    isInput,
  );
  const isOld = predates(inspection, await inspection.paths.look(dirname(path)));
  const output = (): Promise<void> => checkOutputFile(inspection, path, launch.account);
  await inspection.guess(
    `output ${path}`,
    output,
    isOld && (isFile ? !isInput : isOutput && state.kind !== 'found'),
  );
}

async function guessDirectory(
  inspection: Inspection,
  path: string,
  { account }: Launch,
): Promise<void> {
  const state = await inspection.paths.look(path);
  const isOld = predates(inspection, state);
  await inspection.guess(
    `directory ${path}`,
    () => checkDirectory(inspection, path, account),
    isOld,
  );
  if (state.kind !== 'found') return;
  const isWritten =
    WRITTEN_DIRECTORY.test(path) ||
    state.stats.uid === account?.uid ||
    !isUnwritten(inspection, state);
  await inspection.guess(
    `writable ${path}`,
    () => checkDirectory(inspection, path, account, 'write'),
    isWritten,
  );
}

/** Only directories from the program's package count, because an earlier start may have created any other. */
export async function guessStateDirectories(
  inspection: Inspection,
  program: string,
): Promise<void> {
  const usual = ['lib', 'log', 'cache', 'spool'].map((kind) => `/var/${kind}/${program}`);
  const list = (
    await listPackages(inspection, [program, `${program}-common`, `${program}-core`])
  ).split('\n');
  for (const path of usual.filter((each) => list.includes(each)))
    await inspection.guess(`packaged ${path}`, () => checkDirectory(inspection, path, undefined));
}

/** Returns the paths in those of the packages that are installed, one on each line. */
async function listPackages(inspection: Inspection, names: readonly string[]): Promise<string> {
  const family = distributionFamily((await inspection.text(OS_RELEASE)) ?? '');
  if (family === 'redhat' || family === 'suse')
    return (await inspection.host.run(['rpm', '--query', '--list', '--', ...names])).stdout;
  const lists = names.map((name) => inspection.text(`/var/lib/dpkg/info/${name}.list`));
  return (await Promise.all(lists)).join('\n');
}

/** Returns true if the running instance cannot have created the path. */
export function predates({ startedAtMs, main }: Inspection, state: PathState): boolean {
  if (state.kind !== 'found') return false;
  // An earlier start as root may have created it, and will do so again after a reboot.
  if (state.path.startsWith('/run/') && main?.launch.account === undefined) return false;
  const { uid, mode = 0 } = state.parent?.stats ?? {};
  const needsRoot = uid === 0 && (mode & 0o022) === 0;
  return state.stats.birthtimeMs < startedAtMs || (needsRoot && main?.launch.account !== undefined);
}

export function isUnwritten({ startedAtMs }: Inspection, state: PathState): boolean {
  return (
    state.kind === 'found' && (state.stats.mtimeMs < startedAtMs || state.stats.isCharacterDevice())
  );
}

async function guessConfiguration(
  inspection: Inspection,
  path: string,
  launch: Launch,
): Promise<void> {
  await inspection.guess(`exists ${path}`, () => checkFile(inspection, path, undefined));
  await inspection.guess(`readable ${path}`, () => checkFile(inspection, path, launch.account));
  const text = await inspection.text(path);
  if (text !== undefined || OTHER_SETTINGS.test(path)) inspection.listSetting(path);
  if (text === undefined || !noteText(inspection, path, text)) return;
  await inspection.record(path, false);
  // The text has no comments, and a file that consists of comments is valid.
  const file = await inspection.paths.look(path);
  const isEmpty = file.kind === 'found' && file.stats.size === 0;
  await inspection.guess(`valid ${path}`, () => {
    const defect = isEmpty ? 'is empty' : contentDefect(path, text);
    if (defect !== undefined) inspection.problem('file-invalid', `${path} ${defect}`);
  });
  await guessPaths(inspection, pathsIn(text.replace(TESTED_PATH, '')), launch);
}

function contentDefect(path: string, text: string): string | undefined {
  try {
    if (path.endsWith('.json')) JSON.parse(text);
    if (!text.startsWith('-----BEGIN CERTIFICATE')) return undefined;
    const isExpired = Date.parse(new X509Certificate(text).validTo) < wallClockNow();
    return isExpired ? 'contains an expired certificate' : undefined;
  } catch {
    return 'has a syntax error';
  }
}
