/** The table of a command's arguments and options, and its one-line usage. */

/** The kind of an argument, which determines how it is validated and completed. */
export type ShellArgumentKind =
  | 'address'
  | 'agent'
  /** A copy of the configuration, created with `cib new`. */
  | 'copy'
  | 'device'
  | 'directory'
  /** The subject of `explain`. `explain-name` is the name that follows a topic. */
  | 'explain-subject'
  | 'explain-name'
  | 'file'
  | 'host'
  | 'interface'
  | 'node'
  /** The ID of any object in the configuration. */
  | 'object'
  /** An agent action, such as `start` or `monitor`. */
  | 'operation'
  /** A parameter of the resource named earlier on the line. */
  | 'parameter'
  | 'meta-attribute'
  | 'property'
  | 'resource'
  | 'service'
  | 'text'
  /** A constraint lifetime such as `10m` or `PT1H`, kept as typed. */
  | 'lifetime'
  | 'duration'
  | 'score'
  /** A non-negative integer. */
  | 'number'
  /** An integer within a range. */
  | { readonly from: number; readonly to: number }
  /** One of these words. */
  | readonly string[];

export type ShellArgument = {
  /** The uppercase name shown in usage and help. `HOST-KEY` becomes `hostKey` in the input of `run`. */
  readonly name: string;
  readonly kind: ShellArgumentKind;
  readonly isOptional?: boolean;
  /** If true, the argument takes one or more values, or zero or more with `isOptional`. */
  readonly isRepeated?: boolean;
  readonly help?: string;
};

export type ShellOption = {
  /** The long name. `--host-key` becomes `hostKey` in the input of `run`. */
  readonly name: `--${string}`;
  readonly short?: `-${string}`;
  /** A bare word that also selects the option, as in crmsh, such as `force`. */
  readonly word?: string;
  /** The option's value. If absent, the option is a boolean flag. */
  readonly value?: Pick<ShellArgument, 'name' | 'kind'>;
  /** May be given more than once. */
  readonly isRepeated?: boolean;
  readonly help: string;
};

/** The arguments and options that a command accepts. */
export type ShellWordTable = {
  readonly arguments: readonly ShellArgument[];
  readonly options: readonly ShellOption[];
};

/** Maximum number of choices in the usage line. Longer lists appear only in the help. */
const CHOICES_SHOWN_MAX = 6;

/** Maximum number of options in the usage line. Longer lists appear only in the help. */
const OPTIONS_SHOWN_MAX = 4;

/** Returns a usage line, such as `ban RESOURCE [NODE] [--force]`. */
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

/** Returns an option's usage, such as `--device DEVICE`. */
function shellOptionUsage({ name, value }: ShellOption): string {
  if (value === undefined) return name;
  return `${name} ${Array.isArray(value.kind) ? value.kind.join('|') : value.name}`;
}
