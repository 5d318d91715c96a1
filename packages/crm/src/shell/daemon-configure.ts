/**
 * Runs `configure` commands inside the daemon, which already has the configuration in memory and the code loaded.
 * Starting a separate process takes longer than most of these commands. A command qualifies only if it never prompts,
 * starts no program and reads nothing but the configuration.
 */
import { fail, type Result } from '@holdfast/base';
import type { Client } from '@holdfast/ipc';
import { OBJECT_COMMANDS } from '../language/parse.ts';
import { unquotePastedWord } from '../language/odd-characters.ts';
import { configureLevel } from '../levels/configure.ts';
import { colorShellMessage, wantsShellColors } from './colors.ts';
import { loadPreferencesOfCaller } from './preferences.ts';
import { runShellCommand } from './run-command.ts';
import {
  type CrmShell,
  openShell,
  SHELL_EXIT_OK,
  type ShellCibStore,
  type ShellExitCode,
  type ShellIo,
} from './shell.ts';
import { decompressText } from './text-file.ts';

const COMMANDS: ReadonlySet<string> = new Set([
  ...OBJECT_COMMANDS,
  ...['load', 'show', 'get_property', 'set', 'modgroup', 'rename'],
]);

/** Larger files are left to a separate shell process, to keep the daemon responsive. */
const FILE_BYTES_MAX = 4 * 1024 * 1024;

/** The calling user, and the services that the daemon provides on that user's behalf. */
export type CrmConfigureCaller = {
  readonly user: string;
  readonly root: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly client: Client;
  readonly store: ShellCibStore;
  /** Reads a file with the caller's permissions; `-` is the caller's standard input. */
  readonly readBytes: (path: string) => Promise<Result<Uint8Array, string>>;
  readonly letOthersWork: () => Promise<void>;
  /** Returns true if the caller has disconnected or was killed, in which case its input may be incomplete. */
  readonly isGone: () => boolean;
  readonly now: () => number;
};

export type CrmConfigureResult = {
  readonly code: ShellExitCode;
  readonly stdout: string;
  readonly stderr: string;
};

/**
 * Runs a command; `words` are the arguments of `crm`. Returns undefined if nothing was done and a separate shell
 * process must run the command.
 */
export async function runCrmConfigure(
  words: readonly string[],
  caller: CrmConfigureCaller,
): Promise<CrmConfigureResult | undefined> {
  const [first = ''] = words;
  const isForced = /^(-F|--force)$/.test(first);
  const [level, ...typed] = isForced ? words.slice(1) : words;
  const [name = '', ...rest] = typed.flatMap((word) => {
    const plain = unquotePastedWord(word);
    return plain.ok ? [plain.value] : [];
  });
  const command = configureLevel.commands.find(({ names }) => names[0] === name);
  const isHere = level === 'configure' && rest.length === typed.length - 1 && COMMANDS.has(name);
  if (command === undefined || !isHere || rest.some((word) => /^(--help|-h)$/.test(word)))
    return undefined;
  const said = { stdout: '', stderr: '' };
  const files = { areUnread: false };
  const shell = openShell(ioOf(caller, said, files), {
    socket: '',
    root: caller.root,
    user: caller.user,
    isForced,
    isJson: false,
  });
  shell.client = caller.client;
  shell.cibStore = storeWhileThere(caller);
  await loadPreferencesOfCaller(shell, caller.environment, async (path) => {
    const bytes = await caller.readBytes(path);
    return bytes.ok ? Buffer.from(bytes.value).toString() : '';
  });
  // With `wait` enabled, the command could take hours.
  if (shell.waits) return undefined;
  const code = await runAndCommit(shell, () =>
    runShellCommand(shell, { level: configureLevel.name, command }, rest),
  );
  return files.areUnread ? undefined : { code, ...said };
}

/**
 * Returns a store that refuses changes once the caller is gone. A separate shell process interrupted with Ctrl-C
 * would not change anything either.
 */
function storeWhileThere({ store, isGone }: CrmConfigureCaller): ShellCibStore {
  const message = 'the client has disconnected; nothing was changed';
  return {
    ...store,
    change: (edited, about) =>
      isGone() ? Promise.resolve(fail({ code: 'failed', message })) : store.change(edited, about),
  };
}

async function runAndCommit(
  shell: CrmShell,
  run: () => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const code = await run();
  const left = (await configureLevel.leave?.(shell)) ?? SHELL_EXIT_OK;
  return code === SHELL_EXIT_OK ? left : code;
}

function ioOf(
  { environment, readBytes, letOthersWork, now }: CrmConfigureCaller,
  said: { stdout: string; stderr: string },
  files: { areUnread: boolean },
): ShellIo {
  // The client sends TERM only if its messages go to a terminal.
  const isColored = wantsShellColors(undefined, environment['TERM'] !== undefined, environment);
  const notHere = (): never => {
    throw new Error('this operation requires a separate shell process');
  };
  return {
    out: (text) => {
      said.stdout += text;
    },
    err: (text) => {
      said.stderr += isColored ? colorShellMessage(text) : text;
    },
    outBytes: notHere,
    confirm: undefined,
    readFile: async (path) => {
      const bytes = await readBytes(path);
      // Standard input can be read only once, so it cannot be left to a separate shell process.
      const isTaken = bytes.ok && (path === '-' || bytes.value.length <= FILE_BYTES_MAX);
      if (!isTaken) {
        // Nothing has been changed yet. A separate shell process will read the file or report the error.
        files.areUnread = true;
        throw new Error('the file must be read by a separate shell process');
      }
      const text = decompressText(bytes.value);
      if (text.ok) return text.value;
      throw new Error(text.fault);
    },
    readBytes: notHere,
    writeFile: notHere,
    replaceFile: notHere,
    resolves: notHere,
    letOthersWork,
    now,
  };
}
