/** `crm_simulate`: prints the actions that the cluster would take now (B8). */
import { epochMs } from '@holdfast/base';
import {
  describeWhatIfSimulationFault,
  simulateWhatIf,
  scheduleTimeOf,
  type WhatIfResult,
} from '@holdfast/scheduler';
import type { ToolCall } from '../call.ts';
import { cibFileOf, readToolCib } from '../cib-source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  live: { spelled: '-L --live-check', help: 'use the live CIB' },
  file: { spelled: '-x --xml-file', value: 'FILE', help: 'read the CIB from a file' },
  run: { spelled: '-R --run', help: 'also show the planned actions' },
  simulate: { spelled: '-S --simulate', help: 'show the planned actions and the resulting status' },
  scores: {
    spelled: '-s --show-scores',
    help: 'show the planned actions and the assignment scores',
  },
  date: {
    spelled: '-t --set-datetime',
    value: 'DATE',
    help: 'use this date and time as the current time',
  },
  quiet: { spelled: '-Q --quiet' },
} as const;

type Options = Pick<ToolOptions<keyof typeof OPTIONS>, 'has'>;

const TRANSITION = '\nTransition Summary:\n';
const EXECUTION = '\nExecuting Cluster Transition:\n';

export const crmSimulate = defineTool({
  summary: 'show what the cluster would do',
  options: OPTIONS,
  isLong: true,
  *run(call, options) {
    const file = options.text('file');
    const isFile = file !== undefined || cibFileOf(call) !== undefined;
    if (!isFile && !options.has('live'))
      return toolFailure(call, CRM_EXIT.usage, 'specify --live-check or --xml-file=FILE');
    const read = yield* readToolCib(file === undefined ? call : withCibFile(call, file));
    if (!read.ok) return read.fault;
    const { cib } = read.value;
    const date = options.text('date');
    const moment = scheduleTimeOf(cib, date, epochMs(call.nowMs));
    if (moment === undefined)
      return toolFailure(call, CRM_EXIT.usage, `${date ?? ''} is not a valid date`);
    const pretended = simulateWhatIf({ cib, ...moment });
    if (!pretended.ok)
      return toolFailure(call, CRM_EXIT.dataError, describeWhatIfSimulationFault(pretended.fault));
    return toolSuccess(shownParts(pretended.value, options));
  },
});

function withCibFile(call: ToolCall, path: string): ToolCall {
  return { ...call, environment: { ...call.environment, CIB_file: path, CIB_shadow: '' } };
}

function shownParts(pretended: WhatIfResult, options: Options): string {
  const [status, transition] = cut(pretended.summary(), TRANSITION);
  const [planned] = cut(transition, EXECUTION);
  const scores = options.has('scores') ? `\nAssignment Scores:\n${pretended.scores()}` : '';
  if (options.has('simulate')) return `${status}${scores}${transition}`;
  return options.has('run') || options.has('scores') ? `${status}${scores}${planned}` : status;
}

/** Splits `text` into the part before `title` and the rest. */
function cut(text: string, title: string): readonly [string, string] {
  const at = text.indexOf(title);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at)];
}
