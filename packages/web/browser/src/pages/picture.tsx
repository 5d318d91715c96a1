/** The nodes as a picture. A pair is drawn with its links, replication and arbitrator. */
import type { VNode } from 'preact';
import type { ClusterView, NodeRow } from '#src/dashboard/types.js';
import { Badge, duration, Icon, Link, type PageProps, shortList, STATE_LEVELS } from '../parts.tsx';

type NodeProps = Pick<PageProps, 'view' | 'nowMs'> & { readonly node: NodeRow };
const CHIPS_MAX = 6;

function timesText({
  totalMs,
  powerLossMs,
}: NonNullable<NonNullable<ClusterView['readiness']>['nodes'][number]['estimate']>): string {
  const rounded = (ms: number): string => duration(Math.ceil(ms / 1000) * 1000);
  const loss =
    typeof powerLossMs === 'number' ? `${rounded(powerLossMs)} after a power loss, ` : '';
  return `about ${loss}${rounded(totalMs)} after a hang`;
}

function serviceOf({ overview }: ClusterView, id: string): string {
  return overview.services.find(({ resources }) => resources.includes(id))?.name ?? id;
}

/** The forecast counts a service that is down as lost, although a move may cure it. */
function lossText(view: ClusterView, lost: readonly string[]): string {
  const names = [...new Set(lost.map((id) => serviceOf(view, id)))];
  const down = view.overview.services
    .filter(({ state }) => state === 'down')
    .map(({ name }) => name);
  const running = names.filter((name) => !down.includes(name));
  if (running.length > 0) return `${shortList(running)} would be lost`;
  return down.length > 0 ? `${shortList(down)} might stay down` : 'the cluster would not recover';
}

export function IfItFailed({ view, node }: Omit<NodeProps, 'nowMs'>): VNode {
  const found = view.readiness?.nodes.find((each) => each.node === node.name);
  if (found === undefined) return <></>;
  const { isReady, moves, lost, estimate } = found;
  const targets = [...new Set(moves.map(({ to }) => to))];
  const outcome = targets.length === 1 ? `${targets.join()} would take over in` : 'recovery in';
  const ready =
    estimate === null ? 'nothing would need to move' : `${outcome} ${timesText(estimate)}`;
  const level = view.failover === 'proven' ? 'ok' : 'neutral';
  return (
    <p class="fact">
      <Icon level={isReady ? level : 'warning'} />
      <span>
        <b>If it failed now:</b> {isReady ? ready : lossText(view, lost)}
      </span>
    </p>
  );
}

function FenceFact({ view, node, nowMs }: NodeProps): VNode {
  const paths = view.fencing.paths.filter(({ target }) => target === node.name);
  const devices = shortList([...new Set(paths.map(({ device }) => device))]);
  if (paths.length === 0)
    return (
      <p class="fact">
        <Icon level="neutral" />
        No fence device
      </p>
    );
  const lastMs = Math.max(...paths.map(({ goodAtMs }) => goodAtMs ?? 0));
  const checked = lastMs === 0 ? 'never tested' : `last worked ${duration(nowMs - lastMs)} ago`;
  const hasFailed = paths.some(({ last }) => last?.isGood === false);
  const level = lastMs === 0 ? 'neutral' : 'ok';
  return (
    <p class="fact">
      <Icon level={hasFailed ? 'warning' : level} />
      <span>
        <b>Fencing:</b> {devices}; {hasFailed ? 'the last attempt failed' : checked}
      </span>
    </p>
  );
}

function chipsOn(
  view: ClusterView,
  node: string,
): readonly { readonly text: string; readonly kind: string }[] {
  const copies = view.resources
    .filter(({ places }) => places.some((each) => each.node === node && each.role === 'Unpromoted'))
    .map(({ id }) => id);
  return view.overview.services.flatMap(({ name, state, nodes, resources }) => {
    if (nodes.includes(node))
      return { text: state === 'down' ? `${name} · DOWN` : name, kind: state };
    return resources.some((id) => copies.includes(id))
      ? { text: `${name} · copy`, kind: 'copy' }
      : [];
  });
}

function NodeCard(props: NodeProps): VNode {
  const { view, node } = props;
  const here = chipsOn(view, node.name);
  const isPair = view.nodes.length <= 2;
  return (
    <article class={`node ${STATE_LEVELS[node.state]}`}>
      <header>
        <h3>
          <Link page="node" id={node.name} />
        </h3>
        {view.dc === node.name && <abbr title="Designated controller">DC</abbr>}
        <Badge level={STATE_LEVELS[node.state]}>{node.state}</Badge>
      </header>
      <div class="chips">
        {isPair && here.length > 0 && here.length <= CHIPS_MAX ? (
          here.map(({ text, kind }) => <span class={`chip ${kind}`}>{text}</span>)
        ) : (
          <span class="muted">
            {here.length} {here.length === 1 ? 'service' : 'services'}
          </span>
        )}
      </div>
      <IfItFailed {...props} />
      {isPair && <FenceFact {...props} />}
    </article>
  );
}

function Wires({ view }: { readonly view: ClusterView }): VNode {
  const { links, resources, nodes, arbitrator, quorum } = view;
  const replicated = resources
    .filter(
      ({ isPromotable, places }) =>
        isPromotable && places.length === 2 && links.some(({ state }) => state === 'up'),
    )
    .slice(0, 3);
  return (
    <div class="wires">
      {links.map(({ link, state }) => (
        <div class={`wire ${state === 'up' ? 'ok' : 'critical'}`}>
          link {link} {state}
        </div>
      ))}
      {replicated.map(({ id, places }) => {
        const source = places.find(({ role }) => role === 'Promoted')?.node;
        return (
          source && (
            <div class={`wire arrow ${source === nodes[0]?.name ? 'right' : 'left'}`}>
              {serviceOf(view, id)} from {source}
            </div>
          )
        );
      })}
      {arbitrator && (
        <Badge level={arbitrator.isConnected ? 'ok' : 'warning'}>
          arbitrator {arbitrator.host}
          {arbitrator.isConnected ? '' : ' unreachable'}
        </Badge>
      )}
      <span class="muted">
        {quorum.quorate ? 'Quorate' : 'No quorum'}: {quorum.totalVotes} of {quorum.expectedVotes}{' '}
        votes
      </span>
    </div>
  );
}

export function Picture({ view, nowMs }: PageProps): VNode {
  const unready = new Set(view.readiness?.causes.flatMap(({ nodes }) => nodes));
  const rank = ({ name, state }: NodeRow): number =>
    state === 'online' ? 2 - Number(unready.has(name)) : 0;
  const card = (node: NodeRow): VNode => (
    <NodeCard key={node.name} view={view} nowMs={nowMs} node={node} />
  );
  const [first, second] = view.nodes;
  if (view.nodes.length === 2 && first && second)
    return (
      <section class="pair">
        <h2 class="hidden">Nodes</h2>
        {card(first)}
        <Wires view={view} />
        {card(second)}
      </section>
    );
  return (
    <section class="nodes">
      <h2 class="hidden">Nodes</h2>
      {view.nodes.toSorted((a, b) => rank(a) - rank(b)).map(card)}
    </section>
  );
}
