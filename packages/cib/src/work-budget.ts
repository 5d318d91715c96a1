/**
 * Limits work whose cost is determined by a client. The limit counts steps rather than time, so that every node
 * reaches the same result regardless of its load.
 */

class BudgetExceeded extends Error {}

export type WorkBudget = { stepsLeft: number };

/**
 * Charges `steps` to the budget. Must be called inside `withinBudget`, and aborts that call when the limit is reached.
 */
export function spendSteps(budget: WorkBudget, steps: number): void {
  budget.stepsLeft -= steps;
  if (budget.stepsLeft < 0) throw new BudgetExceeded();
}

/** Returns the result of `work`, or undefined if it exceeded its budget. */
export function withinBudget<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof BudgetExceeded) return undefined;
    throw cause;
  }
}
