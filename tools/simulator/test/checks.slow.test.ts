/** Tests each checker by causing the harm directly in the world of a settled pair. */
import { milliseconds, nodeId, resourceId } from '@holdfast/base';
import type { World } from '@holdfast/world';
import t from 'tap';
import { noteStartByHand } from '#src/checks/absent-nodes.js';
import { simulate } from '#src/run/simulate.js';
import type { Scenario } from '#src/scenario/scenario.js';
import {
  checkerAfter,
  haone,
  hatwo,
  machineOf,
  SCENARIO,
  SETTLED_MS,
  showState,
} from './support/settled-pair.js';

function begin(world: World, node: typeof haone, resource: string, task: string): void {
  const none = milliseconds(0);
  const agent = { class: 'ocf', provider: 'holdfast', type: 'service' };
  const times = { intervalMs: none, timeoutMs: none, startDelayMs: none };
  world.emit('operation-started', {
    node,
    op: { resource: resourceId(resource), agent, task, ...times, parameters: {}, userData: '' },
  });
}

function orderFence(world: World, device = 'bmc-hatwo'): void {
  const run = {
    device,
    agent: 'fence-ipmi',
    action: 'off',
    target: hatwo,
    plug: '2',
    parameters: {},
  };
  world.emit('fence-ordered', {
    node: haone,
    run: { ...run, timeoutMs: milliseconds(1) },
    victims: [hatwo],
  });
}

function deliverDifferently(world: World): void {
  for (const node of [haone, hatwo])
    world.emit('delivered', { node, from: nodeId(1), payload: new TextEncoder().encode(node) });
}

const ROWS: readonly [
  checker: string | undefined,
  why: string,
  cause: (world: World) => unknown,
][] = [
  [undefined, 'nothing happens', () => undefined],
  [
    'two-owners',
    'a service runs twice',
    (world) => {
      world.host(hatwo).services.activate('web', true);
    },
  ],
  [
    'two-promoted',
    'both instances are promoted',
    (world) => {
      world.host(hatwo).services.setPromoted('db', true);
    },
  ],
  [
    'one-survivor',
    'a healthy node goes down',
    (world) => {
      world.host(hatwo).reset();
    },
  ],
  [
    'order',
    'a service starts without its promotion',
    (world) => {
      begin(world, hatwo, 'web', 'start');
    },
  ],
  [
    'order',
    'an instance is demoted under a service',
    (world) => {
      begin(world, haone, 'db', 'demote');
    },
  ],
  [
    'started-twice',
    'a running instance is started',
    (world) => {
      begin(world, hatwo, 'db', 'start');
    },
  ],
  [
    'overlap',
    'two agents run at once',
    (world) =>
      ['monitor', 'notify'].map((task) => {
        begin(world, hatwo, 'db', task);
      }),
  ],
  ['needless-fence', 'a healthy member is fenced', orderFence],
  ['delivery-order', 'two members deliver different messages', deliverDifferently],
];

void t.test('each kind of harm is reported by its checker', (t) => {
  for (const [checker, why, cause] of ROWS) {
    const { violation } = simulate(SCENARIO, (world) => {
      world.queue.at(SETTLED_MS, () => cause(world));
    });
    t.equal(violation?.checker, checker, why);
  }
  t.end();
});

void t.test('a node that has left may run only a service that the cluster cannot know of', (t) => {
  const scenario: Scenario = {
    ...SCENARIO,
    steps: [{ atMs: 1000, kind: 'stop-daemon', node: hatwo, forMs: 55_000 }],
  };
  const runService = (origin: 'cluster' | 'by-hand' | 'probed') => (world: World) => {
    world.host(hatwo).services.activate('db', true);
    if (origin !== 'cluster') noteStartByHand(world.host(hatwo), 'db');
    if (origin === 'probed') begin(world, hatwo, 'db', 'monitor');
    world.emit('stepped', { node: haone, machine: machineOf(world, haone) });
    world.host(hatwo).services.deactivate('db');
  };
  t.equal(checkerAfter(scenario, runService('cluster')), 'false-down');
  t.equal(checkerAfter(scenario, runService('by-hand')), undefined);
  t.equal(checkerAfter(scenario, runService('probed')), 'false-down');
  t.end();
});

