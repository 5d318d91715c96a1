/** Draws a timeline for the terminal, with one row per lane and one character per time slice. */
import { clockText, momentText } from '@holdfast/crm-status';
import type { Timeline, TimelineLane } from './states.ts';

const COLUMNS = 100;
const LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const SIGNS: Readonly<Record<string, string>> = {
  up: '=',
  standby: '-',
  down: '.',
  off: '#',
  unknown: '?',
  fencing: 'F',
};

export function timelineText(timeline: Timeline, columns = COLUMNS): string {
  const { fromMs, toMs, lanes, nodes, decisions } = timeline;
  const indent = Math.max(9, ...lanes.map(({ name }) => name.length)) + 2;
  const width = Math.max(20, columns - indent);
  const stepMs = Math.max(1, (toMs - fromMs) / width);
  const placeOf = (atMs: number): number =>
    Math.min(width - 1, Math.max(0, Math.floor((atMs - fromMs) / stepMs)));
  const row = (name: string, letters: readonly string[]): string =>
    `${name.padEnd(indent)}${letters.join('')}`.trimEnd();
  const laneRow = (lane: TimelineLane): string => {
    const letters = Array.from({ length: width }, () => ' ');
    for (const { fromMs: start, toMs: end, state, role } of lane.spans) {
      const sign = signOf(state, nodes);
      letters.fill(
        role === 'promoted' ? sign.toUpperCase() : sign,
        placeOf(start),
        placeOf(end) + 1,
      );
    }
    for (const { atMs } of lane.marks) letters[placeOf(atMs)] = '!';
    return row(lane.name, letters);
  };
  const made = Array.from({ length: width }, () => ' ');
  for (const { atMs } of decisions) made[placeOf(atMs)] = '^';
  const ends = [momentText(fromMs), clockText(toMs)];
  const between = Math.max(1, width - ends.join('').length);
  return [
    row('', [ends.join(' '.repeat(between))]),
    ...lanes.map(laneRow),
    row('decisions', made),
    '',
    legend(nodes),
    '',
  ].join('\n');
}

/** Returns the character for a state. A resource is drawn with the letter of its node. */
function signOf(state: string, nodes: readonly string[]): string {
  const place = nodes.indexOf(state);
  return SIGNS[state] ?? (place < 0 ? '?' : LETTERS.charAt(place % LETTERS.length));
}

function legend(nodes: readonly string[]): string {
  const places = nodes.map((name) => `${signOf(name, nodes)} ${name}`).join(', ');
  return `= up  - standby  . lost  # off  ? not known  F fencing  ! failed  ^ decision (crm history list); resources run on: ${places}; upper case: promoted`;
}
