/** One invocation of `crm`: options, then a command, a script, or the interactive shell. */
import { userInfo } from 'node:os';
import { errorStack } from '@holdfast/base';
import { socketPath } from '@holdfast/ipc';
import { CommanderError } from 'commander';
import { isConfinedNode } from '@holdfast/base/confinement';
import { PLAYGROUND_NETWORK } from './core/confinement.ts';
import { loadRootLevel } from './commands/levels.ts';
import type { ShellLevel } from './core/level.ts';
import { loadShellLevel } from './core/lookup.ts';
import { loadShellPreferences } from './core/preferences.ts';
import { type CrmProcess, openProcessIo, setDialogueTerminal } from './core/process-io.ts';
import {
  createCrmProgram,
  type CrmProgramOptions,
  readProgramOptionsOfLine,
} from './core/global-options.ts';
import { openShellSession, runScript, runSingleCommand } from './core/run.ts';
import {
  closeShell,
  type CrmShell,
  openShell,
  readShellFile,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from './core/shell.ts';

/** Timeout for tab completion. Offering no completions is better than making the user wait for a slow daemon. */
const COMPLETION_MS_MAX = 2000;

/** Runs `crm` with these arguments and returns its exit code. Errors are printed, not thrown. */
export async function runCrm(args: readonly string[], host: CrmProcess): Promise<number> {
  try {
    return await runCommandLine(args, host);
  } catch (error) {
    // Commander has already printed the help, the version or the usage error.
    if (error instanceof CommanderError) return error.exitCode;
    const { describeHostFault } = await import('./host/system-errors.ts');
    host.stderr.write(`ERROR: ${describeHostFault(error) ?? errorStack(error)}\n`);
    return SHELL_EXIT_FAILED;
  }
}

async function runCommandLine(args: readonly string[], host: CrmProcess): Promise<ShellExitCode> {
  const program = createCrmProgram()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => host.stdout.write(text),
      writeErr: (text) => host.stderr.write(text),
    })
    .parse(args, { from: 'user' });
  const given = program.opts<CrmProgramOptions>();
  // The line being completed specifies which cluster and which CIB copy to use.
  const options =
    given.complete === undefined
      ? given
      : { ...given, ...readProgramOptionsOfLine(given.complete).options };
  const root = options.root ?? host.env['HOLDFAST_ROOT'] ?? '/';
  const caller = isConfinedNode(root) ? { ...host, network: PLAYGROUND_NETWORK } : host;
  const shell = openShell(openProcessIo(caller, options.display), {
    socket: socketPath(host.env, { root: options.root, socket: options.socket }),
    root,
    user: userName(),
    isForced: options.force === true,
    isJson: options.json === true,
    keepsGoodLines: options.keepGood === true,
  });
  loadShellPreferences(shell);
  if (options.wait === true) shell.waits = true;
  if (options.complete !== undefined) host.exitAfter(COMPLETION_MS_MAX);
  try {
    return await runShell(shell, options, program.args, host.stdin.isTTY === true);
  } finally {
    closeShell(shell);
  }
}

async function runShell(
  shell: CrmShell,
  options: CrmProgramOptions,
  words: readonly string[],
  isInteractive: boolean,
): Promise<ShellExitCode> {
  if (options.complete !== undefined)
    return completeFromShell(shell, options.complete, options.cib);
  const chosen = await prepareShell(shell, options);
  if (chosen !== SHELL_EXIT_OK) return chosen;
  if (options.cibsecret !== undefined) {
    const { runCibsecret } = await import('./commands/resource/cibsecret.ts');
    return runCibsecret(shell, words, options.cibsecret === 'cib');
  }
  // Another node runs this for each comparison, and loading the levels would double its CPU time.
  if (words.length === 2 && words.join(' ') === 'cluster files')
    return (await import('./commands/cluster/file-server.ts')).serveFileRequests(shell);
  return runCommands(shell, options, words, isInteractive);
}

async function runCommands(
  shell: CrmShell,
  options: CrmProgramOptions,
  words: readonly string[],
  isInteractive: boolean,
): Promise<ShellExitCode> {
  const place = openShellSession(shell, await loadRootLevel());
  const [first = ''] = words;
  const below = words.length === 1 ? await loadShellLevel(place.root, first) : undefined;
  const command = singleCommandOf(words, below);
  if (command !== undefined) return runSingleCommand(place, command);
  const start = below ?? place.root;
  const script = options.file ?? (isInteractive ? undefined : '-');
  if (script !== undefined) {
    const text = await readShellFile(shell, script);
    return text === undefined ? SHELL_EXIT_FAILED : runScript(place, text, start);
  }
  place.level = start;
  const { runShellDialogue } = await import('./core/terminal/interactive.ts');
  return runShellDialogue(place, setDialogueTerminal);
}

/** Returns the command to run, or undefined if the arguments open a level or the interactive shell. */
function singleCommandOf(
  words: readonly string[],
  below: ShellLevel | undefined,
): readonly string[] | undefined {
  if (below?.overview !== undefined) return [...words, below.overview];
  return words.length > 0 && below === undefined ? words : undefined;
}

/** Applies the `-o` and `-c` options. */
async function prepareShell(
  shell: CrmShell,
  { opt, cib }: CrmProgramOptions,
): Promise<ShellExitCode> {
  return (await setOptions(shell, opt)) || chooseCib(shell, cib);
}

/** Applies options such as `-o wait=yes`. */
async function setOptions(shell: CrmShell, pairs: readonly string[] = []): Promise<ShellExitCode> {
  if (pairs.length === 0) return SHELL_EXIT_OK;
  const { setOption } = await import('./commands/options.ts');
  const codes = pairs.map((pair) => setOption(shell, pair.split(/=(.*)/s, 2)));
  return codes.find((code) => code !== SHELL_EXIT_OK) ?? SHELL_EXIT_OK;
}

/**
 * Selects the CIB from `-c NAME`, or from CIB_shadow or CIB_file, the environment variables that Pacemaker's tools
 * use.
 */
async function chooseCib(shell: CrmShell, name: string | undefined): Promise<ShellExitCode> {
  if (name !== undefined) return (await import('./commands/cib/level.ts')).useCibCopy(shell, name);
  if (process.env['CIB_shadow'] !== undefined || process.env['CIB_file'] !== undefined)
    shell.cibFile = (await import('./core/cib/shadow-copies.ts')).cibFileOfShell(shell);
  return SHELL_EXIT_OK;
}

async function completeFromShell(
  shell: CrmShell,
  line: string,
  cib: string | undefined,
): Promise<ShellExitCode> {
  const chosen = await chooseCib(shell, cib);
  if (chosen !== SHELL_EXIT_OK) return chosen;
  const { printCompletions } = await import('./core/completion/print.ts');
  return printCompletions(shell, await loadRootLevel(), line);
}

/** Returns the user name, or the UID if the user has no name, as can happen in a container. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.() ?? 0}`;
  }
}
