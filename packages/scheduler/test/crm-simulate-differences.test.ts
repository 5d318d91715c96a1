/**
 * Regression tests for clusters that Holdfast once scheduled differently from `crm_simulate`. Use `npm run
 * compare:scheduler` to find more.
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

const database = `<clone id="databases">${meta('databases', { promotable: 'true' })}${primitive('db')}</clone>`;

const bundle = `<bundle id="b"><podman image="i" replicas="1" promoted-max="1"/><network control-port="3121"/>${primitive(
  'db',
  '<operations><op id="db-m" name="monitor" interval="10s" role="Promoted"/></operations>',
)}</bundle>`;

const oldFailure = (at: number): Record<string, string> => ({
  'fail-count-web#stop_0': '1',
  'last-failure-web#stop_0': String(at),
});

const behaviours: readonly Behaviour[] = [
  {
    why: 'what is found promoted and should not be is stopped and started again at once',
    shape: {
      resources: database,
      nodes: { haone: { is: 'online', has: { db: ['start 0', 'monitor/10000 8'] } } },
    },
    decided: [
      'demote db on haone',
      'stop db on haone after demote db on haone',
      'cancel monitor/10000 of db on haone after stop db on haone',
      'start db on haone after demote db on haone, stop db on haone',
    ],
  },
  {
    why: 'a monitor that is cancelled in a container that goes does not hold it up',
    shape: {
      resources: bundle,
      nodes: {
        haone: {
          is: 'online',
          transient: { standby: 'true' },
          has: {
            'b-podman-0 podman': ['monitor/60000 0 '],
            'b-0 remote pacemaker': ['monitor/30000 0 '],
          },
        },
        'b-0': { is: 'remote', has: { db: ['start 0', 'promote 0', 'monitor/10000 8=8'] } },
      },
    },
    decided: [
      'cancel monitor/10000 of db on b-0',
      'demote db on b-0 after cancel monitor/10000 of db on b-0',
      'stop db on b-0 after demote db on b-0',
      'stop b-0 on haone after demote db on b-0, stop db on b-0',
      'stop b-podman-0 on haone after demote db on b-0, stop b-0 on haone',
    ],
  },
  {
    why: 'an instance that runs and is left alone is not started again',
    shape: {
      resources: database,
      nodes: { haone: { is: 'online', transient: { maintenance: 'true' }, has: { db: RUNS } } },
    },
    decided: [],
  },
  {
    why: 'an expired failure beside a good result does not make a monitor be sent anew',
    shape: {
      resources: primitive(
        'web',
        `${meta('web', { 'failure-timeout': '10s' })}<operations><op id="web-m" name="monitor" interval="10s"/></operations>`,
      ),
      nodes: {
        haone: { is: 'online', has: { web: ['start 0', 'monitor/10000 0', 'monitor/10000 7'] } },
        hatwo: { is: 'online', has: { web: STOPPED } },
      },
    },
    decided: [],
  },
  {
    why: 'an expired failure is forgotten on a guest that is found to need a restart afterwards',
    shape: {
      resources: `${primitive('vm', meta('vm', { 'remote-node': 'g1' }))}${primitive('web', meta('web', { 'failure-timeout': '10s' }))}`,
      nodes: {
        haone: { is: 'online', has: { vm: STOPPED, web: STOPPED } },
        g1: {
          is: 'remote',
          transient: { 'fail-count-web#start_0': '1', 'last-failure-web#start_0': '1699999900' },
          has: { web: ['start 0', '!start 1'] },
        },
      },
    },
    decided: [
      'probe g1 on haone',
      'stonith of  on g1 is implied',
      'start vm on haone after stonith of  on g1 is implied',
      'stop of web on g1 is implied after stonith of  on g1 is implied',
      'start g1 on haone after probe g1 on haone, start vm on haone, stonith of  on g1 is implied',
      'forget failures of web on g1 after start g1 on haone',
      'start web on g1 after start g1 on haone, start vm on haone, stonith of  on g1 is implied, stop of web on g1 is implied',
      'monitor g1 on haone after start g1 on haone',
    ],
  },
  {
    why: 'an expired failure of what is no longer configured is left alone',
    shape: {
      defaults: { 'failure-timeout': '200s' },
      nodes: {
        haone: { is: 'online', transient: oldFailure(1_699_999_000), has: { web: STOPPED } },
      },
    },
    decided: ['forget history of web on haone'],
  },
  {
    why: 'one that still counts is forgotten',
    shape: {
      defaults: { 'failure-timeout': '200s' },
      nodes: {
        haone: { is: 'online', transient: oldFailure(1_699_999_900), has: { web: STOPPED } },
      },
    },
    decided: ['forget history of web on haone', 'forget failures of web on haone'],
  },
  {
    why: 'an expired one is forgotten where something in the history is as old',
    shape: {
      defaults: { 'failure-timeout': '60s' },
      nodes: {
        haone: { is: 'online', transient: oldFailure(1_699_999_900), has: { web: STOPPED } },
      },
    },
    decided: ['forget failures of web on haone', 'forget history of web on haone'],
  },
  {
    why: 'what also runs on a node in maintenance restarts nothing that needs it',
    shape: {
      resources: `${primitive('db')}${primitive('web')}`,
      constraints: '<rsc_order id="o" first="db" then="web"/>',
      nodes: {
        haone: { is: 'online', has: { db: RUNS, web: RUNS } },
        hatwo: {
          is: 'online',
          attributes: { maintenance: 'on' },
          has: { db: RUNS, web: STOPPED },
        },
      },
    },
    decided: [],
  },
];

proveAll(behaviours);

void t.test(
  'a cloned group that moves to a guest is monitored there once, and not where another instance stops',
  (t) => {
    const watched = ['start 0', 'monitor/10000 0'];
    const { graph } = decide({
      resources: `${primitive('vm', meta('vm', { 'remote-node': 'g1' }))}<clone id="sites">${meta('sites', { 'clone-max': '1' })}<group id="site">${primitive('dlm', monitor('dlm'))}</group></clone>`,
      nodes: {
        haone: {
          is: 'online',
          transient: { standby: 'true' },
          has: { vm: RUNS, 'g1 remote pacemaker': RUNS, dlm: watched },
        },
        hatwo: { is: 'online', has: { vm: STOPPED, dlm: STOPPED } },
        g1: { is: 'remote', has: { dlm: watched } },
      },
    });
    const names = graph.actions.map(nameOf);
    t.same(
      names.filter((name) => name.startsWith('monitor dlm')),
      ['monitor dlm on g1'],
    );
    t.end();
  },
);

void t.test('a promotion does not start a group that cannot run anywhere', (t) => {
  const { graph } = decide({
    properties: { 'placement-strategy': 'balanced' },
    resources: `${database}${primitive('vm', meta('vm', { 'remote-node': 'g1' }))}${group('site', ['fs'])}`,
    constraints:
      '<rsc_order id="o" first="databases" first-action="promote" then="site" then-action="start"/>',
    nodes: {
      haone: { is: 'online', has: { vm: RUNS, 'g1 remote pacemaker': RUNS } },
      g1: {
        is: 'remote',
        transient: { 'master-db': '10' },
        has: { db: ['start 0', 'promote 0'], fs: ['stop 6'] },
      },
    },
  });
  const names = graph.actions.map(nameOf);
  t.ok(names.includes('promoted of databases'));
  t.notOk(names.includes('start of site'));
  t.end();
});

void t.test(
  'a bundle with a moving container has a "demoted" pseudo-action, but no "demote"',
  (t) => {
    const { graph } = decide({
      resources: bundle.replace('replicas="1"', 'replicas="2"'),
      nodes: {
        haone: {
          is: 'online',
          transient: { shutdown: '1' },
          has: {
            'b-podman-1 podman': ['monitor/60000 0 '],
            'b-1 remote pacemaker': ['monitor/30000 0 '],
          },
        },
        hatwo: { is: 'online' },
        'b-1': {
          is: 'remote',
          transient: { 'master-db': '10' },
          has: { db: ['start 0', 'promote 0'] },
        },
      },
    });
    const names = graph.actions.map(nameOf);
    const ofBundle = names.filter((name) => name.endsWith(' of b'));
    t.same(
      ofBundle.sort(),
      ['demoted', 'running', 'start', 'stop', 'stopped'].map((task) => `${task} of b`),
    );
    t.end();
  },
);
