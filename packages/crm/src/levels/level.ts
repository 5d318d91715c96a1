/** A level of the shell: its commands, by name, and what words each of them takes. */
import type { Milliseconds, Score } from '@holdfast/base';
import {
  reportShellError,
  type CrmShell,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../shell/shell.ts';
import { type ShellArgument, shellCommandUsage, type ShellOption } from './command-table.ts';
import { readShellWords } from './command-words.ts';

export type ShellCommand = {
  /** The name first, then the other words it answers to. */
  readonly names: readonly string[];
  readonly usage: string;
  /** What it does, in one sentence. */
  readonly help: string;
  /** What else is worth knowing: paragraphs for `help` and the manual. */
  readonly details?: string;
  /** Absent where a command was not made by `defineShellCommand`. */
  readonly arguments?: readonly ShellArgument[];
  readonly options?: readonly ShellOption[];
  /** Least and most arguments; beyond them the usage is shown. */
  readonly arity: readonly [number, number];
  readonly run: (
    shell: CrmShell,
    words: readonly string[],
  ) => ShellExitCode | Promise<ShellExitCode>;
};

export type ShellLevel = {
  readonly name: string;
  readonly commands: readonly ShellCommand[];
  /** The command that `crm LEVEL` alone runs; absent: it opens the level. */
  readonly overview?: string;
  /** What happens when the level is left: `configure` commits. */
  readonly leave?: (shell: CrmShell) => Promise<ShellExitCode>;
  /** Changes that leaving commits: a person is asked first. */
  readonly changes?: {
    readonly arePending: (shell: CrmShell) => boolean;
    readonly discard: (shell: CrmShell) => void;
    /** A line of a script was refused: what is pending is not whole without it. */
    readonly refuseLine: (shell: CrmShell, command: string, line: number) => void;
  };
};

/** `HOST-KEY` and `--host-key` are `hostKey`. */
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

/** What was typed, by name. */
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
  /** The name first, then the other words it answers to, with blanks between. */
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

/** A command, from the table of its words: usage, help, messages and completion follow from it. */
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
 * A command whose words are a language of its own, which it reads itself; the table serves help and
 * completion.
 */
export function defineFreeShellCommand(definition: {
  readonly names: string;
  /** What the table cannot say in one line. */
  readonly usage?: string;
  readonly help: string;
  readonly details?: string;
  readonly arguments?: readonly ShellArgument[];
  readonly options?: readonly ShellOption[];
  /** How many words can make sense; fewer and more are answered with the usage. */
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

/** For commands that have an answer for machines; `crm --json` gives it to all of them. */
export const JSON_OPTION = { name: '--json', help: 'print the output as JSON' } as const;

/** `set NAME VALUE`, `show NAME`, `delete NAME`. */
export const PAIR_ARGUMENTS = [
  { name: 'ACTION', kind: ['set', 'show', 'delete'] },
  { name: 'NAME', kind: 'text' },
  { name: 'VALUE', kind: 'text', isOptional: true, help: 'required for set' },
] as const;

const ANY_ARGUMENT_COUNT = Number.MAX_SAFE_INTEGER;
