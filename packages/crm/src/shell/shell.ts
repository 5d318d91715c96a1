/** One run of the shell: its input and output, its options, and what it remembers between lines. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import {
  connectAsUser,
  type Client,
  IpcError,
  type MethodName,
  type Methods,
  type Receipt,
  type RpcFault,
} from '@holdfast/ipc';
import type { CibFault, XmlElement } from '@holdfast/cib';
import type { CorosyncConfHostView } from '@holdfast/corosync-conf';
import type { SshConnection } from '@holdfast/remote';
import type { ShellScreen, ShellSize } from './screen.ts';

/** How long the daemon may take to answer, in ms; a change waits for every member's disk. */
const ANSWER_MS_MAX = 30_000;
/** Fencing waits for a device, perhaps for several, one after another. */
const FENCE_MS_MAX = 10 * 60_000;
/** A node that leaves waits for as long as its services take to stop; the shell tells meanwhile for what. */
const STOP_MS_MAX = 24 * 60 * 60_000;
const SLOW_METHODS: ReadonlyMap<MethodName, number> = new Map<MethodName, number>([
  ['fence.request', FENCE_MS_MAX],
  ['fence.drill', FENCE_MS_MAX],
  ['alert.test', FENCE_MS_MAX],
  ['cluster.stop', STOP_MS_MAX],
]);

/** Methods that change nothing; `crm -w` waits for what others bring about. */
const READING_METHODS =
  /\.(query|verify|version|status|history|race|list|metadata|boot|stopping|device|refusals|log|test)$|^explain$/;

export type ShellIo = {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** To standard output, as they are. */
  readonly outBytes: (bytes: Uint8Array) => void;
  /** Asks a human; undefined where there is none to ask. */
  readonly confirm: ((question: string) => Promise<boolean>) | undefined;
  /** Asks a human for a line, a secret one unseen; undefined: given up. Absent where there is none to ask. */
  readonly ask?: (
    prompt: string,
    how: { readonly isSecret: boolean },
  ) => Promise<string | undefined>;
  readonly readFile: (path: string) => Promise<string>;
  /** `-` is standard input. */
  readonly readBytes: (path: string) => Promise<Uint8Array>;
  /** Written for the owner only: it may hold secrets. */
  readonly writeFile: (path: string, text: string) => Promise<void>;
  /** Runs a line of the system's shell on a text; absent where no programs can be run. */
  readonly filter?: (command: string, text: string) => Promise<Result<string, string>>;
  /** Lets a person change a text; absent where nobody can. */
  readonly edit?: (text: string, suffix: string) => Promise<Result<string, string>>;
  /** Puts `text` in the place of a file that is there: whole or not at all, with its old rights. */
  readonly replaceFile: (path: string, text: string) => Promise<void>;
  /** Does a host name lead to an address here? */
  readonly resolves: (name: string) => Promise<boolean>;
  /** This host, and what it makes of these names; absent where nobody can tell. */
  readonly host?: (names: readonly string[]) => Promise<CorosyncConfHostView>;
  /** Logs in on another host, as root; absent: there is no way to. */
  readonly connect?: (host: string) => Promise<Result<SshConnection, string>>;
  /** Calls `run` when the user presses Ctrl-C, until the answer is called; absent: Ctrl-C ends the program. */
  readonly onInterrupt?: (run: () => void) => () => void;
  /** Of the terminal that output goes to; absent where it goes elsewhere. */
  readonly size?: () => ShellSize;
  /** The terminal for a command that draws; absent without a person in front of it. */
  readonly openScreen?: () => ShellScreen;
  /** Awaited again and again by work that may take long, where others need the same thread. */
  readonly letOthersWork?: () => Promise<void>;
  /** Wall-clock, in ms since 1970. */
  readonly now: () => number;
};

type ShellOptions = {
  readonly socket: string;
  readonly root: string;
  readonly user: string;
  readonly isForced: boolean;
  readonly isJson: boolean;
  /** Of a script with bad lines in `configure`, are the good ones committed? */
  readonly keepsGoodLines?: boolean;
};

/** A CIB in a file, which answers in place of the daemon. */
export type ShellCibFile = {
  readonly path: string;
  /** Undefined: that is no question to a configuration, and the daemon answers it. */
  readonly call: (
    method: MethodName,
    params: unknown,
    isReading: boolean,
  ) => Promise<Result<unknown, RpcFault> | undefined>;
};

/** A document before and after somebody has worked on it. */
export type EditedCib = { readonly before: XmlElement; readonly after: XmlElement };

/** The cluster's CIB as the daemon has it in memory, for a shell that runs inside it. */
export type ShellCibStore = {
  readonly read: () => { readonly cib: XmlElement; readonly version: string };
  /** What would be wrong with it, and is not already. */
  readonly verify: (edited: EditedCib) => Promise<Result<readonly CibFault[], RpcFault>>;
  readonly change: (
    edited: EditedCib,
    about: Omit<Methods['cib.change']['params'], 'before' | 'after'>,
  ) => Promise<Result<Receipt, RpcFault>>;
};

