/** Simulates the events that the user selects, and shows the matrix of `crm analyze`. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Forecast, Level } from '#src/dashboard/types.js';
import { pathOf, useQuery } from '../api.ts';
import {
  Badge,
  Card,
  duration,
  ForecastView,
  Icon,
  type PageProps,
  shortList,
  Table,
  When,
} from '../parts.tsx';

type Finding = {
  readonly problem: string;
  readonly fix: { readonly text: string; readonly commands: readonly string[] };
};
type Analysis = {
  readonly placement: Readonly<Record<string, readonly string[]>>;
  readonly rows: readonly {
    readonly failures: readonly string[];
    readonly verdict: string;
    readonly cause: string | null;
    readonly recoveryMs: number | null;
    readonly unavailable: readonly string[];
  }[];
  readonly restarts: Analysis['rows'];
  readonly restartProblems: readonly Finding[];
  readonly singlePointsOfFailure: readonly Finding[];
  readonly findings: readonly Finding[];
  readonly assumptions: readonly string[];
  readonly notAnalyzed: readonly string[];
};

const LEVELS: Readonly<Record<string, Level>> = {
  continues: 'ok',
  'fails-over': 'ok',
  unsafe: 'critical',
};

function placementText(placement: Analysis['placement']): string {
  const places = Object.entries(placement);
  const idsOn = (node: string): readonly string[] =>
    places.flatMap(([id, nodes]) => (nodes.includes(node) ? id : []));
  return [...new Set(places.flatMap(([, nodes]) => nodes))]
    .map((node) => `${shortList(idsOn(node), 6)} on ${node}`)
    .join('; ');
}

function Matrix({ view }: Pick<PageProps, 'view'>): VNode {
  // A failover changes the placement without changing the configuration.
  const state = JSON.stringify([view.version, view.overview.services.map(({ nodes }) => nodes)]);
  return (
    <When loaded={useQuery<Analysis>('analysis', state)}>
      {({
        placement,
        rows,
        restarts,
        restartProblems,
        singlePointsOfFailure,
        findings,
        assumptions,
        notAnalyzed,
      }) => (
        <>
          <p>Before each failure: {placementText(placement)}.</p>
          {[...findings, ...singlePointsOfFailure, ...restartProblems].map(({ problem, fix }) => (
            <div class="fact item">
              <Icon level="warning" />
              <div>
                {problem}
                <div class="muted">Fix: {fix.text}</div>
                {fix.commands.length > 0 && <pre>{fix.commands.join('\n')}</pre>}
              </div>
            </div>
          ))}
          <Table
            columns={['Failure', 'Outcome', 'Details']}
            rows={[...rows, ...restarts].map(
              ({ failures, verdict, cause, recoveryMs, unavailable }) => [
                failures.join(' and '),
                <Badge level={LEVELS[verdict] ?? 'warning'}>{verdict.replaceAll('-', ' ')}</Badge>,
                [
                  recoveryMs ? `in ${duration(recoveryMs)}` : '',
                  cause?.replaceAll('-', ' '),
                  unavailable.length > 0 && `unavailable: ${shortList(unavailable)}`,
                ]
                  .filter(Boolean)
                  .join('; '),
              ],
            )}
          />
          {notAnalyzed.map((text) => (
            <p class="muted">Not analyzed: {text}</p>
          ))}
          {assumptions.map((text) => (
            <p class="muted">Assumption: {text}</p>
          ))}
        </>
      )}
    </When>
  );
}

function AnalysisCard({ view }: Pick<PageProps, 'view'>): VNode {
  const [isAnalyzed, setAnalyzed] = useState(false);
  return (
    <Card title="Every single failure">
      <p class="muted">
        <code>crm analyze</code> simulates the failure of each node, link and device. This takes a
        few seconds for a pair.
      </p>
      {isAnalyzed ? (
        <Matrix view={view} />
      ) : (
        <button
          onClick={() => {
            setAnalyzed(true);
          }}
        >
          Analyze
        </button>
      )}
    </Card>
  );
}

type OtherEventsProps = {
  readonly primitives: PageProps['view']['resources'];
  readonly others: Readonly<Record<string, string>>;
  readonly setOthers: (others: Readonly<Record<string, string>>) => void;
};

function OtherEvents({ primitives, others, setOthers }: OtherEventsProps): VNode {
  return (
    <>
      <label>
        A resource fails
        <select
          onChange={(event) => {
            setOthers({ ...others, resource: event.currentTarget.value });
          }}
        >
          <option value="">none</option>
          {primitives.map(({ id }) => (
            <option>{id}</option>
          ))}
        </select>
      </label>
      <label>
        Quorum
        <select
          onChange={(event) => {
            setOthers({ ...others, quorum: event.currentTarget.value });
          }}
        >
          <option value="">is unchanged</option>
          <option value="no">is lost</option>
        </select>
      </label>
    </>
  );
}

export function WhatIfPage({ view }: PageProps): VNode {
  const [events, setEvents] = useState<ReadonlyMap<string, string>>(new Map());
  const [others, setOthers] = useState<Readonly<Record<string, string>>>({});
  const nodesThat = (event: string): string =>
    [...events].flatMap(([name, each]) => (each === event ? [name] : [])).join(' ');
  const forecast = useQuery<Forecast>(
    pathOf('what-if', {
      fail: nodesThat('fail'),
      down: nodesThat('down'),
      up: nodesThat('up'),
      ...others,
    }),
    view,
  );
  const primitives = view.resources.filter(
    ({ kind, places }) => kind.includes(':') && places.length > 0,
  );
  return (
    <>
      <div class="columns">
        <Card title="What if…">
          <div class="switches">
            {view.nodes.map(({ name, state }) => (
              <label>
                {name}
                <select
                  onChange={(event) => {
                    setEvents(new Map([...events, [name, event.currentTarget.value]]));
                  }}
                >
                  <option value="">stays {state}</option>
                  <option value="fail">fails</option>
                  <option value="down">is switched off</option>
                  <option value="up">joins</option>
                </select>
              </label>
            ))}
            <OtherEvents primitives={primitives} others={others} setOthers={setOthers} />
          </div>
        </Card>
        <Card title="Result">
          <When loaded={forecast}>{(value) => <ForecastView forecast={value} />}</When>
        </Card>
      </div>
      <AnalysisCard view={view} />
    </>
  );
}
