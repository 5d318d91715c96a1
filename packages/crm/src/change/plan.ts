/** What a command gives to the runner (`docs/internals/decisions/0040-one-runner.md`). */
import { fail, type Result } from '@holdfast/base';
import type { ChangeIdentity, ChangeRecord } from '@holdfast/crm-status';
import type { RpcFault } from '@holdfast/ipc';
import type { ChangeReport } from '../core/change-report.ts';
import { type CrmShell, exitCodeOfFault, type ShellExitCode } from '../core/shell.ts';
import type { NodePair } from './nodes.ts';

/** Existing data that a plan replaces. */
export type DataLoss = {
  readonly description: string;
  /** The text that the user must enter to confirm. It names the node and the content. */
  readonly token: string;
};

export type ChangeFailure = {
  readonly errors: readonly string[];
  /** The default is 1. */
  readonly code?: ShellExitCode;
  /** Set if the change has put everything back, so that nothing is unfinished. */
  readonly isSettled?: boolean;
};

export type Outcome<Value = unknown> = Result<Value, string | readonly string[] | ChangeFailure>;

export type PlanEntry = { readonly title: string; readonly details: readonly string[] };

export type StepContext = {
  /** Replaces the record's `data` on both nodes. */
  readonly save: (data: unknown) => Promise<Result<unknown, string>>;
};

export type ChangeStep = PlanEntry & {
  /** A sentence that names a disk that the step erases, or a service that it stops. It is shown above the question. */
  readonly impact?: string | undefined;
  /** Replaces the record's `data` before the step begins. */
  readonly data?: unknown;
  /** Set if the step ends an outage, and must therefore run even if one node cannot record it. */
  readonly isUrgent?: boolean;
  /** Returns an obstacle. It is called directly before the step, because a user may confirm a plan hours later. */
  readonly guard?: () => Promise<string | undefined>;
  readonly run: (context: StepContext) => Promise<Outcome>;
};

export type ChangePlan = {
  readonly change: ChangeIdentity;
  /** Set if an unfinished change of the same subject must not hold up this one. */
  readonly isRepair?: boolean;
  /** Set if the steps only renew what the hosts already have, so that `--json` reports no change. */
  readonly isRenewal?: boolean;
  readonly steps: readonly ChangeStep[];
  /** The index of the first step to run. Earlier ones are only counted. */
  readonly from?: number;
  readonly losses?: readonly DataLoss[];
  readonly warnings?: readonly string[];
  /** The choices that were made, which are printed after the steps. */
  readonly notes?: readonly string[] | undefined;
  /** A few lines that replace the titles of the steps above the question. */
  readonly summary?: readonly string[];
  /** Replaces the numbered list of the steps. */
  readonly text?: string;
  /** Replaces "Apply this plan?". Null if the command itself is the consent. */
  readonly question?: string | null;
  /** The option that replaces the question instead of `--yes`. `--force` then does not. */
  readonly consentOption?: string;
  /** Returns an obstacle if the facts on which the consent rests have changed. It is called with the lock held. */
  readonly recheck?: () => Promise<string | undefined>;
  /** Waits for the effect of the steps, and returns the closing message. The change is unfinished until it succeeds. */
  readonly finish?: () => Promise<Outcome<string>>;
  /** Hands the change over to the daemons. These fields are recorded instead of running the steps. */
  readonly delegation?: Partial<ChangeRecord>;
  /** Follows what the cluster does by itself, such as a resynchronization. It has no lock of its own. */
  readonly wait?: (report: Pick<ChangeReport, 'planned'>) => Promise<Outcome<string>>;
  /** Follows the error of a step or of `finish`. By default, it names the commands that end the change. */
  readonly advice?: string;
  /** Plans another change once this one has succeeded. */
  readonly next?: Planner;
};

export type ChangeContext = Pick<ChangeReport, 'differs'> & {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  /** The unfinished changes of all subjects. */
  readonly unfinished: readonly ChangeRecord[];
  /** Set if another process is still running one of them. A plan with steps is then refused. */
  readonly running?: RunningChange | undefined;
};

export type RunningChange = { readonly subject: string; readonly error: string };

/** The value is undefined if the planner has printed that there is nothing to do. */
export type PlanOutcome = Outcome<ChangePlan | undefined>;

/** Inspects the hosts, and changes nothing. */
export type Planner = (context: ChangeContext) => Promise<PlanOutcome>;

export function unfinishedRecord(
  { unfinished }: Pick<ChangeContext, 'unfinished'>,
  { kind, subject }: Pick<ChangeIdentity, 'kind' | 'subject'>,
): ChangeRecord | undefined {
  return unfinished.find((each) => each.kind === kind && each.subject === subject);
}

/** Returns the arguments for those options of a change's command that have a value. */
export function optionWords(
  options: Readonly<Record<`--${string}`, string | number | undefined>>,
): readonly string[] {
  return Object.entries(options).flatMap(([name, value]) =>
    value === undefined ? [] : [name, String(value)],
  );
}

export function daemonFailure(fault: RpcFault): Outcome<never> {
  return fail({ errors: [fault.message, ...(fault.details ?? [])], code: exitCodeOfFault(fault) });
}

export function asChangeFailure(fault: string | readonly string[] | ChangeFailure): ChangeFailure {
  if (typeof fault === 'string') return { errors: [fault] };
  return 'errors' in fault ? fault : { errors: fault };
}
