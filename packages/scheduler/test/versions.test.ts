/**
 * Tests cases that Pacemaker 2.1.5 schedules differently. Holdfast follows later versions (A6 of docs/internals/spec), and in
 * one case neither (B10.7).
 */
import t from 'tap';
import {
  type Behaviour,
  decide,
  group,
  meta,
  monitor,
  nameOf,
  primitive,
  proveAll,
  RUNS,
  STOPPED,
} from './support/cluster.js';

const beside = (dependent: string, primary: string, score: string): string =>
  `<rsc_colocation id="c-${dependent}" rsc="${dependent}" with-rsc="${primary}" score="${score}"/>`;
const likes = (resource: string, node: string, score: number): string =>
  `<rsc_location id="l-${resource}" rsc="${resource}" node="${node}" score="${score}"/>`;
const database = `<clone id="dbs">${meta('dbs', { promotable: 'true' })}${primitive('db')}</clone>`;
const besideRole = (dependent: string, role: string, primary = 'dbs'): string =>
  beside(dependent, primary, 'INFINITY').replace('/>', ` with-rsc-role="${role}"/>`);
const replica = (index: number): Readonly<Record<string, readonly string[]>> => ({
  [`b-podman-${index} podman`]: ['monitor/60000 0 '],
  [`b-${index} remote pacemaker`]: ['monitor/30000 0 '],
});
const EXPIRED = { 'failure-timeout': '60' };

