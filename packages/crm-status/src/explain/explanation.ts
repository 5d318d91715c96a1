/** The structure and formatting of explanations that do not come from the scheduler. */
import { listOf } from '@holdfast/base';
import { clockText, momentText } from '../time-text.ts';

/** A suggested fix. */
export type WayOut = {
  /** A manual step or check that must come first, or null if there is none. */
  readonly first: string | null;
  /** The purpose of a command that does not fix anything itself, or null if the command is the fix. */
  readonly purpose: string | null;
  /** The node on which to run the command, or null for any member. */
  readonly node: string | null;
  /** The command to run, or null if the cluster does the rest automatically. */
  readonly command: string | null;
};

export type Answer = {
  readonly state: string;
  /** The main reason. */
  readonly reason: string;
  /** Additional notes, most important first. */
  readonly notes: readonly string[];
  /** Alternative fixes, best first. */
  readonly ways: readonly WayOut[];
  /** A label to use instead of "Fix" when nothing is broken. */
  readonly waysLabel?: string;
  /** When this state began, or null if unknown. */
  readonly sinceMs: number | null;
};

/** An explanation that includes the additional details shown by `--all` and `--json`. */
export type FullAnswer = Answer & {
  readonly record: readonly string[];
  readonly facts: Readonly<Record<string, unknown>>;
};

const ANSWER_LINES_MAX = 6;
const WAYS_MAX = 2;
const NAMES_MAX = 5;

export function wayOut(given: Partial<WayOut>): WayOut {
  return { first: null, purpose: null, node: null, command: null, ...given };
}

/** Formats a fix. The command comes last, so that it can be copied as is. */
export function wayOutText({ first, purpose, node, command }: WayOut): string {
  if (command === null) return first ?? '';
  const steps = [
    first && `${first}; then`,
    purpose && `${purpose}${node === null ? '' : ','}`,
    node && `on ${node}`,
  ];
  const before = steps.filter((step) => step !== null).join(' ');
  return before === '' ? command : `${before}: ${command}`;
}

function wayOutLines({ ways, waysLabel = 'Fix' }: Answer): readonly string[] {
  return ways.map((way, index) => `${index === 0 ? waysLabel : 'Or'}: ${wayOutText(way)}`);
}

/** Formats an explanation in at most six lines, dropping notes if necessary. */
export function answerLines(answer: Answer): readonly string[] {
  const { state, reason, notes } = answer;
  const ends = wayOutLines(answer).slice(0, WAYS_MAX);
  const reasons = [reason, ...notes].slice(0, ANSWER_LINES_MAX - 1 - ends.length);
  return [state, ...reasons.map(indent), ...ends];
}

export function fullAnswerLines(answer: FullAnswer): readonly string[] {
  const { state, reason, notes, record } = answer;
  const recorded = record.length === 0 ? [] : ['History:', ...record.map(indent)];
  return [state, ...[reason, ...notes].map(indent), ...wayOutLines(answer), ...recorded];
}

function indent(line: string): string {
  return `  ${line}`;
}

/** Formats a time, including the date unless it is today. */
export function timeText(atMs: number, now: Date): string {
  return new Date(atMs).toDateString() === now.toDateString() ? clockText(atMs) : momentText(atMs);
}

export function secondsText(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(1)} s`;
}

/** Formats names as `a, b and c`. A long list is truncated. */
export function namesText(names: readonly string[]): string {
  const rest = names.length - NAMES_MAX;
  if (rest > 0) return `${names.slice(0, NAMES_MAX).join(', ')} and ${rest} more`;
  return listOf(names);
}
