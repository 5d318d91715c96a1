/** Renders a timeline as a self-contained HTML page with a drawing, close-ups and a table of all decisions. */
import { formatXml, newXmlElement, type XmlElement } from '@holdfast/cib';
import { momentText } from '@holdfast/crm-status';
import { timelineDetails } from './details.ts';
import { nodeColor, timelineDrawing, withText } from './drawing.ts';
import { type Timeline, timelineClock } from './states.ts';

const STYLE = `
:root { color-scheme: light dark; }
body { font: 14px/1.5 system-ui, sans-serif; margin: 24px auto; max-width: 1240px; padding: 0 16px; }
h1 { font-size: 20px; } h2 { font-size: 16px; }
svg { width: 100%; height: auto; display: block; }
text { font: 12px system-ui, sans-serif; fill: CanvasText; }
.title { font-weight: 600; }
.tick { stroke: GrayText; stroke-width: 0.5; opacity: 0.5; }
.decision { fill: #5b6472; } .standby { fill: #6b7f3a; } .unknown { fill: #6f6790; }
.up { fill: #3f8f5f; } .down { fill: #a17a00; } .off { fill: #707070; } .fencing { fill: #c2410c; }
.mark { fill: #d11a2a; stroke: Canvas; } .inside { fill: #fff; pointer-events: none; }
.time, .number { text-anchor: middle; }
.legend span { white-space: nowrap; margin-right: 14px; display: inline-block; }
.legend svg { width: 14px; height: 12px; display: inline; }
table { border-collapse: collapse; width: 100%; }
td, th { text-align: left; vertical-align: top; padding: 4px 12px 4px 0; border-top: 1px solid #8884; }
`;

export type TimelineTable = {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
};

/** Optional parts of the page, which the simulator uses to describe a run. */
export type TimelineAnnotations = {
  /** Paragraphs that are shown below the heading. */
  readonly paragraphs?: readonly string[];
  /** The meaning of each state, which replaces the default legend. */
  readonly states?: Readonly<Record<string, string>>;
  /** The close-ups, which replace the automatic ones. */
  readonly closeUps?: readonly Timeline[];
  /** Tables that are shown before the decisions. */
  readonly tables?: readonly TimelineTable[];
};

const STATES = {
  up: 'member, or link up',
  standby: 'standby',
  down: 'not a member, or link down',
  off: 'confirmed off, or shut down',
  fencing: 'fencing',
};

export function timelinePage(
  timeline: Timeline,
  cluster: string,
  annotations: TimelineAnnotations = {},
): string {
  const { fromMs, toMs, decisions } = timeline;
  const {
    paragraphs = [],
    states = STATES,
    closeUps = timelineDetails(timeline),
    tables = [],
  } = annotations;
  const clockText = (atMs: number): string => timelineClock(timeline, atMs);
  const fullText = timeline.isSimulated === true ? clockText : momentText;
  const title = `Timeline of ${cluster}`;
  const head = newXmlElement('head', {}, [
    newXmlElement('meta', { charset: 'utf-8' }),
    newXmlElement('meta', { name: 'viewport', content: 'width=device-width' }),
    withText('title', title),
    withText('style', STYLE),
  ]);
  const body = newXmlElement('body', {}, [
    withText('h1', title),
    withText('p', `${fullText(fromMs)} to ${fullText(toMs)}`),
    ...paragraphs.map((text) => withText('p', text)),
    legend(timeline, states),
    timelineDrawing(timeline),
    ...closeUps.flatMap((detail) => [
      withText('h2', `Close-up: ${fullText(detail.fromMs)} to ${clockText(detail.toMs)}`),
      timelineDrawing(detail),
    ]),
    ...tables.flatMap((each) => [withText('h2', each.title), table(each)]),
    withText('h2', 'Decisions'),
    ...(decisions.length === 0
      ? [withText('p', 'No decisions in this period.')]
      : [decisionTable(timeline)]),
  ]);
  return `<!DOCTYPE html>\n${formatXml(newXmlElement('html', { lang: 'en' }, [head, body]))}`;
}

function legend({ nodes }: Timeline, states: Readonly<Record<string, string>>): XmlElement {
  const entry = (text: string, sign: XmlElement): XmlElement =>
    newXmlElement('span', {}, [
      newXmlElement('svg', { viewBox: '0 0 14 12' }, [sign]),
      { kind: 'text', text: ` ${text}` },
    ]);
  const box = (look: Readonly<Record<string, string>>): XmlElement =>
    newXmlElement('rect', { width: '14', height: '12', rx: '2', ...look });
  return newXmlElement('p', { class: 'legend' }, [
    ...Object.entries(states).map(([state, text]) => entry(text, box({ class: state }))),
    entry('failure', newXmlElement('circle', { cx: '7', cy: '6', r: '5', class: 'mark' })),
    entry('decision (×3: three decisions)', box({ class: 'decision', rx: '6' })),
    entry('unpromoted', box({ class: 'decision', y: '4', height: '4' })),
    ...nodes.map((name, place) => entry(`running on ${name}`, box({ fill: nodeColor(place) }))),
  ]);
}

function decisionTable(timeline: Timeline): XmlElement {
  return table({
    columns: ['Decision', 'Time', 'Why', 'Planned actions'],
    rows: timeline.decisions.map(({ name, atMs, why, summary }) => [
      name,
      timelineClock(timeline, atMs),
      why,
      summary.join('; ') || 'nothing was started, stopped or fenced',
    ]),
  });
}

function table({ columns, rows }: Omit<TimelineTable, 'title'>): XmlElement {
  const row = (tag: string, cells: readonly string[]): XmlElement =>
    newXmlElement(
      'tr',
      {},
      cells.map((text) => withText(tag, text)),
    );
  return newXmlElement('table', {}, [row('th', columns), ...rows.map((cells) => row('td', cells))]);
}
