/** Each row is a sequence of monitors. Unless it says otherwise, the node was last seen healthy and then fenced. */
import t from 'tap';
import { type ApiScore, nextApiScore } from '#src/api-score.js';
import {
  decide,
  type Decision,
  type Host,
  interruptWatch,
  type NodeFacts,
  type NodeMemory,
  observeNode,
  rememberFence,
} from '#src/decision.js';

const FENCE = { id: 'f1', method: 'power', atMs: 1000 };
const STOPPED: Host = { node: 'hatwo', isMember: false };
const MEMBER: Host = { ...STOPPED, isMember: true };
const FENCED: Host = { ...STOPPED, stoppedBy: FENCE };
const AGAIN: Host = { ...STOPPED, stoppedBy: { ...FENCE, id: 'f2', atMs: 9000 } };
const MANUAL: Host = { ...STOPPED, stoppedBy: { ...FENCE, method: 'manual' } };

const HEALTHY: NodeFacts = {
  heartbeat: 'a',
  heartbeatAtMs: 900,
  bootId: 'old',
  isReady: true,
  taint: 'none',
  release: undefined,
  isKubeletListening: false,
};
const TAINTED = { taint: 'own', release: { fence: 'f1', heartbeat: 'a' } } as const;
const RENEWED = { heartbeat: 'b', heartbeatAtMs: 2000 };
const BOOTED = { ...RENEWED, bootId: 'new' };
const UNREADY = { isReady: false };
const LISTENING = { isKubeletListening: true };

type Step = readonly [seconds: number, Host, Partial<NodeFacts>, Decision | 'API down'];

const ROWS: readonly (readonly [string, readonly Step[], NodeMemory?])[] = [
  ['a healthy member', [[0, MEMBER, {}, 'none']]],
  ['a member with a broken kubelet', [[0, MEMBER, UNREADY, 'not-ready']]],
  [
    'a clean stop',
    [
      [0, STOPPED, {}, 'none'],
      [999, STOPPED, UNREADY, 'not-fenced'],
    ],
  ],
  [
    'a slow boot',
    [
      [0, FENCED, {}, 'taint'],
      [0, FENCED, TAINTED, 'mark-not-ready'],
      [170, MEMBER, { ...TAINTED, ...UNREADY }, 'none'],
      [180, MEMBER, { ...TAINTED, ...RENEWED }, 'lift'],
      [999, MEMBER, RENEWED, 'none'],
    ],
  ],
  [
    'a kubelet returns first, without Holdfast, and is later cut off',
    [
      [0, FENCED, BOOTED, 'none'],
      [999, FENCED, { ...BOOTED, ...UNREADY }, 'not-fenced'],
    ],
  ],
  [
    'a kubelet waits for the API',
    [
      [0, FENCED, LISTENING, 'wait'],
      [5, FENCED, RENEWED, 'none'],
    ],
  ],
  [
    'a kubelet never reaches the API, and is stopped',
    [
      [0, FENCED, LISTENING, 'wait'],
      [99, FENCED, { ...LISTENING, ...UNREADY }, 'kubelet-listening'],
      [158, FENCED, UNREADY, 'wait'],
      [159, FENCED, UNREADY, 'taint'],
    ],
  ],
  ['a kubelet starts between the patches', [[0, FENCED, { ...TAINTED, ...LISTENING }, 'lift']]],
  [
    'the same on a Node that is not ready',
    [[0, FENCED, { ...TAINTED, ...LISTENING, ...UNREADY }, 'lift']],
  ],
  [
    'a node rejoins without a kubelet, and only time with an API counts',
    [
      [0, FENCED, {}, 'API down'],
      [9, MEMBER, {}, 'wait'],
      [20, MEMBER, {}, 'API down'],
      [100, MEMBER, {}, 'wait'],
      [160, MEMBER, {}, 'taint'],
    ],
  ],
  [
    'a heartbeat was in flight',
    [
      [0, FENCED, {}, 'taint'],
      [1, FENCED, { ...TAINTED, heartbeat: 'b' }, 'lift'],
      [1, FENCED, { heartbeat: 'b' }, 'wait'],
      [21, FENCED, { heartbeat: 'b' }, 'taint'],
    ],
  ],
  [
    'the clock of the dead node was ahead',
    [
      [0, FENCED, RENEWED, 'wait'],
      [20, FENCED, RENEWED, 'taint'],
    ],
  ],
  [
    'the clock of the booted node is behind',
    [
      [0, FENCED, { bootId: 'new' }, 'wait'],
      [10, FENCED, { bootId: 'new', heartbeat: 'b' }, 'none'],
    ],
  ],
  [
    'a second fencing',
    [
      [0, FENCED, BOOTED, 'none'],
      [2, MEMBER, BOOTED, 'none'],
      [4, AGAIN, BOOTED, 'taint'],
    ],
  ],
  [
    'a wrong confirmation',
    [
      [0, MANUAL, {}, 'wait'],
      [10, MANUAL, RENEWED, 'none'],
    ],
  ],
  ['a plausible confirmation', [[0, MANUAL, UNREADY, 'taint']]],
  ["an administrator's taint", [[0, FENCED, { taint: 'foreign' }, 'none']]],
  [
    'an administrator removes the taint',
    [
      [0, FENCED, { ...TAINTED, taint: 'none' }, 'none'],
      [9, AGAIN, { ...TAINTED, taint: 'none' }, 'lift'],
      [9, AGAIN, {}, 'taint'],
    ],
  ],
  ['a new instance and a dead node', [[0, FENCED, {}, 'taint']], {}],
  ['a new instance and a returned node', [[0, FENCED, BOOTED, 'none']], {}],
  [
    'a taint outlives all knowledge of the fencing',
    [
      [0, STOPPED, TAINTED, 'none'],
      [9, STOPPED, { ...TAINTED, ...RENEWED }, 'lift'],
    ],
    {},
  ],
];

for (const [name, steps, initial = { bootId: 'old' }] of ROWS) {
  let memory: NodeMemory = initial;
  const decisions = steps.map(([seconds, host, changes, expected]) => {
    const facts = { ...HEALTHY, ...changes };
    memory = rememberFence(memory, host);
    memory =
      expected === 'API down' ? interruptWatch(memory) : observeNode(memory, facts, seconds * 1000);
    return expected === 'API down' ? expected : decide(host, memory, facts, seconds * 1000);
  });
  t.same(
    decisions,
    steps.map((step) => step[3]),
    name,
  );
}

let last: ApiScore | undefined;
for (const [seconds, health, score] of [
  [0, 'ready', 2000],
  [19, 'alive', 2000],
  [20, 'alive', 1000],
  [29, 'failing', 1000],
  [30, 'failing', 0],
  [31, 'ready', 2000],
  [32, 'refused', 0],
] as const) {
  last = nextApiScore(last, health, seconds * 1000);
  t.equal(last.score, score, `the score of a server that is ${health} at ${seconds} s`);
}
