/** Finds the new directories that one rename can switch with all their files. */
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { parentsOf, topOf } from '../requests.ts';
import { statsOf } from './reading.ts';
import { byDirectory, having, pathsOf, type Switch } from './switching.ts';

export type Steps = {
  /** The directories that are created or given their rights before the switch, with parents first. */
  readonly placed: readonly Switch[];
  /** What the switch renames or removes. A directory stands for everything in it. */
  readonly switched: readonly Switch[];
};

/** A whole directory has no links, which must arrive last, and nothing was unpacked into it but the changes. */
export function planSteps(staged: string, changes: readonly Switch[]): Steps {
  const children = byDirectory(changes);
  const directories = having('new', 'd', changes);
  const whole = new Set(pathsOf(having('old', '-', directories)));
  const hasStrays = (path: string): boolean =>
    statsOf(staged + path)?.isDirectory() !== true ||
    readdirSync(staged + path).length !== (children.get(path)?.length ?? 0);
  const separate = [...[...whole].filter(hasStrays), ...pathsOf(having('new', 'l-', changes))];
  for (const path of [...separate, ...parentsOf(separate)]) whole.delete(path);
  const placed = new Set(directories.filter(({ path }) => !whole.has(path)));
  const isInWhole = ({ path }: Switch): boolean => topOf(whole, dirname(path)) !== undefined;
  return {
    placed: [...placed],
    switched: changes.filter((each) => !placed.has(each) && !isInWhole(each)),
  };
}
