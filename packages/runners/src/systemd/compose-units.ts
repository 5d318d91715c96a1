/** Recognizes a unit that starts containers, directly or through a script. */
import { resolve } from 'node:path';
import { runsCompose } from '@holdfast/base';
import { readTextIfPresent, statIfPresent } from '../metadata/files.ts';
import { type ContainerSelector, startedContainers } from './guards/containers.ts';
import { type UnitProperties, unitStartCommands } from './unit-properties.ts';

const SCRIPT_BYTES_MAX = 32 * 1024;
const LAUNCHER = /(^|\/)((ba|da|k|z)?sh|env|exec)$|^-|=/;

export type UnitContainers = {
  readonly isCompose: boolean;
  readonly containers: readonly ContainerSelector[];
};

export async function readUnitContainers(unit: UnitProperties): Promise<UnitContainers> {
  const directory = unit.WorkingDirectory.replace(/^[!-]/, '');
  const texts: string[] = [];
  for (const command of unitStartCommands(unit)) {
    const program = command.split(' ').find((word) => !LAUNCHER.test(word)) ?? '';
    texts.push(command, await readScript(resolve('/', directory, program)));
  }
  return {
    isCompose: texts.some(runsCompose),
    containers: texts.flatMap((text) => startedContainers(text, directory)),
  };
}

async function readScript(path: string): Promise<string> {
  const file = await statIfPresent(path);
  if (file?.isFile() !== true || file.size > SCRIPT_BYTES_MAX) return '';
  const text = (await readTextIfPresent(path)) ?? '';
  return text.includes('\0') ? '' : text;
}
