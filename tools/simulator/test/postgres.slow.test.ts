/** Runs the real PostgreSQL agent on simulated servers. The mutations `postgres-*` test that the checks find bugs. */
import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { simulate } from '#src/run/simulate.js';
import type { Scenario, Step } from '#src/scenario/scenario.js';
import { SMALL_SCENARIO } from './support/small-scenario.ts';

function storyOf(steps: readonly Step[], parameters: Record<string, string> = {}): string {
  const postgres = { version: 17, origin: 'one-copy', parameters } as const;
  const resources = [
    { id: 'db', kind: 'postgres', monitorS: 3, hasRecipeTimeouts: true, postgres } as const,
  ];
  const cluster = { ...SMALL_SCENARIO.cluster, resources };
  const scenario: Scenario = { ...SMALL_SCENARIO, cluster, steps, lengthMs: 70_000 };
  const { world, violation } = simulate(scenario);
  return [...world.history.events.map(({ text }) => text), violation?.text ?? 'clean'].join('\n');
}

void t.test('a synchronous standby takes over, and the old primary follows it', (t) => {
  t.match(
    storyOf([{ atMs: 25_000, kind: 'unplug', node: '@owner', forMs: 20_000 }]),
    /has every commit[^]*loses power[^]*leaves recovery on timeline 2[^]*has every commit[^]*\nclean$/,
  );
  t.end();
});

void t.test('an outdated standby waits for the old primary', (t) => {
  const story = storyOf([
    { atMs: 25_000, kind: 'cut-replication', forMs: 25_000 },
    { atMs: 45_000, kind: 'unplug', node: '@owner', forMs: 20_000 },
  ]);
  t.match(story, /is now outdated[^]*loses power[^]*\nclean$/);
  t.equal(/loses power([^]*?)is powered on/.exec(story)?.[1]?.includes('leaves recovery'), false);
  t.end();
});

void t.test('an asynchronous failover saves the commits that it loses', (t) => {
  const steps = [
    { atMs: 25_000, kind: 'cut-replication', forMs: 4000 },
    { atMs: 27_000, kind: 'unplug', node: '@owner', forMs: 20_000 },
  ];
  t.match(storyOf(steps, { synchronous: 'false' }), /the data is saved in 1-0-\w+\n[^]*\nclean$/);
  t.end();
});

void t.test('a seed has the same history in every run', (t) => {
  const drawn = drawScenario({ seed: 1, level: 'memberships', exercise: 'postgres' });
  const [first, second] = [simulate(drawn), simulate(drawn)];
  t.equal(first.violation, undefined);
  t.equal(first.world.history.hash(), second.world.history.hash());
  t.end();
});