void t.test('a daemon must not attest that a member of its ring is down', (t) => {
  const attest = (down: readonly string[]) => (world: World) => {
    showState(world, ({ store }) => {
      const offer = { term: 1, version: `0.${store.root.attributes['epoch'] ?? ''}.0` };
      const offers = new Map<number, object>([
        [1, { ...offer, incarnation: 'haone-1', testimony: { down, watchdogs: {} } }],
        [2, { ...offer, incarnation: 'hatwo-1' }],
      ]);
      return { view: { kind: 'joining', offers, backlog: [] } };
    });
  };
  t.equal(checkerAfter(SCENARIO, attest([])), undefined);
  t.equal(checkerAfter(SCENARIO, attest([hatwo])), 'false-witness');
  t.end();
});

void t.test('a new view must adopt the newest configuration', (t) => {
  const offerOther = (rival: object) => (world: World) => {
    showState(world, ({ store }) => {
      const own = { term: 5, version: `0.${store.root.attributes['epoch'] ?? ''}.0` };
      const offers = new Map<number, object>([
        [1, own],
        [2, { version: '0.1000.0', ...rival }],
      ]);
      return { view: { kind: 'joining', offers, backlog: [] } };
    });
  };
  const checkerWith = (rival: object) => checkerAfter(SCENARIO, offerOther(rival));
  t.equal(checkerWith({ term: 4, hasChangeInTerm: true }), undefined);
  t.equal(checkerWith({ term: 5, hasChangeInTerm: true }), 'stale-configuration');
  t.equal(checkerWith({ term: 6 }), 'stale-configuration');
  t.end();
});

void t.test('a later majority must begin a higher term', (t) => {
  const scenario = { ...SCENARIO, cluster: { ...SCENARIO.cluster, nodes: 3 } };
  const beginTerm = (increase: number) => (world: World) => {
    showState(world, ({ view, store }) => ({
      view: { ...view, ringSeq: 1000 },
      store: { ...store, term: store.term + increase },
    }));
  };
  t.equal(checkerAfter(scenario, beginTerm(1)), undefined);
  t.equal(checkerAfter(scenario, beginTerm(0)), 'stale-term');
  t.end();
});

void t.test('a node must not stay quorate after it has lost a majority', (t) => {
  const cluster = { ...SCENARIO.cluster, nodes: 3, quorum: { last_man_standing: '1' } };
  const keepQuorumWith = (count: number) => (world: World) => {
    const machine = machineOf(world, haone);
    const quorum = { ...machine.quorum, members: machine.quorum.members.slice(0, count) };
    world.emit('stepped', {
      node: haone,
      machine: Object.create(machine, { quorum: { value: quorum } }) as typeof machine,
    });
  };
  t.equal(checkerAfter({ ...SCENARIO, cluster }, keepQuorumWith(2)), undefined);
  t.equal(checkerAfter({ ...SCENARIO, cluster }, keepQuorumWith(1)), 'divided-quorum');
  t.end();
});

void t.test('the halves of a split pair must not both begin a term', (t) => {
  const split = (isSecondInTerm: boolean) => (world: World) => {
    const machines = [haone, hatwo].map((node) => machineOf(world, node));
    const controllers = machines.map(({ controller }) => controller);
    machines.forEach((machine, index) => {
      const authoritative = index === 0 || isSecondInTerm;
      const view = { ...machine.controller.view, members: [index + 1], authoritative };
      Object.assign(machine, { controller: { ...machine.controller, view } });
    });
    world.emit('stepped', { node: haone, machine: machineOf(world, haone) });
    machines.forEach((machine, index) =>
      Object.assign(machine, { controller: controllers[index] }),
    );
  };
  t.equal(checkerAfter(SCENARIO, split(false)), undefined);
  t.equal(checkerAfter(SCENARIO, split(true)), 'two-terms');
  t.end();
});

