/** The state of one shell session: its input and output, its options, and the data kept between lines. */
import { errorMessage, fail, maskSecretsInMessage, ok, type Result } from '@holdfast/base';
import {
  connectAsUser,
  type Client,
  IpcError,
  type MethodName,
  type Methods,
  type RpcFault,
} from '@holdfast/ipc';
import type { XmlElement } from '@holdfast/cib';
import type { CorosyncConfHostView } from '@holdfast/corosync-conf';
import type { SshConnection, SshOptions } from '@holdfast/remote';
import type { ShellScreen, ShellSize } from './terminal/screen.ts';
import type { TerminalQuestion } from './terminal/prompt.ts';

/** Response timeout in milliseconds. A change waits for every member to write it to disk. */
const ANSWER_MS_MAX = 30_000;
/** Fencing may have to wait for several devices in sequence. */
const FENCE_MS_MAX = 10 * 60_000;
/**
 * A departing node waits for its services to stop, however long that takes. The shell reports progress in the
 * meantime.
 */
const STOP_MS_MAX = 24 * 60 * 60_000;
const METHOD_TIMEOUTS: ReadonlyMap<MethodName, number> = new Map<MethodName, number>([
  ['fence.request', FENCE_MS_MAX],
  ['fence.drill', FENCE_MS_MAX],
  ['alert.test', FENCE_MS_MAX],
  ['resource.preflight', FENCE_MS_MAX],
  ['resource.files', FENCE_MS_MAX],
  ['rehearsal.plan', FENCE_MS_MAX],
  ['patch.plan', FENCE_MS_MAX],
  ['cluster.stop', STOP_MS_MAX],
  // A forecast is only advice, and must not hold up an urgent command.
  ['node.forecast', 10_000],
]);

/** Read-only methods. `crm -w` waits for the effects of all other methods. */
const READING_METHODS =
  /\.(query|verify|version|status|history|race|list|metadata|boot|stopping|device|refusals|readiness|forecast|preflight|files|services|outages|command|log|test|read)$|^explain$|^web\./;

export type ShellIo = {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Writes raw bytes to standard output. */
  readonly outBytes: (bytes: Uint8Array) => void;
  /** Receives the text of each error that is printed. */
  readonly onError?: (text: string) => void;
  /** Asks the user a yes/no question, and offers `showDetails`. Undefined if the session is not interactive. */
  readonly confirm:
    | ((question: string, signal?: AbortSignal, showDetails?: () => void) => Promise<boolean>)
    | undefined;
  /**
   * Prompts for a line, without echo if it is secret, and returns undefined if the user cancels. Absent if the
   * session is not interactive.
   */
  readonly ask?: (prompt: string, how: TerminalQuestion) => Promise<string | undefined>;
  readonly readFile: (path: string, bytesMax?: number) => Promise<string>;
  /** `-` is standard input. */
  readonly readBytes: (path: string, bytesMax?: number) => Promise<Uint8Array>;
  /** Writes a file that only the owner can read, because it may contain secrets. */
  readonly writeFile: (path: string, text: string) => Promise<void>;
  /** Pipes text through a shell command. Absent if programs cannot be run. */
  readonly filter?: (command: string, text: string) => Promise<Result<string, string>>;
  /** Opens text in the user's editor. Absent if editing is not possible. */
  readonly edit?: (text: string, suffix: string) => Promise<Result<string, string>>;
  /** Atomically replaces an existing file with `text`, preserving its permissions. */
  readonly replaceFile: (path: string, text: string) => Promise<void>;
  /** Returns true if the host name resolves on this host. */
  readonly resolves: (name: string) => Promise<boolean>;
  /**
   * Returns this host's name and addresses, and resolves the given names. Absent if this information is unavailable.
   */
  readonly host?: (names: readonly string[]) => Promise<CorosyncConfHostView>;
  /** Logs in to another host as root. Absent if remote login is not possible. */
  readonly connect?: (host: string, options?: SshOptions) => Promise<Result<SshConnection, string>>;
  /**
   * Calls `run` when the user presses Ctrl-C, and returns a function that removes the handler. If absent, Ctrl-C
   * exits the program.
   */
  readonly onInterrupt?: (run: () => void) => () => void;
  /** Keeps the process running if it loses its terminal, until the returned function is called. */
  readonly deferHangup?: () => () => void;
  /** Returns the size of the output terminal. Absent if output does not go to a terminal. */
  readonly size?: () => ShellSize;
  /** Opens the terminal in full-screen mode. Absent if the session is not interactive. */
  readonly openScreen?: () => ShellScreen;
  /** Returns the wall-clock time in milliseconds since the epoch. */
  readonly now: () => number;
};

