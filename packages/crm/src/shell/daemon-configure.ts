/**
 * Commands of `configure` inside the daemon, which has the configuration at hand and its code warm: a program of
 * its own takes longer to start than most of them take. Only those are run that ask no person, start no program
 * and look at nothing but the configuration.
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

/** Longer files are read by a program of its own: the daemon has other work. */
const FILE_BYTES_MAX = 4 * 1024 * 1024;

/** Who has typed it, and what the daemon does for him. */
export type CrmConfigureCaller = {
  readonly user: string;
  readonly root: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly client: Client;
  readonly store: ShellCibStore;
  /** With the caller's rights; `-` is his standard input. */
  readonly readBytes: (path: string) => Promise<Result<Uint8Array, string>>;
  readonly letOthersWork: () => Promise<void>;
  /** He has given up, or was ended: what he typed may be half of what he meant. */
  readonly isGone: () => boolean;
  readonly now: () => number;
};

export type CrmConfigureResult = {
  readonly code: ShellExitCode;
  readonly stdout: string;
  readonly stderr: string;
};

/** `words`: those behind `crm`. Undefined: nothing was done, and a shell of its own is to do it. */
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
  // Somebody may wait for hours.
  if (shell.waits) return undefined;
  const code = await runAndCommit(shell, () =>
    runShellCommand(shell, { level: configureLevel.name, command }, rest),
  );
  return files.areUnread ? undefined : { code, ...said };
}

/** Ended with Ctrl-C, a shell of its own would change nothing either. */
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
  // The terminal's name is sent where messages go to one.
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
      // Standard input can be read once: a shell that came after would find it empty.
      const isTaken = bytes.ok && (path === '-' || bytes.value.length <= FILE_BYTES_MAX);
      if (!isTaken) {
        // Nothing was changed without it: the shell reads it, or says what is wrong with it.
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
