/** The directories for the run-time state of agents and for their working directory. */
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
import { basename, join } from 'node:path';
import { resourceFileName } from '@holdfast/base';

/**
 * The directory that agents also use without a cluster, so that the state is the same when an agent is run manually
 * or after a migration from Pacemaker.
 */
const STATE_DIRECTORY = 'run/resource-agents';
/** The state directory of version 0.1.0, whose resources may still be running. */
const FORMER_DIRECTORY = 'run/holdfast/agents';
const SPOOL_DIRECTORY = 'run/holdfast/agent-logs';
/** The working directory of agents, which receives their core dumps (C1.4.3). */
export const CORES_DIRECTORY = 'var/lib/holdfast/cores';

/**
 * Returns the resource log directory. It is a subdirectory so that logrotate's pattern for the daemon's logs does not
 * match its files.
 */
export function resourceLogDirectory(root: string): string {
  return join(root, 'var/log/holdfast/resources');
}

export function resourceLogPath(root: string, resource: string, kind: 'agent' | 'service'): string {
  return join(resourceLogDirectory(root), `${resourceFileName(resource)}.${kind}.log`);
}

export function agentSpoolPath(root: string, resource: string): string {
  return join(root, SPOOL_DIRECTORY, basename(resourceLogPath(root, resource, 'agent')));
}

export function createResourceLogDirectory(root: string): void {
  try {
    mkdirSync(join(root, SPOOL_DIRECTORY), { recursive: true });
    chmodSync(join(root, SPOOL_DIRECTORY), 0o700);
    mkdirSync(resourceLogDirectory(root), { recursive: true });
    // Agents and services write unmasked output here.
    chmodSync(resourceLogDirectory(root), 0o700);
  } catch {
    // Resources must run even if their output cannot be logged.
  }
}

export function agentStateDirectory(root: string): string {
  return join(root, STATE_DIRECTORY);
}

export function openAgentStateDirectory(root: string): string {
  const directory = agentStateDirectory(root);
  // Use the same mode as the resource-agents package.
  if (mkdirSync(directory, { recursive: true }) !== undefined) chmodSync(directory, 0o1755);
  const former = join(root, FORMER_DIRECTORY);
  if (lstatSync(former, { throwIfNoEntry: false })?.isDirectory() !== true) return directory;
  for (const name of readdirSync(former)) {
    if (!existsSync(join(directory, name))) renameSync(join(former, name), join(directory, name));
  }
  try {
    rmdirSync(former);
    symlinkSync(directory, former);
  } catch {
    // Some files exist in both directories. Those in the new directory take precedence.
  }
  return directory;
}

/**
 * Creates the working directory for agents. Falls back to `/` if the disk is not writable, so that agents can still
 * run.
 */
export function openCoresDirectory(root: string): string {
  const directory = join(root, CORES_DIRECTORY);
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  } catch {
    return '/';
  }
  return directory;
}
