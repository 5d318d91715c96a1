/** Exercises for the handling of services that fail. */
import { milliseconds } from '@holdfast/base';
import { failingResources, pausedRetries, upcomingBanRetries } from '@holdfast/controller';
import { between, type Host, pick } from '@holdfast/world';
import { colocationElement } from '../cluster/constraint-forms.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, MONITOR, MONITOR_MS, prefer, property, put, service } from './elements.ts';
import { attributeOf, controllerOf, expectDcWait, expectEqual } from './observations.ts';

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
  const announcedMs = expectDcWait(bench, 'retry');
  for (const host of bench.members()) {
    const [retry] = pausedRetries(controllerOf(bench, host), host.now());
    bench.expect(
      retry?.failures === 10 && Math.abs(retry.inMs - announcedMs) < 1000,
      `${host.name} reports ten failures and the DC's pause`,
    );
  }
  bench.commit('add another service during the pause', [put(service(B)), prefer(B, one)]);
  bench.expectOn(B, one);
  world.agentFaults.clear();
  bench.request(CLEANUP);
  bench.expectOn(A, one);
}

function expectAnnouncedRetry(bench: Bench): void {
  bench.settle();
  const notes = bench.collect('note');
  const isLifted = (): boolean => notes.some(({ note }) => note.event === 'failure-retry');
  const upcoming = upcomingBanRetries(controllerOf(bench), bench.dc().now());
  bench.expect(upcoming.length > 0, 'the next attempt is announced');
  bench.eventually(
    'a ban is lifted as announced',
    isLifted,
    Math.min(...upcoming.map(({ inMs }) => inMs)) + 1000,
  );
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
    expectAnnouncedRetry(bench);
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

/** A service is restarted only after `failure-threshold` failed monitors in a row, or at once if it has stopped. */
export function toleratedFailures(bench: Bench): void {
  const { world, one, random, agents } = bench;
  const threshold = between(random, 2, 4);
  const ops = [{ ...MONITOR, 'failure-threshold': String(threshold) }];
  bench.configure(`failure-threshold=${threshold}`, put(service(A, { ops })), prefer(A, one));
  for (const times of [threshold - 1, threshold - 1, threshold]) {
    world.agentFaults.add({
      task: 'monitor',
      effect: 'fails',
      resource: A,
      sparesProbes: true,
      times,
    });
    bench.run((times + 2) * MONITOR_MS);
    bench.settle();
    expectEqual(
      bench,
      `the number of stops after ${times} failures`,
      agents.runsOf(A, 'stop').length,
      times === threshold ? 1 : 0,
    );
  }
  one.services.crash(A);
  bench.eventually(
    'the next monitor reports the crash',
    () => attributeOf(bench, one, monitorFailCount(A)) === '2',
    MONITOR_MS + 1000,
  );
}

function monitorFailCount(resource: string): string {
  return `fail-count-${resource}#monitor_${MONITOR_MS}`;
}

/** A cleanup affects only the resource, node and operation that it names. */
export function selectiveCleanup(bench: Bench): void {
  const { one, other, agents } = bench;
  const monitor = { task: 'monitor', intervalMs: milliseconds(MONITOR_MS) };
  bench.configure(
    'add two services',
    ...[A, B].flatMap((id) => [put(service(id)), prefer(id, one)]),
  );
  for (const id of [A, B]) one.services.crash(id);
  for (const id of [A, B]) bench.expectOn(id, one);
  bench.settle();
  const before = agents.runs.length;
  const expectCleared = (cleared: readonly string[]): void => {
    bench.settle();
    const clean = [A, B].filter(
      (id) => attributeOf(bench, one, monitorFailCount(id)) === undefined,
    );
    expectEqual(bench, 'the list of services without a fail count', clean, cleared);
    expectEqual(
      bench,
      'the list of probed services',
      agents.runs.slice(before).map(({ op }) => op.resource),
      cleared,
    );
  };
  bench.request({ ...CLEANUP, node: other.name });
  bench.request({ ...CLEANUP, operation: { ...monitor, task: 'start' } });
  bench.request({ ...CLEANUP, operation: { ...monitor, intervalMs: milliseconds(1000) } });
  expectCleared([]);
  bench.request({ ...CLEANUP, operation: monitor });
  expectCleared([A]);
}