type ShellOptions = {
  readonly socket: string;
  readonly root: string;
  readonly user: string;
  readonly isForced: boolean;
  readonly isJson: boolean;
  /** Whether to commit the valid `configure` lines of a script that also has invalid ones. */
  readonly keepsGoodLines?: boolean;
  /** Set in the web process, which starts no programs, uses no SSH, and reads the log through the daemon. */
  readonly isEmbedded?: boolean;
};

/** A CIB file that serves requests instead of the daemon. */
export type ShellCibFile = {
  readonly path: string;
  /** Handles a request, or returns undefined if it does not concern the configuration and must go to the daemon. */
  readonly call: (
    method: MethodName,
    params: unknown,
    isReading: boolean,
  ) => Promise<Result<unknown, RpcFault> | undefined>;
};

/** A CIB before and after an edit. */
export type EditedCib = { readonly before: XmlElement; readonly after: XmlElement };

/** A configuration being edited: the original and the edited version. */
export type ConfigureDraft = {
  /** The version of the original. */
  base: string;
  before: XmlElement;
  cib: XmlElement;
};

export type CrmShell = {
  readonly io: ShellIo;
  readonly options: ShellOptions;
  client: Client | undefined;
  /** The connection attempt in progress, if any. */
  connecting: Promise<Result<Client, RpcFault>> | undefined;
  /** The uncommitted changes of `configure`. */
  draft: ConfigureDraft | undefined;
  /** The current command, for the configuration history. */
  typed: string;
  /** The commands that produced the draft. */
  draftCommands: string[];
  /** Comment lines to attach to the next object. */
  comments: string[];
  /** Runs one command in another shell, for commands that need the output of other commands. Set by the session. */
  runCommandIn: ((shell: CrmShell, words: readonly string[]) => Promise<ShellExitCode>) | undefined;
  /** The script position for messages, such as `line 3`, or undefined for typed commands. */
  place: string | undefined;
  /** Script lines that `configure` rejected. The draft is not committed unless this list is empty. */
  refusedLines: number[];
  /** The script line whose "commit" was rejected. The changes that it left pending are not committed later. */
  refusedCommit: number | undefined;
  /** The script line that created each object, by object ID. */
  objectPlaces: Map<string, string>;
  /** `options manage-children`: whether changing a group or clone also changes its members. */
  managesChildren: boolean;
  /** Whether commands wait until the cluster has applied their changes. */
  waits: boolean;
  /** The preferences set by `options` and crm.conf, by name. */
  readonly preferences: Map<string, string>;
  /** The file used instead of the live CIB: a copy (`cib use`), or the file in `CIB_file`. */
  cibFile: ShellCibFile | undefined;
  /** Whether resources were accepted without checking them against their agents' metadata. */
  hasUncheckedAgents: boolean;
  /** A hook that is awaited before a change request is sent to the daemon. */
  beforeChange: (() => Promise<void>) | undefined;
  /**
   * Whether the session is interactive, so that the user is asked before changes are committed. A script must never
   * wait for an answer.
   */
  isDialogue: boolean;
  /** Whether the commands come from a file or a pipe. */
  isScript: boolean;
  /** The warning about data records that was printed before the pending change. Its receipt repeats it. */
  statedLoss: string | undefined;
  /** Whether the commands carry out a plan that the user has confirmed, including its effect on data records. */
  isPlanConfirmed: boolean;
};

export type ShellExitCode = number;

export const SHELL_EXIT_OK: ShellExitCode = 0;
export const SHELL_EXIT_FAILED: ShellExitCode = 1;
export const SHELL_EXIT_USAGE: ShellExitCode = 64;
export const SHELL_EXIT_UNSAFE: ShellExitCode = 107;
export const SHELL_EXIT_INTERRUPTED: ShellExitCode = 130;

export function openShell(io: ShellIo, options: ShellOptions): CrmShell {
  return {
    io,
    options,
    client: undefined,
    connecting: undefined,
    draft: undefined,
    typed: '',
    draftCommands: [],
    comments: [],
    runCommandIn: undefined,
    place: undefined,
    refusedLines: [],
    refusedCommit: undefined,
    objectPlaces: new Map(),
    managesChildren: true,
    waits: false,
    preferences: new Map(),
    cibFile: undefined,
    hasUncheckedAgents: false,
    beforeChange: undefined,
    isDialogue: false,
    isScript: false,
    statedLoss: undefined,
    isPlanConfirmed: false,
  };
}

export function closeShell(shell: CrmShell): void {
  shell.client?.close();
  shell.client = undefined;
}

