/** The output of `help` for the shell, a level or a command. */
import { formatHelpRows, type HelpRow, wrapHelpText } from '@holdfast/base';
import type { ShellArgument, ShellOption } from './command-table.ts';
import type { ShellCommand, ShellLevel } from './level.ts';
import type { RootLevel } from './lookup.ts';

/** Commands available at every level. */
export const NAVIGATION_HELP: readonly HelpRow[] = [
  ['help [LEVEL] [COMMAND]', 'Show help.'],
  ['ls', 'Lists the commands and sublevels of this level.'],
  ['cd LEVEL, cd ..', 'Goes to another level.'],
  ['up, end', 'Leaves this level.'],
  ['quit, exit, bye', 'Leaves the shell.'],
];

/** Lists the commands of a level, one per line. For the root level, also lists all levels. */
export function describeShellLevel(level: ShellLevel, root: RootLevel): string {
  const isRoot = level === root;
  const levels = Object.entries(root.sublevels).map(([name, { help }]) => [name, help] as const);
  const about = root.sublevels[level.name]?.help;
  return [
    ...(isRoot || about === undefined ? [] : [`${level.name}: ${about}`, '']),
    'Commands:',
    ...formatHelpRows(level.commands.map(({ names, help }) => [names[0] ?? '', help])),
    ...(isRoot ? ['', 'Levels:', ...formatHelpRows(levels)] : []),
    '',
    'Everywhere:',
    ...formatHelpRows(NAVIGATION_HELP),
    '',
    isRoot
      ? 'Use help COMMAND or help LEVEL COMMAND for details.'
      : `Use help COMMAND or crm ${level.name} COMMAND --help for details.`,
  ].join('\n');
}

/** Returns a command's usage, purpose, details, arguments and options. `place` is the name of its level, if any. */
export function describeShellCommand(command: ShellCommand, place: string): string {
  const { names, usage, help, details, options = [] } = command;
  const [, ...aliases] = names;
  const words = shellArgumentRows(command.arguments ?? []);
  return [
    `usage: ${place === '' ? '' : `${place} `}${usage}`,
    '',
    wrapHelpText(help),
    ...(details === undefined ? [] : ['', wrapHelpText(details)]),
    ...(words.length === 0 ? [] : ['', ...formatHelpRows(words)]),
    ...(options.length === 0 ? [] : ['', 'Options:', ...formatHelpRows(shellOptionRows(options))]),
    ...(aliases.length === 0 ? [] : ['', `Aliases: ${aliases.join(', ')}`]),
  ].join('\n');
}

/** Returns a row for each argument that has a help text. */
export function shellArgumentRows(table: readonly ShellArgument[]): readonly HelpRow[] {
  return table.flatMap(({ name, help }) => (help === undefined ? [] : [[name, help] as const]));
}

/** Returns a row for each option, labeled like `-d, --device DEVICE`. */
export function shellOptionRows(options: readonly ShellOption[]): readonly HelpRow[] {
  return options.map(({ name, short, word, value, help }) => {
    const names = [short, name, word].filter((each) => each !== undefined).join(', ');
    return [value === undefined ? names : `${names} ${value.name}`, help];
  });
}
