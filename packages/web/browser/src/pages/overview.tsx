/** The overview: the services first, then the problems, the nodes and the resources. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { Level, Place, ResourceRow } from '#src/dashboard/types.js';
import {
  ActionButton,
  Badge,
  Card,
  duration,
  Icon,
  ItemDetails,
  Link,
  type PageProps,
  STATE_LEVELS,
  Table,
} from '../parts.tsx';
import { type Item, statementsOf } from '../statements.ts';
import { Picture } from './picture.tsx';
import { Services } from './services.tsx';

const ROWS_SHOWN = 40;
const ITEMS_SHOWN = 4;
const RANKS = { critical: 0, warning: 1, ok: 2, neutral: 3 };
const SIGNS = { Started: '●', Promoted: '★', Unpromoted: '○' };

function Items({
  title,
  level,
  items,
  nowMs,
}: {
  readonly title: string;
  readonly level: Level;
  readonly items: readonly Item[];
  readonly nowMs: number;
}): VNode {
  const line = (item: Item): VNode => (
    <div class="fact item">
      <Icon level={level} />
      <div>
        {item.text}
        <ItemDetails item={item} nowMs={nowMs} />
        {item.fix && (
          <div class="muted">
            {level === 'neutral' ? 'To prove it' : 'Fix'}: <code>{item.fix}</code>
          </div>
        )}
      </div>
    </div>
  );
  if (items.length === 0) return <></>;
  return (
    <Card title={title}>
      {items.slice(0, ITEMS_SHOWN).map(line)}
      {items.length > ITEMS_SHOWN && (
        <details>
          <summary>{items.length - ITEMS_SHOWN} more</summary>
          {items.slice(ITEMS_SHOWN).map(line)}
        </details>
      )}
    </Card>
  );
}

function cell(place: Place | undefined, isWide: boolean, isLost: boolean): VNode | undefined {
  if (place === undefined) return undefined;
  if (isLost) return <span class="place Failed">unknown</span>;
  const text = place.isFailed ? 'Failed' : place.role;
  return (
    <span class={`place ${text}`} title={`${text} on ${place.node}`}>
      <span aria-hidden="true">{place.isFailed ? '✕' : SIGNS[place.role]}</span>{' '}
      <span class={isWide ? 'role' : 'hidden'}>{text}</span>
    </span>
  );
}

/** Returns the rows that match the filter, those with problems first. */
function matchingRows(view: PageProps['view'], filter: string): readonly ResourceRow[] {
  const ranks = new Map(
    view.resources.map(({ id, state, isFenceDevice }) => [
      id,
      2 * RANKS[STATE_LEVELS[state]] + Number(isFenceDevice),
    ]),
  );
  const rank = ({ top }: ResourceRow): number => ranks.get(top) ?? 0;
  return view.resources
    .filter(({ id, top, kind, state, places }) =>
      [id, top, kind, state, ...places.map(({ node }) => node)]
        .join(' ')
        .toLowerCase()
        .includes(filter.toLowerCase()),
    )
    .sort((a, b) => rank(a) - rank(b));
}

function MaintenanceButton({ view, act }: Pick<PageProps, 'view' | 'act'>): VNode {
  return (
    <ActionButton
      act={act}
      action={{ name: view.isMaintenance ? 'cluster-ready' : 'cluster-maintenance' }}
    >
      {view.isMaintenance ? 'End maintenance mode' : 'Maintenance mode'}
    </ActionButton>
  );
}

function cellsOf(
  { id, top, kind, state, places, isMoved }: ResourceRow,
  view: PageProps['view'],
): readonly (VNode | undefined)[] {
  return [
    <div class={id === top ? 'name' : 'name member'}>
      <Link page="resource" id={id} />{' '}
      <span class="muted kind">
        {kind}
        {isMoved && ' · moved manually'}
      </span>
    </div>,
    <Badge level={STATE_LEVELS[state]}>{state}</Badge>,
    ...view.nodes.map(({ name, state: nodeState }) =>
      cell(
        places.find(({ node }) => node === name),
        view.nodes.length <= 5,
        nodeState === 'silent' || nodeState === 'unclean',
      ),
    ),
  ];
}

function Resources({ view, act }: PageProps): VNode {
  const [filter, setFilter] = useState('');
  const [showsAll, setShowsAll] = useState(false);
  const table = useMemo(() => {
    const rows = matchingRows(view, filter);
    const cells = rows.slice(0, showsAll ? undefined : ROWS_SHOWN).map((row) => cellsOf(row, view));
    return (
      <div class={view.nodes.length > 5 ? 'grid dense' : 'grid'}>
        <Table
          columns={['Resource', 'State', ...view.nodes.map(({ name }) => name)]}
          rows={cells}
        />
        {rows.length > cells.length && (
          <button
            onClick={() => {
              setShowsAll(true);
            }}
          >
            Show all {rows.length}
          </button>
        )}
      </div>
    );
  }, [view, filter, showsAll]);
  const tools = (
    <>
      {view.resources.length > 10 && (
        <input
          type="search"
          aria-label="Filter resources"
          placeholder="Filter"
          onInput={(event) => {
            setFilter(event.currentTarget.value);
          }}
        />
      )}
      <MaintenanceButton view={view} act={act} />
    </>
  );
  return (
    <details class="card folded">
      <summary>
        <h2>Resources</h2>
      </summary>
      <div class="tools">{tools}</div>
      {table}
    </details>
  );
}

function Proof({ view, nowMs, steps }: PageProps & { readonly steps: readonly Item[] }): VNode {
  const rehearsal = view.readiness?.rehearsal;
  return (
    <div class="columns">
      <Items title="Failover is not proven" level="neutral" nowMs={nowMs} items={steps} />
      {rehearsal && (
        <Card title="Last rehearsal">
          <Badge level={rehearsal.isGood ? 'ok' : 'warning'}>
            {rehearsal.isGood ? 'passed' : 'failed'} {duration(nowMs - rehearsal.atMs)} ago
          </Badge>
          <p>{rehearsal.text}</p>
          {rehearsal.outageMs !== null && (
            <p class="muted">
              Measured outage:{' '}
              {rehearsal.outageMs < 1000
                ? `${rehearsal.outageMs} ms`
                : `${(rehearsal.outageMs / 1000).toFixed(1)} s`}
            </p>
          )}
        </Card>
      )}
    </div>
  );
}

export function OverviewPage(props: PageProps): VNode {
  const { view, nowMs, act } = props;
  const down = view.overview.services.flatMap(({ state, resources }) =>
    state === 'down' ? resources : [],
  );
  const recovered = view.pastFailures.filter(({ resource }) => !down.includes(resource));
  const { problems, causes, steps, warnings } = statementsOf(view);
  const past = recovered.map(({ resource, text, atMs }) => [
    <Link page="resource" id={resource} />,
    text,
    <span>
      {duration(nowMs - atMs)} ago{' '}
      <ActionButton act={act} action={{ name: 'cleanup', resource }}>
        Clean up
      </ActionButton>
    </span>,
  ]);
  return (
    <>
      <Services {...props} />
      <div class="columns">
        <Items title="Problems" level="critical" nowMs={nowMs} items={problems} />
        <Items title="Failover is not ready" level="warning" nowMs={nowMs} items={causes} />
      </div>
      <Picture {...props} />
      <Proof {...props} steps={steps} />
      <Resources {...props} />
      <Items title="Warnings" level="warning" nowMs={nowMs} items={warnings} />
      {past.length > 0 && (
        <Card title="Past failures, since recovered">
          <Table columns={['Resource', 'Failure', 'When']} rows={past} />
        </Card>
      )}
    </>
  );
}
