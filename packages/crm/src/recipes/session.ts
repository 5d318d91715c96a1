/** The input of a running recipe. */
import type { Consent } from '../change/confirm.ts';
import type { ChangeContext } from '../change/plan.ts';
import type { Workload } from '../workloads/common/workload.ts';
import type { AnyAnswers } from '../workloads/common/answers.ts';

export type RecipeInput = Consent & {
  readonly passwordFile?: string | undefined;
  readonly dryRun: boolean;
  readonly json: boolean;
  readonly undo: boolean;
  readonly update?: boolean;
  /** The directory to which a rollback copies the disks of a guest. */
  readonly to?: string | undefined;
  /** A problem with the options that the parser cannot detect. */
  readonly usageError?: string | undefined;
};

export type Session = ChangeContext & {
  readonly workload: Workload;
  readonly input: RecipeInput;
  /** The answers that were given as options. */
  readonly given: AnyAnswers;
};