/** A configuration being changed: what it was read as, and what it is to be. */
export type ConfigureDraft = {
  /** The version it was read at. */
  base: string;
  before: XmlElement;
  cib: XmlElement;
};

export type CrmShell = {
  readonly io: ShellIo;
  readonly options: ShellOptions;
  client: Client | undefined;
  /** While a connection is being made. */
  connecting: Promise<Result<Client, RpcFault>> | undefined;
  /** What `configure` has not committed yet. */
  draft: ConfigureDraft | undefined;
  /** The command that runs, for the history of the configuration. */
  typed: string;
  /** Those that made the draft what it is. */
  draftCommands: string[];
  /** Comment lines that wait for the object they belong to. */
  comments: string[];
  /** Runs one command in another shell, for commands that need the answers of others; a session sets it. */
  runCommandIn: ((shell: CrmShell, words: readonly string[]) => Promise<ShellExitCode>) | undefined;
  /** Where the line stands that is run, for messages: `line 3`; undefined for what is typed. */
  place: string | undefined;
  /** Lines of a script that `configure` refused: what they belong to is not committed without them. */
  refusedLines: number[];
  /** The line of a script whose "commit" was refused: what it left behind is not committed later. */
  refusedCommit: number | undefined;
  /** The line of the script that made an object, by the object's id. */
  objectPlaces: Map<string, string>;
  /** `options manage-children`: does a change of a collection reach what is inside? */
  managesChildren: boolean;
  /** Is a command over only when the cluster has carried it out? */
  waits: boolean;
  /** What `options` and crm.conf have chosen, by name. */
  readonly preferences: Map<string, string>;
  /** The file that is worked on in place of the cluster's CIB: a copy (`cib use`), or what `CIB_file` names. */
  cibFile: ShellCibFile | undefined;
  /** Undefined: this is a program of its own, and asks the daemon for texts. */
  cibStore: ShellCibStore | undefined;
  /** Resources were taken whose agents nobody has asked yet. */
  hasUncheckedAgents: boolean;
  /** Awaited before the daemon is asked for a change. */
  beforeChange: (() => Promise<void>) | undefined;
  /** Somebody types, and is asked before changes are committed; a script is not to wait for an answer. */
  isDialogue: boolean;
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
    cibStore: undefined,
    hasUncheckedAgents: false,
    beforeChange: undefined,
    isDialogue: false,
  };
}

export function closeShell(shell: CrmShell): void {
  shell.client?.close();
  shell.client = undefined;
}

/** Asks the daemon; connects first where nobody did yet. */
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
  // The daemon was started again since.
  if (shell.client?.isLost() === true) closeShell(shell);
  if (shell.client === undefined) {
    // Who asks several things at once gets one connection: another one would stay open for ever.
    shell.connecting ??= connectToDaemon(shell).finally(() => {
      shell.connecting = undefined;
    });
    const client = await shell.connecting;
    if (!client.ok) return client;
    shell.client = client.value;
  }
  return shell.client.call(method, params, SLOW_METHODS.get(method) ?? ANSWER_MS_MAX);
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
  shell.io.err(`ERROR: ${placeOf(shell)}${text}\n`);
  return code;
}

function placeOf({ place }: CrmShell): string {
  return place === undefined ? '' : `${place}: `;
}

export function printShellWarning(shell: CrmShell, text: string): void {
  shell.io.err(`WARNING: ${placeOf(shell)}${text}\n`);
}

export function printShellInfo(shell: CrmShell, text: string): void {
  shell.io.err(`INFO: ${text}\n`);
}

/** A fault of the daemon, with all it has to say, and the exit code scripts know it by. */
export function reportShellDaemonFault(shell: CrmShell, fault: RpcFault): ShellExitCode {
  shell.io.err(`ERROR: ${placeOf(shell)}${fault.message}\n`);
  for (const detail of fault.details ?? []) shell.io.err(`ERROR:   ${detail}\n`);
  return EXIT_CODES[fault.code];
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

/** The text of a file; where it cannot be read that is reported, and undefined is returned. */
export async function readShellFile(shell: CrmShell, path: string): Promise<string | undefined> {
  try {
    return await shell.io.readFile(path);
  } catch (cause) {
    const what = errorMessage(cause);
    reportShellError(shell, `cannot read ${path}: ${what}`);
    return undefined;
  }
}

/** Does a human agree? `--force` agrees beforehand; with neither the answer is no. */
export async function askConfirmation(shell: CrmShell, question: string): Promise<boolean> {
  if (shell.options.isForced) return true;
  return shell.io.confirm === undefined ? false : shell.io.confirm(question);
}

/** Which of these words a human chooses, by its beginning; undefined: given up, or nobody is there. */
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
