/** The findings of a check. */
export type CheckFindings = {
  readonly faults: readonly string[];
  readonly advice: readonly string[];
  /** If set, the reason why the result is inconclusive. */
  readonly undecided?: string;
};

export const NO_FINDINGS: CheckFindings = { faults: [], advice: [] };

/** The result for an agent that reports that it cannot work on this host or with these parameters. */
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
