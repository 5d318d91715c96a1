/** The fencing paths, the predicted fence races, and the fencing history. */
import type { VNode } from 'preact';
import type { FencePath, FenceRace } from '@holdfast/ipc';
import { useQuery } from '../api.ts';
import {
  Badge,
  Card,
  duration,
  Icon,
  Link,
  moment,
  type PageProps,
  shortList,
  Table,
  When,
} from '../parts.tsx';

const LEVELS = {
  done: 'ok',
  pending: 'warning',
  failed: 'critical',
  withdrawn: 'neutral',
} as const;

/** Returns one row for each target and device, with the worst result among the nodes that can use the device. */
function pathRows(
  paths: readonly FencePath[],
  nowMs: number,
): readonly (readonly (VNode | string)[])[] {
  const keyOf = ({ target, device }: FencePath): string => `${target} ${device}`;
  return [...new Map(paths.map((path) => [keyOf(path), path]))].map(([key, { target, device }]) => {
    const own = paths.filter((path) => keyOf(path) === key);
    const failure = own.find(({ last }) => last?.isGood === false)?.last;
    const oldestMs = Math.min(...own.map(({ goodAtMs }) => goodAtMs ?? 0));
    const tested =
      oldestMs === 0 ? (
        <Badge level="neutral">not tested</Badge>
      ) : (
        <Badge level="ok">worked {duration(nowMs - oldestMs)} ago</Badge>
      );
    return [
      <Link page="node" id={target} />,
      <span class="name">{device}</span>,
      shortList(own.map(({ executor }) => executor)),
      failure ? (
        <span>
          <Badge level="critical">failed {duration(nowMs - failure.atMs)} ago</Badge>
          <div class="muted">{failure.words}</div>
        </span>
      ) : (
        tested
      ),
    ];
  });
}

export function FencingPage({ view, nowMs }: PageProps): VNode {
  const race = useQuery<FenceRace>('race', view.version);
  const history = view.fences
    .toReversed()
    .map(({ startedAtMs, target, action, origin, state, detail, progress, reason }) => [
      moment(startedAtMs),
      `${action} ${target}`,
      origin,
      <Badge level={LEVELS[state]}>{state}</Badge>,
      [reason, progress?.words ?? detail].filter(Boolean).join('; '),
    ]);
  return (
    <>
      <Card title="Fencing paths">
        <Table
          columns={['Target', 'Device', 'Used by', 'Last attempt']}
          rows={pathRows(view.fencing.paths, nowMs)}
        />
        <p class="muted">
          To test the paths of a node, run <code>crm fence drill NODE</code>. Fencing and its
          confirmation are available only in the shell.
        </p>
      </Card>
      <Card title="If the network split">
        <When loaded={race}>
          {({ cuts, notes }) => (
            <>
              {cuts.map(({ sides, verdict, isSafe }) => (
                <p class="fact">
                  <Icon level={isSafe ? 'ok' : 'critical'} />
                  <span>
                    <b>{sides.map((side) => shortList(side)).join(' | ')}:</b> {verdict}
                  </span>
                </p>
              ))}
              {notes.map((text) => (
                <p class="muted">{text}</p>
              ))}
            </>
          )}
        </When>
      </Card>
      <Card title="History">
        <Table columns={['Time', 'Operation', 'By', 'Result', 'Details']} rows={history} />
      </Card>
    </>
  );
}
