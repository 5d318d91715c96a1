/** What a recipe gives to the code that runs it. */
import type { Result } from '@holdfast/base';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import type { NodePair } from '../../change/nodes.ts';
import type { FinishedSetup } from './setting.ts';
import type {
  RecipeStep,
  RecipePlan,
  RecipeCompletion,
  PlanningContext,
  RepeatContext,
} from './plan.ts';

export type Recipe = {
  readonly name: string;
  /** Set if a pair can have only one such setup. */
  readonly isUnique?: boolean;
  /** Returns the setup that the options refer to, or undefined if it does not exist. */
  readonly readSetup: (
    context: RepeatContext,
  ) => FinishedSetup | undefined | Promise<FinishedSetup | undefined>;
  readonly questions: (nodes: readonly string[], answers: SetupAnswers) => readonly SetupQuestion[];
  /** Returns lines that help a user at a terminal to answer the questions. */
  readonly survey: (nodes: NodePair) => Promise<readonly string[]>;
  /** Inspects both nodes without changing them, and returns the plan or all obstacles that were found. */
  readonly plan: (context: PlanningContext) => Promise<Result<RecipePlan, readonly string[]>>;
  /** Returns the steps that apply the user's corrections before a setup is resumed. They can be repeated. */
  readonly planCorrections?: (
    nodes: NodePair,
    plan: RecipePlan,
  ) => Promise<Result<readonly RecipeStep[], readonly string[]>>;
  /** For a recipe that is run twice. Returns undefined if the first run has not taken place. */
  readonly planCompletion?: (
    context: PlanningContext,
  ) => Promise<Result<RecipeCompletion, readonly string[]> | undefined>;
};
