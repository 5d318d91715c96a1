/** Dispatches input lines to commands, and handles levels, navigation, help and exit codes. */
import { explainOddCharacter } from '@holdfast/base';
import {
  joinContinuedLines,
  splitCommandLine,
  suggestShellWord,
  unquotePastedWord,
} from '@holdfast/crm-language';
import type { ShellArgument } from './command-table.ts';
import { readShellWords } from './parse-arguments.ts';
import type { ShellCommand, ShellLevel } from './level.ts';
import { describeShellCommand, describeShellLevel } from './help.ts';
import { insteadOfCrmshWord } from './unsupported-commands.ts';
import { runShellCommand } from './run-command.ts';
import { findShellCommand, loadShellLevel, type RootLevel } from './lookup.ts';
import {
  askShellChoice,
  SHELL_EXIT_OK,
  type ShellExitCode,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_INTERRUPTED,
  reportShellError,
  type CrmShell,
  SHELL_EXIT_USAGE,
} from './shell.ts';

export type ShellSession = {
  readonly shell: CrmShell;
  readonly root: RootLevel;
  level: ShellLevel;
  isOver: boolean;
};

export function openShellSession(shell: CrmShell, root: RootLevel): ShellSession {
  shell.runCommandIn = (other, words) => runSingleCommand(openShellSession(other, root), words);
  return { shell, root, level: root, isOver: false };
}

/** Runs one command from the command line, and commits its changes when it finishes. */
export async function runSingleCommand(
  place: ShellSession,
  words: readonly string[],
): Promise<ShellExitCode> {
  const plain: string[] = [];
  for (const word of words) {
    const read = unquotePastedWord(word);
    if (!read.ok) return reportShellError(place.shell, read.fault, SHELL_EXIT_USAGE);
    plain.push(read.value);
  }
  return settled(place.shell, async () => {
    const code = await runWords(place, plain);
    const left = await leave(place);
    return code === SHELL_EXIT_OK ? left : code;
  });
}

/** With `crm -w`, waits until the cluster has applied the command's changes, and fails if applying them fails. */
async function settled(shell: CrmShell, run: () => Promise<ShellExitCode>): Promise<ShellExitCode> {
  if (!shell.waits) return run();
  const { failuresOnRecord, waitForIdleCluster } = await import('./cib/wait.ts');
  let known: Promise<ReadonlySet<string>> | undefined;
  shell.beforeChange = async () => {
    known ??= failuresOnRecord(shell);
    await known;
  };
  const code = await run();
  shell.beforeChange = undefined;
  if (known === undefined) return code;
  const end = await waitForIdleCluster(shell, await known);
  return code === SHELL_EXIT_OK ? end : code;
}

/**
 * Runs a script. The script fails if any line fails, and `configure` commits nothing if one of its lines was
 * rejected.
 */
export async function runScript(
  place: ShellSession,
  text: string,
  start: ShellLevel,
): Promise<ShellExitCode> {
  place.level = start;
  place.shell.isScript = true;
  let worst: ShellExitCode = SHELL_EXIT_OK;
  for (const { text: line, number } of joinContinuedLines(text)) {
    const { level, shell } = place;
    shell.place = `line ${number}`;
    const code = await runLine(place, line);
    if (code !== SHELL_EXIT_OK) {
      worst = SHELL_EXIT_FAILED;
      level.changes?.refuseLine(shell, wholeCommandName(level, line), number);
      if (await isCibChoice(place.root, level, line)) {
        const text =
          'the remaining lines were not run because the configuration that they apply to could not be selected';
        reportShellError(shell, text);
        level.changes?.discard(shell);
        break;
      }
    }
    if (place.isOver) break;
  }
  place.shell.place = undefined;
  const left = await settled(place.shell, () => leave(place));
  return left === SHELL_EXIT_OK ? worst : SHELL_EXIT_FAILED;
}

/**
 * Returns true for commands such as `cib new`, `cib use` and `cib import`. If one of them fails, the following lines
 * would change the live cluster instead of the copy.
 */
async function isCibChoice(root: RootLevel, level: ShellLevel, line: string): Promise<boolean> {
  const [first = '', ...rest] = line.trim().split(/\s+/);
  const isInside = level.name === 'cib';
  const chosen = isInside ? level : await loadShellLevel(root, first);
  if (chosen?.name !== 'cib') return false;
  const command = wholeCommandName(chosen, isInside ? line : rest.join(' '));
  return !/^(list|diff|commit|reset|delete)$/.test(command);
}

