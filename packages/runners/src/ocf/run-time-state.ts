/** Removes the files of one service under `/run` that a reboot would have removed. Files of other services are kept. */
import { type Dirent, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readQuietly } from '../process/process-tree.ts';

type RunTimeState = {
  readonly directory: string;
  /** The service's PIDs, as they appear in its PID files. */
  readonly pids: readonly number[];
  /** Files modified before this time do not belong to the service. */
  readonly sinceMs: number;
  /** Returns true if a file's name identifies it as belonging to the service. */
  readonly isNamed: (name: string) => boolean;
};

const DEPTH_MAX = 3;

/**
 * Removes the service's run-time files. If a PID file is in its own subdirectory, the files next to it, such as a
 * role file, also belong to the service.
 */
export function removeRunTimeState(state: RunTimeState, depth = 1): void {
  const { directory, pids, sinceMs, isNamed } = state;
  const entries = readDirectory(directory);
  const changed = entries
    .filter((entry) => entry.isFile())
    .map(({ name }) => join(directory, name))
    .filter((path) => (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0) >= sinceMs);
  const pidFiles = changed.filter((path) => pids.includes(Number(firstLine(path))));
  const isOwnDirectory = depth > 1 && pidFiles.length > 0;
  const named = entries
    .filter(({ name }) => isNamed(name))
    .map(({ name }) => join(directory, name));
  for (const path of [...named, ...(isOwnDirectory ? changed : pidFiles)])
    rmSync(path, { recursive: true, force: true });
  if (depth === DEPTH_MAX) return;
  for (const entry of entries)
    if (entry.isDirectory() && !isNamed(entry.name))
      removeRunTimeState({ ...state, directory: join(directory, entry.name) }, depth + 1);
}

/** Lists a directory. Returns an empty list on failure, because directories can disappear during the scan. */
function readDirectory(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

function firstLine(path: string): string | undefined {
  return readQuietly(path)?.split('\n', 1)[0]?.trim();
}
