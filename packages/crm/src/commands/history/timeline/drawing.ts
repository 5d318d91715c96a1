/** Draws a timeline as SVG, with one lane for each node, link, fence device and resource. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import { momentText } from '@holdfast/crm-status';
import { type DecisionGroup, groupDecisions } from './decisions.ts';
import { type Timeline, timelineClock, type TimelineLane, type TimelineSpan } from './states.ts';

const WIDTH = 1200;
const NAME_LETTERS_MAX = 44;
const LANE_HEIGHT = 20;
const BAR_HEIGHT = 16;
const HEAD_HEIGHT = 48;
const TITLE_HEIGHT = 26;
/** Minimum width at which a bar is still visible. */
const BAR_WIDTH_MIN = 2;
const LETTER_WIDTH = 7;
const TICK_SPACING = 100;
const DECISION_WIDTH = 30;
/** Candidate tick intervals in seconds. */
const TICK_STEPS_S = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600, 43_200];
const DAY_S = 86_400;
const MARK_RADIUS = 5;

const TITLES = {
  scenario: 'Scenario',
  node: 'Nodes',
  link: 'Links',
  device: 'Fence devices',
  resource: 'Resources',
} as const satisfies Readonly<Record<TimelineLane['kind'], string>>;

/** Labels for the states that are not node names. */
const TIMELINE_STATE_NAMES: Readonly<Record<string, string>> = {
  standby: 'standby',
  down: 'down',
  off: 'off',
  unknown: 'not known',
  fencing: 'fencing',
};

export function withText(
  name: string,
  text: string,
  attributes: Readonly<Record<string, string>> = {},
): XmlElement {
  return newXmlElement(name, attributes, [{ kind: 'text', text }]);
}

/** Maps a time to its x coordinate. */
type Scale = (atMs: number) => number;

/** Draws the timeline. `data-plot` holds the x coordinates of its start and end. */
export function timelineDrawing(timeline: Timeline, width = WIDTH): XmlElement {
  const { fromMs, toMs, lanes, nodes, decisions } = timeline;
  const clockText = (atMs: number): string => timelineClock(timeline, atMs);
  const longest = Math.max(TITLES.device.length, ...lanes.map(({ name }) => name.length));
  const letters = Math.min(NAME_LETTERS_MAX, longest, Math.floor(width / 3 / LETTER_WIDTH));
  const [left, right] = [(letters + 3) * LETTER_WIDTH, width - DECISION_WIDTH / 2];
  const xOf: Scale = (atMs) =>
    left + ((atMs - fromMs) / Math.max(1, toMs - fromMs)) * (right - left);
  const rows: XmlElement[] = [];
  let y = HEAD_HEIGHT;
  let kind: TimelineLane['kind'] | undefined;
  for (const lane of lanes) {
    if (lane.kind !== kind) {
      rows.push(label(0, y + TITLE_HEIGHT - 8, TITLES[lane.kind], 'title'));
      y += TITLE_HEIGHT;
    }
    ({ kind } = lane);
    rows.push(...laneElements(lane, y, { xOf, nodes, clockText, letters }));
    y += LANE_HEIGHT;
  }
  const attributes = {
    viewBox: `0 0 ${width} ${y + 8}`,
    role: 'img',
    'aria-label': 'Timeline of the cluster',
    'data-plot': `${left} ${right}`,
  };
  const groups = groupDecisions(decisions, xOf, DECISION_WIDTH + 2);
  return newXmlElement('svg', attributes, [
    ...ticks(timeline, xOf, y),
    ...rows,
    label(0, HEAD_HEIGHT - 6, 'Decisions', 'title'),
    ...groups.map((group) => decisionMarker(group, clockText)),
  ]);
}

function vertical(x: number, bottom: number): Readonly<Record<string, string>> {
  const at = x.toFixed(1);
  return { x1: at, x2: at, y1: '20', y2: String(bottom) };
}

/** Returns a marker with the number of a decision, or with the count of a group. It lies above all lanes. */
function decisionMarker(
  { x, decisions, hasFencing }: DecisionGroup,
  clockText: (atMs: number) => string,
): XmlElement {
  const names = decisions.map(({ name }) => name);
  const [only = ''] = names;
  const text = names.length === 1 && only.length <= 4 ? only : `×${names.length}`;
  const lines = decisions.map(
    ({ atMs, name, why }) => `decision ${name}, ${clockText(atMs)}: ${why}`,
  );
  const place = { x: (x - DECISION_WIDTH / 2).toFixed(1), y: String(HEAD_HEIGHT - 18) };
  const size = { width: String(DECISION_WIDTH), height: String(BAR_HEIGHT), rx: '8' };
  return newXmlElement('g', { 'data-decisions': names.join(' ') }, [
    withText('title', lines.join('\n')),
    newXmlElement('rect', { ...place, ...size, class: hasFencing ? 'fencing' : 'decision' }),
    label(x, HEAD_HEIGHT - 6, text, 'inside number'),
  ]);
}

