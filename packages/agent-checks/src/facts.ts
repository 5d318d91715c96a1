/** What is known of the agent and its resource while they are tested, and the shape of a check. */
import type { CheckFindings } from './findings.ts';
import type { AgentMetadata } from './metadata.ts';
import type {
  AgentTestCallEnd,
  AgentTestEffect,
  AgentTestProcess,
  AgentTestObservation,
  AgentTestSubject,
  AgentTrial,
} from './protocol.ts';

/** Of the first resource; `unknown` after an action that failed, `migrated` also where it has only tried. */
export type TestedRole = 'stopped' | 'started' | 'promoted' | 'killed' | 'migrated' | 'unknown';

export type AgentTestFacts = {
  readonly subject: AgentTestSubject;
  /** Undefined: not read yet, or unreadable. */
  metadata: AgentMetadata | undefined;
  /** How `meta-data` ended, where it failed. */
  metadataFailure: string | undefined;
  role: TestedRole;
  /** Started by the first resource, as last seen. */
  processes: readonly AgentTestProcess[];
  /** False: the service was started, and no lasting process of it was found. */
  hasProcess: boolean;
  /** Seen right after the first start; it may have ended since. */
  firstProcess: AgentTestProcess | undefined;
  /** False: a start has failed, and there is no use in another one. */
  canStart: boolean;
  /** Runs on the same node; `same`: the agent cannot tell the two apart. */
  second: 'untried' | 'same' | 'stopped' | 'ran';
  /** Whether a check has failed. */
  hasFault: boolean;
  /** The trials that apply to this agent. */
  trials: readonly AgentTrial[];
  /** Why nothing more is tried. */
  obstacle: string | undefined;
};

export type AgentCheckRun = {
  readonly ends: readonly AgentTestCallEnd[];
  /** Exit codes, in the order of the calls. */
  readonly codes: readonly number[];
  readonly observed: AgentTestObservation;
  /** Before this step. */
  readonly processesBefore: readonly AgentTestProcess[];
};

export type AgentCheck = {
  readonly name: string;
  readonly title: string;
  /** It only prepares the next check, or is one of many: it is reported where something is wrong. */
  readonly isQuiet?: true;
  /** It may well take most of its timeout, as where it waits for what hangs. */
  readonly mayBeSlow?: true;
  /** Which role the first resource must have; absent: any. */
  readonly needs?: TestedRole;
  /** Another check, by name: what is wrong there would be told a second time here. */
  readonly impliedBy?: string;
  /** False: it is about something that this agent does not claim to do. */
  readonly appliesTo?: (facts: AgentTestFacts) => boolean;
  /** Why it cannot be done here; undefined: it can. */
  readonly skip?: (facts: AgentTestFacts) => string | undefined;
  readonly act: (
    facts: AgentTestFacts,
  ) => Extract<
    AgentTestEffect,
    { readonly kind: 'call' | 'signal' | 'end-all-processes' | 'power-cut' | 'wait' | 'trial' }
  >;
  /** Not asked where a call did not come to an end of its own. It may correct the facts. */
  readonly judge?: (run: AgentCheckRun, facts: AgentTestFacts) => CheckFindings;
  /** What is to be assumed then. */
  readonly unanswered?: (facts: AgentTestFacts) => void;
  /** The role that follows, where the first call has ended with 0. */
  readonly leaves?: TestedRole;
};

/** Gives the functions in a table their types. */
export function defineAgentChecks(checks: readonly AgentCheck[]): readonly AgentCheck[] {
  return checks;
}
