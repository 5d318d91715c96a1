/** Finds the state that a project keeps on one node, and redirects the old paths of relocated directories. */
import { isBelow, listOf, ok, type Result, shellLine } from '@holdfast/base';
import { parentDirectory } from './paths.ts';
import type { RunEngine } from './project.ts';
import { type ComposeEngine, engineCommand, MANAGED_PROJECT_LABEL } from './settings.ts';

const LISTED_MAX = 3;
/** These two patterns are also given to `grep -E`. */
export const TRANSIENT = String.raw`^/(dev|proc|run|sys|var/run)(/|$)|/(te?mp|\.?cache|logs?|__pycache__|nssdb)(/|$)|\.(pid|lock|log|sock)$|/docker-init$`;
export const DATA_FILE = String.raw`\.(db|sqlite3?)(-wal|-journal)?$|\.(db3|duckdb|rdb|aof|mdb|ibd|fdb|ldb)$|/(PG_VERSION|WiredTiger)$|/(uploads?|attachments|mnesia)/.*\.\w+$`;
const IS_TRANSIENT = new RegExp(TRANSIENT);
const IS_DATA_FILE = new RegExp(DATA_FILE);

/** Returns a command that replaces a missing or empty directory with a link. It fails if the directory has files. */
export function linkCommand(path: string, target: string): string {
  const [from, to] = [shellLine(path), shellLine(target)];
  return `[ -L ${from} ] || [ ${from} -ef ${to} ] || { (umask 022; ${shellLine('mkdir', '-p', parentDirectory(path))}) && { [ ! -e ${from} ] || rmdir ${from}; } && ln -sT ${to} ${from}; }`;
}

export function unlinkCommand(path: string, target: string): string {
  return `[ "$(${shellLine('readlink', path)})" != ${shellLine(target)} ] || ${shellLine('rm', path)}`;
}

/**
 * Returns the files that a container has added to its writable layer, and the data files of its image that it has
 * changed. Temporary files and mount points are left out.
 */
export async function addedFiles(
  run: RunEngine,
  engine: ComposeEngine,
  id: string,
): Promise<Result<readonly string[], string>> {
  const changes = await run(engineCommand(engine, 'diff', id));
  if (!changes.ok) return changes;
  const pathsOf = (kind: RegExp): readonly string[] => changes.value.match(kind) ?? [];
  const parents = new Set(pathsOf(/(?<=^[ACD] ).+/gm).map(parentDirectory));
  const files = [...pathsOf(/(?<=^A ).+/gm), ...pathsOf(/(?<=^C ).+/gm).filter(isDataFile)].filter(
    (path) => !parents.has(path) && !IS_TRANSIENT.test(path),
  );
  if (files.length === 0) return ok([]);
  const mounts = await run(
    engineCommand(
      engine,
      'inspect',
      '--format',
      '{{range .Mounts}}{{println .Destination}}{{end}}',
      id,
    ),
  );
  if (!mounts.ok) return mounts;
  const targets = mounts.value.match(/^\/.+/gm) ?? [];
  return ok(files.filter((path) => !targets.some((target) => isBelow(target, path))).sort());
}

/** Recognizes databases and uploads. Many containers generate files in /etc at every start. */
export function isDataFile(path: string): boolean {
  return IS_DATA_FILE.test(path) && !isBelow('/etc', path);
}

/** Returns the running containers that belong to no Compose resource. The engine does not record who created them. */
export async function outsideContainers(
  run: RunEngine,
  engine: ComposeEngine,
): Promise<Result<readonly string[], string>> {
  const list = (...words: readonly string[]): ReturnType<RunEngine> =>
    run(engineCommand(engine, 'ps', '--format', '{{.Names}}', ...words));
  const running = await list();
  if (!running.ok) return running;
  const managed = await list('--all', '--filter', `label=${MANAGED_PROJECT_LABEL}`);
  if (!managed.ok) return managed;
  const known = managed.value.split('\n');
  return ok(
    running.value
      .split('\n')
      .filter((name) => name !== '' && !known.includes(name))
      .sort(),
  );
}

export function briefList(names: readonly string[]): string {
  return listOf(names.length > LISTED_MAX ? [...names.slice(0, LISTED_MAX), 'others'] : names);
}