/** Returns ticks at round local times. The labels include the date if the drawing spans more than a day. */
function ticks(timeline: Timeline, xOf: Scale, bottom: number): readonly XmlElement[] {
  const { fromMs, toMs, isSimulated = false } = timeline;
  const leastS = (toMs - fromMs) / 1000 / Math.max(1, (xOf(toMs) - xOf(fromMs)) / TICK_SPACING);
  const stepMs =
    1000 * (TICK_STEPS_S.find((step) => step >= leastS) ?? Math.ceil(leastS / DAY_S) * DAY_S);
  const offsetMs = isSimulated ? 0 : new Date(fromMs).getTimezoneOffset() * 60_000;
  const firstMs = Math.ceil((fromMs - offsetMs) / stepMs) * stepMs + offsetMs;
  const elements: XmlElement[] = [];
  for (let atMs = firstMs; atMs <= toMs; atMs += stepMs) {
    const hasDate = !isSimulated && toMs - fromMs > DAY_S * 1000;
    const text = hasDate ? momentText(atMs).slice(5, -3) : timelineClock(timeline, atMs);
    const halfWidth = (text.length * LETTER_WIDTH) / 2;
    elements.push(
      newXmlElement('line', { ...vertical(xOf(atMs), bottom), class: 'tick' }),
      label(Math.min(xOf(atMs), xOf(toMs) + DECISION_WIDTH / 2 - halfWidth), 14, text, 'time'),
    );
  }
  return elements;
}

function label(x: number, y: number, text: string, kind: string): XmlElement {
  return withText('text', text, { x: x.toFixed(1), y: y.toFixed(1), class: kind });
}

type Drawn = {
  /** The maximum length of a lane's name. */
  readonly letters: number;
  readonly xOf: Scale;
  readonly nodes: readonly string[];
  readonly clockText: (atMs: number) => string;
};

function laneElements(
  { name, spans, marks }: TimelineLane,
  y: number,
  drawn: Drawn,
): readonly XmlElement[] {
  const { xOf, clockText, letters } = drawn;
  const failures = marks.map(({ atMs, text }) => {
    const place = {
      cx: xOf(atMs).toFixed(1),
      cy: String(y + BAR_HEIGHT / 2),
      r: String(MARK_RADIUS),
    };
    const title = withText('title', `${clockText(atMs)}: ${text}`);
    return newXmlElement('circle', { ...place, class: 'mark' }, [title]);
  });
  return [
    label(0, y + 12, name.length > letters ? `${name.slice(0, letters - 1)}…` : name, ''),
    ...spans.flatMap((span) => barElements(span, y, drawn)),
    ...failures,
  ];
}

function barElements(
  span: TimelineSpan,
  y: number,
  { xOf, nodes, clockText }: Drawn,
): readonly XmlElement[] {
  const { fromMs, toMs, state, text, role } = span;
  const x = xOf(fromMs);
  const width = Math.max(BAR_WIDTH_MIN, xOf(toMs) - x);
  const place = nodes.indexOf(state);
  const look: Readonly<Record<string, string>> =
    place < 0 ? { class: state } : { fill: nodeColor(place) };
  // An unpromoted instance has a thin bar, so that the roles can be told apart without colors.
  const height = role === 'unpromoted' ? 4 : BAR_HEIGHT;
  const corner = { x: x.toFixed(1), y: String(y + (BAR_HEIGHT - height) / 2) };
  const size = { width: width.toFixed(1), height: String(height), rx: '2' };
  const title = withText('title', `${clockText(fromMs)} to ${clockText(toMs)}: ${text}`);
  const bar = newXmlElement('rect', { ...corner, ...size, ...look, 'data-from': String(fromMs) }, [
    title,
  ]);
  const name = span.label ?? (place < 0 ? TIMELINE_STATE_NAMES[state] : (role ?? state));
  const isNamed =
    name !== undefined && role !== 'unpromoted' && width > name.length * LETTER_WIDTH + 8;
  return isNamed ? [bar, label(x + 4, y + 12, name, 'inside')] : [bar];
}

/**
 * Returns a node's color. Only blues and purples are used, because green, yellow and red indicate states. Adjacent
 * nodes get clearly different hues.
 */
export function nodeColor(place: number): string {
  const hue = Math.round(190 + ((place * GOLDEN_SHARE + 0.15) % 1) * 140);
  return `hsl(${hue} 50% ${[38, 44, 30][place % 3] ?? 0}%)`;
}

const GOLDEN_SHARE = 0.618;
