/** Renders a timeline as a self-contained HTML page with a drawing, close-ups and a table of all decisions. */
import { formatXml, newXmlElement, type XmlElement, type XmlNode } from '@holdfast/cib';
import { clockText, momentText } from '../text.ts';
import { timelineDetails } from './details.ts';
import { nodeColor, timelineDrawing, withText } from './drawing.ts';
import type { Timeline } from './states.ts';

const STYLE = `
:root { color-scheme: light dark; }
body { font: 14px/1.5 system-ui, sans-serif; margin: 24px auto; max-width: 1240px; padding: 0 16px; }
h1 { font-size: 20px; } h2 { font-size: 16px; }
svg { width: 100%; height: auto; display: block; }
text { font: 12px system-ui, sans-serif; fill: CanvasText; }
.title { font-weight: 600; }
.tick { stroke: GrayText; stroke-width: 0.5; opacity: 0.5; }
.decision { stroke: #c2410c; stroke-width: 1; stroke-dasharray: 3 3; }
.up { fill: #3f8f5f; } .down { fill: #a17a00; } .off { fill: #707070; } .fencing { fill: #c2410c; }
.mark { fill: #d11a2a; stroke: Canvas; } .inside { fill: #fff; pointer-events: none; }
.time { text-anchor: middle; } .number { fill: #c2410c; }
.legend span { white-space: nowrap; margin-right: 14px; display: inline-block; }
.legend svg { width: 14px; height: 12px; display: inline; }
table { border-collapse: collapse; width: 100%; }
td, th { text-align: left; vertical-align: top; padding: 4px 12px 4px 0; border-top: 1px solid #8884; }
`;

export function timelinePage(timeline: Timeline, cluster: string): string {
  const { fromMs, toMs, decisions } = timeline;
  const title = `Timeline of ${cluster}`;
  const head = newXmlElement('head', {}, [
    newXmlElement('meta', { charset: 'utf-8' }),
    newXmlElement('meta', { name: 'viewport', content: 'width=device-width' }),
    withText('title', title),
    withText('style', STYLE),
  ]);
  const body = newXmlElement('body', {}, [
    withText('h1', title),
    withText('p', `${momentText(fromMs)} to ${momentText(toMs)}`),
    legend(timeline),
    timelineDrawing(timeline),
    ...timelineDetails(timeline).flatMap((detail) => [
      withText('h2', `Close-up: ${momentText(detail.fromMs)} to ${clockText(detail.toMs)}`),
      timelineDrawing(detail),
    ]),
    withText('h2', 'Decisions'),
    ...(decisions.length === 0
      ? [withText('p', 'No decisions in this period.')]
      : [decisionTable(timeline)]),
  ]);
  return `<!DOCTYPE html>\n${formatXml(newXmlElement('html', { lang: 'en' }, [head, body]))}`;
}

function legend({ nodes }: Timeline): XmlElement {
  const entry = (text: string, sign: XmlElement): XmlElement =>
    newXmlElement('span', {}, [
      newXmlElement('svg', { viewBox: '0 0 14 12' }, [sign]),
      { kind: 'text', text: ` ${text}` },
    ]);
  const box = (look: Readonly<Record<string, string>>): XmlElement =>
    newXmlElement('rect', { width: '14', height: '12', rx: '2', ...look });
  return newXmlElement('p', { class: 'legend' }, [
    entry('member, or link up', box({ class: 'up' })),
    entry('not a member, or link down', box({ class: 'down' })),
    entry('confirmed off, or shut down', box({ class: 'off' })),
    entry('fencing', box({ class: 'fencing' })),
    entry('failure', newXmlElement('circle', { cx: '7', cy: '6', r: '5', class: 'mark' })),
    entry(
      'decision',
      newXmlElement('line', { x1: '7', x2: '7', y1: '0', y2: '12', class: 'decision' }),
    ),
    ...nodes.map((name, place) =>
      entry(`running on ${name}`, box({ style: `fill: ${nodeColor(place)}` })),
    ),
  ]);
}

function decisionTable({ decisions }: Timeline): XmlElement {
  const row = (cells: readonly XmlNode[]): XmlElement => newXmlElement('tr', {}, cells);
  const names = ['Decision', 'Time', 'Why', 'Planned actions'];
  return newXmlElement('table', {}, [
    row(names.map((name) => withText('th', name))),
    ...decisions.map(({ name, atMs, why, summary }) =>
      row(
        [
          name,
          clockText(atMs),
          why,
          summary.join('; ') || 'nothing was started, stopped or fenced',
        ].map((text) => withText('td', text)),
      ),
    ),
  ]);
}