/** Expands an abbreviated command name, such as `sh` to `show`. */
function wholeCommandName(level: ShellLevel, line: string): string {
  const [word = ''] = line.trim().split(/\s+/);
  return findShellCommand(level, word)?.names[0] ?? word;
}

export async function runLine(place: ShellSession, line: string): Promise<ShellExitCode> {
  if (/^\s*$/.test(line)) return SHELL_EXIT_OK;
  const [, comment] = /^\s*#(.*)$/.exec(line) ?? [];
  if (comment !== undefined) {
    if (place.level.name === 'configure') place.shell.comments.push(comment);
    return SHELL_EXIT_OK;
  }
  const words = splitCommandLine(line);
  if (!words.ok) return reportShellError(place.shell, words.fault);
  return settled(place.shell, () => runWords(place, words.value));
}

async function runWords(place: ShellSession, words: readonly string[]): Promise<ShellExitCode> {
  const [first = '', ...rest] = words;
  const navigation = await navigate(place, first, rest);
  if (navigation !== undefined) return navigation;
  const command = findShellCommand(place.level, first);
  if (command !== undefined) return runCommand(place, command, rest);
  if (place.level.name === 'configure' && /^(cib|ra)$/.test(first))
    return runBesideConfigure(place, first, rest);
  if (place.level === place.root) {
    const below = await loadShellLevel(place.root, first);
    if (below !== undefined) return enter(place, below, rest);
  }
  const instead = insteadOfCrmshWord(place.level.name, first);
  if (instead !== undefined) return reportShellError(place.shell, instead);
  const known = [
    ...place.level.commands.flatMap(({ names }) => names),
    ...(place.level === place.root ? Object.keys(place.root.sublevels) : []),
  ];
  const where = place.level === place.root ? '' : `${place.level.name} has `;
  return reportShellError(
    place.shell,
    `${where}no command "${first}"${explainOddCharacter(first)}.${suggestShellWord(first, known)}${whereElse(place, first)}`,
  );
}

/**
 * Runs a `cib` or `ra` command from within `configure`, as crmsh allows. After `cib new trial`, for example, the next
 * commit goes to the copy.
 */
async function runBesideConfigure(
  place: ShellSession,
  name: string,
  rest: readonly string[],
): Promise<ShellExitCode> {
  if (rest.length === 0)
    return reportShellError(
      place.shell,
      `at this level, "${name}" must be followed by a command on the same line`,
    );
  const { level } = place;
  place.level = (await loadShellLevel(place.root, name)) ?? level;
  const code = await runWords(place, rest);
  place.level = level;
  return code;
}

/** Returns a hint if the unknown command is a level or a command of the root level. */
function whereElse(place: ShellSession, word: string): string {
  if (place.level === place.root) return '';
  if (word in place.root.sublevels) return ` Use "cd ${word}" to go to that level.`;
  const isAbove = place.root.commands.some(({ names }) => names.includes(word));
  return isAbove ? ' It is a command of the parent level ("up").' : '';
}

/** `crm resource start x` runs one command in the sublevel and returns; `resource` alone enters the level. */
async function enter(
  place: ShellSession,
  below: ShellLevel,
  rest: readonly string[],
): Promise<ShellExitCode> {
  place.level = below;
  if (rest.length === 0) return SHELL_EXIT_OK;
  // Options without a command apply to the level's overview, as in `crm history --json`.
  const [first = ''] = rest;
  const isOverview = below.overview !== undefined && /^-/.test(first) && !NAVIGATION.has(first);
  const words = isOverview ? [below.overview, ...rest] : rest;
  const code = await runWords(place, words);
  const left = await leave(place);
  return code === SHELL_EXIT_OK ? left : code;
}

/** Returns to the root level. Changes made in `configure` are committed here. */
async function leave(place: ShellSession): Promise<ShellExitCode> {
  const { level } = place;
  place.level = place.root;
  return level.leave === undefined ? SHELL_EXIT_OK : level.leave(place.shell);
}

/**
 * Leaves the level interactively. The user is asked about uncommitted changes. If the commit fails, the shell stays at
 * this level and keeps the changes.
 */
export async function leaveShellLevel(place: ShellSession): Promise<ShellExitCode> {
  const { level, shell } = place;
  const { changes } = level;
  if (!shell.isDialogue || changes?.arePending(shell) !== true) return leave(place);
  const question = 'Commit the changes?';
  const answer = await askShellChoice(shell, question, ['yes', 'no', 'cancel']);
  if (answer === 'no') {
    changes.discard(shell);
    return leave(place);
  }
  if (answer !== 'yes') return SHELL_EXIT_INTERRUPTED;
  const code = await leave(place);
  if (code !== SHELL_EXIT_OK && changes.arePending(shell)) place.level = level;
  return code;
}

