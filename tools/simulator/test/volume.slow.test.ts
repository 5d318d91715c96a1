/** Tests the replicated volume: a correct one loses no write, and the checks find each injected bug. */
import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { simulate } from '#src/run/simulate.js';
import { parseScenario } from '#src/scenario/file.js';
import type { ResourceDesign, Scenario, Step } from '#src/scenario/scenario.js';

function scenario(steps: readonly Step[], bug: Partial<ResourceDesign> = {}): Scenario {
  return {
    seed: 1,
    level: 'memberships',
    lengthMs: Math.max(20_000, ...steps.map(({ atMs, forMs = 0 }) => atMs + forMs + 1000)),
    steps,
    cluster: {
      nodes: 2,
      tokenMs: 1000,
      links: 1,
      quorum: {},
      fencing: 'shared-pdu',
      slowestDeviceMs: 600,
      properties: {},
      resourceDefaults: {},
      resources: [
        { id: 'disk', kind: 'volume', monitorS: 5, ...bug },
        { id: 'db', kind: 'service', monitorS: 10, after: 'disk', isColocated: true },
      ],
    },
  };
}

const POWER_LOSS: readonly Step[] = [{ atMs: 3000, kind: 'unplug', node: '@owner', forMs: 30_000 }];

const POWER_LOSS_WHILE_ALONE: readonly Step[] = [
  { atMs: 0, kind: 'cut-replication', forMs: 10_000 },
  { atMs: 5000, kind: 'unplug', node: '@owner', forMs: 29_000 },
];

/** No monitor runs between the fault and the promotion, so `false-score` cannot end the run before a write is lost. */
const UNMONITORED = { monitorS: 120 };

/** Returns the first violation's check, and the number of nodes on which the volume was promoted. */
function outcomeOf(played: Scenario): readonly [string | undefined, number] {
  const nodes = new Set<string>();
  const { violation } = simulate(played, (world) => {
    world.on('service-promoted', ({ node }) => nodes.add(node));
  });
  return [violation?.checker, nodes.size];
}

void t.test('a failover loses a write only if it was acknowledged early', (t) => {
  // A write is lost only if the power fails while it is in transit, so try several moments.
  const cuts = Array.from({ length: 10 }, (_, index) =>
    POWER_LOSS.map((step) => ({ ...step, atMs: step.atMs + 113 * index })),
  );
  for (const cut of cuts) t.same(outcomeOf(scenario(cut)), [undefined, 2]);
  // The later moments hit a write in transit. Each of these runs promotes the copy that lacks it.
  for (const cut of cuts.slice(-2))
    t.same(outcomeOf(scenario(cut, { ...UNMONITORED, injectedBug: 'acknowledge-early' })), [
      'writes-lost',
      2,
    ]);
  t.end();
});

void t.test('an outdated replica is promoted only if the fence-peer handler is skipped', (t) => {
  const outcomeWith = (design: Partial<ResourceDesign>): ReturnType<typeof outcomeOf> =>
    outcomeOf(scenario(POWER_LOSS_WHILE_ALONE, design));
  t.same(outcomeWith({}), [undefined, 1]);
  t.same(outcomeWith(UNMONITORED), [undefined, 1]);
  t.same(outcomeWith({ injectedBug: 'promote-outdated' }), ['false-score', 1]);
  t.same(outcomeWith({ ...UNMONITORED, injectedBug: 'promote-outdated' }), ['writes-lost', 2]);
  t.end();
});

/** DRBD notices the failure before the cluster does. */
function withLongToken(played: Scenario): Scenario {
  return { ...played, lengthMs: 40_000, cluster: { ...played.cluster, tokenMs: 5000 } };
}

