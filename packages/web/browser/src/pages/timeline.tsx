/** The timeline, with zoom, a filter, and the story of each decision. */
import { h, type VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { CommandOutput, Drawing, TimelineView } from '#src/dashboard/types.js';
import { pathOf, useQuery } from '../api.ts';
import { Card, moment, type PageProps, shortList, Table, Text, When } from '../parts.tsx';

type Period = { readonly last?: string; readonly from?: string; readonly to?: string };
const PERIODS = [
  ['5 min', 5],
  ['1 h', 60],
  ['12 h', 720],
  ['7 days', 10_080],
] as const;
const DECISIONS_SHOWN = 50;
const REFRESH_MS = 15_000;

function draw(part: Drawing): VNode | string {
  return 'text' in part ? part.text : h(part.name, part.attributes, part.children.map(draw));
}

function between(fromMs: number, toMs: number): Period {
  return { from: String(Math.floor(fromMs)), to: String(Math.ceil(toMs)) };
}

function Replay(fields: { readonly id: string; readonly unless: string }): VNode {
  return (
    <When loaded={useQuery<CommandOutput>(pathOf('decision', fields), undefined)}>
      {({ text }) => <pre class="command">{text}</pre>}
    </When>
  );
}

function Decision({ id }: { readonly id: string }): VNode {
  const [unless, setUnless] = useState<string>();
  const story = useQuery<CommandOutput>(pathOf('decision', { id }), undefined);
  const cause = useRef<HTMLInputElement>(null);
  const tools = (
    <>
      <input ref={cause} aria-label="Cause to remove" placeholder="unless: hatwo is offline" />
      <button
        onClick={() => {
          setUnless(cause.current?.value);
        }}
      >
        Replay
      </button>
    </>
  );
  useEffect(() => cause.current?.scrollIntoView({ block: 'nearest' }), []);
  return (
    <Card title={`Decision ${id}`} tools={tools}>
      <When loaded={story}>{({ text }) => <Text>{text}</Text>}</When>
      {unless !== undefined && <Replay id={id} unless={unless} />}
    </Card>
  );
}

type ChartProps = {
  readonly timeline: TimelineView;
  readonly zoom: (period: Period) => void;
  readonly open: (decision: string | undefined) => void;
};

/** Dragging zooms in. A click opens a decision, or the last decision before a bar began. */
function Chart({ timeline: { fromMs, toMs, drawing, decisions }, zoom, open }: ChartProps): VNode {
  const pressedAt = useRef(0);
  const release = ({ target, currentTarget, clientX }: PointerEvent): void => {
    const svg = (currentTarget as Element).querySelector('svg');
    const [left = 0, right = 1] = (svg?.dataset['plot'] ?? '').split(' ').map(Number);
    const timeAt = (x: number): number =>
      fromMs +
      ((x - (svg?.getBoundingClientRect().left ?? 0) - left) / (right - left)) * (toMs - fromMs);
    const { decisions: names, from } =
      (target as Element).closest<SVGElement>('[data-decisions], [data-from]')?.dataset ?? {};
    const group = decisions.filter(({ name }) => names?.split(' ').includes(name));
    const times = group.map(({ atMs }) => atMs);
    if (Math.abs(clientX - pressedAt.current) > 8)
      zoom(
        between(
          timeAt(Math.min(clientX, pressedAt.current)),
          timeAt(Math.max(clientX, pressedAt.current)),
        ),
      );
    else if (group.length > 1) zoom(between(Math.min(...times) - 1000, Math.max(...times) + 1000));
    else
      open(
        (
          group[0] ??
          decisions.findLast(({ atMs, summary }) => atMs <= Number(from) && summary.length > 0)
        )?.name,
      );
  };
  return (
    <div
      class="chart"
      onPointerDown={({ clientX }) => (pressedAt.current = clientX)}
      onPointerUp={release}
    >
      {draw(drawing)}
    </div>
  );
}

function DecisionList({
  view,
  decisions,
  open,
}: Pick<PageProps, 'view'> & Pick<TimelineView, 'decisions'> & Pick<ChartProps, 'open'>): VNode {
  const rows = decisions
    .slice(-DECISIONS_SHOWN)
    .toReversed()
    .map(({ name, atMs, why, summary }) => [
      <button
        onClick={() => {
          open(name);
        }}
      >
        {name}
      </button>,
      moment(atMs),
      why,
      shortList(summary) || 'none',
    ]);
  return (
    <Card title={`Decisions made by ${view.node}`}>
      {view.dc !== null && view.dc !== view.node && (
        <p class="muted">
          {view.dc} is making the decisions now. Its dashboard and <code>crm history</code> show
          them.
        </p>
      )}
      <Table columns={['Decision', 'Time', 'Cause', 'Planned actions']} rows={rows} />
    </Card>
  );
}

export function TimelinePage({ view, nowMs }: PageProps): VNode {
  const [period, setPeriod] = useState<Period>({ last: '43200000' });
  const [filter, setFilter] = useState('');
  const [decision, open] = useState<string>();
  const [trigger, setTrigger] = useState({});
  useEffect(() => {
    setTrigger({});
  }, [view, Math.floor(nowMs / REFRESH_MS)]);
  const width = String(Math.max(200, (document.querySelector('.page')?.clientWidth ?? 1200) - 42));
  const loaded = useQuery<TimelineView>(pathOf('timeline', { ...period, width, filter }), trigger);
  const tools = (
    <>
      {PERIODS.map(([label, minutes]) => (
        <button
          aria-pressed={period.last === String(minutes * 60_000)}
          onClick={() => {
            setPeriod({ last: String(minutes * 60_000) });
          }}
        >
          {label}
        </button>
      ))}
      <input
        type="search"
        aria-label="Filter lanes"
        placeholder="Filter"
        onInput={(event) => {
          setFilter(event.currentTarget.value);
        }}
      />
    </>
  );
  return (
    <>
      <Card title="Timeline" tools={tools}>
        <When loaded={loaded}>
          {(timeline) => (
            <>
              <Chart timeline={timeline} zoom={setPeriod} open={open} />
              <p class="muted">
                Drag to zoom. Click a bar or a decision for its cause; ×3 stands for three
                decisions, and orange for fencing. A thin bar is an unpromoted instance, and a red
                dot a failure.
                {timeline.hiddenLanes > 0 &&
                  ` ${timeline.hiddenLanes} quieter lanes are hidden; use the filter.`}
              </p>
            </>
          )}
        </When>
      </Card>
      {decision !== undefined && <Decision key={decision} id={decision} />}
      <DecisionList view={view} decisions={loaded.value?.decisions ?? []} open={open} />
    </>
  );
}
