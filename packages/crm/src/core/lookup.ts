/** Finds levels and commands by name, alias or prefix. */
import type { ShellCommand, ShellLevel } from './level.ts';

export type ShellLevelEntry = {
  /** Abbreviations that scripts use. */
  readonly aliases?: readonly string[];
  /** A one-sentence description. */
  readonly help: string;
  readonly load: () => Promise<ShellLevel>;
};

/** The top level. The core finds all other levels through it, so the core never has to import a command. */
export type RootLevel = ShellLevel & {
  readonly sublevels: Readonly<Record<string, ShellLevelEntry>>;
};

/** Returns the level with this name, alias or unique prefix, or undefined if there is none. */
export async function loadShellLevel(
  { sublevels }: RootLevel,
  word: string,
): Promise<ShellLevel | undefined> {
  const byAlias = Object.keys(sublevels).find((name) => sublevels[name]?.aliases?.includes(word));
  const name = byAlias ?? uniquePrefix(word, Object.keys(sublevels));
  return name === undefined ? undefined : sublevels[name]?.load();
}

/** Finds a command by name, alias or unique prefix. */
export function findShellCommand(level: ShellLevel, word: string): ShellCommand | undefined {
  const known = level.commands.flatMap(({ names }) => names);
  const name = uniquePrefix(word.toLowerCase(), known);
  return level.commands.find(({ names }) => name !== undefined && names.includes(name));
}

/**
 * Returns the exact match or the only known word with this prefix, or undefined if there is none or the prefix is
 * ambiguous.
 */
function uniquePrefix(word: string, known: readonly string[]): string | undefined {
  if (known.includes(word)) return word;
  const [only, ...more] = word.length < 2 ? [] : known.filter((each) => each.startsWith(word));
  return more.length === 0 ? only : undefined;
}
