/** What a check has found. */
export type CheckFindings = {
  readonly faults: readonly string[];
  readonly advice: readonly string[];
  /** Why the answer tells nothing of the agent; absent: it does. */
  readonly undecided?: string;
};

export const NO_FINDINGS: CheckFindings = { faults: [], advice: [] };

/** The agent has looked at the host or at its parameters, and cannot work with them. */
export const NOT_USABLE_HERE: CheckFindings = {
  ...NO_FINDINGS,
  undecided: 'the agent does not work on this host or with these parameters',
};

export function checkFault(...faults: readonly string[]): CheckFindings {
  return { faults, advice: [] };
}

export function checkAdvice(...advice: readonly string[]): CheckFindings {
  return { faults: [], advice };
}

export function joinFindings(...all: readonly CheckFindings[]): CheckFindings {
  return {
    faults: all.flatMap(({ faults }) => faults),
    advice: all.flatMap(({ advice }) => advice),
  };
}
