/** Exercises for the handling of services that fail. */
import { failingResources } from '@holdfast/controller';
import { between, type Host, pick } from '@holdfast/world';
import { colocationElement } from '../cluster/constraint-forms.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, MONITOR, MONITOR_MS, prefer, property, put, service } from './elements.ts';

/** The time for the operations and calculations between two attempts. */
const SLACK_MS = 15_000;
const CLEANUP = { kind: 'cleanup', resource: A, node: undefined, isOnlyFailed: true } as const;

function expectPauses(bench: Bench, host: Host, pausesMs: readonly number[]): void {
  const starts = (): number =>
    bench.agents.runsOf(A, 'start').filter(({ machine }) => machine === host).length;
  bench.eventually(`${A} is tried on ${host.name}`, () => starts() > 0);
  for (const [index, pauseMs] of pausesMs.entries()) {
    bench.throughout('the next attempt waits', () => starts() === index + 1, pauseMs - 1000);
    bench.eventually('the start is tried again', () => starts() > index + 1, SLACK_MS);
  }
}

/** Without a threshold, the pause between starts doubles up to a minute, and a cleanup ends it. */
export function retryBackoff(bench: Bench): void {
  const { world, one } = bench;
  world.agentFaults.add({ task: 'start', effect: 'fails', resource: A, times: Infinity });
  bench.commit('add a failing service', [
    property('start-failure-is-fatal', 'false'),
    put(service(A)),
    prefer(A, one),
  ]);
  expectPauses(bench, one, [0, 1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000]);
  bench.run(5000);
  bench.commit('add another service during the pause', [put(service(B)), prefer(B, one)]);
  bench.expectOn(B, one);
  world.agentFaults.clear();
  bench.request(CLEANUP);
  bench.expectOn(A, one);
}

/** Bans are lifted with increasing delays, but only while they keep a service from running. */
export function failureRetry(bench: Bench): void {
  const { world, one, agents, random } = bench;
  const meta = { 'migration-threshold': '3', 'failure-retry': '50s' };
  const fault = { task: 'start', effect: 'fails', times: Infinity } as const;
  const variant = pick(random, ['everywhere', 'everywhere', 'prerequisite']);
  world.agentFaults.add({
    ...fault,
    resource: A,
    node: variant === 'everywhere' ? undefined : one.name,
  });
  bench.commit('add a failing service', [put(service(A, { meta })), prefer(A, one)]);
  if (variant === 'everywhere') {
    // A ban that is half over may be lifted together with that of another node.
    bench.run(200_000);
    const count = agents.runsOf(A, 'start').filter(({ machine }) => machine === one).length;
    bench.expect(
      count >= 5 && count <= 8,
      `${A} is tried 5 to 8 times in 200 s, not ${count} times`,
    );
    world.agentFaults.clear();
    bench.eventually(`${A} recovers`, () => bench.owner(A) !== undefined, 50_000 + SLACK_MS);
    return;
  }
  bench.expectElsewhere(A, one);
  world.agentFaults.clear();
  bench.throughout(`${A} stays where it works`, () => (bench.owner(A) ?? one) !== one);
  for (const { name: node } of bench.except(one))
    world.agentFaults.add({ ...fault, resource: B, node });
  bench.commit(`add a dependent that works only on ${one.name}`, [
    put(service(B, { meta })),
    put(colocationElement('x-with', { first: A, then: B })),
  ]);
  bench.expectOn(B, one, FAILOVER_MS);
}

/** Repeated crashes are reported on every member, and move the service at its threshold until the failures expire. */
export function shortRuns(bench: Bench): void {
  const { world, one, random } = bench;
  const threshold = between(random, 3, 4);
  const meta = { 'migration-threshold': String(threshold), 'failure-timeout': '60s' };
  const expectReport = (count: number): void => {
    for (const host of world.hosts) {
      const [report] =
        host.daemon === undefined ? [] : failingResources(host.daemon.node.controller, host.now());
      bench.expect((report?.failures ?? 0) === count, `${host.name} reports ${count} short runs`);
    }
  };
  bench.configure('add a service', put(service(A, { meta })), prefer(A, one));
  for (let count = 1; count < threshold; count += 1) {
    one.services.crash(A);
    bench.expectOn(A, one);
    expectReport(count < 2 ? 0 : count);
    bench.settle();
  }
  one.services.crash(A);
  bench.expectElsewhere(A, one);
  bench.throughout('the ban lasts', () => bench.owner(A) !== one);
  if (random.chance(1, 2)) bench.request(CLEANUP);
  bench.expectOn(A, one, 60_000);
  expectReport(0);
}

/** `on-fail` decides what a failed monitor costs. */
export function monitorFailures(bench: Bench): void {
  const { world, one, random, agents } = bench;
  const reaction = pick(random, ['restart', 'ignore', 'block', 'stop', 'standby', 'fence']);
  const ops = [{ ...MONITOR, 'on-fail': reaction }];
  bench.configure(`on-fail=${reaction}`, put(service(A, { ops })), prefer(A, one));
  const { daemon } = one;
  if (reaction === 'fence') bench.expendable.add(one.name);
  world.agentFaults.add({ task: 'monitor', effect: 'fails', resource: A, sparesProbes: true });
  bench.run(MONITOR_MS);
  bench.settle();
  const stops = agents.runsOf(A, 'stop').length;
  if (reaction === 'fence') bench.expect(one.daemon !== daemon, `${one.name} is fenced`);
  else
    bench.expect(
      stops === (['ignore', 'block'].includes(reaction) ? 0 : 1),
      `the number of stops, ${stops}, matches on-fail=${reaction}`,
    );
  if (reaction === 'stop') bench.expect(bench.owner(A) === undefined, `${A} stays stopped`);
  else if (reaction === 'standby') bench.expectElsewhere(A, one);
  else bench.expectOn(A, one, FAILOVER_MS);
}
