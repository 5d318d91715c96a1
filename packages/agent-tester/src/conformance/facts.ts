/** The known state of the agent and its resource during a test, and the definition of a check. */
import type { CheckFindings } from './findings.ts';
import type { AgentMetadata } from './metadata.ts';
import type {
  TestCallEnd,
  TestEffect,
  TestProcess,
  TestObservation,
  TestSubject,
  AgentTrial,
} from './protocol.ts';

/**
 * The state of the first resource. It is `unknown` after a failed action, and `migrated` even if the migration was
 * only attempted.
 */
export type TestedRole = 'stopped' | 'started' | 'promoted' | 'killed' | 'migrated' | 'unknown';

export type TestFacts = {
  readonly subject: TestSubject;
  /** Undefined if the metadata has not been read yet or is unreadable. */
  metadata: AgentMetadata | undefined;
  /** How `meta-data` ended, if it failed. */
  metadataFailure: string | undefined;
  role: TestedRole;
  /** The processes of the first resource, as last observed. */
  processes: readonly TestProcess[];
  /** False if the service was started but no long-running process was found. */
  hasProcess: boolean;
  /** The process seen right after the first start. It may have exited since. */
  firstProcess: TestProcess | undefined;
  /** False once a start has failed, because another attempt would be pointless. */
  canStart: boolean;
  /** The state of a second resource on the same node. `same` means that the agent cannot tell the two apart. */
  second: 'untried' | 'same' | 'stopped' | 'ran';
  /** Whether a check has failed. */
  hasFault: boolean;
  /** The trials that apply to this agent. */
  trials: readonly AgentTrial[];
  /** The reason why the remaining checks are skipped. */
  obstacle: string | undefined;
};

export type CheckRun = {
  readonly ends: readonly TestCallEnd[];
  /** Exit codes, in the order of the calls. */
  readonly codes: readonly number[];
  readonly observed: TestObservation;
  /** The processes of the first resource before this step. */
  readonly processesBefore: readonly TestProcess[];
};

export type AgentCheck = {
  readonly name: string;
  readonly title: string;
  /** Report the check only if it finds something. Used for preparatory steps and for checks that are one of many. */
  readonly isQuiet?: true;
  /** The check may take most of its timeout, for example because it waits for a hung service. */
  readonly mayBeSlow?: true;
  /** The role that the first resource must have. If absent, any role is accepted. */
  readonly needs?: TestedRole;
  /** The name of another check. If that check failed, this one is omitted because it would report the same problem. */
  readonly impliedBy?: string;
  /** Returns false if the check concerns a feature that this agent does not claim to support. */
  readonly appliesTo?: (facts: TestFacts) => boolean;
  /** Returns the reason why the check cannot run here, or undefined if it can. */
  readonly skip?: (facts: TestFacts) => string | undefined;
  readonly act: (
    facts: TestFacts,
  ) => Extract<
    TestEffect,
    { readonly kind: 'call' | 'signal' | 'end-all-processes' | 'power-cut' | 'wait' | 'trial' }
  >;
  /** Evaluates the result and may update `facts`. Not called if a call failed to exit normally. */
  readonly judge?: (run: CheckRun, facts: TestFacts) => CheckFindings;
  /** Updates `facts` if a call failed to exit normally. */
  readonly unanswered?: (facts: TestFacts) => void;
  /** The resulting role if the first call exits with 0. */
  readonly leaves?: TestedRole;
};

/** Returns `checks` unchanged. This provides contextual types for the functions in a table of checks. */
export function defineChecks(checks: readonly AgentCheck[]): readonly AgentCheck[] {
  return checks;
}