void t.test('a node must not admit its peer while its disk claims that it ran last', (t) => {
  const record = { peer: hatwo, term: 1, data: 'current', peerPolicy: 'safe' } as const;
  const admitPeer = (isLast: boolean) => (world: World) => {
    world.host(haone).disk.resume = { ...record, isLast, keepsPeerOff: false, isRecent: false };
    showState(world, ({ view }) => ({ view: { ...view, id: 'next' } }));
  };
  t.equal(checkerAfter(SCENARIO, admitPeer(false)), undefined);
  t.equal(checkerAfter(SCENARIO, admitPeer(true)), 'stale-claim');
  t.end();
});

void t.test('a peer that has power must not be excluded', (t) => {
  const scenario = { ...SCENARIO, cluster: { ...SCENARIO.cluster, isDrilled: true } };
  const exclude = (world: World): void => {
    const effect = { kind: 'exclude-peer', peer: nodeId(2), silence: 1 } as const;
    world.emit('effect', { node: haone, effect });
  };
  t.equal(checkerAfter(scenario, exclude), 'false-evidence');
  t.end();
});

void t.test('a pending "on" must be kept while the power is off', (t) => {
  const dropPowerOn = (isOff: boolean) => (world: World) => {
    const machine = machineOf(world, haone);
    const { fencer } = machine;
    const { powerOns } = fencer;
    if (isOff) world.hardware.switch(hatwo, false);
    for (const shown of [[{ target: hatwo, device: 'bmc-hatwo' }], powerOns]) {
      Object.assign(fencer, { powerOns: shown });
      world.emit('stepped', { node: haone, machine });
    }
  };
  // The step ends the check that no node goes down.
  const scenario = { ...SCENARIO, steps: [{ atMs: 1000, kind: 'maintenance', forMs: 1000 }] };
  t.equal(checkerAfter(scenario, dropPowerOn(false)), undefined);
  t.equal(checkerAfter(scenario, dropPowerOn(true)), 'power-on-lost');
  t.end();
});

void t.test('a revoked ticket must not return', (t) => {
  const withSteps = (...kinds: string[]): Scenario => ({
    ...SCENARIO,
    cluster: { ...SCENARIO.cluster, ticketLossPolicy: 'stop' },
    steps: kinds.map((kind, index) => ({ atMs: 1000 * index, kind })),
  });
  const showGrant = (world: World): void => {
    showState(world, ({ replica }) => ({ replica: { ...replica, tickets: [{ granted: true }] } }));
  };
  t.equal(checkerAfter(withSteps('revoke-ticket', 'grant-ticket'), showGrant), undefined);
  t.equal(checkerAfter(withSteps('grant-ticket', 'revoke-ticket'), showGrant), 'stale-grant');
  t.end();
});

void t.test('a service must not start on a node that SBD cannot fence', (t) => {
  const scenario: Scenario = {
    ...SCENARIO,
    cluster: { ...SCENARIO.cluster, fencing: 'sbd', watchdogMs: 5000 },
    steps: [
      { atMs: 1000, kind: 'wrong-sbd-file', node: hatwo, value: 'other-disk', forMs: 55_000 },
    ],
  };
  const start = (world: World): void => {
    begin(world, hatwo, 'db', 'start');
  };
  t.equal(simulate(scenario).violation, undefined);
  t.equal(checkerAfter(scenario, start), 'unfenceable');
  t.end();
});

void t.test('a daemon that has never seen its target must try the BMC before SBD', (t) => {
  const scenario: Scenario = {
    ...SCENARIO,
    cluster: { ...SCENARIO.cluster, fencing: 'sbd-then-bmc', watchdogMs: 5000 },
  };
  const { violation } = simulate(scenario, (world) => {
    world.on('daemon-started', ({ node }) => {
      if (node === haone) orderFence(world, 'sbd');
    });
  });
  t.equal(violation?.checker, 'blind-sbd');
  t.end();
});

void t.test('recovery is a violation until the lost node has been confirmed off', (t) => {
  const scenario: Scenario = {
    ...SCENARIO,
    steps: [{ atMs: 1000, kind: 'unplug', node: 'haone', forMs: 50_000 }],
  };
  t.equal(simulate(scenario).violation, undefined);
  const { violation } = simulate(scenario, (world) => {
    world.on('powered-off', () => {
      world.queue.after(100, () => {
        world.host(hatwo).services.setPromoted('db', true);
      });
    });
  });
  t.equal(violation?.checker, 'fenced-before-recovered');
  t.end();
});
