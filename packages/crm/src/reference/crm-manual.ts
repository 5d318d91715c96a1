/** Generates the `crm` manual page from the command tables of all levels. */
import { installedVersion } from '@holdfast/base/installation';
import type { ShellCommand, ShellLevel } from '../core/level.ts';
import { NAVIGATION_HELP, shellArgumentRows, shellOptionRows } from '../core/help.ts';
import { loadRootLevel, SHELL_LEVELS } from '../commands/levels.ts';
import { createCrmProgram } from '../core/global-options.ts';
import { manualEntries, type ManualPage } from './manual-page.ts';

type Part = ManualPage['parts'][number];

const DESCRIPTION = `crm displays and configures a cluster. With arguments, it runs one command, such as crm resource stop web. Without arguments, it prompts for commands on a terminal, or reads them from standard input.
Commands are grouped into levels. Type the name of a level to enter it. Changes made in the configure level take effect together when you commit or leave the level.
A backslash at the end of a line joins it to the next. A line that begins with # is a comment.`;

export const CRM_EXIT_CODES: readonly (readonly [code: number, meaning: string])[] = [
  [0, 'success'],
  [1, 'failed, or invalid request'],
  [3, 'not supported'],
  [64, 'incorrect command usage'],
  [66, 'file not found'],
  [75, 'the daemon has not joined a cluster yet'],
  [76, 'protocol mismatch between crm and holdfastd'],
  [77, 'permission denied'],
  [78, 'invalid configuration'],
  [102, 'the daemon is not reachable'],
  [103, 'the configuration was changed concurrently'],
  [105, 'no such node or resource'],
  [106, 'no quorum'],
  [107, 'unsafe operation, not confirmed'],
  [124, 'timed out'],
  [130, 'interrupted with Ctrl-C'],
];

export async function crmManualPage(): Promise<ManualPage> {
  const levels = await Promise.all(
    Object.entries(SHELL_LEVELS).map(
      async ([name, { help, aliases = [], load }]): Promise<readonly Part[]> => [
        { kind: 'subsection', text: [name, ...aliases].join(', ') },
        { kind: 'paragraph', text: help },
        ...commandParts(await load()),
      ],
    ),
  );
  const options = createCrmProgram().options.map(
    ({ flags, description }) =>
      [flags.replace(/<(.*)>/, (_, word: string) => word.toUpperCase()), description] as const,
  );
  return {
    name: 'crm',
    version: installedVersion(),
    summary: 'command-line shell for Holdfast clusters',
    parts: [
      { kind: 'section', text: 'SYNOPSIS' },
      { kind: 'entry', name: 'crm [OPTION …] [LEVEL] [COMMAND] [ARGUMENT …]', text: '' },
      { kind: 'section', text: 'DESCRIPTION' },
      { kind: 'paragraph', text: DESCRIPTION },
      { kind: 'section', text: 'OPTIONS' },
      ...manualEntries([...options, ['-h, --help', 'show the options']]),
      { kind: 'section', text: 'COMMANDS' },
      ...commandParts(await loadRootLevel()),
      { kind: 'subsection', text: 'Everywhere' },
      ...manualEntries(NAVIGATION_HELP),
      ...levels.flat(),
      { kind: 'section', text: 'EXIT STATUS' },
      ...manualEntries(CRM_EXIT_CODES.map(([code, meaning]) => [String(code), meaning])),
      { kind: 'section', text: 'ENVIRONMENT' },
      ...manualEntries([
        ['HOLDFAST_ROOT', 'Equivalent to --root.'],
        ['HOLDFAST_SOCKET', 'Equivalent to --socket.'],
        ['CIB_file, CIB_shadow', 'Work on this file or shadow copy, as with -c.'],
      ]),
      { kind: 'section', text: 'FILES' },
      ...manualEntries([
        ['~/.cache/crm/history', 'Command history, excluding lines that contain secrets.'],
        ['/var/lib/pacemaker/cib/shadow.NAME', 'Copies of the configuration (crm cib).'],
      ]),
      { kind: 'section', text: 'SEE ALSO' },
      { kind: 'paragraph', text: 'holdfastd(8), holdfast(8)' },
    ],
  };
}

function commandParts({ commands }: ShellLevel): readonly Part[] {
  return commands.map((command) => ({
    kind: 'entry',
    name: command.usage,
    text: [command.help, ...moreLines(command)].join('\n'),
  }));
}

/** Returns the command's details, argument and option descriptions, and aliases. */
function moreLines({
  names: [, ...aliases],
  details,
  ...command
}: ShellCommand): readonly string[] {
  const words = shellArgumentRows(command.arguments ?? []);
  const options = shellOptionRows(command.options ?? []);
  return [
    ...(details === undefined ? [] : [details]),
    ...[...words, ...options].map(([name, help]) => `${name}: ${help}`),
    ...(aliases.length === 0 ? [] : [`Aliases: ${aliases.join(', ')}.`]),
  ];
}