/** Cuts the power of the standby. Returns the first violation's check, and what happens before the standby returns. */
function afterStandbyFails(failingHandlers: boolean): readonly (string | undefined)[] {
  const steps = [{ atMs: 3000, kind: 'unplug', node: 'hatwo', forMs: 35_000 }] as const;
  const {
    world,
    violation,
    startedAt = 0,
  } = simulate(withLongToken(scenario(steps, { failingHandlers })));
  const milestone = /handler exited with code \d|node-lost|fence-confirmed|agent: resumed I\/O/;
  const events = world.history.events.filter(({ at }) => at < startedAt + 35_000);
  return [violation?.checker, ...events.flatMap(({ text }) => milestone.exec(text) ?? [])];
}

void t.test('a handler that a membership change interrupts succeeds after the fencing', (t) => {
  t.same(afterStandbyFails(false), [
    undefined,
    'node-lost',
    'fence-confirmed',
    'handler exited with code 4',
  ]);
  t.end();
});

void t.test('the agent resumes I/O after a failed handler, but only after the fencing', (t) => {
  t.same(afterStandbyFails(true), [
    undefined,
    'handler exited with code 1',
    'node-lost',
    'fence-confirmed',
    'agent: resumed I/O',
  ]);
  t.end();
});

void t.test('a primary that loses the fence race has acknowledged no write alone', (t) => {
  for (const failingHandlers of [false, true]) {
    const split = withLongToken(
      scenario([{ atMs: 3000, kind: 'split', groups: [['haone'], ['hatwo']], forMs: 30_000 }], {
        failingHandlers,
      }),
    );
    const delay = { node: 'hatwo', style: 'base', ms: 10_000 } as const;
    t.same(outcomeOf({ ...split, cluster: { ...split.cluster, delay } }), [undefined, 2]);
  }
  t.end();
});

void t.test('with failing handlers, a failover is blocked only while the peer is behind', (t) => {
  const cut = { atMs: 0, kind: 'cut-replication', forMs: 15_000 } as const;
  const failover = (atMs: number): ReturnType<typeof outcomeOf> => {
    const steps = [cut, { atMs, kind: 'unplug', node: '@owner', forMs: 14_000 }] as const;
    return outcomeOf({ ...scenario(steps, { failingHandlers: true }), lengthMs: 50_000 });
  };
  t.same(failover(12_000), [undefined, 1]);
  t.same(failover(30_000), [undefined, 2]);
  t.end();
});

void t.test('the agent restores a constraint that the unfence handler removes too late', (t) => {
  // The standby's handler waits for its daemon until the link has failed again.
  const played = scenario([
    { atMs: 0, kind: 'cut-replication', forMs: 10_000 },
    { atMs: 9000, kind: 'stall', node: 'hatwo', forMs: 15_000 },
    { atMs: 10_300, kind: 'cut-replication', forMs: 60_000 },
    { atMs: 40_000, kind: 'unplug', node: '@owner', forMs: 80_000 },
  ]);
  const slow = { ...played, cluster: { ...played.cluster, tokenMs: 20_000 } };
  const milestone = /constraint too late|created the missing fence-peer constraint/;
  const promoted = new Set<string>();
  const { world, violation } = simulate(slow, (observed) => {
    observed.on('service-promoted', ({ node }) => promoted.add(node));
  });
  t.same(
    world.history.events.flatMap(({ text }) => milestone.exec(text) ?? []),
    ['constraint too late', 'created the missing fence-peer constraint'],
  );
  t.same([violation, promoted.size], [undefined, 1]);
  t.end();
});

void t.test('a scenario file with a volume must have two nodes', (t) => {
  const pair = scenario([]);
  const text = JSON.stringify({ ...pair, cluster: { ...pair.cluster, nodes: 3 } });
  t.match(parseScenario(text), { fault: 'cluster/nodes is 3, but a volume requires 2' });
  t.end();
});

void t.test(
  'the real agent keeps the data through a disk fault, and the run is repeatable',
  (t) => {
    const drawn = drawScenario({ seed: 5, level: 'memberships', exercise: 'disk-faults' });
    const { world, violation } = simulate(drawn);
    t.equal(violation, undefined);
    t.ok(world.history.events.some(({ text }) => text.includes('disk is replaced')));
    t.equal(simulate(drawn).world.history.hash(), world.history.hash());
    t.end();
  },
);
