/** Tests the short explanations that the scheduler gives for common operator questions. */
import t from 'tap';
import { scheduleAnswer } from '@holdfast/scheduler';
import {
  decide,
  group,
  meta,
  NOW_SECONDS,
  primitive,
  RUNS,
  type Shape,
  STOPPED,
} from './support/cluster.js';

const NO_FENCING = { 'stonith-enabled': 'false' };
const online = { is: 'online' } as const;

type Answered = {
  readonly why: string;
  readonly about: string;
  readonly shape: Shape;
  readonly answer: readonly string[];
};

const table: readonly Answered[] = [
  {
    why: 'an instance is on each node: nothing keeps the clone away from either',
    about: 'ping',
    shape: {
      properties: NO_FENCING,
      resources: `<clone id="pings">${primitive('ping')}</clone>`,
      constraints: '<rsc_location id="likes-two" rsc="pings" node="hatwo" score="INFINITY"/>',
      nodes: {
        haone: { ...online, has: { ping: RUNS } },
        hatwo: { ...online, has: { ping: RUNS } },
      },
    },
    answer: ['pings runs on haone and hatwo'],
  },
  {
    why: 'behind something that an operator stopped, it stays stopped',
    about: 'web',
    shape: {
      properties: NO_FENCING,
      resources: primitive('db', meta('db', { 'target-role': 'Stopped' })) + primitive('web'),
      constraints: '<rsc_order id="db-first" first="db" then="web"/>',
      nodes: { haone: { ...online, has: { db: STOPPED, web: STOPPED } } },
    },
    answer: [
      'web is stopped',
      '  it cannot run: order db-first: it starts after db; target-role=Stopped for db',
      'Fix: crm resource start db',
    ],
  },
  {
    why: 'in an opt-in cluster it runs only where a constraint allows it',
    about: 'web',
    shape: {
      properties: { ...NO_FENCING, 'symmetric-cluster': 'false' },
      resources: primitive('web'),
      constraints: '<rsc_location id="never-one" rsc="web" node="haone" score="-INFINITY"/>',
      nodes: { haone: online, hatwo: online },
    },
    answer: [
      'web is stopped',
      '  it cannot run: symmetric-cluster=false, and no constraint allows web on hatwo',
      'Fix: crm configure location web-on-hatwo web 0: hatwo',
    ],
  },
  {
    why: 'what it is together with has preferences that count for it',
    about: 'db',
    shape: {
      properties: NO_FENCING,
      resources: primitive('db') + primitive('web'),
      constraints:
        '<rsc_colocation id="web-with-db" rsc="web" with-rsc="db" score="INFINITY"/>' +
        '<rsc_location id="web-likes-two" rsc="web" node="hatwo" score="1000"/>',
      nodes: { haone: { ...online, has: { db: RUNS, web: RUNS } }, hatwo: online },
    },
    answer: [
      'db runs on haone; it will run on hatwo',
      '  not on haone: its score there is lower (0 vs. 1000): constraint web-likes-two, via colocation web-with-db',
      'To have it on haone: crm resource move db haone',
    ],
  },
  {
    why: 'the master is where the promotion score is highest',
    about: 'db',
    shape: {
      properties: NO_FENCING,
      resources: `<clone id="dbs">${meta('dbs', { promotable: 'true' })}${primitive('db')}</clone>`,
      nodes: {
        haone: { ...online, transient: { 'master-db': '5' }, has: { db: RUNS } },
        hatwo: { ...online, transient: { 'master-db': '10' }, has: { db: RUNS } },
      },
    },
    answer: [
      'dbs runs on haone and hatwo, promoted on hatwo',
      '  not promoted on haone: its promotion score is lower than on hatwo (5 vs. 10)',
    ],
  },
  {
    why: 'what is not managed stays, whatever forbids its node',
    about: 'web',
    shape: {
      properties: NO_FENCING,
      resources: primitive('web', meta('web', { 'is-managed': 'false' })),
      constraints: '<rsc_location id="never-one" rsc="web" node="haone" score="-INFINITY"/>',
      nodes: { haone: { ...online, has: { web: RUNS } }, hatwo: online },
    },
    answer: [
      'web runs on haone',
      '  the cluster does not manage it: is-managed=false for web',
      'Fix: crm resource manage web',
    ],
  },
  {
    why: 'of a group it is told which member holds up the others',
    about: 'g',
    shape: {
      properties: NO_FENCING,
      resources: `<group id="g">${primitive('ip')}${primitive('disk', meta('disk', { 'target-role': 'Stopped' }))}${primitive('web')}</group>`,
      nodes: { haone: { ...online, has: { ip: RUNS, disk: STOPPED, web: STOPPED } } },
    },
    answer: [
      'g runs on haone',
      '  disk cannot run: target-role=Stopped for disk',
      'Fix: crm resource start disk',
    ],
  },
  {
    why: 'where several things keep it stopped together, each is told',
    about: 'web',
    shape: {
      properties: NO_FENCING,
      resources: primitive('web', meta('web', { 'target-role': 'Stopped' })),
      constraints: '<rsc_location id="never-two" rsc="web" node="hatwo" score="-INFINITY"/>',
      nodes: { haone: { ...online, attributes: { standby: 'on' } }, hatwo: online },
    },
    answer: [
      'web is stopped',
      '  it cannot run: haone is on standby; target-role=Stopped for web',
      '  not on hatwo: constraint never-two; target-role=Stopped for web',
      'Fix: crm node online haone; crm resource start web',
    ],
  },
  {
    why: 'with something that runs nowhere: why that is so',
    about: 'web',
    shape: {
      properties: NO_FENCING,
      resources: primitive('db', meta('db', { 'target-role': 'Stopped' })) + primitive('web'),
      constraints: '<rsc_colocation id="web-with-db" rsc="web" with-rsc="db" score="INFINITY"/>',
      nodes: { haone: { ...online, has: { db: STOPPED, web: STOPPED } } },
    },
    answer: [
      'web is stopped',
      '  it cannot run: colocation web-with-db with db, which is stopped; target-role=Stopped for db',
      'Fix: crm resource start db',
    ],
  },
  {
    why: 'what a lost ticket froze says which',
    about: 'web',
    shape: {
      properties: NO_FENCING,
      resources: primitive('web'),
      constraints: '<rsc_ticket id="needs-a" rsc="web" ticket="A" loss-policy="freeze"/>',
      nodes: { haone: { ...online, has: { web: RUNS } }, hatwo: online },
    },
    answer: [
      'web runs on haone',
      '  the cluster does not manage it: ticket constraint needs-a: ticket A is not granted, and loss-policy=freeze (granting it while another site holds it can corrupt data)',
      'Fix: crm site ticket grant A',
    ],
  },
  {
    why: 'a revoked ticket in standby needs both commands',
    about: 'web',
    shape: {
      properties: NO_FENCING,
      resources: primitive('web'),
      constraints: '<rsc_ticket id="needs-a" rsc="web" ticket="A"/>',
      tickets: '<ticket_state id="A" granted="false" standby="true"/>',
      nodes: { haone: { ...online, has: { web: STOPPED } } },
    },
    answer: [
      'web is stopped',
      '  it cannot run: ticket constraint needs-a: ticket A is not granted (granting it while another site holds it can corrupt data)',
      'Fix: crm site ticket grant A; crm site ticket activate A',
    ],
  },
  {
    why: 'without quorum nobody fences the lost node, and nothing is taken from it',
    about: 'web',
    shape: {
      quorate: false,
      resources: primitive('web'),
      nodes: { haone: { is: 'lost', has: { web: RUNS } }, hatwo: online },
    },
    answer: [
      'web may still be running on haone',
      '  it cannot be stopped there: haone is lost and has not been confirmed off: peer is no longer part of the cluster; this partition does not have quorum, and no-quorum-policy=stop',
    ],
  },
  {
    why: 'a node that has never joined is fenced for that',
    about: 'hatwo',
    shape: { resources: primitive('web'), nodes: { haone: online, hatwo: { is: 'unseen' } } },
    answer: [
      'hatwo runs nothing',
      '  it will be fenced (reboot): it has not joined since the cluster started',
    ],
  },
  {
    why: 'all that keeps it away is told, not only the first',
    about: 'g',
    shape: {
      properties: NO_FENCING,
      resources: group('g', ['ip', 'web']),
      constraints: '<rsc_location id="never-two" rsc="g" node="hatwo" score="-INFINITY"/>',
      nodes: {
        haone: { ...online, has: { ip: RUNS, web: RUNS } },
        hatwo: {
          ...online,
          attributes: { standby: 'on' },
          transient: {
            'fail-count-web#start_0': 'INFINITY',
            'last-failure-web#start_0': String(NOW_SECONDS - 20),
          },
        },
      },
    },
    answer: [
      'g runs on haone',
      '  not on hatwo: hatwo is on standby; constraint never-two; fail-count INFINITY of web there',
      'To have it on hatwo: crm node online hatwo; crm configure delete never-two; crm resource cleanup web hatwo; crm resource move g hatwo',
    ],
  },
  {
    why: 'a node that takes nothing says so, and how that ends',
    about: 'hatwo',
    shape: {
      properties: NO_FENCING,
      resources: primitive('web'),
      nodes: {
        haone: online,
        hatwo: { ...online, attributes: { standby: 'on' }, has: { web: RUNS } },
      },
    },
    answer: [
      'hatwo runs web; it will run nothing',
      '  it cannot run resources: hatwo is on standby',
      'Fix: crm node online hatwo',
    ],
  },
  {
    why: 'of a fence the failure is named that began it',
    about: 'haone',
    shape: {
      resources: '<primitive id="fence" class="stonith" type="fence_pdu"/>' + primitive('web'),
      nodes: {
        haone: { ...online, has: { web: ['start 0', 'stop 1'] } },
        hatwo: { ...online, has: { web: STOPPED } },
      },
    },
    answer: [
      'haone runs web; it will run nothing',
      '  it will be fenced (reboot): web_stop_0 failed on haone',
    ],
  },
];

for (const { why, about, shape, answer } of table) {
  void t.test(why, (t) => {
    const { ledger } = decide(shape);
    t.same((ledger && scheduleAnswer(ledger, about))?.trimEnd().split('\n'), answer);
    t.end();
  });
}
