/**
 * Lists the containers that Docker must not restart at boot, whatever their restart policy. The script guard-containers
 * in packaging/common looks for each line in the settings of every container, before Docker starts.
 */
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { runsCompose } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import { readTextIfPresent } from '../../metadata/files.ts';

export type ContainerSelector = {
  readonly kind: keyof typeof PREFIXES;
  readonly value: string;
};

const PATH = 'var/lib/holdfast/guarded-containers';
const PREFIXES = {
  name: '"Name":"/',
  project: '"com.docker.compose.project":"',
  directory: '"com.docker.compose.project.working_dir":"',
  file: '"com.docker.compose.project.config_files":"',
};

/** Returns the containers that a unit's commands and scripts start, as far as their text shows that. */
export function startedContainers(text: string, directory: string): readonly ContainerSelector[] {
  const selectors: ContainerSelector[] = [];
  let current = resolve('/', directory);
  for (const line of text
    .replaceAll('\\\n', ' ')
    .replace(/["']/g, '')
    .split(/[\n;&|]/)) {
    const value = (pattern: RegExp): string | undefined => pattern.exec(line)?.[1];
    current = resolve(current, value(/(?:^\s*|\s-c )cd (\S+)/) ?? '');
    const name = value(/^[^#]*\bdocker (?:run|create)\b.*? --name[ =](\S+)/);
    if (name !== undefined) selectors.push({ kind: 'name', value: name });
    if (!runsCompose(line)) continue;
    const project = value(/ (?:-p|--project-name)[ =](\S+)/);
    const file = value(/ (?:-f|--file)[ =](\S+)/);
    if (project !== undefined) selectors.push({ kind: 'project', value: project });
    else if (file !== undefined) selectors.push({ kind: 'file', value: resolve(current, file) });
    else selectors.push({ kind: 'directory', value: current });
  }
  return selectors;
}

/** A failure leaves the previous list, and the next survey tries again. */
export async function writeGuardedContainers(
  root: string,
  selectors: readonly ContainerSelector[],
): Promise<void> {
  const path = join(root, PATH);
  const lines = selectors
    .filter(({ value }) => /^[^\n"]+$/.test(value))
    .flatMap(({ kind, value }) => {
      const start = PREFIXES[kind] + value;
      // The first of several files is followed by a comma.
      return kind === 'file' ? [`${start}"\n`, `${start},\n`] : [`${start}"\n`];
    });
  const text = [...new Set(lines)].sort().join('');
  if (((await readTextIfPresent(path)) ?? '') === text) return;
  await (text === '' ? rm(path) : replaceFile(path, text, { mode: 0o600 })).catch(() => undefined);
}
