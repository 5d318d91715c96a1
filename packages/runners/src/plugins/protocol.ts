/** The messages between the daemon and a plugin process. */
import type { Warning } from '@holdfast/agent';
import type { LogSeverity } from '@holdfast/base';
import type { AgentModule, BrokenAgentModule } from './discovery.ts';
import type { ProcessId } from '../process/process-tree.ts';

/** A plugin name such as `ocf:holdfast:dummy` or `stonith:fence-pdu`. */
export type PluginName = string;

export type PluginJob =
  | {
      readonly kind: 'resource';
      readonly plugin: PluginName;
      readonly task: string;
      readonly resource: string;
      readonly parameters: Readonly<Record<string, string>>;
      /** The parameters whose values come from secret files. */
      readonly secretNames?: readonly string[];
    }
  | {
      readonly kind: 'fence';
      readonly plugin: PluginName;
      readonly given: Readonly<Record<string, string>>;
    };

export type ToPluginProcess =
  | {
      readonly kind: 'perform';
      readonly ticket: number;
      readonly job: PluginJob;
      readonly mark: string;
    }
  /** Aborts an action. Its context rejects all further calls, so a well-behaved action exits on its own. */
  | { readonly kind: 'abort'; readonly ticket: number }
  /** The first message. It is sent only once. */
  | {
      readonly kind: 'load';
      readonly modules: readonly AgentModule[];
      readonly settings: PluginSettings;
    }
  | { readonly kind: 'ping' };

export type PluginAnswer = {
  readonly code: number;
  readonly reason: string;
  readonly output: string;
  readonly warnings?: readonly Warning[];
  /** The processes that the action passed to `watchProcess`. */
  readonly watched?: readonly ProcessId[];
};

export type LoadedPlugin = {
  readonly key: PluginName;
  readonly metadata: string;
  readonly module: AgentModule;
};

/** `hasImports` means that the cause may be in another file, which can be fixed without changing this one. */
export type UnusableModule = BrokenAgentModule & { readonly hasImports?: boolean };

export type PluginLoad = {
  readonly plugins: readonly LoadedPlugin[];
  readonly broken: readonly UnusableModule[];
};

export type FromPluginProcess =
  /** A module is being loaded. If the process fails now, the failure is attributed to this module. */
  | { readonly kind: 'loading'; readonly module: AgentModule }
  | ({ readonly kind: 'ready'; readonly residentBytes: number } & PluginLoad)
  /** A promise was rejected without a handler. The process continues. */
  | { readonly kind: 'rejected'; readonly reason: string }
  /** An exception was not caught. The process exits. */
  | { readonly kind: 'crashed'; readonly reason: string }
  | { readonly kind: 'done'; readonly ticket: number; readonly answer: PluginAnswer }
  | { readonly kind: 'log'; readonly severity: LogSeverity; readonly text: string }
  /**
   * The response to a ping. `finishing` lists canceled operations that are waiting for file I/O or another short
   * context call.
   */
  | {
      readonly kind: 'pong';
      readonly finishing: readonly number[];
      readonly residentBytes: number;
    };

export type PluginSettings = {
  readonly stateFolder: string;
  /** The environment for commands run by plugins, so that they find the same commands as executable agents do. */
  readonly env: Readonly<Record<string, string | undefined>>;
};
