/** The inputs and effects exchanged between the state machine and the driver that runs the agent. */
import type { Milliseconds } from '@holdfast/base';

/** The test uses two resources of the same agent to check that they do not interfere with each other. */
export type TestedResource = 'first' | 'second';

export type TestCall = {
  readonly action: string;
  readonly resource: TestedResource;
  readonly timeoutMs: Milliseconds;
  /** The operation's meta-attributes, without the `CRM_meta_` prefix. */
  readonly meta: Readonly<Record<string, string>>;
  /** The value of `OCF_CHECK_LEVEL`, or undefined to leave the variable unset. */
  readonly checkLevel: string | undefined;
  /** The parameters to pass: all given ones, none (for `meta-data`), or all except the named one. */
  readonly parameters: 'given' | 'none' | { readonly without: string };
  /** The environment of the call. `usual` matches the cluster: a working directory for each resource, and no `HOME`. */
  readonly place: 'usual' | 'other-folder' | 'with-home';
};

export type TestCallEnd = {
  readonly how:
    | { readonly kind: 'exited'; readonly code: number }
    | { readonly kind: 'signalled'; readonly signal: string }
    | { readonly kind: 'timed-out' }
    | { readonly kind: 'not-started'; readonly errno: string };
  readonly tookMs: Milliseconds;
  readonly stdout: string;
  readonly stderr: string;
};

/** A process that the agent started and that outlives the call. */
export type TestProcess = {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
  /** Whether the process inherited the output of the agent call, which is no longer read. */
  readonly hasCallOutput: boolean;
};

/**
 * A scenario that the driver sets up around the agent's calls. If the driver is running as root, the scenario gets its
 * own namespaces.
 */
export type AgentTrial =
  | 'leftovers'
  | 'wrapper'
  | 'daemonizing'
  | 'process-by-hand'
  | 'process-bystander'
  | 'program-renamed'
  | 'directory-renamed'
  | 'mount-renamed'
  | 'mount-by-hand'
  | 'mount-covered'
  | 'mount-elsewhere'
  | 'mount-bystander';

export type TrialRequest = {
  readonly kind: 'trial';
  readonly trial: AgentTrial;
  readonly calls: Readonly<Record<'start' | 'monitor' | 'stop', TestCall>>;
  /** The parameter names listed in the metadata. */
  readonly parameterNames: readonly string[];
};

export type TrialResult = {
  /** Why the scenario could not be set up. */
  readonly untried?: string;
  /** Set by the `leftovers` trial. Lists the other trials that apply, based on what the agent started. */
  readonly applicable?: readonly AgentTrial[];
  readonly monitor?: TestCallEnd;
  readonly stop?: TestCallEnd;
  /** The resource's processes and mounts that remained after the stop. */
  readonly left?: readonly string[];
  /** The unrelated processes that were terminated during the trial. */
  readonly harmed?: readonly string[];
};

/** The state of the host and the simulated cluster after a step. */
export type TestObservation = {
  readonly processes: Readonly<Record<TestedResource, readonly TestProcess[]>>;
  /** The promotion score of the first resource on this node. */
  readonly promotionScore: string | undefined;
  /** Commands that the agent called and the simulated cluster could not handle. */
  readonly unanswered: readonly string[];
  /** Whether the load exceeds the number of CPUs, in which case a slow action says little about the agent. */
  readonly isHostBusy: boolean;
  /** Set after a trial. */
  readonly trial?: TrialResult;
};

export type TestEffect =
  /** Runs all calls concurrently. */
  | { readonly kind: 'call'; readonly calls: readonly TestCall[] }
  /** Signals every process of the first resource. SIGSTOP goes only to its top-level processes. */
  | { readonly kind: 'signal'; readonly signal: 'SIGKILL' | 'SIGSTOP' }
  | { readonly kind: 'end-all-processes' }
  /** Kills the first resource's processes, removes its files under /run, and gives its PIDs to other processes. */
  | { readonly kind: 'power-cut' }
  | { readonly kind: 'wait'; readonly forMs: Milliseconds }
  | TrialRequest
  /** Reports a finished check. */
  | { readonly kind: 'tell'; readonly check: CheckResult }
  | { readonly kind: 'report'; readonly report: AgentTestReport };

export type AgentTestInput =
  | { readonly kind: 'begin' }
  | {
      readonly kind: 'done';
      /** The results in the order of the calls. Empty after any other effect. */
      readonly ends: readonly TestCallEnd[];
      readonly observed: TestObservation;
    };

/** The information about the agent under test that is available before it runs. */
export type TestSubject = {
  /** The path or agent name as the user entered it. */
  readonly file: string;
  /** The agent type that the cluster will use, or undefined if the agent defines its own name. */
  readonly type: string | undefined;
  /** The ID of the first resource. */
  readonly resource: string;
  /** The agent's source code, if it is a script. */
  readonly script: string | undefined;
  readonly parameters: Readonly<Record<string, string>>;
  /** This host's node name in the simulated cluster. `peers` lists the other nodes. */
  readonly node: string;
  readonly peers: readonly string[];
};

export type CheckResult = {
  /** Machine-readable name, such as `stop-stopped`. */
  readonly name: string;
  /** Human-readable title, such as `stop of a stopped resource`. */
  readonly title: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  /** One message for each problem found, including the fix. */
  readonly faults: readonly string[];
  /** Suggestions for behavior that works but could be improved. */
  readonly advice: readonly string[];
  /** The reason why the check was skipped. */
  readonly reason: string | undefined;
};

export type AgentTestReport = {
  readonly file: string;
  /** `incomplete` means that no problem was found, but the agent does not run on this host. */
  readonly outcome: 'passed' | 'failed' | 'incomplete';
  /** The reason why the remaining checks were skipped. */
  readonly obstacle: string | undefined;
  readonly checks: readonly CheckResult[];
  readonly tookMs: Milliseconds;
};
