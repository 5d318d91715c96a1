/** Tab completion. Finds the candidates for an unfinished command line by using the command tables. */
import { splitCommandLine } from '@holdfast/crm-language';
import type { ShellArgument } from '../command-table.ts';
import type { ShellCommand, ShellLevel } from '../level.ts';
import { findShellCommand, loadShellLevel, type RootLevel } from '../lookup.ts';
import type { ShellSession } from '../run.ts';
import type { CrmShell } from '../shell.ts';
import { completeObjectWords } from './objects.ts';
import { completionCandidates, type ShellCandidate } from './sources.ts';

export type ShellCompletion = {
  /** The partial word, which is a prefix of every candidate. */
  readonly typed: string;
  readonly candidates: readonly ShellCandidate[];
};

type CompletionContext = Pick<ShellSession, 'shell' | 'root' | 'level'>;

const NAVIGATION = ['help', 'cd', 'ls', 'up', 'quit'].map((word) => ({ word }));

export async function completeShellLine(
  context: CompletionContext,
  line: string,
): Promise<ShellCompletion> {
  const [, before = '', typed = ''] = /^(.*?)(\S*)$/s.exec(line) ?? [];
  const words = splitCommandLine(before);
  // There is no completion inside quotes.
  if (!words.ok) return { typed, candidates: [] };
  const found = await candidatesAfter(context, words.value, typed);
  const fitting = found.filter(({ word }) => word.startsWith(typed));
  return { typed, candidates: sortCandidates(fitting) };
}

function sortCandidates(candidates: readonly ShellCandidate[]): readonly ShellCandidate[] {
  const byWord = new Map(candidates.map((each) => [each.word, each]));
  return [...byWord.values()].sort((a, b) => (a.word < b.word ? -1 : 1));
}

async function candidatesAfter(
  { shell, root, level }: CompletionContext,
  words: readonly string[],
  typed: string,
): Promise<readonly ShellCandidate[]> {
  const [first, ...rest] = words;
  const isRoot = level.name === 'root';
  if (first === undefined)
    return [...commandCandidates(level), ...(isRoot ? levelCandidates(root) : []), ...NAVIGATION];
  if (first === 'cd') return rest.length === 0 ? levelCandidates(root) : [];
  if (first === 'help') return topicCandidates(root, level, rest);
  const command = findShellCommand(level, first);
  if (command !== undefined) return completeCommand(shell, level, command, { rest, typed });
  const below = isRoot ? await loadShellLevel(root, first) : undefined;
  return below === undefined ? [] : candidatesAfter({ shell, root, level: below }, rest, typed);
}

function commandCandidates({ commands }: ShellLevel): readonly ShellCandidate[] {
  return commands.map(({ names: [word = ''], help }) => ({ word, help }));
}

function levelCandidates({ sublevels }: RootLevel): readonly ShellCandidate[] {
  return Object.entries(sublevels).map(([word, { help }]) => ({ word, help }));
}

async function topicCandidates(
  root: RootLevel,
  level: ShellLevel,
  [topic, ...more]: readonly string[],
): Promise<readonly ShellCandidate[]> {
  if (topic === undefined) return [...commandCandidates(level), ...levelCandidates(root)];
  const below = more.length === 0 ? await loadShellLevel(root, topic) : undefined;
  return below === undefined ? [] : commandCandidates(below);
}

type Place = { readonly rest: readonly string[]; readonly typed: string };

async function completeCommand(
  shell: CrmShell,
  level: ShellLevel,
  command: ShellCommand,
  { rest, typed }: Place,
): Promise<readonly ShellCandidate[]> {
  const [name = ''] = command.names;
  if (level.name === 'configure') {
    const found = await completeObjectWords(shell, [name, ...rest], typed);
    if (found !== undefined) return found;
  }
  const options = command.options ?? [];
  const last = rest.at(-1) ?? '';
  const awaiting = options.find(
    ({ name: long, short, value }) => value !== undefined && (last === long || last === short),
  );
  if (awaiting?.value !== undefined) return completionCandidates(shell, awaiting.value.kind, typed);
  const unused = options.filter(
    (option) => option.isRepeated === true || !rest.includes(option.name),
  );
  const flags = unused.map(({ name: word, help }) => ({ word, help }));
  if (typed.startsWith('-')) return flags;
  const given = rest.filter((word) => !word.startsWith('-')).length;
  const open = argumentsAt(command.arguments ?? [], given);
  const found = await Promise.all(
    open.map(({ kind }) => completionCandidates(shell, kind, typed, rest)),
  );
  const all = found.flat();
  return all.length === 0 && typed === '' ? flags : all;
}

/**
 * Returns the argument at this position, plus any following arguments that can be reached by skipping optional ones.
 */
function argumentsAt(table: readonly ShellArgument[], given: number): readonly ShellArgument[] {
  const repeated = table.findIndex(({ isRepeated }) => isRepeated === true);
  const start = repeated === -1 ? given : Math.min(given, repeated);
  const rest = table.slice(start);
  const needed = rest.findIndex(({ isOptional }) => isOptional !== true);
  return needed === -1 ? rest : rest.slice(0, needed + 1);
}
