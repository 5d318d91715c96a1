/** `crm_simulate`: prints the actions that the cluster would take, now or after hypothetical events (B8). */
import { epochMs, fail, type Result } from '@holdfast/base';
import {
  formatXml,
  readCibElement,
  setCibClusterProperty,
  cibInHostTimeZone,
  hostTimeZone,
} from '@holdfast/cib';
import {
  describeWhatIfSimulationFault,
  scheduleTimeOf,
  simulateWhatIf,
  whatIfDocument,
  type WhatIfResult,
} from '@holdfast/scheduler';
import { describePrimitiveStatus, primitivesOf, readClusterStatus } from '@holdfast/status';
import type { ToolCall, ToolCib, ToolResult, ToolSteps } from '../call.ts';
import { cibFileOf, readCibFile, readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { OUTPUT_OPTIONS, writeToolOutput } from '../output.ts';
import { SIMULATED_EVENT_OPTIONS, simulatedEventsOf } from '../simulated-events.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const USE_CRM_MON = 'save the CIB with --save-input, and show it with CIB_file=FILE crm_mon -Af';
const NO_PROFILE = 'the scheduler has no profiling mode';

const OPTIONS = {
  live: { spelled: '-L --live-check', help: 'use the live CIB' },
  file: { spelled: '-x --xml-file', value: 'FILE', help: 'read the CIB from a file' },
  pipe: { spelled: '-p --xml-pipe', help: 'read the CIB from standard input' },
  run: { spelled: '-R --run', help: 'also show the planned actions' },
  simulate: { spelled: '-S --simulate', help: 'show the planned actions and the resulting status' },
  inPlace: { spelled: '-X --in-place', help: 'simulate, and write the result to the input file' },
  scores: {
    spelled: '-s --show-scores',
    help: 'show the planned actions and the assignment scores',
  },
  date: {
    spelled: '-t --set-datetime',
    value: 'DATE',
    help: 'use this date and time as the current time',
  },
  ...SIMULATED_EVENT_OPTIONS,
  watchdog: {
    spelled: '-w --watchdog',
    value: 'BOOLEAN',
    help: 'assume that nodes have watchdogs',
  },
  saveInput: { spelled: '-I --save-input', value: 'FILE', help: 'save the CIB with the events' },
  saveOutput: { spelled: '-O --save-output', value: 'FILE', help: 'save the resulting CIB' },
  saveGraph: { spelled: '-G --save-graph', value: 'FILE', help: 'save the transition as XML' },
  saveDot: {
    spelled: '-D --save-dotfile',
    value: 'FILE',
    help: 'save the transition for Graphviz',
  },
  quiet: { spelled: '-Q --quiet', help: 'print only the scores, if requested' },
  ...OUTPUT_OPTIONS,
  output: { ...OUTPUT_OPTIONS.output, help: 'text or none; for XML, use --save-graph' },
  fancy: { spelled: '--text-fancy', help: 'text is always shown as nested lists' },
  attributes: { spelled: '-A --show-attrs', refusal: USE_CRM_MON },
  failcounts: { spelled: '-c --show-failcounts', refusal: USE_CRM_MON },
  utilization: { spelled: '-U --show-utilization', refusal: 'use "crm explain RESOURCE"' },
  allActions: { spelled: '-a --all-actions', refusal: 'the graph omits optional actions' },
  profile: { spelled: '-P --profile', value: 'DIRECTORY', refusal: NO_PROFILE },
  repeat: { spelled: '-N --repeat', value: 'COUNT', refusal: NO_PROFILE },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

const TRANSITION = '\nTransition Summary:\n';
const EXECUTION = '\nExecuting Cluster Transition:\n';

export const crmSimulate = defineTool({
  summary: 'show what the cluster would do',
  options: OPTIONS,
  formats: ['text'],
  isLong: () => true,
  *run(call, options) {
    const events = simulatedEventsOf(options.given);
    if (!events.ok) return toolFailure(call, CRM_EXIT.usage, events.fault);
    const read = yield* readInput(call, options);
    if (!read.ok) return read.fault;
    const input = withWatchdog(read.value, options.text('watchdog'));
    const isFile = (options.last('live', 'file', 'pipe') ?? 'live') !== 'live';
    const cib = isFile
      ? cibInHostTimeZone(input, () => hostTimeZone(call.nowMs, call.environment['TZ']))
      : input.cib;
    const date = options.text('date');
    const moment = scheduleTimeOf(cib, date, epochMs(call.nowMs));
    if (moment === undefined)
      return toolFailure(call, CRM_EXIT.usage, `${date ?? ''} is not a valid date`);
    const pretended = simulateWhatIf({ cib, ...moment, ...events.value });
    if (!pretended.ok)
      return toolFailure(call, CRM_EXIT.dataError, describeWhatIfSimulationFault(pretended.fault));
    for (const [path, content] of filesToSave(options, input, pretended.value)) {
      if (path === undefined) continue;
      const written = yield* writeToolOutput(call, path, toolSuccess(content()));
      if (written.code !== CRM_EXIT.ok || path === '-') return written;
    }
    return toolSuccess(
      shownParts(pretended.value, options) + boothSection(call, options, pretended.value),
    );
  },
});

type Input = Pick<ToolCib, 'cib' | 'root'>;

function* readInput(call: ToolCall, options: Options): ToolSteps<Result<Input, ToolResult>> {
  const source = options.last('live', 'file', 'pipe');
  const path = source === 'file' ? (options.text('file') ?? '') : '-';
  if (options.has('inPlace') && path === '-')
    return fail(toolFailure(call, CRM_EXIT.usage, '--in-place requires --xml-file=FILE'));
  if (source === 'file' || source === 'pipe') return yield* readCibFile(call, path);
  if (source === 'live' || cibFileOf(call) !== undefined) return yield* readToolCib(call);
  const sentence = 'specify --live-check, --xml-file=FILE or --xml-pipe';
  return fail(toolFailure(call, CRM_EXIT.usage, sentence));
}

function withWatchdog(input: Input, value: string | undefined): Input {
  if (value === undefined) return input;
  return readCibElement(setCibClusterProperty(input.root, 'have-watchdog', value));
}

function filesToSave(
  options: Options,
  input: Input,
  pretended: WhatIfResult,
): readonly (readonly [path: string | undefined, content: () => string])[] {
  const before = (): string => formatXml(whatIfDocument(input, pretended.input));
  const after = (): string => formatXml(whatIfDocument(input, pretended.output()));
  return [
    [options.text('saveInput'), before],
    [options.text('saveGraph'), pretended.graph],
    [options.text('saveDot'), pretended.dot],
    [options.text('saveOutput'), isExecuted(options) ? after : before],
    [options.has('inPlace') ? options.text('file') : undefined, after],
  ];
}

function isExecuted(options: Options): boolean {
  return options.has('simulate') || options.has('inPlace');
}

function shownParts(pretended: WhatIfResult, options: Options): string {
  if (options.has('quiet')) return options.has('scores') ? pretended.scores().trimStart() : '';
  const [status, transition] = cut(pretended.summary(), TRANSITION);
  const [planned] = cut(transition, EXECUTION);
  const scores = options.has('scores') ? `\nAssignment Scores:\n${pretended.scores()}` : '';
  if (isExecuted(options)) return `${status}${scores}${transition}`;
  const isPlanned = options.last('run', 'scores', 'saveGraph', 'saveDot') !== undefined;
  return isPlanned ? `${status}${scores}${planned}` : status;
}

/**
 * Before Booth 1.0 acquires a ticket, its `service-runnable` handler simulates the grant on the live cluster. The
 * handler recognizes the result only in the format of Pacemaker 1.1, so that simulation also prints this format.
 */
function boothSection(call: ToolCall, options: Options, pretended: WhatIfResult): string {
  const isGrant = options.has('grant') && options.has('live') && options.has('simulate');
  if (!isGrant || options.has('quiet')) return '';
  const { resources } = readClusterStatus(pretended.output(), epochMs(call.nowMs));
  const lines = resources
    .flatMap(primitivesOf)
    .map((primitive) => ` ${describePrimitiveStatus(primitive, { showsPending: false })}\n`);
  return `\nRevised cluster status:\n${lines.join('')}`;
}

/** Splits `text` into the part before `title` and the rest. */
function cut(text: string, title: string): readonly [string, string] {
  const at = text.indexOf(title);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at)];
}
