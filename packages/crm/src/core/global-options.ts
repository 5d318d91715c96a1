/** The global options of `crm`, which precede the command. */
import { COMMON_TASKS_HELP, formatHelpRows, wrapHelpText } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import { Command, Option } from 'commander';

export type CrmProgramOptions = {
  readonly force?: boolean;
  readonly json?: boolean;
  readonly root?: string;
  readonly socket?: string;
  readonly file?: string;
  readonly keepGood?: boolean;
  readonly cib?: string;
  readonly wait?: boolean;
  readonly opt?: readonly string[];
  readonly display?: string;
  /** A partial command line, for bash and zsh completion. */
  readonly complete?: string;
  /** Set if the arguments are those of `cibsecret`. */
  readonly cibsecret?: 'cib' | 'files';
};

const COMMON_OPTIONS: readonly (string | undefined)[] = ['--force', '--json', '--wait'];

function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

export function createCrmProgram(): Command {
  return new Command('crm')
    .description('Command-line shell for Holdfast clusters.')
    .argument('[words...]', 'a command; without one, commands are read from standard input')
    .option('-F, --force', 'do not ask for confirmation')
    .option('-f, --file <path>', 'read commands from a file')
    .option('--keep-good', 'commit the valid lines of a script even if others fail')
    .option('-c, --cib <name>', 'work on a copy of the configuration (crm cib new)')
    .option('-H, --root <directory>', 'connect to the daemon that uses this root directory')
    .option('--socket <path>', "path of the daemon's socket")
    .option('--json', 'print JSON if the command supports it')
    .option('-w, --wait', 'wait after each change until the cluster has applied it')
    .option('-D, --display <type>', 'plain or color; colors are used only on terminals')
    .option('-o, --opt <name=value>', 'set an option for this run (see crm options)', collect)
    .option('-R, --regression-tests', 'accepted for compatibility')
    .option('-d, --debug', 'accepted for compatibility')
    .option('--scriptdir <directory>', 'accepted for compatibility')
    .addOption(new Option('--complete <line>').hideHelp())
    .addOption(new Option('--cibsecret <scope>').choices(['cib', 'files']).hideHelp())
    .version(installedVersion())
    .passThroughOptions()
    .enablePositionalOptions()
    .configureHelp({ formatHelp: shortHelp })
    .helpCommand(false);
}

/** Fits one screen. The manual page describes all options. */
function shortHelp({ options }: Command): string {
  const shown = options.filter(({ hidden }) => !hidden);
  const rows = shown
    .filter(({ long }) => COMMON_OPTIONS.includes(long))
    .map(({ flags, description }) => [flags, description] as const);
  const others = shown.map(({ long }) => long).filter((name) => !COMMON_OPTIONS.includes(name));
  const rest = wrapHelpText(`Other options (man crm): ${others.join(' ')}`);
  return [
    'Usage: crm [options] COMMAND\n',
    COMMON_TASKS_HELP,
    ...formatHelpRows(rows),
    `${rest}\n`,
  ].join('\n');
}

/** Splits a partial command line into the completed global options and the rest. */
export function readProgramOptionsOfLine(line: string): {
  readonly options: CrmProgramOptions;
  readonly rest: string;
} {
  const known = createCrmProgram().options;
  const options: Record<string, unknown> = {};
  let rest = line.trimStart();
  for (;;) {
    const [whole = '', name = '', joined] = /^(-[^\s=]+)(?:=(\S*))?\s+/.exec(rest) ?? [];
    if (name === '') return { options, rest };
    rest = rest.slice(whole.length);
    const option = known.find(({ short, long }) => name === short || name === long);
    if (option?.required !== true) continue;
    const [following = ''] = joined === undefined ? (/^\S+\s+/.exec(rest) ?? []) : [];
    rest = rest.slice(following.length);
    options[option.attributeName()] = joined ?? following.trim();
  }
}
