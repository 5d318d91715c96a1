/** The table of the words a command takes, and its usage in one line. */

/** What a word stands for, which decides how it is checked and what Tab offers. */
export type ShellArgumentKind =
  | 'address'
  | 'agent'
  /** A copy of the configuration, made with `cib new`. */
  | 'copy'
  | 'device'
  | 'directory'
  /** What `explain` is asked about, and the name after a topic. */
  | 'explain-subject'
  | 'explain-name'
  | 'file'
  | 'host'
  | 'interface'
  | 'node'
  /** The id of anything in the configuration. */
  | 'object'
  /** What an agent can do: `start`, `monitor`. */
  | 'operation'
  /** Of the agent of the resource that is named before. */
  | 'parameter'
  | 'meta-attribute'
  | 'property'
  | 'resource'
  | 'text'
  /** How long a constraint holds, `10m` or `PT1H`, as it was typed. */
  | 'lifetime'
  | 'duration'
  | 'score'
  /** A whole number from 0. */
  | 'number'
  /** A whole number within limits. */
  | { readonly from: number; readonly to: number }
  /** One of these words. */
  | readonly string[];

export type ShellArgument = {
  /** In capitals, as usage and help show it: `HOST-KEY` is `hostKey` in the input of `run`. */
  readonly name: string;
  readonly kind: ShellArgumentKind;
  readonly isOptional?: boolean;
  /** One or more; with `isOptional` none, too. */
  readonly isRepeated?: boolean;
  readonly help?: string;
};

export type ShellOption = {
  /** `--host-key` is `hostKey` in the input of `run`. */
  readonly name: `--${string}`;
  readonly short?: `-${string}`;
  /** Also meant by this word alone, as crmsh has it: `force`. */
  readonly word?: string;
  /** What follows it; absent: nothing, and the input is true or false. */
  readonly value?: Pick<ShellArgument, 'name' | 'kind'>;
  /** May be given more than once. */
  readonly isRepeated?: boolean;
  readonly help: string;
};

/** The words a command takes. */
export type ShellWordTable = {
  readonly arguments: readonly ShellArgument[];
  readonly options: readonly ShellOption[];
};

/** More words to choose from than these are told by help. */
const CHOICES_SHOWN_MAX = 6;

/** More options than these are told by help, not by the usage line. */
const OPTIONS_SHOWN_MAX = 4;

/** `ban RESOURCE [NODE] [--force]` */
export function shellCommandUsage(name: string, table: ShellWordTable): string {
  const options =
    table.options.length > OPTIONS_SHOWN_MAX
      ? ['[OPTION …]']
      : table.options.map((option) => `[${shellOptionUsage(option)}]`);
  return [name, ...table.arguments.map(shellArgumentUsage), ...options].join(' ');
}

function shellArgumentUsage(argument: ShellArgument): string {
  const { kind, name, isOptional = false, isRepeated = false } = argument;
  const shows = Array.isArray(kind) && kind.length <= CHOICES_SHOWN_MAX;
  const word = shows ? kind.join('|') : name;
  const shown = isRepeated ? `${word} …` : word;
  return isOptional ? `[${shown}]` : shown;
}

/** `--device DEVICE` */
function shellOptionUsage({ name, value }: ShellOption): string {
  if (value === undefined) return name;
  return `${name} ${Array.isArray(value.kind) ? value.kind.join('|') : value.name}`;
}
