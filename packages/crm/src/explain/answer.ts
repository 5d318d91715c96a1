/** The form of an answer that does not come from the scheduler, and its lines. */
import { clockText, momentText } from '../history/text.ts';

/** One way to mend something. */
export type WayOut = {
  /** What a person must do or make sure of first; null: nothing. */
  readonly first: string | null;
  /** What a command that mends nothing by itself is typed for; null: it mends. */
  readonly purpose: string | null;
  /** Where the command is typed; null: on any member. */
  readonly node: string | null;
  /** Null: the cluster does the rest by itself. */
  readonly command: string | null;
};

export type Answer = {
  readonly state: string;
  /** The decisive reason. */
  readonly reason: string;
  /** What else matters, the most important first. */
  readonly notes: readonly string[];
  /** Alternatives, the best first. */
  readonly ways: readonly WayOut[];
  /** In the place of "Fix", where nothing is broken. */
  readonly waysLabel?: string;
  /** When this state began; null: unknown. */
  readonly sinceMs: number | null;
};

/** With what `--all` and `--json` add. */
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

/** The command ends the text, so that it can be copied as it stands. */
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

/** Notes give way where there are more than six lines. */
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

/** With the date where it is not today's. */
export function timeText(atMs: number, now: Date): string {
  return new Date(atMs).toDateString() === now.toDateString() ? clockText(atMs) : momentText(atMs);
}

export function secondsText(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(1)} s`;
}

/** `a, b and c`; of many the first ones. */
export function namesText(names: readonly string[]): string {
  const rest = names.length - NAMES_MAX;
  if (rest > 0) return `${names.slice(0, NAMES_MAX).join(', ')} and ${rest} more`;
  return [names.slice(0, -1).join(', '), names.at(-1) ?? ''].filter(Boolean).join(' and ');
}
