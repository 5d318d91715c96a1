import t from 'tap';
import { type ResourceStatusRole, type ClusterResource, newAllowedNode } from '@holdfast/status';
import { decideNextRole, type RoleFact } from '#src/next-role.js';
import { ONLINE, dummy, history, lrm, primitivesOf, read, state } from './support/small.js';

function meta(name: string, value: string): string {
  return `<meta_attributes id="m"><nvpair id="v" name="${name}" value="${value}"/></meta_attributes>`;
}

const STOP = `<operations><op id="o" name="monitor" interval="10s" on-fail="stop"/></operations>`;
const FENCE = `<operations><op id="p" name="promote" interval="0" on-fail="fence"/><op id="o" name="monitor" interval="10s" on-fail="stop"/></operations>`;
const BLOCK = `<operations><op id="o" name="demote" interval="0" on-fail="block"/></operations>`;

/** Returns a promotable clone with `web` as its only instance. */
function promotable(inside = ''): string {
  return `<clone id="c"><meta_attributes id="cm"><nvpair id="cp" name="promotable" value="true"/><nvpair id="cx" name="clone-max" value="1"/></meta_attributes>${dummy('web', inside)}</clone>`;
}

type Ran = readonly string[];

function webOf(resources: string, n1: Ran, n2: Ran): ClusterResource {
  const ran = (ops: Ran): string => (ops.length === 0 ? '' : lrm(history('web', ...ops)));
  const status = state(1, ONLINE, ran(n1)) + state(2, ONLINE, ran(n2));
  const web = primitivesOf(read({ resources, status }).cluster).find(
    ({ xmlId }) => xmlId === 'web',
  );
  if (web === undefined) throw new Error('no web');
  return web;
}

void t.test('the configuration and past failures determine the next role', (t) => {
  const table: readonly [
    why: string,
    resources: string,
    n1: Ran,
    n2: Ran,
    next: ResourceStatusRole,
  ][] = [
    ['nothing in particular', dummy('web'), ['start 0'], [], 'Unknown'],
    ['target-role', dummy('web', meta('target-role', 'Stopped')), ['start 0'], [], 'Stopped'],
    ['target-role, never run', dummy('web', meta('target-role', 'Stopped')), [], [], 'Stopped'],
    ['promotable', promotable(meta('target-role', 'Unpromoted')), ['start 0'], [], 'Unpromoted'],
    ['not promotable', dummy('web', meta('target-role', 'Unpromoted')), [], [], 'Unknown'],
    ['on-fail=stop', dummy('web', STOP), ['start 0', 'monitor 1'], [], 'Stopped'],
    ['no start ends it', dummy('web', STOP), ['monitor 1', 'stop 0', 'start 0'], [], 'Stopped'],
    ['another failure', dummy('web'), ['start 0', 'monitor 1'], [], 'Unknown'],
    ['a promotion failed', dummy('web'), ['start 0', 'promote 1'], [], 'Unpromoted'],
    ['and succeeded', dummy('web'), ['start 0', 'promote 1', 'promote 0'], [], 'Unknown'],
    ['it went well elsewhere', dummy('web'), ['start 0', 'promote 1'], ['start 0'], 'Unknown'],
    ['it failed elsewhere', dummy('web'), ['start 0'], ['start 0', 'promote 1'], 'Unpromoted'],
    [
      'on-fail=stop, and a harder one',
      promotable(meta('target-role', 'Unpromoted') + FENCE),
      ['promote 1', 'monitor 1'],
      [],
      'Unpromoted',
    ],
    ['a failed demotion', dummy('web', BLOCK), ['promote 0', 'demote 1'], [], 'Stopped'],
  ];
  for (const [why, resources, n1, n2, next] of table) {
    const web = webOf(resources, n1, n2);
    t.equal(web.nextRole, 'Unknown', 'reading the status does not set the next role');
    decideNextRole(web, 'status-read');
    t.equal(web.nextRole, next, why);
  }
  t.end();
});

void t.test('the next role is updated after each scheduling step', (t) => {
  const table: readonly [
    why: string,
    now: ResourceStatusRole,
    hasNode: boolean,
    facts: readonly RoleFact[],
    next: ResourceStatusRole,
  ][] = [
    ['it has a node', 'Stopped', true, ['all-assigned'], 'Started'],
    ['it was never asked for one', 'Started', false, ['all-assigned'], 'Stopped'],
    ['it found none', 'Started', false, ['no-node', 'promoted', 'all-assigned'], 'Stopped'],
    ['chosen', 'Started', true, ['promoted', 'all-assigned'], 'Promoted'],
    ['not chosen', 'Promoted', true, ['not-promoted', 'all-assigned'], 'Unpromoted'],
    ['not chosen, no node', 'Promoted', false, ['not-promoted', 'all-assigned'], 'Stopped'],
    ['unmanaged', 'Promoted', true, ['unmanaged', 'promoted', 'all-assigned'], 'Promoted'],
    ['quorum lost', 'Promoted', true, ['promoted', 'no-quorum-demote'], 'Unpromoted'],
    ['quorum lost, started', 'Started', true, ['all-assigned', 'no-quorum-demote'], 'Started'],
    ['frozen', 'Stopped', true, ['not-promoted', 'no-quorum-freeze'], 'Stopped'],
    ['frozen, up', 'Promoted', true, ['not-promoted', 'no-quorum-freeze'], 'Unpromoted'],
  ];
  for (const [why, now, hasNode, facts, next] of table) {
    const web = webOf(dummy('web'), [], []);
    const [entry] = web.allowed.values();
    web.role = now;
    web.assigned = hasNode && entry !== undefined ? newAllowedNode(entry.node) : undefined;
    for (const fact of ['status-read', ...facts] as const) decideNextRole(web, fact);
    t.equal(web.nextRole, next, why);
  }
  t.end();
});

void t.test('stopping a remote node stops its connection, and vice versa', (t) => {
  const remote = (inside: string): string =>
    `<primitive id="far" class="ocf" provider="pacemaker" type="remote">${inside}</primitive>`;
  const farState = (inside: string): string =>
    `<node_state id="far" uname="far" remote_node="true">${inside}</node_state>`;
  const shutdown = `<transient_attributes id="far"><instance_attributes id="fa"><nvpair id="fs" name="shutdown" value="1700000000"/></instance_attributes></transient_attributes>`;
  const table: readonly [why: string, inside: string, far: string, leaves: boolean][] = [
    ['it stays', '', '', false],
    ['it was told to shut down', '', shutdown, true],
    ['its connection is to stop', meta('target-role', 'Stopped'), '', true],
  ];
  for (const [why, inside, far, leaves] of table) {
    const status = state(1, ONLINE, lrm(history('far', 'start 0'))) + farState(far);
    const { cluster } = read({ resources: remote(inside), status });
    const connection = cluster.byId.get('far');
    if (connection === undefined) throw new Error('no connection');
    decideNextRole(connection, 'status-read');
    t.equal(cluster.nodeByName.get('far')?.isLeaving, leaves, why);
    t.equal(connection.nextRole, leaves ? 'Stopped' : 'Unknown', why);
  }
  t.end();
});