const LEVEL = { name: 'LEVEL', kind: 'text', isOptional: true } as const;
const COMMAND = { ...LEVEL, name: 'COMMAND' } as const;
const NOTHING: readonly ShellArgument[] = [];

/** Commands available at every level, with their arguments. */
const NAVIGATION: ReadonlyMap<string, readonly ShellArgument[]> = new Map([
  ...['up', 'end', '..', 'ls', 'quit', 'exit', 'bye'].map((word) => [word, NOTHING] as const),
  ['cd', [LEVEL]],
  ...['help', '?', '--help', '-h'].map((word) => [word, [LEVEL, COMMAND]] as const),
]);

/** Runs a navigation command, or returns undefined if the word is not one. */
async function navigate(
  place: ShellSession,
  word: string,
  rest: readonly string[],
): Promise<ShellExitCode | undefined> {
  const known = NAVIGATION.get(word);
  if (known === undefined) return undefined;
  const read = readShellWords({ arguments: known, options: [] }, rest);
  if (!read.ok) return reportShellError(place.shell, `${word}: ${read.fault}`, SHELL_EXIT_USAGE);
  switch (word) {
    case 'up':
    case 'end':
    case '..':
      return leaveShellLevel(place);
    case 'cd':
      return changeLevel(place, rest[0] ?? '..');
    case 'quit':
    case 'exit':
    case 'bye': {
      const { level } = place;
      const code = await leaveShellLevel(place);
      place.isOver = place.level !== level || level === place.root;
      return code;
    }
    case 'ls':
      place.shell.io.out(`${describeShellLevel(place.level, place.root)}\n`);
      return SHELL_EXIT_OK;
    case 'help':
    case '?':
    case '--help':
    case '-h':
      return help(place, rest);
    default:
      return undefined;
  }
}

/** Handles `cd resource`, `cd ..`, `cd ../node` and `cd /`. All levels are direct children of the root. */
async function changeLevel(place: ShellSession, path: string): Promise<ShellExitCode> {
  const names = path.split('/').filter((name) => !['', '.', '..'].includes(name));
  const [name] = names;
  const below = name === undefined ? place.root : await loadShellLevel(place.root, name);
  if (below === undefined || names.length > 1) {
    const known = Object.keys(place.root.sublevels);
    return reportShellError(
      place.shell,
      `there is no level "${path}".${suggestShellWord(path, known)}`,
    );
  }
  if (below === place.level) return SHELL_EXIT_OK;
  const { level } = place;
  const code = await leaveShellLevel(place);
  if (place.level !== level || level === place.root) place.level = below;
  return code;
}

async function runCommand(
  { shell, level, root }: ShellSession,
  command: ShellCommand,
  words: readonly string[],
): Promise<ShellExitCode> {
  if (words.includes('--help') || words.includes('-h')) {
    const place = level === root ? '' : level.name;
    shell.io.out(`${describeShellCommand(command, place)}\n`);
    return SHELL_EXIT_OK;
  }
  return runShellCommand(shell, { level: level === root ? '' : level.name, command }, words);
}

/** Handles `help`, `help COMMAND`, `help LEVEL` and `help LEVEL COMMAND`. */
async function help(place: ShellSession, [topic, name]: readonly string[]): Promise<ShellExitCode> {
  const { shell, level, root } = place;
  const say = (text: string): ShellExitCode => {
    shell.io.out(`${text}\n`);
    return SHELL_EXIT_OK;
  };
  if (topic === undefined) return say(describeShellLevel(level, root));
  const here = name === undefined ? findShellCommand(level, topic) : undefined;
  if (here !== undefined) return say(describeShellCommand(here, level === root ? '' : level.name));
  const below = await loadShellLevel(place.root, topic);
  if (below === undefined) {
    const known = [
      ...Object.keys(place.root.sublevels),
      ...level.commands.flatMap(({ names }) => names),
    ];
    return reportShellError(
      shell,
      `there is no help for "${topic}".${suggestShellWord(topic, known)}`,
    );
  }
  if (name === undefined) return say(describeShellLevel(below, root));
  const inside = findShellCommand(below, name);
  if (inside !== undefined) return say(describeShellCommand(inside, below.name));
  const known = below.commands.flatMap(({ names }) => names);
  return reportShellError(
    shell,
    `${below.name} has no command "${name}".${suggestShellWord(name, known)}`,
  );
}
