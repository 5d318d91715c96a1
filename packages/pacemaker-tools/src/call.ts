/** Types for one invocation of a tool: its input, the requests that it may make, and its result. */
import type { AgentName, Result } from '@holdfast/base';
import type { Cib, XmlElement } from '@holdfast/cib';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import type { Methods, RpcFault, RpcResourceRunEnd } from '@holdfast/ipc';

export type ToolCall = {
  /** The command's name, as in `commands.ts`. */
  readonly program: string;
  readonly words: readonly string[];
  /**
   * The environment variables that tools need (`OCF_*`, `CIB_*`, `CRM_*` and similar). Includes resource
   * parameters only if the call runs an agent.
   */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The calling user, recorded as `update-user` in the configuration. */
  readonly user: string;
  /** The local cluster node. `host` is its host name as printed by `uname -n`. */
  readonly node: { readonly name: string; readonly id: number };
  readonly host: string;
  /** Wall clock time at the start of the call. */
  readonly nowMs: number;
  /** How far the clock of the DC, which decides when a rule expires, is ahead of `nowMs`. */
  readonly dcAheadMs?: number;
  /** The Holdfast version. */
  readonly version: string;
  /** If the call runs in the caller's process, the reason why no daemon serves it. `node` is then only a guess. */
  readonly unreachable?: string;
  /** Whether `--force` accepts the removal of a data record. */
  readonly isForced?: boolean;
  /** Adds a warning to the result. Set by `runTool`. */
  readonly warn?: (text: string) => void;
};

export type ToolResult = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Whether `stdout` already has the format that `--output-as` requests. */
  readonly isFormatted?: true;
  /** If set, the client repeats the call periodically. */
  readonly repeat?: ToolRepeat;
};

export type ToolRepeat = {
  readonly everyMs: number;
  /** Whether to run in the background, detached from the terminal. */
  readonly isDaemon: boolean;
  /** The file to which the client writes its PID. The client removes it on exit. */
  readonly pidFile: string | undefined;
};

/** A CIB, both parsed and as an XML document. The document is built only if a tool accesses it. */
export type ToolCib = {
  readonly cib: Cib;
  /** The `<cib>` element, including the status. */
  readonly root: XmlElement;
  /** The `<configuration>` element alone, which is available without building the document. */
  readonly configuration: XmlElement | undefined;
};

export type AgentValidation = {
  readonly agent: AgentName;
  readonly parameters: Readonly<Record<string, string>>;
};

/**
 * Requests that are specific to tools. Only the client opens files, with the caller's permissions. File errors are
 * system error codes such as `ENOENT`.
 */
type OwnRequests = {
  'file.read': { params: { path: string }; result: Result<Uint8Array, string> };
  'file.write': {
    /** If `isSecret` is set, the file is readable only by its owner, and its directory is created if necessary. */
    params: { path: string; content: string | Uint8Array; isSecret?: boolean };
    result: Result<undefined, string>;
  };
  /** Removes a file. A missing file is not an error. */
  'file.remove': { params: { path: string }; result: Result<undefined, string> };
  /** Reads standard input until end of file. */
  'input.read': { params: Record<string, never>; result: Uint8Array };
  /** Reads the live CIB. Use `readToolCib` if the CIB may be a file. */
  'cib.read': { params: Record<string, never>; result: Result<ToolCib, RpcFault> };
  /** Reads the active corosync.conf. */
  'conf.read': { params: Record<string, never>; result: CorosyncConf };
  /** Reads an environment variable. Only for a tool with `isLocal`. */
  'environment.read': { params: { name: string }; result: string | undefined };
  /** Runs an agent's `validate-all` action with the caller's privileges. Only for a tool with `isLocal`. */
  'agent.validate': { params: AgentValidation; result: RpcResourceRunEnd };
  /** Runs `crm` with the caller's privileges and without a terminal. Only for a tool with `isLocal`. */
  'shell.run': { params: { words: readonly string[] }; result: ToolResult };
  /** Waits, then returns the wall clock time. */
  'time.wait': { params: { ms: number }; result: { nowMs: number } };
};

/** A tool may also call every method of the daemon's socket, under the same name. */
type DaemonRequests = {
  readonly [Name in keyof Methods]: {
    params: Methods[Name]['params'];
    result: Result<Methods[Name]['result'], RpcFault>;
  };
};

export type ToolRequests = OwnRequests & DaemonRequests;
export type ToolRequestName = keyof ToolRequests;

export type ToolRequest = {
  readonly [Name in ToolRequestName]: {
    readonly name: Name;
    readonly params: ToolRequests[Name]['params'];
  };
}[ToolRequestName];

/** A running tool: a generator that yields requests and is resumed with their results. */
export type ToolSteps<Value> = Generator<ToolRequest, Value, unknown>;

/** Makes a request from within a tool, for example `const status = yield* ask('cluster.status', {})`. */
export function* ask<Name extends ToolRequestName>(
  name: Name,
  params: ToolRequests[Name]['params'],
): ToolSteps<ToolRequests[Name]['result']> {
  return (yield { name, params } as ToolRequest) as ToolRequests[Name]['result'];
}
