/** Implements `crm options`, which manages the preferences of this session. */
import { errorMessage } from '@holdfast/base';
import { suggestShellWord } from '@holdfast/crm-language';
import {
  FORMER_PREFERENCES,
  saveShellPreferences,
  setShellPreference,
  SHELL_PREFERENCES,
  shellPreference,
} from '../core/preferences.ts';
import {
  type CrmShell,
  printShellInfo,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';
import { defineFreeShellCommand } from '../core/level.ts';

const NAMES = SHELL_PREFERENCES.map(({ name }) => name);

export const optionsCommand = defineFreeShellCommand({
  names: 'options',
  usage: 'options [[set] NAME VALUE | show [NAME] | save | reset]',
  help: 'Show or change the preferences of this session.',
  details: [
    ...SHELL_PREFERENCES.map(
      ({ name, choices = ['TEXT'], help }) => `${name} ${choices.join('|')}: ${help}.`,
    ),
    'set, save: also store the preferences for later sessions in ~/.config/crm/crm.conf.',
    'reset: restore the defaults.',
  ].join('\n'),
  arguments: [
    { name: 'NAME', kind: [...NAMES, 'set', 'show', 'save', 'reset'], isOptional: true },
    {
      name: 'VALUE',
      kind: SHELL_PREFERENCES.flatMap(({ choices = [] }) => choices),
      isOptional: true,
    },
  ],
  most: 3,
  run: runOptions,
});

/** Maximum number of arguments for each subcommand. A preference name takes one argument, the value. */
const WORDS_MAX: ReadonlyMap<string, number> = new Map([
  ['save', 0],
  ['reset', 0],
  ['show', 1],
  ['set', 2],
]);

function runOptions(shell: CrmShell, words: readonly string[]): ShellExitCode {
  const [verb = '', ...rest] = words;
  const surplus = rest[WORDS_MAX.get(verb) ?? 1];
  if (surplus !== undefined)
    return reportShellError(shell, `options: unexpected argument "${surplus}"`, SHELL_EXIT_USAGE);
  switch (verb) {
    case 'save':
      return save(shell);
    case 'reset':
      for (const each of SHELL_PREFERENCES) setShellPreference(shell, each, each.fallback);
      return save(shell);
    case 'set':
      return setOption(shell, rest) || save(shell);
    case 'show':
      return rest.length > 0 && rest[0] !== 'all'
        ? setOption(shell, rest.slice(0, 1))
        : showAll(shell);
    case '':
      return showAll(shell);
    default:
      return setOption(shell, words);
  }
}

function save(shell: CrmShell): ShellExitCode {
  try {
    printShellInfo(shell, `saved to ${saveShellPreferences(shell)}`);
    return SHELL_EXIT_OK;
  } catch (cause) {
    const what = errorMessage(cause);
    return reportShellError(shell, `cannot save the options: ${what}`);
  }
}

function showAll(shell: CrmShell): ShellExitCode {
  for (const each of SHELL_PREFERENCES)
    shell.io.out(`${each.name} "${shellPreference(shell, each)}"\n`);
  return SHELL_EXIT_OK;
}

/** Sets a preference from `NAME VALUE`, or prints its value if only the name is given. */
export function setOption(shell: CrmShell, words: readonly string[]): ShellExitCode {
  const [typed = '', value] = words;
  const name = typed.replaceAll('_', '-').replace(/^core\./, '');
  const found = SHELL_PREFERENCES.find((each) => each.name === name);
  if (found === undefined) {
    if (!FORMER_PREFERENCES.includes(name))
      return reportShellError(shell, `unknown option ${typed}.${suggestShellWord(name, NAMES)}`);
    printShellInfo(shell, `${name} has no effect in Holdfast`);
    return SHELL_EXIT_OK;
  }
  if (value === undefined) {
    shell.io.out(`${shellPreference(shell, found)}\n`);
    return SHELL_EXIT_OK;
  }
  return setShellPreference(shell, found, value)
    ? SHELL_EXIT_OK
    : reportShellError(
        shell,
        `${name} must be ${(found.choices ?? []).join(' or ')}, not "${value}"`,
      );
}
