/** Formats the simulation report: the current status, the transition, and the resulting status (B8.3). */
import type { EpochMs } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import {
  type Cluster,
  describeClusterStatus,
  describeDisabledInstanceStatus,
  readClusterStatus,
} from '@holdfast/status';
import type { ScheduleCalculation } from '../calculate.ts';
import { summaryTextLines } from '../output/summary-text.ts';
import type { ScheduledAction } from '../work/action.ts';
import { statusAfterTransition } from './status-after-transition.ts';
import { type ExecutedAction, executionLine, executionOrder } from './execute.ts';

type ReportInput = {
  readonly cib: Cib;
  readonly now: EpochMs;
  readonly calculation: ScheduleCalculation;
  /** First line of the report, which states the time. Omitted if undefined. */
  readonly timeLine?: string | undefined;
  /** The injected changes, one line each. */
  readonly modifications?: readonly string[];
  /** Returns the exit code of an action that should fail. If undefined, all actions succeed. */
  readonly failureOf?: ((action: ScheduledAction) => number | undefined) | undefined;
  /** The CIB before the injected changes. */
  readonly before?: Cib;
};

export function scheduleSimulationReport(input: ReportInput): string {
  const { cib, now, calculation, timeLine, modifications = [] } = input;
  const current = readClusterStatus(input.before ?? cib, now);
  const order = executionOrder(calculation, input.failureOf);
  const after = statusAfterTransition(cib, calculation, order);
  const revised = readClusterStatus(after.cib, now);
  const time = timeLine === undefined ? [] : [timeLine];
  const disabled = describeDisabledInstanceStatus(current);
  return [
    ...(cib.attributes['validate-with'] === 'none' ? [UNCHECKED] : []),
    ...time,
    ...(current.options.isMaintenance ? MAINTENANCE : []),
    ...(disabled === undefined ? [] : [disabled]),
    '',
    'Current cluster status:',
    ...describeClusterStatus(current, { showsPending: true }),
    '',
    ...(modifications.length === 0 ? [] : modificationLines(modifications, time)),
    'Transition Summary:',
    ...summaryTextLines(calculation.summary),
    '',
    'Executing Cluster Transition:',
    ...order.flatMap((done) => [
      ...executionLines(calculation.cluster, done),
      ...(after.counted.get(done) ?? []).map((line) => `  * ${line}`),
    ]),
    ...time,
    '',
    'Revised Cluster Status:',
    ...describeClusterStatus(revised, { showsPending: false }),
    '',
  ].join('\n');
}

function executionLines(cluster: Cluster, { action, rc }: ExecutedAction): readonly string[] {
  const line = `  * ${executionLine(cluster, action)}`;
  return rc === undefined ? [line] : [line, `Pretending action ${action.id} failed with rc=${rc}`];
}

const UNCHECKED = [
  'Schema validation of configuration is disabled (support for validate-with set to "none"',
  'is deprecated and will be removed in a future release)',
].join(' ');

const MAINTENANCE = [
  '',
  '              *** Resource management is DISABLED ***',
  '  The cluster will not attempt to start, stop or recover services',
  '',
];

function modificationLines(
  modifications: readonly string[],
  time: readonly string[],
): readonly string[] {
  return [
    'Performing Requested Modifications:',
    ...modifications.map((line) => `  * ${line}`),
    ...time,
    '',
  ];
}
