/** What passes between the machine and whoever runs the agent. */
import type { Milliseconds } from '@holdfast/base';

/** Two resources of one agent, to see whether they leave each other alone. */
export type TestedResource = 'first' | 'second';

export type AgentTestCall = {
  readonly action: string;
  readonly resource: TestedResource;
  readonly timeoutMs: Milliseconds;
  /** What the cluster says of the operation, without `CRM_meta_`. */
  readonly meta: Readonly<Record<string, string>>;
  /** `OCF_CHECK_LEVEL`; undefined: not set. */
  readonly checkLevel: string | undefined;
  /** `none`: the agent is only asked who it is. A name: all but that one. */
  readonly parameters: 'given' | 'none' | { readonly without: string };
  /** `usual`: as the cluster does it, in a folder for each resource and without a home. */
  readonly place: 'usual' | 'other-folder' | 'with-home';
};

export type AgentTestCallEnd = {
  readonly how:
    | { readonly kind: 'exited'; readonly code: number }
    | { readonly kind: 'signalled'; readonly signal: string }
    | { readonly kind: 'timed-out' }
    | { readonly kind: 'not-started'; readonly errno: string };
  readonly tookMs: Milliseconds;
  readonly stdout: string;
  readonly stderr: string;
};

/** A process that the agent has started, and that outlives the call. */
export type AgentTestProcess = {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
  /** It writes to where the agent's call wrote, and nobody reads that any more. */
  readonly hasCallOutput: boolean;
};

/** A scenario that the driver sets up around the agent's calls, in namespaces of its own if it has root. */
export type AgentTrial =
  | 'leftovers'
  | 'wrapper'
  | 'daemonizing'
  | 'process-by-hand'
  | 'process-bystander'
  | 'mount-by-hand'
  | 'mount-covered'
  | 'mount-elsewhere'
  | 'mount-bystander';

export type AgentTrialRequest = {
  readonly kind: 'trial';
  readonly trial: AgentTrial;
  readonly calls: Readonly<Record<'start' | 'monitor' | 'stop', AgentTestCall>>;
  /** From the metadata. */
  readonly parameterNames: readonly string[];
};

export type AgentTrialResult = {
  /** Why the scenario could not be set up. */
  readonly untried?: string;
  /** From `leftovers`: the other trials that apply to what the agent started. */
  readonly applicable?: readonly AgentTrial[];
  readonly monitor?: AgentTestCallEnd;
  readonly stop?: AgentTestCallEnd;
  /** The resource's processes and mounts that existed after the stop. */
  readonly left?: readonly string[];
  /** The bystanders that did not survive. */
  readonly harmed?: readonly string[];
};

/** What is found on the host, and in the stand-in cluster, after a step. */
export type AgentTestObservation = {
  readonly processes: Readonly<Record<TestedResource, readonly AgentTestProcess[]>>;
  /** Of the first resource on this node. */
  readonly promotionScore: string | undefined;
  /** Commands that the agent has called, and the stand-in cluster cannot answer. */
  readonly unanswered: readonly string[];
  /** More programs want to work than the host has processors: what takes long says little of the agent. */
  readonly isHostBusy: boolean;
  /** Set after a trial. */
  readonly trial?: AgentTrialResult;
};

export type AgentTestEffect =
  /** All of them at the same time. */
  | { readonly kind: 'call'; readonly calls: readonly AgentTestCall[] }
  /** To every process of the first resource; SIGSTOP only to those that no other of them has started. */
  | { readonly kind: 'signal'; readonly signal: 'SIGKILL' | 'SIGSTOP' }
  | { readonly kind: 'end-all-processes' }
  /** The first resource loses its processes and what lies below /run. Their numbers go to other processes. */
  | { readonly kind: 'power-cut' }
  | { readonly kind: 'wait'; readonly forMs: Milliseconds }
  | AgentTrialRequest
  /** One check is over. */
  | { readonly kind: 'tell'; readonly check: AgentCheckResult }
  | { readonly kind: 'report'; readonly report: AgentTestReport };

export type AgentTestInput =
  | { readonly kind: 'begin' }
  | {
      readonly kind: 'done';
      /** In the order of the calls; none after anything else. */
      readonly ends: readonly AgentTestCallEnd[];
      readonly observed: AgentTestObservation;
    };

/** The agent under test, as far as it is known before it runs. */
export type AgentTestSubject = {
  /** As whoever tests it has written it. */
  readonly file: string;
  /** The name that the cluster will know it by; undefined: the agent itself says it. */
  readonly type: string | undefined;
  /** The id of the first resource. */
  readonly resource: string;
  /** Its text, where it is a script. */
  readonly script: string | undefined;
  readonly parameters: Readonly<Record<string, string>>;
  /** This host, as a node of the stand-in cluster, and the others there. */
  readonly node: string;
  readonly peers: readonly string[];
};

export type AgentCheckResult = {
  /** For machines: `stop-stopped`. */
  readonly name: string;
  /** For people: `stop of what is stopped`. */
  readonly title: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  /** What to change, one sentence for each fault. */
  readonly faults: readonly string[];
  /** What works, and could be better. */
  readonly advice: readonly string[];
  /** Why it was not done. */
  readonly reason: string | undefined;
};

export type AgentTestReport = {
  readonly file: string;
  /** `incomplete`: nothing wrong was found, but the agent does not run on this host. */
  readonly outcome: 'passed' | 'failed' | 'incomplete';
  /** Why the rest was not tried. */
  readonly obstacle: string | undefined;
  readonly checks: readonly AgentCheckResult[];
  readonly tookMs: Milliseconds;
};
