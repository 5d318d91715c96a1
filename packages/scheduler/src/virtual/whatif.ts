/** Runs a what-if simulation: takes a CIB and hypothetical changes, and returns all outputs of the decision. */
import { type EpochMs, ok, type Result } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import { calculateSchedule, type ScheduleCalculation } from '../calculate.ts';
import { explainSchedule, type ScheduleExplanation } from '../explain/ledger.ts';
import { scheduledGraphDot } from '../output/dot.ts';
import { scheduledGraphXml } from '../output/graph-xml.ts';
import { statusAfterTransition } from './status-after-transition.ts';
import { executionOrder } from './execute.ts';
import {
  whatIfOperationFailures,
  applyWhatIfInjections,
  type WhatIfInjection,
  type WhatIfFault,
  type WhatIfOperationResult,
} from './inject.ts';
import { scheduleSimulationReport } from './report.ts';

export type WhatIf = {
  readonly cib: Cib;
  readonly now: EpochMs;
  /** Report line that states the time. */
  readonly timeLine?: string | undefined;
  readonly injections?: readonly WhatIfInjection[];
  /** Operations that will fail when they are executed. */
  readonly failing?: readonly WhatIfOperationResult[];
  readonly explain?: boolean;
};

export type WhatIfResult = {
  /** The scheduler input, including the injected changes. */
  readonly input: Cib;
  /** Computes the CIB after the transition has completed. */
  readonly output: () => Cib;
  readonly summary: () => string;
  readonly dot: () => string;
  readonly scores: () => string;
  readonly graph: () => string;
  readonly calculation: ScheduleCalculation;
  readonly ledger: ScheduleExplanation | undefined;
};

export function simulateWhatIf(asked: WhatIf): Result<WhatIfResult, WhatIfFault> {
  const { cib: before, now, timeLine, explain = false } = asked;
  const injected = applyWhatIfInjections(before, asked.injections ?? [], now);
  if (!injected.ok) return injected;
  const { cib, lines } = injected.value;
  const calculation = calculateSchedule({ cib, now, wantsScores: true, isExplained: explain });
  const { work, graph } = calculation;
  const failureOf = whatIfOperationFailures(asked.failing ?? []);
  return ok({
    input: cib,
    output: () =>
      statusAfterTransition(cib, calculation, executionOrder(calculation, failureOf)).cib,
    summary: () =>
      scheduleSimulationReport({
        cib,
        now,
        calculation,
        timeLine,
        modifications: lines,
        before,
        failureOf,
      }),
    dot: () => scheduledGraphDot(work, graph),
    scores: () => ['', ...(work.scores ?? []), ''].join('\n'),
    graph: () => scheduledGraphXml(work, graph),
    calculation,
    ledger: explain ? explainSchedule(calculation) : undefined,
  });
}
