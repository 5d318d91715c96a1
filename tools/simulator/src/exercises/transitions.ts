/** Exercises for the way in which the DC executes transitions. */
import { between, pick } from '@holdfast/world';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { UNIT_TIMEOUT_MS } from './controlled-agents.ts';
import {
  A,
  B,
  C,
  CLONE,
  clone,
  FREE,
  INSTANCE,
  MONITOR,
  prefer,
  property,
  put,
  service,
  targetRole,
} from './elements.ts';
import { expectDcWait, expectEqual, intercept } from './observations.ts';

/** A slow clone action is announced before and after, even if a node joins or the configuration changes meanwhile. */
export function notifications(bench: Bench): void {
  const { random, agents } = bench;
  const task = pick(random, ['start', 'stop', 'promote', 'demote']);
  if (random.chance(2, 3)) bench.stop(bench.other);
  const members = bench.members();
  agents.hold(INSTANCE, task);
  bench.configure('add a clone', put(clone({ notify: 'true', promotable: 'true' })));
  if (task === 'stop')
    bench.configure('ban an instance', prefer(CLONE, bench.one, { score: '-INFINITY' }));
  if (task === 'demote') bench.configure('demote the clone', targetRole(CLONE, 'Unpromoted'));
  bench.eventually(`the ${task} begins`, agents.isHolding);
  const actor = agents.held()?.machine.name ?? '';
  const isNotified = (node: string, type: string): boolean =>
    agents
      .runsOf(INSTANCE, 'notify')
      .some(
        ({ machine, op: { parameters } }) =>
          machine.name === node &&
          parameters['CRM_meta_notify_type'] === type &&
          parameters['CRM_meta_notify_operation'] === task &&
          parameters[`CRM_meta_notify_${task}_uname`]?.includes(actor) === true,
      );
  if (random.chance(1, 2)) bench.startAll();
  bench.configure('add an unrelated service', put(service(FREE)));
  for (const { name } of members) {
    bench.expect(
      task === 'start' || isNotified(name, 'pre'),
      `${name} is notified before the ${task}`,
    );
    bench.expect(!isNotified(name, 'post'), `the post-notification waits for the ${task}`);
  }
  agents.release();
  joinAfterResult(bench, task);
  bench.settle();
  for (const { name } of members)
    bench.expect(
      (task === 'stop' && name === actor) || isNotified(name, 'post'),
      `${name} is notified after the ${task} on ${actor}`,
    );
}

/** Delays the DC's reaction to a result until the absent node has joined, so that it acts in a view that has ended. */
function joinAfterResult(bench: Bench, task: string): void {
  if (bench.other.daemon !== undefined) return;
  const dc = bench.dc();
  bench.eventually(
    `the ${task} ends`,
    intercept(bench, dc, { kind: 'result', task }, () => {
      dc.stall(2500);
    }),
  );
  bench.startAll();
}

/** A slow operation of an earlier transition or view occupies exactly one job slot. */
export function jobLimits(bench: Bench): void {
  const { random, agents, one } = bench;
  const [option, limit] = [
    pick(random, ['node-action-limit', 'batch-limit']),
    between(random, 2, 3),
  ];
  if (random.chance(1, 2)) bench.stop(bench.other);
  agents.hold(FREE, 'start');
  bench.configure(
    `${option}=${limit}`,
    property(option, String(limit)),
    put(service(FREE)),
    prefer(FREE, one),
  );
  bench.startAll();
  bench.on('operation-started', ({ node, op }) => {
    const others = agents.runs.filter(
      (run) => run.isAlive() && (option === 'batch-limit' || run.machine.name === node),
    );
    bench.expect(op.intervalMs > 0 || others.length < limit, `${option}=${limit} is observed`);
  });
  bench.commit(
    'add three services',
    [A, B, C].flatMap((id) => [put(service(id)), prefer(id, one)]),
  );
  for (const id of [A, B, C]) bench.expectOn(id, one, FAILOVER_MS);
}

export function migrationLimit(bench: Bench): void {
  const { agents, one, other } = bench;
  const [ids, meta] = [[A, B, C], { 'allow-migrate': 'true' }];
  bench.configure(
    'migration-limit=1',
    property('migration-limit', '1'),
    ...ids.flatMap((id) => [
      put(service(id, { meta, ops: [{ name: 'migrate_to', timeout: '600s' }] })),
      prefer(id, one),
    ]),
  );
  bench.on('operation-started', ({ op: { task } }) => {
    bench.expect(
      task !== 'migrate_to' || !ids.some((id) => agents.isRunning(id, task)),
      'one migration runs at a time',
    );
  });
  agents.hold(A, 'migrate_to');
  bench.configure(`move ${A}`, prefer(A, other));
  bench.configure('move the others', prefer(B, other), prefer(C, other));
  agents.release();
  for (const id of ids) bench.expectOn(id, other);
}

/** Each event restarts the delay. */
export function transitionDelay(bench: Bench): void {
  const { random, agents } = bench;
  const delayMs = between(random, 3000, 8000);
  bench.configure(`transition-delay=${delayMs}ms`, property('transition-delay', `${delayMs}ms`));
  for (const id of [A, B]) {
    bench.commit(`add ${id}`, [put(service(id))]);
    bench.throughout('no operation runs', () => agents.runs.length === 0, delayMs - 1500);
  }
  bench.expect(expectDcWait(bench, 'transition-delay') < 5000, 'the remaining delay is reported');
  bench.eventually('the transition begins', () => agents.runs.length > 0, 5000);
}

