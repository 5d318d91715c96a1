/** Tests the explanations of clone instances and their roles, score terms, actions and nodes. */
import {
  colocation,
  DB_FIRST,
  DBS,
  has,
  location,
  online,
  PROMOTED,
  standby,
  WEB_AND_DB,
  proveAnswers,
} from './support/answered.js';
import { group, meta, primitive, RUNS, STOPPED } from './support/cluster.js';

proveAnswers([
  {
    why: 'an instance too many is stopped because another one is there',
    about: 'webs',
    shape: {
      resources: `<clone id="webs">${meta('webs', { 'clone-max': '2' })}${primitive('web')}</clone>`,
      constraints: location('likes', 'webs', 'haone', 'INFINITY'),
      nodes: { haone: has({ web: RUNS }) },
    },
    all: ['    web:0: on haone', '    web:1: stopped: another instance is on haone'],
  },
  {
    why: 'when the master moves, the one that was is told of',
    about: 'dbs',
    shape: {
      resources: DBS,
      nodes: {
        haone: has({ db: PROMOTED }, { 'master-db': '5' }),
        hatwo: has({ db: RUNS }, { 'master-db': '20' }),
        hathree: has({ db: RUNS }, { 'master-db': '10' }),
      },
    },
    answer: [
      'dbs runs on haone, hathree and hatwo, promoted on hatwo',
      '  not promoted on haone: its promotion score is lower than on hatwo (5 vs. 20)',
    ],
  },
  {
    why: 'an instance whose promotion is held up is not called promoted',
    about: 'dbs',
    shape: {
      resources: DBS + primitive('ip', meta('ip', { 'target-role': 'Stopped' })),
      constraints: '<rsc_order id="ip-first" first="ip" then="dbs" then-action="promote"/>',
      nodes: { haone: has({ db: RUNS, ip: STOPPED }, { 'master-db': '5' }) },
    },
    answer: [
      'dbs runs on haone',
      '  not promoted on haone: order ip-first: it is promoted after ip; target-role=Stopped for ip',
    ],
  },
  {
    why: 'what must be with the master waits for a promotion score; its colocation is not to be deleted',
    about: 'web',
    shape: {
      resources: DBS + primitive('web'),
      constraints: colocation('web', 'dbs', 'score="INFINITY" with-rsc-role="Promoted"'),
      nodes: { haone: has({ db: RUNS, web: STOPPED }) },
    },
    answer: [
      'web is stopped',
      '  it cannot run: colocation web-with-dbs with dbs, which is not promoted on any node; no promotion score of db on haone',
    ],
  },
  {
    why: 'a ban of what is with a clone leaves the clone a score of 1, and the terms add up to that',
    about: 'dbs',
    shape: {
      resources: `<clone id="dbs">${primitive('db')}</clone>${group('g', ['ip', 'web'])}`,
      constraints:
        colocation('g', 'dbs') +
        location('likes', 'dbs', 'haone', '50') +
        location('never', 'g', 'haone', '-INFINITY'),
      nodes: { haone: online, hatwo: online },
    },
    all: [
      '    haone        +50  constraint likes (tried: 1 with it, 0 without)',
      '    haone        -49  colocation g-with-dbs, through the preferences of ip',
    ],
  },
  {
    why: 'a term tells where more changes with its cause',
    about: 'web',
    shape: {
      resources: WEB_AND_DB,
      constraints: colocation('web', 'db') + location('likes', 'web', 'hatwo', '100'),
      nodes: { haone: online, hatwo: online },
    },
    all: ['    hatwo       +100  constraint likes (tried: 100 with it, -INFINITY without)'],
  },
  {
    why: 'where there is no room, those are named that need it',
    about: 'db',
    shape: {
      properties: { 'stonith-enabled': 'false', 'placement-strategy': 'utilization' },
      resources:
        primitive('db') +
        primitive(
          'web',
          '<utilization id="u"><nvpair id="u1" name="cpu" value="2"/></utilization>',
        ),
      constraints: colocation('web', 'db'),
      nodes: { haone: { ...online, capacity: { cpu: '2' } }, hatwo: online },
    },
    answer: [
      'db is stopped; it will start on haone',
      '  not on hatwo: the utilization of web exceeds the remaining capacity there',
    ],
  },
  {
    why: 'an action that two things need says so',
    about: 'web',
    shape: {
      resources: primitive('db') + primitive('ip') + primitive('web'),
      constraints: `${DB_FIRST}<rsc_order id="ip-first" first="ip" then="web"/>`,
      nodes: { haone: has({ db: STOPPED, ip: STOPPED, web: RUNS }) },
    },
    all: [
      '    web_stop_0 haone: required by ip_start_0 haone, via order ip-first; also required for another reason',
    ],
  },
  {
    why: 'a node that is offline and on standby says both',
    about: 'hatwo',
    shape: { nodes: { haone: online, hatwo: { ...standby, is: 'left' } } },
    answer: [
      'hatwo runs nothing',
      '  it cannot run resources: hatwo is offline; hatwo is on standby',
      'Fix: crm cluster start (on hatwo); crm node online hatwo',
    ],
  },
  {
    why: 'a fence with two reasons says both',
    about: 'haone',
    shape: {
      properties: {},
      resources: WEB_AND_DB,
      nodes: {
        haone: has({ db: ['start 0', 'stop 1'], web: ['start 0', 'stop 1'] }),
        hatwo: online,
      },
    },
    answer: [
      'haone runs db, web; it will run nothing',
      '  it will be fenced (reboot): db_stop_0 failed on haone; web_stop_0 failed on haone',
    ],
  },
  {
    why: 'a guest is fenced because its host is lost',
    about: 'web',
    shape: {
      properties: {},
      resources: primitive('vm', meta('vm', { 'remote-node': 'g1' })) + primitive('web'),
      nodes: {
        haone: { is: 'lost', has: { vm: ['start 0'], 'g1 remote pacemaker': ['start 0'] } },
        hatwo: online,
        g1: { is: 'remote', has: { web: ['start 0'] } },
      },
    },
    all: [
      'g1 will be fenced (reboot): haone is lost and has not been confirmed off: peer is no longer part of the cluster',
    ],
  },
  {
    why: 'a guest is fenced because its launcher has failed',
    about: 'web',
    shape: {
      properties: {},
      resources: primitive('vm', meta('vm', { 'remote-node': 'g1' })) + primitive('web'),
      nodes: {
        haone: {
          is: 'online',
          has: { vm: ['start 0', 'monitor/10000 7'], 'g1 remote pacemaker': ['start 0'] },
        },
        hatwo: online,
        g1: { is: 'remote', has: { web: ['start 0'] } },
      },
    },
    all: ['g1 will be fenced (reboot): vm_monitor_10000 failed on haone'],
  },
  {
    why: 'a member with two failed stops is fenced for each',
    about: 'ip',
    shape: {
      properties: {},
      resources: WEB_AND_DB + primitive('ip'),
      nodes: {
        haone: has({ db: ['start 0', 'stop 1'], web: ['start 0', 'stop 1'] }),
        hatwo: online,
      },
    },
    answer: [
      'ip is stopped; it will start on hatwo',
      '  not on haone: haone must be fenced first: db_stop_0 failed on haone; haone must be fenced first: web_stop_0 failed on haone',
    ],
  },
  {
    why: 'a node that is lost after a failed stop says both',
    about: 'web',
    shape: {
      properties: {},
      resources: WEB_AND_DB,
      nodes: { haone: { ...has({ db: ['start 0', 'stop 1'] }), is: 'lost' }, hatwo: online },
    },
    answer: [
      'web is stopped; it will start on hatwo',
      '  not on haone: haone is lost and has not been confirmed off: peer is no longer part of the cluster; haone would be fenced: db_stop_0 failed on haone',
    ],
  },
]);
