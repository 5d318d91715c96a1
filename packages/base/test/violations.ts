/** Runs table-driven tests of an invariant check. */
import { InvariantError } from '@holdfast/base';
import type { Test } from 'tap';

/** A part of the invariant's statement, and a change that violates that invariant in a valid state. */
export type Violation<State> = readonly [statement: string, corrupt: (state: State) => unknown];

/** For each row, creates a state, checks that it is valid, corrupts it, and expects the named violation. */
export function expectViolations<State>(
  t: Test,
  create: () => State,
  check: (state: State) => void,
  rows: readonly Violation<State>[],
): void {
  for (const [statement, corrupt] of rows) {
    const state = create();
    check(state);
    corrupt(state);
    t.match(violationIn(state, check), statement, statement);
  }
  t.end();
}

function violationIn<State>(state: State, check: (state: State) => void): string {
  try {
    check(state);
  } catch (cause) {
    if (cause instanceof InvariantError) return cause.message;
    throw cause;
  }
  return 'the check passed';
}
