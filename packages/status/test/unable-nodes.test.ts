/** Tests which nodes could provide no service if they were alone. */
import { nodeName } from '@holdfast/base';
import { describeUnableNode, isUnableToServe } from '@holdfast/status';
import t from 'tap';
import { dummy, history, lrm, ONLINE, property, read, state, transient } from './support/small.ts';

type Case = Parameters<typeof read>[0] & {
  readonly own?: Record<string, string>;
  readonly peer?: Record<string, string>;
  readonly ran?: string;
};

const UNABLE = 'cannot provide any service';
const STANDBY = { standby: 'on' };
const RUNS = history('web', 'start');

function meta(id: string, name: string, value: string): string {
  return `<meta_attributes id="${id}-m">${property(name, value).replace('"p-', `"${id}-`)}</meta_attributes>`;
}

function ban(id: string, more = ''): string {
  return `<rsc_location id="ban-${id}" rsc="${id}" node="n1" score="-INFINITY" ${more}/>`;
}

function why({ own = {}, peer = {}, ran = '', ...parts }: Case): string | undefined {
  const status =
    state(1, ONLINE, transient(1, own) + lrm(ran)) + state(2, ONLINE, transient(2, peer));
  const { cluster } = read({ resources: dummy('web'), ...parts, status });
  const name = nodeName('n1');
  return isUnableToServe(cluster, name) ? describeUnableNode(cluster, name) : undefined;
}

void t.test('the state of a node can keep every service off it', (t) => {
  t.equal(why({}), undefined);
  t.equal(why({ own: STANDBY }), 'is in standby');
  t.equal(why({ own: { maintenance: 'true' } }), 'is in maintenance');
  t.equal(why({ own: { shutdown: '1700000000' } }), 'is shutting down');
  t.equal(why({ own: STANDBY, resources: '' }), undefined, 'there is no service to lose');
  const monitor =
    '<operations><op id="m" name="monitor" interval="10s" on-fail="standby"/></operations>';
  const failed = { resources: dummy('web', monitor), ran: history('web', 'start', 'monitor 7') };
  t.equal(why(failed), 'is in standby');
  const red = {
    own: { '#health-disk': 'red' },
    properties: property('node-health-strategy', 'migrate-on-red'),
  };
  t.equal(why(red), UNABLE);
  t.equal(why({ own: red.own }), undefined);
  t.equal(
    why({ ...red, resources: dummy('web', meta('web', 'allow-unhealthy-nodes', 'true')) }),
    undefined,
  );
  t.end();
});

void t.test('a service that the node still provides counts only if it has to stay', (t) => {
  t.equal(why({ own: STANDBY, ran: RUNS }), 'is in standby');
  t.equal(why({ own: { ...STANDBY, '#hold-web': 'address-conflict' }, ran: RUNS }), undefined);
  t.equal(why({ own: STANDBY, peer: STANDBY, ran: RUNS }), undefined);
  t.equal(why({ own: { maintenance: 'true' }, ran: RUNS }), undefined);
  const resources = dummy('web', meta('web', 'is-managed', 'false'));
  t.equal(why({ own: STANDBY, resources, ran: RUNS }), undefined);
  t.end();
});

void t.test('every wanted service must be banned', (t) => {
  const constraints = ban('web');
  t.equal(why({ constraints }), UNABLE);
  t.equal(why({ constraints: constraints.replace('INFINITY', '100') }), undefined);
  t.equal(why({ constraints, resources: dummy('web') + dummy('mail') }), undefined);
  const stopped = dummy('mail', meta('mail', 'target-role', 'Stopped'));
  t.equal(why({ constraints, resources: dummy('web') + stopped }), UNABLE);
  t.end();
});

void t.test('a copy that cannot be promoted keeps off the services that need it', (t) => {
  const replicated = {
    resources: `<clone id="c">${meta('c', 'promotable', 'true')}${dummy('db')}</clone>${dummy('web')}`,
    constraints:
      '<rsc_colocation id="with" rsc="web" with-rsc="c" with-rsc-role="Promoted" score="INFINITY"/>',
    ran: history('db', 'start'),
    peer: { 'master-db': '1000' },
  };
  const own = { 'master-db': '100' };
  t.equal(why(replicated), UNABLE);
  t.equal(why({ ...replicated, own }), undefined);
  t.equal(why({ ...replicated, own: { 'master-db': '-INFINITY' } }), UNABLE);
  t.equal(why({ ...replicated, peer: {} }), undefined, 'the agent may use no scores');
  t.equal(why({ ...replicated, constraints: '' }), undefined, 'web does not need the copy');
  const constraints = replicated.constraints + ban('c', 'role="Promoted"');
  t.equal(why({ ...replicated, own, constraints }), UNABLE);
  t.end();
});

void t.test('a dead client link keeps off everything that is tied to its address', (t) => {
  const address = (follows: string): string =>
    `<group id="g">${dummy('web')}<primitive id="ip" class="ocf" provider="holdfast" type="address">${meta('ip', 'follow-link', follows)}</primitive></group>`;
  const down = { '#link-ip': 'down' };
  t.equal(why({ resources: address('true'), own: down }), UNABLE);
  t.equal(why({ resources: address('true'), own: { '#link-ip': 'unsettled' } }), undefined);
  t.equal(why({ resources: address('false'), own: down }), undefined);
  t.equal(why({ resources: address('true'), own: down, peer: down, ran: RUNS }), undefined);
  t.end();
});
