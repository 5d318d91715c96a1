/** The scheduler's entry point: a pure function from a CIB and a time to a transition graph and its explanation. */
import { type EpochMs, note, type Note } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { TransitionGraph } from '@holdfast/transition';
import { calculateSchedule } from './calculate.ts';
import { explainSchedule, type ScheduleExplanation } from './explain/ledger.ts';
import { recheckAt } from './output/recheck.ts';
import type { SummaryLine } from './output/summary.ts';
import { transitionGraphOf } from './output/transition.ts';

export type ScheduleInput = {
  readonly cib: Cib;
  readonly now: EpochMs;
  /** Whether to record the reasons for the decision as well as its result. */
  readonly explain?: boolean;
};

export type Schedule = {
  readonly graph: TransitionGraph;
  readonly notes: readonly Note[];
  /** One line for each affected resource and each fencing action, including blocked actions. */
  readonly summary: readonly string[];
  /** The names of the resources and nodes that the summary is about. */
  readonly subjects: readonly string[];
  readonly ledger: ScheduleExplanation | undefined;
  /** Time at which the decision may change even if no event occurs. */
  readonly recheckAt: EpochMs | undefined;
};

export function schedule({ cib, now, explain = false }: ScheduleInput): Schedule {
  const calculation = calculateSchedule({ cib, now, isExplained: explain });
  const { work, cluster } = calculation;
  const summary = calculation.summary.map(describeSummaryLine);
  const { graph, loop } = transitionGraphOf(work, calculation.graph);
  const isIdle = graph.actions.length === 0;
  const notes = isIdle ? [] : summary.map((line) => note('info', 'decision', line));
  return {
    graph,
    notes: loop === undefined ? notes : [...notes, loopNote(loop)],
    summary,
    subjects: [...new Set(calculation.summary.flatMap((line) => line.subjects))],
    ledger: explain ? explainSchedule(calculation) : undefined,
    recheckAt: recheckAt(cluster),
  };
}

function loopNote(loop: string): Note {
  const text = `order constraints form a loop: ${loop}; these actions cannot run until one of the constraints is changed`;
  return note('error', 'order-loop', text);
}

/** Formats one summary line for the log. */
function describeSummaryLine(line: SummaryLine): string {
  if (line.kind === 'fence') return `fence ${line.node} (${line.op}): ${line.reason}`;
  const { verb, resource, details, reason } = line;
  const because = reason === '' ? '' : `, ${reason}`;
  return `${verb.toLowerCase()} ${resource.id} (${details})${because}`;
}
