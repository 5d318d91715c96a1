/**
 * Clusters for which the recorded Pacemaker version prints different scores than later versions. Each is the smallest
 * example of one rule in A6 of docs/internals/spec/scheduler-a.md.
 */
import { AGAIN, type Cluster, type Step, UNFENCED, up } from './cluster.ts';

const PAIR = ['node 1: haone', 'node 2: hatwo', UNFENCED];
const BEGIN: Step = { name: 'begin', events: up('haone', 'hatwo') };

function twoPromoted(score: string): readonly string[] {
  return [
    'node 1: haone attributes master-first=10 master-second=10',
    'node 2: hatwo attributes master-first=5 master-second=8',
    UNFENCED,
    'primitive first ocf:pacemaker:Stateful',
    'clone firsts first meta promotable=true',
    'primitive second ocf:pacemaker:Stateful',
    'clone seconds second meta promotable=true',
    `colocation roles ${score}: seconds:Promoted firsts:Promoted`,
  ];
}

export const VERSIONS: readonly Cluster[] = [
  {
    name: 'promoted-apart',
    lines: twoPromoted('-inf'),
    steps: [
      {
        ...BEGIN,
        differs: {
          rule: 'A6.5',
          lines: [
            'score, only ours: second:0 promotion score on hatwo: 8',
            'score, only reference: second:0 promotion score on hatwo: 3',
          ],
        },
      },
    ],
  },
  {
    name: 'promoted-together',
    lines: twoPromoted('500'),
    steps: [
      {
        ...BEGIN,
        differs: {
          rule: 'A6.5',
          lines: [
            'score, only ours: second:0 allocation score on haone: 510',
            'score, only ours: second:0 promotion score on haone: 510',
            'score, only ours: second:1 promotion score on hatwo: 8',
            'score, only reference: second:0 allocation score on haone: 10',
            'score, only reference: second:0 promotion score on haone: 11',
            'score, only reference: second:1 promotion score on hatwo: 9',
          ],
        },
      },
    ],
  },
  {
    name: 'reader-and-site',
    lines: [
      'node 1: haone attributes master-db=1000',
      'node 2: hatwo attributes master-db=5',
      UNFENCED,
      'primitive db ocf:pacemaker:Stateful',
      'clone dbs db meta promotable=true clone-max=1',
      'primitive ip Dummy',
      'group site ip',
      'primitive reader Dummy',
      'colocation site-with-promoted inf: site dbs:Promoted',
      'colocation reader-apart -inf: reader site',
      'location reader-likes-haone reader 100: haone',
    ],
    steps: [
      {
        ...BEGIN,
        differs: {
          rule: 'A6.14',
          lines: [
            'score, only ours: db:0 allocation score on haone: 900',
            'score, only ours: db:0 promotion score on haone: 900',
            'score, only ours: ip allocation score on haone: 800',
            'score, only reference: db:0 allocation score on haone: 1000',
            'score, only reference: db:0 promotion score on haone: 1000',
            'score, only reference: ip allocation score on haone: 900',
          ],
        },
      },
    ],
  },
  {
    name: 'groups-apart',
    lines: [
      ...PAIR,
      'rsc_defaults resource-stickiness=100',
      'primitive fs Dummy',
      'primitive ip Dummy',
      'primitive replicator Dummy',
      'group replication fs ip replicator',
      'primitive messages Dummy',
      'group central messages',
      'colocation apart -999999: replication central',
    ],
    steps: [
      BEGIN,
      {
        ...AGAIN,
        differs: {
          rule: 'A6.15',
          lines: [
            'score, only ours: messages allocation score on hatwo: -500',
            'score, only reference: messages allocation score on hatwo: -300',
          ],
        },
      },
    ],
  },
  {
    name: 'address-of-a-bundle',
    lines: [
      ...PAIR,
      `xml '<bundle id="web"><podman image="registry.example/web:1" replicas="2"/></bundle>'`,
      'primitive ip Dummy',
      'colocation ip-with-web inf: ip web',
    ],
    steps: [
      {
        ...BEGIN,
        differs: {
          rule: 'A6.16',
          lines: [
            'score, only reference: web allocation score on haone: 0',
            'score, only reference: web allocation score on hatwo: 0',
            'score, only reference: web-podman-0 allocation score on haone: 0',
            'score, only reference: web-podman-0 allocation score on hatwo: 0',
            'score, only reference: web-podman-1 allocation score on haone: -INFINITY',
            'score, only reference: web-podman-1 allocation score on hatwo: 0',
          ],
        },
      },
    ],
  },
  {
    name: 'order-of-containers',
    lines: [
      ...PAIR,
      'rsc_defaults resource-stickiness=100',
      `xml '<bundle id="web"><podman image="registry.example/web:1" replicas="2"/><network ip-range-start="192.0.2.50"/></bundle>'`,
    ],
    steps: [
      BEGIN,
      {
        name: 'address-gone',
        events: ['-i', 'web-ip-192.0.2.50_stop_0@haone=0'],
        differs: {
          rule: 'A6.17',
          lines: [
            'score, only ours: web-podman-1 allocation score on haone: 0',
            'score, only ours: web-podman-0 allocation score on hatwo: -INFINITY',
            'score, only reference: web-podman-0 allocation score on hatwo: 0',
            'score, only reference: web-podman-1 allocation score on haone: -INFINITY',
          ],
        },
      },
    ],
  },
  {
    name: 'stopped-clone',
    lines: [...PAIR, 'primitive web Dummy', 'clone webs web'],
    steps: [
      BEGIN,
      {
        name: 'stopped',
        meta: ['webs target-role=Stopped'],
        differs: {
          rule: 'A6.4',
          lines: [
            'score, only ours: web:0 allocation score on haone: -INFINITY',
            'score, only ours: web:0 allocation score on hatwo: -INFINITY',
            'score, only ours: web:1 allocation score on haone: -INFINITY',
            'score, only ours: web:1 allocation score on hatwo: -INFINITY',
          ],
        },
      },
    ],
  },
];
