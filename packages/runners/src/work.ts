/** What every way of running an agent needs to know, and what it gives back. */
import type { Note } from '@holdfast/base';
import type { SbdDiskId } from '@holdfast/fencing';
import type { AgentRunnerChildOptions } from './child.ts';
import type { AgentRunLauncher } from './launched-child.ts';
import type { PluginHost } from './plugin-host.ts';

export type AgentRunnerOptions = {
  /** Everything of this node lies under it: `/`, or a folder where several nodes share a machine. */
  readonly root: string;
  /** Folders with `<provider>/<type>` in them; the first that has an agent wins. */
  readonly ocfPaths: readonly string[];
  /** Folders with fence agents in them, by name. */
  readonly fencePaths: readonly string[];
  /** Modules that export agents; where a plugin and an executable have one name, the plugin is used. */
  readonly plugins: readonly string[];
  /** Commands that agents know from Pacemaker; they are found before those of the host. */
  readonly toolFolder?: string | undefined;
  /** Alert programs that are called by their name alone. */
  readonly alertFolder?: string | undefined;
  /** The shared disks that this node watches. */
  readonly sbdDisks?: readonly SbdDiskId[];
  readonly log: (note: Note) => void;
  /** Where systemd reads what holds until the next boot; default /run/systemd/system. */
  readonly unitFolder?: string | undefined;
};

export type AgentRunnerEnvironment = Record<string, string | undefined>;

export type AgentRunnerTools = AgentRunnerOptions & {
  readonly host: PluginHost;
  /** What the daemon was started with. */
  readonly hostEnvironment: AgentRunnerEnvironment;
  /** Run-time state of agents; executables know it as HA_RSCTMP. */
  readonly stateFolder: string;
  readonly childOptions: AgentRunnerChildOptions;
  readonly launcher: AgentRunLauncher;
};

/** Something under way. Its end is told once, after a kill too. */
export type AgentRun = {
  /** Ends it and all it started; `isAlone`: where it is a process, only that. */
  readonly kill: (isAlone?: boolean) => void;
  /** The agent has not begun, for the plugins' thread is not ready. */
  readonly isWaiting?: () => boolean;
};

/** It ended at once: there is nothing to kill. */
export const ENDED_AGENT_RUN: AgentRun = { kill: () => undefined };

/** As fence agents exit: 0 done or on, 2 off, everything else failed. */
export type FenceAgentRunnerExit = {
  readonly code: number;
  readonly output: string;
  readonly timedOut: boolean;
};
