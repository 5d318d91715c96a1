/** Formats decisions and events as human-readable text. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { clockText, momentText } from '@holdfast/crm-status';
import { statusTimeText } from '@holdfast/status';
import type { DecisionStory } from './causes.ts';
import {
  type ClusterDecision,
  type ClusterEvent,
  type ClusterHistory,
  isReplicatedEvent,
} from './merge.ts';

/** Maximum number of summary lines per decision in a list. `show` prints all of them. */
const SUMMARY_LINES_MAX = 4;
const BEFORE_MAX = 12;
const OTHERS_MAX = 12;

/** Formats a date, such as `Mon Dec 21 2026`. */
function dayText(atMs: number): string {
  const [day = '', month = '', date = '', , year = ''] = statusTimeText(new Date(atMs)).split(/ +/);
  return `${day} ${month} ${date} ${year}`;
}

/** Formats the items, inserting a date heading whenever the day changes. */
function linesByDay<Item extends { readonly atMs: number }>(
  items: readonly Item[],
  linesOf: (item: Item) => readonly string[],
): readonly string[] {
  let day = '';
  return items.flatMap((item) => {
    const own = dayText(item.atMs);
    const head = own === day ? [] : [`${own}:`];
    day = own;
    return [...head, ...linesOf(item)];
  });
}

export function decisionListText(
  { decisions }: Pick<ClusterHistory, 'decisions'>,
  count: number,
): string {
  const shown = decisions.slice(-count);
  if (shown.length === 0) return 'No decisions have been recorded.\n';
  const width = Math.max(...shown.map(({ name }) => name.length));
  const lines = linesByDay(shown, (decision) => {
    const { name, atMs, node, why, summary } = decision;
    const rest = summary.length - SUMMARY_LINES_MAX;
    const told = rest > 1 ? summary.slice(0, SUMMARY_LINES_MAX) : summary;
    const pad = ' '.repeat(width + 14);
    return [
      `${name.padStart(width)}  ${clockText(atMs)}  ${node}: ${why}${failureText(decision)}`,
      ...told.map((line) => `${pad}${line}`),
      ...(rest > 1 ? [`${pad}and ${rest} more`] : []),
    ];
  });
  const hidden = decisions.length - shown.length;
  const more =
    hidden > 0
      ? [`${hidden} older not shown; to list all: crm history list ${decisions.length}`]
      : [];
  const last = decisions.at(-1)?.name ?? '';
  const help = `Run crm history show ${last} to see the causes and results of the last decision.`;
  return `${[...lines, ...more, help].join('\n')}\n`;
}

/** Returns the outcome only if it is noteworthy, because nearly all transitions complete. */
function failureText({ end, transition }: ClusterDecision): string {
  if (transition === null) return '; no action could be taken';
  return end === undefined || end.outcome === 'complete' ? '' : `; ${end.outcome}`;
}

export function eventListText(events: readonly ClusterEvent[]): string {
  if (events.length === 0) return 'No events have been recorded.\n';
  return `${linesByDay(events, (event) => [eventLine(event)]).join('\n')}\n`;
}

/** Formats an event. Node names are omitted for events that all members log. */
export function eventLine(event: ClusterEvent): string {
  const { atMs, nodes, severity, text } = event;
  const where = isReplicatedEvent(event) ? '' : `${nodes.join(', ')}: `;
  const mark = severity === 'error' || severity === 'critical' ? 'ERROR: ' : '';
  return `  ${clockText(atMs)}  ${mark}${where}${text}`;
}

export function decisionText(
  decision: ClusterDecision,
  { before, effects, meanwhile }: DecisionStory,
): string {
  const { name, node, atMs, why, summary, end } = decision;
  const took = end && formatDuration(milliseconds(Math.max(0, end.atMs - atMs)));
  return [
    `Decision ${name}, made by ${node} on ${statusTimeText(new Date(atMs))}: ${why}`,
    ...section('Preceding events', newest(before, BEFORE_MAX).map(eventLine)),
    ...section(
      'Planned actions',
      summary.map((line) => `  ${line}`),
    ),
    ...section('Results', effects.map(effectLine)),
    ...section('Meanwhile', newest(meanwhile, OTHERS_MAX).map(eventLine)),
    ...(end === undefined ? [] : [`The transition was ${end.outcome} after ${took ?? ''}.`]),
    ...(decision.transition === null ? ['None of the actions could be carried out.'] : []),
    `To explain a resource's placement: crm explain --at "${momentText(atMs)}" RESOURCE`,
    '',
  ].join('\n');
}

function newest<Item>(items: readonly Item[], count: number): readonly Item[] {
  return items.slice(-count);
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...lines];
}

function effectLine({ action, event }: DecisionStory['effects'][number]): string {
  return event === undefined ? `            ${action}: no result recorded` : eventLine(event);
}
