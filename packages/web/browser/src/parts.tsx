/** The building blocks of the pages. */
import type { ComponentChildren, VNode } from 'preact';
import type {
  Action,
  ClusterView,
  Forecast,
  Level,
  NodeRow,
  Place,
  ResourceRow,
} from '#src/dashboard/types.js';
import type { Loaded } from './api.ts';
import type { Item } from './statements.ts';

export type PageProps = {
  readonly view: ClusterView;
  readonly nowMs: number;
  /** The part of the address after the page's name. */
  readonly id: string;
  /** Opens the preview of an action. Undefined on a wall screen. */
  readonly act: ((action: Action) => void) | undefined;
};
type Children = { readonly children: ComponentChildren };

export const STATE_LEVELS: Readonly<Record<NodeRow['state'] | ResourceRow['state'], Level>> = {
  ...{ online: 'ok', running: 'ok', disabled: 'neutral', unknown: 'warning', borrowed: 'warning' },
  ...{ standby: 'warning', maintenance: 'warning', pending: 'warning', unmanaged: 'warning' },
  ...{ starting: 'warning', silent: 'critical', lost: 'critical', unpromoted: 'critical' },
  ...{
    offline: 'critical',
    unclean: 'critical',
    stopped: 'critical',
    failed: 'critical',
    blocked: 'critical',
  },
} as const;

const ICONS = {
  ok: 'M5 10.5l3.2 3.2L15 7',
  warning: 'M10 5v6m0 3.6v.1',
  critical: 'M6.5 6.5l7 7m0-7l-7 7',
  neutral: 'M6 10h8',
};

export function Icon({ level }: { readonly level: Level }): VNode {
  return (
    <svg class={`icon ${level}`} viewBox="0 0 20 20" aria-hidden="true">
      <circle cx="10" cy="10" r="10" />
      <path d={ICONS[level]} />
    </svg>
  );
}

export function Badge({ level, children }: Children & { readonly level: Level }): VNode {
  return (
    <span class={`badge ${level}`}>
      <Icon level={level} />
      {children}
    </span>
  );
}

export function Card({
  title,
  tools,
  children,
}: Children & { readonly title: string; readonly tools?: ComponentChildren }): VNode {
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        <div class="tools">{tools}</div>
      </header>
      {children}
    </section>
  );
}

export function ItemDetails({
  item: { sinceMs, by, notes = [] },
  nowMs,
}: {
  readonly item: Item;
  readonly nowMs: number;
}): VNode {
  return (
    <>
      {sinceMs !== null && (
        <span class="muted">
          {' '}
          · {by && `set by ${by} · `}for&nbsp;{duration(nowMs - sinceMs)}
        </span>
      )}
      {notes.map((note) => (
        <div class="muted">{note}</div>
      ))}
    </>
  );
}

export function Link({ page, id }: { readonly page: string; readonly id: string }): VNode {
  return <a href={`#/${page}/${encodeURIComponent(id)}`}>{id}</a>;
}

export function Text({ children }: { readonly children: string }): VNode {
  return children === '' ? <p class="muted">None.</p> : <pre>{children}</pre>;
}

export function Table({
  columns,
  rows,
}: {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly ComponentChildren[])[];
}): VNode {
  if (rows.length === 0) return <p class="muted">None.</p>;
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((name) => (
              <th scope="col">{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells) => (
            <tr>
              {cells.map((cell, index) => (
                <td data-column={columns[index]}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function When<Value>({
  loaded,
  children,
}: {
  readonly loaded: Loaded<Value>;
  readonly children: (value: Value) => ComponentChildren;
}): VNode {
  if (loaded.error !== undefined)
    return (
      <p class="error" role="alert">
        {loaded.error}
      </p>
    );
  return loaded.value === undefined ? <p class="muted">Loading…</p> : <>{children(loaded.value)}</>;
}

export function ActionButton({
  act,
  action,
  children,
}: Children & Pick<PageProps, 'act'> & { readonly action: Action }): VNode {
  return (
    <>
      {act && (
        <button
          onClick={() => {
            act(action);
          }}
        >
          {children}
        </button>
      )}
    </>
  );
}

/** The number and its unit stay on one line. */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds}\u00a0s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)}\u00a0min`;
  return seconds < 172_800
    ? `${Math.round(seconds / 3600)}\u00a0h`
    : `${Math.round(seconds / 86_400)}\u00a0days`;
}

export function moment(atMs: number): string {
  return new Date(atMs).toLocaleString(undefined, {
    dateStyle: 'medium',
    timeStyle: 'medium',
    hourCycle: 'h23',
  });
}

export function shortList(names: readonly string[], most = 3): string {
  return names.length > most
    ? `${names.slice(0, most).join(', ')} and ${names.length - most} more`
    : names.join(', ');
}

export function placesText(places: readonly Place[]): string {
  return shortList(
    places.map(({ node, role }) => (role === 'Promoted' ? `${node} (promoted)` : node)),
    4,
  );
}

export function ForecastView({
  forecast: { command, changes, actions },
}: {
  readonly forecast: Forecast;
}): VNode {
  const rows = changes.map(({ id, before, after }) => [
    id,
    placesText(before) || 'stopped',
    after.length === 0 ? <Badge level="critical">stopped</Badge> : <b>{placesText(after)}</b>,
  ]);
  return (
    <>
      <pre class="command">{command}</pre>
      {rows.length > 0 && <Table columns={['Resource', 'Before', 'After']} rows={rows} />}
      {actions.length === 0 ? (
        <p>Nothing would start, stop or move.</p>
      ) : (
        <details open={actions.length <= 8}>
          <summary>Planned actions ({actions.length})</summary>
          <Text>{actions.join('\n')}</Text>
        </details>
      )}
    </>
  );
}
