/** The timeline of a run as a self-contained web page: a chart of the nodes, links and receipts, and every event. */
import type { LinkName } from '../demo-context.ts';
import type { NodeSnapshot, Snapshot } from '../observer.ts';
import { NODE_NAMES } from '../paths.ts';
import { markOf, type TimelineEvent } from '../timeline.ts';
import { formatClock } from './style.ts';

const LEFT = 110;
const WIDTH = 880;
const LANE_HEIGHT = 26;
const CURVE_HEIGHT = 110;
const TICK_MS = 15_000;

/** The states of the lanes, and their colors. */
const COLORS = {
  'runs the till': '#2e9e5b',
  healthy: '#a9cdea',
  'frozen, crashed or waiting': '#f0b63c',
  'off or cut': '#d1453b',
} as const;

type LaneState = keyof typeof COLORS;
type Lane = readonly [label: string, stateAt: (snapshot: Snapshot) => LaneState];
type Scale = (atMs: number) => number;

const LANES: readonly Lane[] = [
  ...NODE_NAMES.map((name): Lane => [name, ({ nodes }) => nodeState(nodes[name])]),
  ['cluster link', (snapshot) => linkState(snapshot, 'ring')],
  ['replication', (snapshot) => linkState(snapshot, 'replication')],
  ['customer', ({ isServed }) => (isServed ? 'healthy' : 'frozen, crashed or waiting')],
];

const STYLE = `:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
body { max-width: 1000px; margin: 2em auto; padding: 0 1em }
svg { width: 100% } svg text { fill: currentColor; font-size: 13px }
.key { display: inline-block; width: 1em; height: 1em; margin: 0 .4em 0 1.2em; vertical-align: -.15em }
h2 { font-size: 1.1em; margin: 1.6em 0 0 } h2 + p { margin: 0 0 .4em }
td { padding: 0 .8em 0 0; vertical-align: top; font-size: 13px }
td:first-child { text-align: right; min-width: 4em } td:nth-child(2) { min-width: 5em }
td:last-child { white-space: pre-wrap; overflow-wrap: anywhere }
.note { opacity: .65 } .failed { color: #d1453b; font-weight: bold }`;

export function formatTimelinePage(
  events: readonly TimelineEvent[],
  snapshots: readonly Snapshot[],
): string {
  const checks = events.filter((event) => event.kind === 'check');
  const passed = checks.filter(({ isHeld }) => isHeld).length;
  const legend = Object.entries(COLORS).map(
    ([state, color]) => `<span class="key" style="background:${color}"></span>${state}`,
  );
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Holdfast demonstration</title><style>${STYLE}</style>
<h1>Holdfast demonstration</h1>
<p>A shop on two nodes, with simulated DRBD and power switches. ${passed} of ${checks.length} checks passed,
and the customer holds ${snapshots.at(-1)?.receipts ?? 0} receipts. Select a step number for its events.</p>
${drawChart(events, snapshots)}
<p>${legend.join('')}</p>
<table>${events.map(formatRow).join('\n')}</table>
</html>
`;
}

function drawChart(events: readonly TimelineEvent[], snapshots: readonly Snapshot[]): string {
  const endMs = Math.max(1, snapshots.at(-1)?.atMs ?? 0);
  const x: Scale = (atMs) => Math.round((LEFT + (WIDTH * Math.min(atMs, endMs)) / endMs) * 10) / 10;
  const bottom = (LANES.length + 1) * LANE_HEIGHT + CURVE_HEIGHT;
  const most = Math.max(1, snapshots.at(-1)?.receipts ?? 0);
  const points = snapshots.map(
    ({ atMs, receipts }) =>
      `${x(atMs)},${Math.round(bottom - ((CURVE_HEIGHT - 10) * receipts) / most)}`,
  );
  const steps = events.flatMap((event, index) =>
    event.kind === 'step'
      ? `<path d="M${x(event.atMs)} 4V${bottom}" stroke="#8888"/><a href="#event-${index}"><text x="${x(event.atMs) + 3}" y="17">${/^\d*/.exec(event.name)?.[0] ?? ''}<title>${escapeHtml(event.name)}</title></text></a>`
      : [],
  );
  const ticks = Array.from(
    { length: Math.floor(endMs / TICK_MS) + 1 },
    (_, index) =>
      `<text x="${x(index * TICK_MS)}" y="${bottom + 18}" text-anchor="middle">${formatClock(index * TICK_MS)}</text>`,
  );
  return [
    `<svg viewBox="0 0 ${LEFT + WIDTH + 20} ${bottom + 24}" role="img" aria-label="The nodes, links and receipts over time">`,
    `<text y="17">step</text><text y="${bottom - CURVE_HEIGHT / 2}">receipts</text>`,
    ...LANES.map((lane, index) => drawLane(lane, (index + 1) * LANE_HEIGHT, snapshots, x)),
    `<polyline points="${points.join(' ')}" fill="none" stroke="${COLORS['runs the till']}" stroke-width="2"/>`,
    ...steps,
    ...ticks,
    '</svg>',
  ].join('\n');
}

function drawLane(
  [label, stateAt]: Lane,
  y: number,
  snapshots: readonly Snapshot[],
  x: Scale,
): string {
  const periods: { readonly state: LaneState; readonly fromMs: number; toMs: number }[] = [];
  for (const snapshot of snapshots) {
    const [last, state] = [periods.at(-1), stateAt(snapshot)];
    if (last !== undefined) last.toMs = snapshot.atMs;
    if (last?.state !== state) periods.push({ state, fromMs: snapshot.atMs, toMs: snapshot.atMs });
  }
  const bars = periods.map(
    ({ state, fromMs, toMs }) =>
      `<rect x="${x(fromMs)}" y="${y}" width="${(x(toMs) - x(fromMs)).toFixed(1)}" height="${LANE_HEIGHT - 6}" fill="${COLORS[state]}"><title>${label}: ${state} for ${((toMs - fromMs) / 1000).toFixed(1)} s</title></rect>`,
  );
  return `<text y="${y + 15}">${label}</text>${bars.join('')}`;
}

function nodeState({ state, hasTill }: NodeSnapshot): LaneState {
  if (state === 'off') return 'off or cut';
  if (state !== 'on') return 'frozen, crashed or waiting';
  return hasTill ? 'runs the till' : 'healthy';
}

function linkState({ cutLinks, nodes }: Snapshot, link: LinkName): LaneState {
  if (cutLinks.includes(link)) return 'off or cut';
  const isUp = Object.values(nodes).every(({ state, volume }) =>
    link === 'ring' ? state === 'on' : volume?.connection === 'Connected',
  );
  return isUp ? 'healthy' : 'frozen, crashed or waiting';
}

function formatRow(event: TimelineEvent, index: number): string {
  const text = escapeHtml(event.text);
  const time = `<td>${(event.atMs / 1000).toFixed(2)}</td>`;
  switch (event.kind) {
    case 'step':
      return `</table><h2 id="event-${index}">${escapeHtml(event.name)}</h2><p>${text}</p><table>`;
    case 'note':
      return `<tr class="note">${time}<td>${event.actor}</td><td>${text}</td></tr>`;
    case 'check':
      return `<tr${event.isHeld ? '' : ' class="failed"'}>${time}<td>${markOf(event.isHeld)}</td><td>${text}</td></tr>`;
  }
}

function escapeHtml(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
