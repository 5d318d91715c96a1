/** Exercises the recovery policy with services whose monitors pass while their checks fail. */
import { newXmlElement } from '@holdfast/cib';
import { between, type CheckFault, type Host, pick } from '@holdfast/world';
import { nvSet } from '../cluster/cib.ts';
import { colocationElement } from '../cluster/constraint-forms.ts';
import { type Bench, FAILOVER_MS, REACTION_MS } from './bench.ts';
import { A, B, C, MONITOR, prefer, put, service } from './elements.ts';
import { attributeOf } from './observations.ts';

const GROUP = 'x-group';
const MINUTE = 60_000;
const POSTPONEMENT_MS = 30 * MINUTE;
const START_MS = 5 * MINUTE;
/** The check's interval and timeout, and a second attempt that hangs. */
const DETECTION_MS = 32_000;

type Site = {
  readonly bench: Bench;
  /** Whether the group runs beside `C`, which a move would restart. */
  readonly hasNeighbor: boolean;
  readonly fail: (isActive: CheckFault['isActive'], effect?: CheckFault['effect']) => void;
  /** Returns how often the resource has been started again. */
  readonly restarts: (resource: string) => number;
};

const CASES = {
  localFault,
  frozenFirstUnit,
  sharedFault,
  overload,
  refusal,
  inconclusive,
  maintenance,
  slowWarmUp,
  slowStart,
};

/** A group of the units `A` and `B` has a check, and suffers one kind of fault. */
export function serviceChecks(bench: Bench): void {
  const { world, random, one, agents } = bench;
  const hasNeighbor = random.chance(1, 3);
  const meta = { 'service-check': '8080', 'failure-retry': '5m' };
  const group = newXmlElement('group', { id: GROUP }, [
    ...nvSet('meta_attributes', `${GROUP}-meta`, meta),
    ...[A, B].map((id) => service(id, { ops: [MONITOR] })),
  ]);
  const neighbor = [put(service(C)), put(colocationElement('x-with', { first: C, then: GROUP }))];
  watchRecoveries(bench);
  bench.configure(
    'add a checked service',
    put(group),
    prefer(GROUP, one),
    ...(hasNeighbor ? neighbor : []),
  );
  bench.run(6000);
  const [name, play] = pick(random, Object.entries(CASES));
  world.log('world', `the case is ${name}${hasNeighbor ? ', with a neighbor' : ''}`);
  const anyEffect = pick(random, ['errors', 'hangs'] as const);
  play({
    bench,
    hasNeighbor,
    fail: (isActive, effect = anyEffect) => {
      world.checkFaults.add({ resource: B, isActive, effect });
    },
    restarts: (resource) => agents.runsOf(resource, 'start').length - 1,
  });
}

/**
 * Bounds the recoveries, also under random faults. Two on each node are prompt, and the others back off. A daemon that
 * starts, or a member that leaves, has forgotten its share.
 */
function watchRecoveries(bench: Bench): void {
  const { world } = bench;
  let [count, forgotten] = [0, 0];
  let since: number | undefined;
  bench.always('membership', () => (forgotten += Math.sign(count)));
  bench.always('check-failed', () => {
    since ??= world.now();
    count += 1;
    const limit = 2 * world.hosts.length + Math.log2(1 + (world.now() - since) / START_MS);
    bench.expect(
      count <= limit + forgotten,
      `at most ${limit} recoveries, not ${count}`,
      'recovery-bound',
    );
  });
}

function expectNoBan(bench: Bench): void {
  for (const host of bench.members())
    bench.expect(
      attributeOf(bench, host, `fail-count-${B}#monitor_5000`) === undefined,
      `${host.name} has no fail count`,
    );
}

function localFault({ bench, hasNeighbor, fail, restarts }: Site): void {
  const first = bench.owner(B) as Host;
  fail((node) => node === first.name);
  if (hasNeighbor) {
    bench.eventually('the service restarts', () => restarts(B) === 1, DETECTION_MS + REACTION_MS);
    bench.throughout('the neighbor keeps running', () => restarts(C) === 0, START_MS - 5000);
  }
  bench.expectElsewhere(B, first, DETECTION_MS + REACTION_MS);
  bench.throughout('the service stays', () => (bench.owner(B) ?? first) !== first, MINUTE);
  expectNoBan(bench);
  bench.world.checkFaults.clear();
  const [second, third] = bench.except(first);
  if (second === undefined || third !== undefined) return;
  bench.stop(second);
  bench.expectOn(B, first, FAILOVER_MS);
}

/** Only a restart of the first unit helps, and no other node is available. */
function frozenFirstUnit({ bench, fail, restarts }: Site): void {
  const first = bench.owner(B) as Host;
  for (const { name: node } of bench.except(first))
    bench.request({
      kind: 'update-attributes',
      update: { kind: 'set', name: { exact: 'standby' }, node, value: 'on' },
    });
  fail(() => restarts(A) === 0);
  bench.eventually('the units restart', () => restarts(B) === 1, DETECTION_MS + REACTION_MS);
  bench.throughout('one recovery suffices', () => restarts(A) + restarts(B) === 2, MINUTE);
  for (const { name: node } of bench.except(first))
    bench.request({
      kind: 'update-attributes',
      update: { kind: 'set', name: { exact: 'standby' }, node, value: null },
    });
}