/** The DC gives up on a silent node after the timeout and `cluster-delay`, and treats the operation as failed. */
export function lostOperation(bench: Bench): void {
  const { random, agents, world } = bench;
  const host = pick(random, bench.except(bench.dc()));
  const ops = [
    { name: 'start', timeout: '8s' },
    { name: 'stop', timeout: '600s' },
  ];
  const notes = bench.collect('note');
  const isLost = (): boolean => notes.some(({ note }) => note.event === 'action-lost');
  bench.configure(
    'cluster-delay=6s',
    property('cluster-delay', '6s'),
    put(service(A, { ops })),
    prefer(A, host),
    targetRole(A, 'Stopped'),
  );
  agents.hold(A, 'start');
  bench.commit(`start ${A}`, [targetRole(A, null)]);
  bench.eventually('the start begins', agents.isHolding);
  const dueAt = world.now() + 14_000;
  if (random.chance(1, 2))
    bench.commit('make the transition outdated', [property('dc-deadtime', '21s')]);
  host.stall(25_000);
  bench.throughout('the DC waits', () => !isLost(), dueAt - world.now() - 1500);
  bench.eventually('the DC gives up', isLost, 3000);
  const dc = bench.dc().daemon?.node.controller;
  bench.eventually(
    'the start counts as failed',
    () =>
      `fail-count-${A}#start_0` in (dc?.replica.nodes.get(host.name)?.transientAttributes ?? {}),
    3000,
  );
  bench.expectElsewhere(A, host, FAILOVER_MS);
  bench.expect(agents.runsOf(A, 'stop').length > 0, 'a stop follows the lost start');
}

/** A unit's own timeout applies only if the configuration sets none. */
export function unitTimeouts(bench: Bench): void {
  const { random, agents, one } = bench;
  const isConfigured = random.chance(1, 3);
  const ops = [MONITOR, ...(isConfigured ? [{ name: 'start', timeout: '20s' }] : [])];
  const timeoutMs = isConfigured ? 20_000 : UNIT_TIMEOUT_MS;
  const notes = bench.collect('note');
  if (random.chance(1, 2)) bench.stop(bench.other);
  agents.hold(A, 'start');
  bench.commit('add a unit', [
    put(service(A, { agent: { class: 'systemd', type: 'shop' }, ops })),
    prefer(A, one),
  ]);
  bench.eventually('the start begins', agents.isHolding);
  bench.other.startDaemon();
  bench.throughout('the start continues', agents.isHolding, timeoutMs - 1000);
  bench.expect(
    notes.every(({ note }) => note.event !== 'action-lost'),
    'the DC waits for the unit',
  );
  bench.eventually('the start times out', () => !agents.isHolding(), 3000);
  bench.expectElsewhere(A, one);
}

/** The DC's role reaches the only member whose scheduler works. */
export function resignation(bench: Bench): void {
  const healthy = pick(bench.random, bench.except(bench.dc()));
  const broken = bench.except(healthy).flatMap(({ daemon }) => daemon ?? []);
  for (const daemon of broken) daemon.isSchedulerBroken = true;
  bench.commit('add a service while the scheduler fails', [put(service(A)), prefer(A, bench.one)]);
  bench.expectOn(A, bench.one);
  for (const daemon of broken) daemon.isSchedulerBroken = false;
  // A node that has resigned must be able to serve as DC again.
  bench.stop(healthy);
  bench.expectElsewhere(A, healthy);
}

/** A stream of changes, each of which makes the scheduler's result stale, does not prevent a recovery. */
export function constantChanges(bench: Bench): void {
  const { one, other, stage } = bench;
  bench.configure('add a service', put(service(A)), prefer(A, one));
  bench.request({ kind: 'fail-resource', resource: A, node: one.name });
  const isRecovered = (): boolean => bench.agents.runsOf(A, 'start').length > 1;
  const change = (count: number): void => {
    if (isRecovered()) return;
    stage.operator.edit(other, 'change a property', property('dc-deadtime', `${count}s`), {
      onAnswer: () => {
        change(count + 1);
      },
    });
  };
  change(20);
  bench.eventually(`${A} is recovered`, isRecovered);
}

/** By default, a node runs two operations per processor core. */
export function coreLimit(bench: Bench): void {
  const { agents, one } = bench;
  const { settings } = one;
  const ids = [A, B, C, FREE];
  bench.stop(one);
  one.settings = { ...settings, node: { ...settings.node, cores: 1 } };
  bench.startAll();
  let most = 0;
  bench.on('operation-started', ({ node }) => {
    if (node === one.name)
      most = Math.max(
        most,
        1 + agents.runs.filter((run) => run.isAlive() && run.machine === one).length,
      );
  });
  bench.configure('add four services', ...ids.flatMap((id) => [put(service(id)), prefer(id, one)]));
  for (const id of ids) bench.expectOn(id, one);
  expectEqual(bench, 'the highest number of concurrent operations', most, 2);
  bench.stop(one);
  one.settings = settings;
}
