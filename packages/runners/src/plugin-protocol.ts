/** What the daemon's thread and the plugins' thread say to each other. */
import type { Warning } from '@holdfast/agent';
import type { LogSeverity } from '@holdfast/base';
import type { AgentModule, BrokenAgentModule } from './agent-modules.ts';

/** `ocf:holdfast:dummy` or `stonith:fence-pdu`. */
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

export type ToPluginThread =
  | {
      readonly kind: 'perform';
      readonly ticket: number;
      readonly job: PluginJob;
      readonly mark: string;
    }
  /** Its world refuses from now on; a well-behaved action then ends by itself. */
  | { readonly kind: 'abort'; readonly ticket: number }
  /** From now on there are these. */
  | { readonly kind: 'load'; readonly modules: readonly AgentModule[] }
  | { readonly kind: 'ping' };

export type PluginAnswer = {
  readonly code: number;
  readonly reason: string;
  readonly output: string;
  readonly warnings?: readonly Warning[];
};

export type LoadedPlugin = {
  readonly key: PluginName;
  readonly metadata: string;
  readonly module: AgentModule;
};

export type FromPluginThread =
  /** `thread`: its number in the kernel; 0 where there is none. */
  | { readonly kind: 'begun'; readonly thread: number }
  /** What happens now is that module's doing. */
  | { readonly kind: 'loading'; readonly module: AgentModule }
  | {
      readonly kind: 'ready';
      readonly plugins: readonly LoadedPlugin[];
      readonly broken: readonly BrokenAgentModule[];
    }
  | { readonly kind: 'done'; readonly ticket: number; readonly answer: PluginAnswer }
  | { readonly kind: 'log'; readonly severity: LogSeverity; readonly text: string }
  | { readonly kind: 'process-exited'; readonly resource: string }
  /** `finishing`: cancelled operations that wait for a file or another short call of their context. */
  | { readonly kind: 'pong'; readonly finishing: readonly number[] };

export type PluginThreadData = {
  readonly modules: readonly AgentModule[];
  readonly stateFolder: string;
  /** For what plugins run: agents' commands are found there as by executables. */
  readonly env: Readonly<Record<string, string | undefined>>;
};