function sharedFault({ bench, hasNeighbor, fail, restarts }: Site): void {
  const { world, random } = bench;
  fail(() => true);
  bench.run(START_MS - MINUTE);
  bench.expect(restarts(B) === 1, `four minutes cause one recovery, not ${restarts(B)}`);
  bench.run(between(random, 0, 20 * MINUTE));
  bench.expect(
    !hasNeighbor || restarts(C) < world.hosts.length,
    'the neighbor visits no node twice',
  );
  expectRest(bench, restarts);
}

/** The service passes for a while after each start. */
function overload({ bench, fail, restarts }: Site): void {
  const { world, random, agents } = bench;
  const passingMs = between(random, 10_000, 3 * MINUTE);
  fail(() => world.now() - (agents.runsOf(B, 'start').at(-1)?.at ?? 0) > passingMs);
  bench.run(between(random, 5 * MINUTE, 20 * MINUTE));
  bench.expect(restarts(B) > 0, 'the service is recovered');
  expectRest(bench, restarts);
}

function expectRest(bench: Bench, restarts: Site['restarts']): void {
  bench.world.checkFaults.clear();
  bench.run(DETECTION_MS);
  bench.settle();
  const count = restarts(B);
  const isResting = (): boolean => bench.owner(B) !== undefined && restarts(B) === count;
  bench.throughout('the service runs', isResting, MINUTE);
  expectNoBan(bench);
}

function refusal({ bench, fail, restarts }: Site): void {
  fail(() => true, 'refuses');
  bench.throughout('the service is left alone', () => restarts(B) === 0, 2 * MINUTE);
}

/** The check has no result, also after a restart. A real failure is recovered as promptly as ever. */
function inconclusive({ bench, fail, restarts }: Site): void {
  const { world, random } = bench;
  let isBroken = false;
  fail(() => isBroken && restarts(B) === 1);
  fail(() => true, 'inconclusive');
  world.checkFaults.warmUpMs.set(B, between(random, 0, MINUTE));
  bench.owner(B)?.services.crash(B);
  bench.eventually('the service restarts', () => restarts(B) === 1, FAILOVER_MS);
  bench.throughout('the service is left alone', () => restarts(B) === 1, START_MS + 2 * MINUTE);
  isBroken = true;
  bench.eventually('the failure is recovered', () => restarts(B) === 2, DETECTION_MS + REACTION_MS);
}

/** An upgrade announces itself, and restarts the application once. Either it ends, or the postponement does. */
function maintenance({ bench, fail, restarts }: Site): void {
  const { world, random } = bench;
  const from = world.now();
  const restartMs = between(random, MINUTE, 5 * MINUTE);
  const isBetween = (beginMs: number, endMs: number): boolean =>
    world.now() - from >= beginMs && world.now() - from < endMs;
  const lengthMs = random.chance(1, 2) ? Infinity : between(random, 7 * MINUTE, 20 * MINUTE);
  fail(() => isBetween(restartMs, restartMs + MINUTE));
  fail(() => isBetween(0, lengthMs) && restarts(B) === 0, 'maintenance');
  const quietMs = Math.min(lengthMs + MINUTE, POSTPONEMENT_MS - 1000);
  bench.throughout('the upgrade is not cut short', () => restarts(B) === 0, quietMs);
  if (lengthMs !== Infinity) fail(() => restarts(B) === 0);
  bench.eventually('the failure is recovered', () => restarts(B) === 1, DETECTION_MS + REACTION_MS);
}

/** The start returns at once, but the service answers only after a migration. */
function slowWarmUp({ bench, restarts }: Site): void {
  const { world, random } = bench;
  const neededMs = between(random, MINUTE, 12 * MINUTE);
  bench.owner(B)?.services.crash(B);
  world.checkFaults.warmUpMs.set(B, neededMs);
  const isServing = (): boolean => (bench.owner(B)?.services.uptimeMs(B) ?? 0) > neededMs + 10_000;
  bench.eventually('the migration finishes', isServing, 3 * neededMs + FAILOVER_MS);
  expectFewAttempts(bench, neededMs, restarts(B));
}

/** The start operation itself takes long, as in the crash recovery of a database. */
function slowStart({ bench, restarts }: Site): void {
  const { world, random } = bench;
  const neededMs = between(random, MINUTE, 12 * MINUTE);
  const quick = world.agentModels.get(A);
  let isSlow = true;
  let attempts = 0;
  world.agentModels.set(A, (run) => {
    const isDelayed = isSlow && bench.isRunning() && run.op.task === 'start';
    attempts += Number(isDelayed);
    run.after(isDelayed ? neededMs : 0, () => quick?.(run));
  });
  bench.owner(A)?.services.crash(A);
  bench.eventually('the start finishes', () => restarts(B) > 0, 3 * neededMs + FAILOVER_MS);
  isSlow = false;
  expectFewAttempts(bench, neededMs, attempts);
}

function expectFewAttempts(bench: Bench, neededMs: number, attempts: number): void {
  const limit = 1 + Math.max(0, Math.ceil(Math.log2((neededMs + 10_000) / START_MS)));
  bench.expect(
    attempts <= limit,
    `a start of ${neededMs} ms needs at most ${limit} attempts, not ${attempts}`,
  );
}
