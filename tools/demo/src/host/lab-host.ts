/**
 * The state that a real host keeps in its kernel: the mount table, the page cache and the floating address. A lab
 * machine keeps it in files below `run`, which the machine loses with its power.
 */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFileSync } from '@holdfast/base/replace-file';

/** The description of a lab machine. The paths are absolute. */
export type LabHost = {
  readonly name: string;
  readonly root: string;
  /** The machine's own loopback address. */
  readonly address: string;
  /** The journals that all machines share, from which the demonstration detects overlaps. */
  readonly serviceJournal: string;
  readonly addressJournal: string;
};

type KernelState = {
  /** The mount point of the replicated volume. */
  readonly mount: { readonly directory: string };
  /** The floating address. `claim` identifies this assignment in the address journal. */
  readonly address: { readonly ip: string; readonly claim: number };
};

const DESCRIPTION = 'etc/lab-host.json';

export function writeLabHost(host: LabHost): void {
  writeJson(join(host.root, DESCRIPTION), host);
}

export function readLabHost(root: string): LabHost {
  return JSON.parse(readFileSync(join(root, DESCRIPTION), 'utf8')) as LabHost;
}

/** Returns the directory that holds the files of the mounted filesystem. */
export function pageCacheDirectory(root: string): string {
  return join(root, 'run/lab/page-cache');
}

export function readKernelState<Key extends keyof KernelState>(
  root: string,
  key: Key,
): KernelState[Key] | undefined {
  const text = readTextIfExists(statePath(root, key));
  return text === '' ? undefined : (JSON.parse(text) as KernelState[Key]);
}

/** Stores the value, or removes it if `value` is undefined. */
export function writeKernelState<Key extends keyof KernelState>(
  root: string,
  key: Key,
  value: KernelState[Key] | undefined,
): void {
  if (value === undefined) rmSync(statePath(root, key), { force: true });
  else writeJson(statePath(root, key), value);
}

/** Returns the contents of a file, or an empty string if it does not exist. */
export function readTextIfExists(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return '';
    throw cause;
  }
}

function statePath(root: string, key: keyof KernelState): string {
  return join(root, `run/lab/${key}.json`);
}

function writeJson(path: string, value: object): void {
  mkdirSync(dirname(path), { recursive: true });
  replaceFileSync(path, `${JSON.stringify(value)}\n`, { mode: 0o644, isVolatile: true });
}
