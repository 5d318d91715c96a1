/** Defines a shell level: its commands, and the arguments and options of each. */
import type { Milliseconds, Score } from '@holdfast/base';
import { reportShellError, type CrmShell, SHELL_EXIT_USAGE, type ShellExitCode } from './shell.ts';
import { type ShellArgument, shellCommandUsage, type ShellOption } from './command-table.ts';
import { readShellWords } from './parse-arguments.ts';

export type ShellCommand = {
  /** The command's name, followed by its aliases. */
  readonly names: readonly string[];
  readonly usage: string;
  /** A one-sentence description. */
  readonly help: string;
  /** Additional paragraphs for `help` and the manual. */
  readonly details?: string;
  /** Absent if the command was not created by `defineShellCommand`. */
  readonly arguments?: readonly ShellArgument[];
  readonly options?: readonly ShellOption[];
  /** The minimum and maximum number of arguments. If the number is outside this range, the usage is printed. */
  readonly arity: readonly [number, number];
  readonly run: (
    shell: CrmShell,
    words: readonly string[],
  ) => ShellExitCode | Promise<ShellExitCode>;
};

export type ShellLevel = {
  readonly name: string;
  readonly commands: readonly ShellCommand[];
  /** The command that a bare `crm LEVEL` runs. If absent, the level is entered interactively. */
  readonly overview?: string;
  /** Called when the level is left. `configure` uses it to commit. */
  readonly leave?: (shell: CrmShell) => Promise<ShellExitCode>;
  /** Pending changes that are committed when the level is left. An interactive user is asked first. */
  readonly changes?: {
    readonly arePending: (shell: CrmShell) => boolean;
    readonly discard: (shell: CrmShell) => void;
    /** Records that a script line was rejected, which makes the pending changes incomplete. */
    readonly refuseLine: (shell: CrmShell, command: string, line: number) => void;
  };
};

/** Maps `HOST-KEY` and `--host-key` to `hostKey`. */
type InputName<Name extends string> = Name extends `--${infer Rest}`
  ? CamelCase<Rest>
  : CamelCase<Lowercase<Name>>;
type CamelCase<Text extends string> = Text extends `${infer First}-${infer Rest}`
  ? `${First}${Capitalize<CamelCase<Rest>>}`
  : Text;

type InputWord<Kind> = Kind extends readonly string[]
  ? Kind[number]
  : Kind extends 'number' | { readonly from: number }
    ? number
    : Kind extends 'duration'
      ? Milliseconds
      : Kind extends 'score'
        ? Score
        : string;

type ArgumentInput<Argument extends ShellArgument> = Argument extends { readonly isRepeated: true }
  ? readonly InputWord<Argument['kind']>[]
  : Argument extends { readonly isOptional: true }
    ? InputWord<Argument['kind']> | undefined
    : InputWord<Argument['kind']>;

type OptionInput<Option extends ShellOption> = Option extends {
  readonly value: { readonly kind: infer Kind };
}
  ? Option extends { readonly isRepeated: true }
    ? readonly InputWord<Kind>[]
    : InputWord<Kind> | undefined
  : boolean;

/** The parsed arguments and options, by name. */
export type ShellInput<
  Arguments extends readonly ShellArgument[],
  Options extends readonly ShellOption[],
> = {
  readonly [Each in Arguments[number] as InputName<Each['name']>]: ArgumentInput<Each>;
} & { readonly [Each in Options[number] as InputName<Each['name']>]: OptionInput<Each> };

type ShellCommandDefinition<
  Arguments extends readonly ShellArgument[],
  Options extends readonly ShellOption[],
> = {
  /** The command's name, followed by its aliases, separated by spaces. */
  readonly names: string;
  readonly help: string;
  readonly details?: string;
  readonly arguments?: Arguments;
  readonly options?: Options;
  readonly run: (
    shell: CrmShell,
    input: ShellInput<Arguments, Options>,
  ) => ShellExitCode | Promise<ShellExitCode>;
};

/**
 * Defines a command from its table of arguments and options. Usage, help, error messages and completion are derived
 * from the table.
 */
export function defineShellCommand<
  const Arguments extends readonly ShellArgument[] = readonly [],
  const Options extends readonly ShellOption[] = readonly [],
>(definition: ShellCommandDefinition<Arguments, Options>): ShellCommand {
  const { names, help, details, run } = definition;
  const table = { arguments: definition.arguments ?? [], options: definition.options ?? [] };
  const [name = '', ...aliases] = names.split(' ');
  const usage = shellCommandUsage(name, table);
  return {
    names: [name, ...aliases],
    usage,
    help,
    ...(details === undefined ? {} : { details }),
    ...table,
    arity: [0, ANY_ARGUMENT_COUNT],
    run: (shell, words) => {
      const input = readShellWords(table, words);
      if (input.ok) {
        const { json } = input.value;
        const values =
          json === false ? { ...input.value, json: shell.options.isJson } : input.value;
        return run(shell, values as ShellInput<Arguments, Options>);
      }
      const code = reportShellError(shell, `${name}: ${input.fault}`, SHELL_EXIT_USAGE);
      shell.io.err(`usage: ${usage}\n`);
      return code;
    },
  };
}

/**
 * Defines a command that has its own syntax and parses its arguments itself. The table is used only for help and
 * completion.
 */
export function defineFreeShellCommand(definition: {
  readonly names: string;
  /** The usage line, if it cannot be derived from the table. */
  readonly usage?: string;
  readonly help: string;
  readonly details?: string;
  readonly arguments?: readonly ShellArgument[];
  readonly options?: readonly ShellOption[];
  /** The minimum and maximum number of arguments. If the number is outside this range, the usage is printed. */
  readonly least?: number;
  readonly most?: number;
  readonly run: ShellCommand['run'];
}): ShellCommand {
  const { names, usage, arguments: words = [], options = [], ...rest } = definition;
  const { least = 0, most = ANY_ARGUMENT_COUNT } = rest;
  const [name = '', ...aliases] = names.split(' ');
  const table = { arguments: words, options };
  return {
    ...rest,
    arity: [least, most],
    ...table,
    names: [name, ...aliases],
    usage: usage ?? shellCommandUsage(name, table),
  };
}

/** The option for commands with machine-readable output. `crm --json` sets it for all of them. */
export const JSON_OPTION = { name: '--json', help: 'print the output as JSON' } as const;

/** The arguments of `set NAME VALUE`, `show NAME` and `delete NAME`. */
export const PAIR_ARGUMENTS = [
  { name: 'ACTION', kind: ['set', 'show', 'delete'] },
  { name: 'NAME', kind: 'text' },
  { name: 'VALUE', kind: 'text', isOptional: true, help: 'required for set' },
] as const;

const ANY_ARGUMENT_COUNT = Number.MAX_SAFE_INTEGER;