/** Sends a request to the daemon, connecting first if necessary. */
export async function callDaemonFromShell<Name extends MethodName>(
  shell: CrmShell,
  method: Name,
  params: Methods[Name]['params'],
): Promise<Result<Methods[Name]['result'], RpcFault>> {
  const isReading = READING_METHODS.test(method);
  if (shell.cibFile !== undefined) {
    const answer = await shell.cibFile.call(method, params, isReading);
    if (answer !== undefined) return answer as Result<Methods[Name]['result'], RpcFault>;
  }
  if (!isReading) await shell.beforeChange?.();
  // The daemon has restarted since the last request.
  if (shell.client?.isLost() === true) closeShell(shell);
  if (shell.client === undefined) {
    // Concurrent requests share one connection attempt; a second connection would never be closed.
    shell.connecting ??= connectToDaemon(shell).finally(() => {
      shell.connecting = undefined;
    });
    const client = await shell.connecting;
    if (!client.ok) return client;
    shell.client = client.value;
  }
  return shell.client.call(method, params, METHOD_TIMEOUTS.get(method) ?? ANSWER_MS_MAX);
}

async function connectToDaemon(shell: CrmShell): Promise<Result<Client, RpcFault>> {
  try {
    return ok(await connectAsUser(shell.options.socket, ANSWER_MS_MAX));
  } catch (cause) {
    if (cause instanceof IpcError) return fail(cause.fault);
    throw cause;
  }
}

export function reportShellError(
  shell: CrmShell,
  text: string,
  code: ShellExitCode = SHELL_EXIT_FAILED,
): ShellExitCode {
  printError(shell, `${placeOf(shell)}${text}`);
  return code;
}

function printError({ io }: CrmShell, message: string): void {
  const text = maskSecretsInMessage(message);
  io.onError?.(text.trim());
  io.err(`ERROR: ${text}\n`);
}

function placeOf({ place }: CrmShell): string {
  return place === undefined ? '' : `${place}: `;
}

export function printShellWarning(shell: CrmShell, text: string): void {
  shell.io.err(`WARNING: ${placeOf(shell)}${maskSecretsInMessage(text)}\n`);
}

export function printShellInfo(shell: CrmShell, text: string): void {
  shell.io.err(`INFO: ${text}\n`);
}

/** Prints a daemon error with its details, and returns the corresponding exit code. */
export function reportShellDaemonFault(shell: CrmShell, fault: RpcFault): ShellExitCode {
  reportShellError(shell, fault.message);
  for (const detail of fault.details ?? []) printError(shell, `  ${detail}`);
  return exitCodeOfFault(fault);
}

export function exitCodeOfFault({ code }: RpcFault): ShellExitCode {
  return EXIT_CODES[code];
}

const EXIT_CODES: Readonly<Record<RpcFault['code'], ShellExitCode>> = {
  invalid: SHELL_EXIT_FAILED,
  stale: 103,
  'no-quorum': 106,
  'unknown-node': 105,
  'unknown-resource': 105,
  'unknown-agent': SHELL_EXIT_FAILED,
  'unknown-method': 76,
  'not-ready': 75,
  timeout: 124,
  unsafe: SHELL_EXIT_UNSAFE,
  forbidden: 77,
  unsupported: 3,
  failed: SHELL_EXIT_FAILED,
  unreachable: 102,
  garbled: 76,
};

/** Returns the text of a file. If the file cannot be read, reports the error and returns undefined. */
export async function readShellFile(shell: CrmShell, path: string): Promise<string | undefined> {
  try {
    return await shell.io.readFile(path);
  } catch (cause) {
    const what = errorMessage(cause);
    reportShellError(shell, `cannot read ${path}: ${what}`);
    return undefined;
  }
}

/**
 * Asks the user for confirmation. Always returns true if `--force` was given. Otherwise returns false if the user
 * cannot be prompted.
 */
export async function askConfirmation(shell: CrmShell, question: string): Promise<boolean> {
  if (shell.options.isForced) return true;
  return shell.io.confirm === undefined ? false : shell.io.confirm(question);
}

/**
 * Asks the user to pick one of the choices, which may be abbreviated. Returns undefined if the user cancels or cannot
 * be prompted.
 */
export async function askShellChoice<const Choice extends string>(
  shell: CrmShell,
  question: string,
  choices: readonly Choice[],
): Promise<Choice | undefined> {
  const shown = choices.map((each) => `(${each.slice(0, 1)})${each.slice(1)}`).join(', ');
  for (;;) {
    const answer = await shell.io.ask?.(`${question} ${shown}: `, { isSecret: false });
    if (answer === undefined) return undefined;
    const word = answer.trim().toLowerCase();
    const found = choices.find((each) => word !== '' && each.startsWith(word));
    if (found !== undefined) return found;
  }
}
