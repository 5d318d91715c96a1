import { formatEntries } from '#src/change/plan-text.js';
import type { RecipeStep } from '#src/workloads/common/plan.js';
import { stepEntry } from '#src/recipes/steps.js';

/** Returns the steps of a recipe as its dry run prints them. */
export function formatSteps(steps: readonly RecipeStep[]): string {
  return formatEntries(steps.map(stepEntry));
}
