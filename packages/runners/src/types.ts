/** The options and result types shared by all ways of running an agent. */
import type { Note } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import type { SbdDiskId } from '@holdfast/fencing';
import type { ResourceWatches } from './exits/resource-watches.ts';
import type { ProgramLocations } from './metadata/program-locations.ts';
import type { SecretFiles } from './ocf/secrets.ts';
import type { ChildOptions } from './process/child.ts';
import type { AgentLauncher } from './process/launcher.ts';
import type { PluginHost } from './plugins/host.ts';
import type { ContainerSelector } from './systemd/guards/containers.ts';
import type { ConfiguredDatabase, ConfiguredMount } from './systemd/guards/guards.ts';
import type { ConfiguredService, NodeUnits } from './systemd/node-units.ts';
import type { TimerLedger } from './systemd/timers/jobs.ts';

export type AgentRunnerOptions = {
  /** The root of this node's files: `/`, or a directory if several nodes share a machine. */
  readonly root: string;
  /** Directories that contain `<provider>/<type>`. The first one that has the agent is used. */
  readonly ocfPaths: readonly string[];
  /** Directories that are searched for fence agents by name. */
  readonly fencePaths: readonly string[];
  /** Modules that export agents. A plugin takes precedence over an executable with the same name. */
  readonly plugins: readonly string[];
  /** More such modules, with only resource agents. They take no memory in the process of the fence agents. */
  readonly resourcePlugins?: readonly string[] | undefined;
  /** The directory of Pacemaker-compatible commands for agents. It precedes the host's directories in PATH. */
  readonly toolFolder?: string | undefined;
  /** The directory of alert agents that are configured without a path. */
  readonly alertDirectory?: string | undefined;
  /** The shared disks that this node monitors. */
  readonly sbdDisks?: readonly SbdDiskId[];
  /** Returns the IDs of the configured resources. The logs of all others expire. */
  readonly configuredResources?: () => ReadonlySet<string> | undefined;
  /** Returns the configured resources that may be systemd units. With an ID, it may omit the others. */
  readonly configuredServices?: (only?: string) => readonly ConfiguredService[];
  /** Returns the configured filesystem resources, which systemd must not mount. */
  readonly configuredMounts?: () => readonly ConfiguredMount[];
  /** Returns the databases of other projects' agents, which systemd must not start. */
  readonly configuredDatabases?: () => readonly ConfiguredDatabase[];
  /** Returns the containers of the OCF resources, which Docker must not start at boot. */
  readonly configuredContainers?: () => readonly ContainerSelector[];
  /**
   * Resolves with true if the service works without the unit that this start or monitor has found dead. `isKnown` is set
   * if the unit has been restarted alone a short while ago.
   */
  readonly isDispensable?: (op: Operation, isKnown: boolean) => Promise<boolean>;
  readonly timers?: TimerLedger;
  readonly log: (note: Note) => void;
  /** systemd's directory for runtime unit files, which last until the next boot. Defaults to /run/systemd/system. */
  readonly unitFolder?: string | undefined;
};

export type AgentRunnerEnvironment = Record<string, string | undefined>;

export type AgentRunnerTools = AgentRunnerOptions & {
  readonly host: PluginHost;
  /** `locateAgent` searches for the programs of an agent before each of its runs. */
  readonly programs: ProgramLocations;
  readonly secrets: SecretFiles;
  /** The environment that the daemon was started with. */
  readonly hostEnvironment: AgentRunnerEnvironment;
  /** The directory for the run-time state of agents, passed to executables as HA_RSCTMP. */
  readonly stateFolder: string;
  readonly childOptions: ChildOptions;
  readonly launcher: AgentLauncher;
  readonly watches: ResourceWatches;
  readonly units: NodeUnits;
};

/** An agent run in progress. Its result is reported exactly once, even after a kill. */
export type AgentRun = {
  /**
   * Kills the run and everything that it started. With `isAlone`, only the agent's own process is killed, if it has
   * one.
   */
  readonly kill: (isAlone?: boolean) => void;
  /** Returns true if the agent has not started because its plugin process is not ready. */
  readonly isWaiting?: () => boolean;
};

/** A run that finished immediately, so there is nothing to kill. */
export const ENDED_AGENT_RUN: AgentRun = { kill: () => undefined };

/** The result of a fence agent. Exit code 0 means success or on, 2 means off, and any other code means failure. */
export type FenceAgentRunnerExit = {
  readonly code: number;
  readonly output: string;
  readonly timedOut: boolean;
};

/** The outcome of a metadata query that was killed at its timeout. It says nothing about whether the agent exists. */
export const QUERY_TIMED_OUT = Symbol('timed out');
export type AgentQueryOutput = string | undefined | typeof QUERY_TIMED_OUT;
