/** Connects the shell to the streams of its process, and to the host's files and network. */
import { lookup } from 'node:dns/promises';
import { stat, writeFile } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { type Result, wallClockNow } from '@holdfast/base';
import {
  LARGE_FILE_BYTES_MAX,
  readLimitedFile,
  readLimitedStream,
} from '@holdfast/base/input-files';
import type { CorosyncConfHostView } from '@holdfast/corosync-conf';
import type { SshConnection, SshOptions, SshQuestions } from '@holdfast/remote';
import { colorShellMessage, wantsShellColors } from './terminal/colors.ts';
import { askOnTerminal, type TerminalQuestion } from './terminal/prompt.ts';
import { openTerminalScreen, type ShellScreen, terminalSize } from './terminal/screen.ts';
import type { ShellIo } from './shell.ts';
import type { ShellTerminal } from './terminal/input.ts';

type OutputStream = {
  readonly write: (data: string | Uint8Array) => unknown;
  readonly isTTY?: boolean;
};

/** The parts of a process that one invocation of `crm` uses. */
export type CrmProcess = {
  readonly stdin: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly env: NodeJS.ProcessEnv;
  /** Terminates the process after this delay, unless it has already exited. */
  readonly exitAfter: (delayMs: number) => void;
  /** Overrides the host's identity, name resolution and SSH access, because a lab machine does not have its own. */
  readonly network?: Required<Pick<ShellIo, 'host' | 'resolves' | 'connect'>>;
};

/** Files written by `save` contain passwords, so only the owner may read them. */
const FILE_MODE = 0o600;

export function openProcessIo(
  { stdin, stdout, stderr, env, network }: CrmProcess,
  display: string | undefined,
): ShellIo {
  const isAttended = stdin.isTTY === true && stdout.isTTY === true;
  /** `-` is standard input. */
  const readBytes = (path: string, bytesMax = LARGE_FILE_BYTES_MAX): Promise<Uint8Array> =>
    path === '-' ? readLimitedStream(stdin, bytesMax) : readLimitedFile(path, bytesMax);
  const isColored = wantsShellColors(display, stderr.isTTY === true, env);
  return {
    out: (text) => stdout.write(text),
    err: (text) => stderr.write(isColored ? colorShellMessage(text) : text),
    outBytes: (bytes) => stdout.write(bytes),
    confirm: isAttended ? confirm : undefined,
    ...(isAttended ? { ask, openScreen } : {}),
    ...(stdout.isTTY === true ? { size: terminalSize } : {}),
    readFile: async (path, bytesMax) => {
      const { decompressText } = await import('./text-file.ts');
      const text = decompressText(await readBytes(path, bytesMax), bytesMax);
      if (text.ok) return text.value;
      throw new Error(text.fault);
    },
    readBytes,
    filter: async (command, text) =>
      (await import('./external-programs.ts')).filterText(command, text),
    ...(isAttended || env['EDITOR'] !== undefined ? { edit: editInTerminal } : {}),
    writeFile: (path, text) => writeFile(path, text, { mode: FILE_MODE }),
    replaceFile,
    resolves: (name) =>
      lookup(name).then(
        () => true,
        () => false,
      ),
    now: wallClockNow,
    onInterrupt: (run) => {
      process.once('SIGINT', run);
      return () => process.removeListener('SIGINT', run);
    },
    deferHangup,
    host: viewHost,
    connect: (host, options = {}) => connect(host, options, isAttended),
    ...network,
  };
}

let deferrals = 0;

export function isHangupDeferred(): boolean {
  return deferrals > 0;
}

function deferHangup(): () => void {
  let hasHungUp = false;
  const defer = (): void => {
    hasHungUp = true;
  };
  process.on('SIGHUP', defer);
  deferrals += 1;
  return () => {
    process.removeListener('SIGHUP', defer);
    deferrals -= 1;
    if (hasHungUp) process.kill(process.pid, 'SIGHUP');
  };
}

/**
 * Connects over SSH. Without a terminal, login must work without prompts, which requires a known host and either an
 * SSH agent or an unencrypted key file.
 */
async function connect(
  host: string,
  options: SshOptions,
  isAttended: boolean,
): Promise<Result<SshConnection, string>> {
  const { connectOverSsh, parseSshTarget } = await import('@holdfast/remote');
  const target = parseSshTarget(host);
  if (!target.ok) return target;
  const questions = isAttended ? SSH_QUESTIONS : undefined;
  return connectOverSsh(target.value, { asRoot: true, questions, ...options });
}

/** Serializes prompts, because connections to several hosts may need input at the same time. */
let lastQuestion: Promise<unknown> = Promise.resolve();
function inTurn<Answer>(ask: () => Promise<Answer>): Promise<Answer> {
  const answer = lastQuestion.then(ask);
  lastQuestion = answer.catch(() => undefined);
  return answer;
}
const SSH_QUESTIONS: SshQuestions = {
  confirm: (question, signal) => inTurn(() => confirm(question, signal)),
  secret: (prompt, signal) => inTurn(() => ask(prompt, { isSecret: true, signal })),
};

/** Hands the terminal over to the editor and runs the editor. */
async function editInTerminal(text: string, suffix: string): Promise<Result<string, string>> {
  terminal?.release();
  return (await import('./external-programs.ts')).editText(text, suffix);
}

async function viewHost(names: readonly string[]): Promise<CorosyncConfHostView> {
  const found = await Promise.all(
    names.map(async (name) => {
      const all = await lookup(name, { all: true }).catch(() => []);
      return [name, all.map(({ address }) => address)] as const;
    }),
  );
  const addresses = Object.values(networkInterfaces()).flatMap((list) =>
    (list ?? []).map(({ address }) => address),
  );
  return { hostname: hostname(), addresses, resolved: new Map(found) };
}

/** Replaces an existing file and preserves its mode. */
async function replaceFile(path: string, text: string): Promise<void> {
  const { mode } = await stat(path);
  const { writeHostFile } = await import('../host/replace-file.ts');
  await writeHostFile(path, text, { mode: mode & 0o777 });
}

/** The terminal of the interactive shell, which is released while the user is being prompted. */
let terminal: ShellTerminal | undefined;

export function setDialogueTerminal(opened: ShellTerminal | undefined): void {
  terminal = opened;
}

function ask(prompt: string, how: TerminalQuestion): Promise<string | undefined> {
  terminal?.release();
  return askOnTerminal(prompt, how);
}

function openScreen(): ShellScreen {
  terminal?.release();
  return openTerminalScreen();
}

async function confirm(
  question: string,
  signal?: AbortSignal,
  showDetails?: () => void,
): Promise<boolean> {
  for (;;) {
    const answer = ((await ask(`${question} (y/n) `, { isSecret: false, signal })) ?? '').trim();
    if (showDetails === undefined || !/^d(etails)?$/i.test(answer)) return /^y(es)?$/i.test(answer);
    showDetails();
  }
}
