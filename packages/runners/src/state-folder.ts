/** Where agents keep their run-time state, and where their processes begin. */
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  existsSync,
  renameSync,
  rmdirSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';

/** Where agents keep it without a cluster, too: who runs one by hand, or comes from Pacemaker, sees the same. */
const STATE_FOLDER = 'run/resource-agents';
/** Of version 0.1.0, whose resources may still run. */
const FORMER_FOLDER = 'run/holdfast/agents';
/** A process that dumps its core leaves it here (C1.4.3). */
const CORES_FOLDER = 'var/lib/holdfast/cores';

/** A subdirectory, so that logrotate's pattern for the daemon's logs does not match the files in it. */
export function resourceLogDirectory(root: string): string {
  return join(root, 'var/log/holdfast/resources');
}

export function resourceLogPath(root: string, resource: string, kind: 'agent' | 'service'): string {
  return join(resourceLogDirectory(root), `${resource.replaceAll('/', '_')}.${kind}.log`);
}

export function createResourceLogDirectory(root: string): void {
  try {
    mkdirSync(resourceLogDirectory(root), { recursive: true });
    // Agents and services write unmasked output here.
    chmodSync(resourceLogDirectory(root), 0o700);
  } catch {
    // Resources must run even if their output cannot be logged.
  }
}

export function openAgentStateFolder(root: string): string {
  const folder = join(root, STATE_FOLDER);
  // As the agents' own package makes it.
  if (mkdirSync(folder, { recursive: true }) !== undefined) chmodSync(folder, 0o1755);
  const former = join(root, FORMER_FOLDER);
  if (lstatSync(former, { throwIfNoEntry: false })?.isDirectory() !== true) return folder;
  for (const name of readdirSync(former)) {
    if (!existsSync(join(folder, name))) renameSync(join(former, name), join(folder, name));
  }
  try {
    rmdirSync(former);
    symlinkSync(folder, former);
  } catch {
    // Something of it is in both places: the newer one counts.
  }
  return folder;
}

/** On a disk that cannot be written, agents run all the same: they begin elsewhere then. */
export function openRunnerCoresFolder(root: string): string {
  const folder = join(root, CORES_FOLDER);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch {
    return '/';
  }
  return folder;
}