const behaviours: readonly Behaviour[] = [
  {
    why: 'a mild dislike stays mild, whatever stands behind the one that feels it',
    shape: {
      resources: `${primitive('db')}${group('site', ['ip', 'web'])}`,
      constraints: `${beside('site', 'db', '-500')}${likes('db', 'haone', 100)}${likes('web', 'haone', 10000)}`,
      nodes: {
        haone: { is: 'online', has: { db: STOPPED, ip: STOPPED, web: STOPPED } },
        hatwo: { is: 'online', has: { db: STOPPED, ip: STOPPED, web: STOPPED } },
      },
    },
    decided: [
      'start db on haone',
      'start ip on haone',
      'start web on haone after start ip on haone',
    ],
  },
  {
    why: 'the first instance of a clone goes where those want it that are to be with the clone',
    shape: {
      resources: `<clone id="dbs">${meta('dbs', { promotable: 'true' })}${primitive('db')}</clone>${primitive('ip')}${primitive('web')}`,
      constraints: `${beside('ip', 'dbs', 'INFINITY').replace('/>', ' with-rsc-role="Promoted"/>')}${beside('web', 'ip', 'INFINITY')}${likes('web', 'hatwo', 50)}`,
      nodes: {
        haone: { is: 'online', has: { db: STOPPED, web: STOPPED } },
        hatwo: { is: 'online', has: { db: STOPPED, web: STOPPED } },
      },
    },
    decided: ['probe ip on haone', 'probe ip on hatwo', 'start db on hatwo', 'start db on haone'],
  },
  {
    why: 'a promoted instance stays where it is, and another one takes the better place',
    shape: {
      resources: `<clone id="dbs">${meta('dbs', { promotable: 'true', 'clone-max': '2' })}${primitive('db')}</clone>`,
      constraints: likes('dbs', 'haone', 50),
      nodes: {
        haone: { is: 'online', has: { db: STOPPED } },
        hatwo: {
          is: 'online',
          transient: { 'master-db': '10' },
          has: { db: ['start 0', 'promote 0'] },
        },
        hathree: { is: 'online', has: { db: RUNS } },
      },
    },
    decided: ['stop db on hathree', 'start db on haone after stop db on hathree'],
  },
  {
    why: 'a member does not start before one behind it that runs and cannot be stopped',
    shape: {
      resources: `<group id="site">${primitive('ip')}${primitive('web', meta('web', { 'is-managed': 'false' }))}</group>`,
      nodes: { haone: { is: 'online', has: { ip: STOPPED, web: RUNS } } },
    },
    decided: [],
  },
  {
    why: 'a stop that failed for good is forgotten when it has expired',
    shape: {
      properties: { 'stonith-enabled': 'false' },
      resources: primitive('web', meta('web', EXPIRED)),
      nodes: {
        haone: {
          is: 'online',
          transient: { 'fail-count-web#stop_0': '1', 'last-failure-web#stop_0': '1699999900' },
          has: { web: ['start 0', 'stop 5'] },
        },
      },
    },
    decided: ['forget failures of web on haone'],
  },
  {
    why: 'an expired failure of a promoted instance does not make it promoted',
    shape: {
      resources: primitive('web', meta('web', EXPIRED) + monitor('web')),
      nodes: { haone: { is: 'online', has: { web: ['start 0', 'monitor/10000 9'] } } },
    },
    decided: ['monitor web on haone'],
  },
  {
    why: 'what also runs on a node in maintenance is watched nowhere',
    shape: {
      resources: primitive('ip', monitor('ip')),
      nodes: {
        haone: { is: 'online', has: { ip: ['start 0', 'monitor/10000 0'] } },
        hatwo: { is: 'online', attributes: { maintenance: 'on' }, has: { ip: ['probe 0=7'] } },
      },
    },
    decided: ['cancel monitor/10000 of ip on haone'],
  },
  {
    why: 'a group stays together on one of two remote nodes',
    shape: {
      resources: `<primitive id="r1" class="ocf" provider="pacemaker" type="remote"/>${group('site', ['fs', 'web'])}<primitive id="r2" class="ocf" provider="pacemaker" type="remote"/>`,
      nodes: { haone: { is: 'online', has: { fs: STOPPED, web: STOPPED } } },
    },
    decided: [
      'probe r1 on haone',
      'probe r2 on haone',
      'start r1 on haone after probe r1 on haone',
      'probe fs on r1 after start r1 on haone',
      'probe web on r1 after start r1 on haone',
      'start r2 on haone after probe r2 on haone',
      'probe fs on r2 after start r2 on haone',
      'probe web on r2 after start r2 on haone',
      'start fs on r1 after probe fs on r1, probe fs on r2, start r1 on haone',
      'start web on r1 after probe web on r1, probe web on r2, start fs on r1, start r1 on haone',
    ],
  },
  {
    why: 'a member does not start before one behind it that an order keeps from stopping',
    shape: {
      resources: `${database}${group('site', ['ip', 'web'])}`,
      constraints:
        '<rsc_order id="o" first="dbs" first-action="demote" then="site" then-action="stop" symmetrical="false"/>',
      nodes: { haone: { is: 'online', has: { db: STOPPED, ip: STOPPED, web: RUNS } } },
    },
    decided: ['start db on haone'],
  },
  {
    why: 'a cloned group has one instance on each node, also where one node is preferred',
    shape: {
      resources: `<clone id="sites">${group('site', ['dlm'])}</clone>`,
      constraints: likes('sites', 'hatwo', 1_000_000),
      nodes: {
        haone: { is: 'online', has: { dlm: RUNS } },
        hatwo: { is: 'online', has: { dlm: STOPPED } },
      },
    },
    decided: ['start dlm on hatwo'],
  },
  {
    why: 'what must not meet the promoted instance does not draw the promotion to itself',
    shape: {
      resources: `${database}${group('site', ['ip'])}${primitive('reader', meta('reader', { 'resource-stickiness': '1000' }))}`,
      constraints: `${besideRole('site', 'Promoted')}${besideRole('reader', 'Unpromoted')}<rsc_colocation id="apart" rsc="reader" with-rsc="site" score="-INFINITY"/>`,
      nodes: {
        haone: {
          is: 'online',
          transient: { 'master-db': '100' },
          has: { db: ['start 0', 'promote 0'], ip: RUNS, reader: STOPPED },
        },
        hatwo: {
          is: 'online',
          transient: { 'master-db': '5' },
          has: { db: RUNS, ip: STOPPED, reader: RUNS },
        },
      },
    },
    decided: [],
  },
];

proveAll(behaviours);

void t.test('a bundle is promoted on a node where its colocated address can run', (t) => {
  const { graph } = decide({
    resources: `<bundle id="b"><podman image="i" replicas="2" promoted-max="1"/><network control-port="3121"/>${primitive('db')}</bundle>${primitive('ip')}`,
    constraints: `${besideRole('ip', 'Promoted', 'b')}${likes('ip', 'haone', -1_000_000)}`,
    nodes: {
      haone: { is: 'online', has: { ...replica(0), 'b-podman-1 podman': STOPPED, ip: STOPPED } },
      hatwo: { is: 'online', has: { ...replica(1), 'b-podman-0 podman': STOPPED, ip: STOPPED } },
      'b-0': { is: 'remote', transient: { 'master-db': '10' }, has: { db: RUNS } },
      'b-1': { is: 'remote', transient: { 'master-db': '10' }, has: { db: RUNS } },
    },
  });
  const names = graph.actions.map(nameOf);
  t.same(
    names.filter((name) => name.startsWith('promote db')),
    ['promote db on b-1'],
  );
  t.end();
});
