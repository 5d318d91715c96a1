/** Exercises for the way in which the cluster works around a member in safe mode. */
import { milliseconds } from '@holdfast/base';
import { newXmlElement } from '@holdfast/cib';
import { SAFE_MODE_GRACE_MS } from '@holdfast/controller';
import { pick } from '@holdfast/world';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, C, CLONE, clone, MONITOR, prefer, put, service, targetRole } from './elements.ts';

/** Makes the next daemon of `bench.one` start in safe mode. */
export function planSafeMode(bench: Bench, retryAfterMs = 900_000): void {
  const { disk } = bench.one;
  disk.safeMode = { reason: 'it crashed', retryAfterMs: milliseconds(retryAfterMs) };
  bench.always('daemon-started', () => (disk.safeMode = undefined));
}

/** The others recover what the member cannot be running, and do not fence it if it withholds no service. */
export function safeBystander(bench: Bench): void {
  const { one, other, random, agents } = bench;
  const group = newXmlElement('group', { id: 'x-group' }, [service(A), service(B)]);
  bench.configure(
    'add a group, a clone and a service that can migrate',
    put(group),
    prefer('x-group', other),
    put(clone({})),
    put(service(C, { meta: { 'allow-migrate': 'true' } })),
    prefer(C, one),
  );
  bench.configure(
    `move ${C}`,
    prefer(C, other),
    targetRole(CLONE, pick(random, ['Stopped', null])),
  );
  if (random.chance(1, 2)) {
    bench.request({ kind: 'cleanup', resource: C, node: undefined });
    bench.settle();
  }
  // Only the group's first member then shows where the group runs.
  agents.hold(B, 'start');
  other.services.crash(B);
  bench.eventually(`${B} is restarted`, agents.isHolding);
  planSafeMode(bench);
  if (!bench.restart(one)) return;
  agents.release();
  bench.expectOn(B, other);
  for (const id of [A, C]) {
    other.services.crash(id);
    bench.expectOn(id, other);
  }
  bench.settle();
  bench.throughout(
    'the services run',
    () => [A, B, C].every((id) => bench.owner(id) === other),
    SAFE_MODE_GRACE_MS,
  );
  bench.configure('end safe mode with a change', prefer(C, one));
  bench.expectOn(C, one);
}

/** A member that was down withholds nothing, and leaves safe mode early if it is the only node left. */
export function safeReturn(bench: Bench): void {
  const { one, other, agents } = bench;
  bench.configure('add a service', put(service(A)), prefer(A, other));
  bench.stop(one);
  agents.hold(A, 'stop');
  other.services.crash(A);
  bench.eventually(`${A} is being recovered`, agents.isHolding);
  planSafeMode(bench);
  bench.startAll();
  agents.release();
  bench.expectOn(A, other);
  const isSafe = (): boolean => one.daemon?.node.controller.safeMode.own !== undefined;
  for (const host of bench.except(one)) {
    bench.stage.operator.send(host, 'stop the daemon', { kind: 'stop' });
    bench.eventually(`${host.name} leaves`, () => host.daemon === undefined);
  }
  bench.throughout(`${one.name} waits for its peers`, isSafe);
  bench.eventually(`${one.name} leaves safe mode`, () => !isSafe(), 10_000);
  if (bench.world.hosts.length === 2) bench.expectOn(A, one);
}

/** A member in safe mode cannot stop its service, so it leaves at once and is fenced. */
export function safeShutdown(bench: Bench): void {
  const { one, agents } = bench;
  bench.configure('add a service', put(service(A)), prefer(A, one));
  planSafeMode(bench);
  if (!bench.restart(one)) return;
  bench.expendable.add(one.name);
  bench.stage.operator.send(one, 'stop the daemon', { kind: 'stop' });
  bench.eventually('the daemon exits', () => one.daemon === undefined, 2000);
  bench.eventually(`${A} is recovered`, () => agents.runsOf(A, 'start').length > 1, FAILOVER_MS);
}

/** A service that was migrating to the member may have arrived, so it starts elsewhere only after fencing. */
export function safeMigration(bench: Bench): void {
  const { one, other, agents, random } = bench;
  const tasks = ['migrate_to', 'migrate_from'];
  const ops = [MONITOR, ...tasks.map((name) => ({ name, timeout: '600s' }))];
  bench.configure(
    'add a service',
    put(service(A, { meta: { 'allow-migrate': 'true' }, ops })),
    prefer(A, other),
  );
  agents.hold(A, pick(random, tasks));
  bench.commit(`move ${A}`, [prefer(A, one)]);
  bench.eventually('the migration begins', agents.isHolding);
  planSafeMode(bench);
  if (!bench.restart(one)) return;
  agents.release();
  const isRestarted = (): boolean => agents.runsOf(A, 'start').length > 1;
  bench.throughout(`${A} is not started again`, () => !isRestarted());
  bench.expendable.add(one.name);
  bench.eventually(`${A} is taken over`, isRestarted, SAFE_MODE_GRACE_MS + FAILOVER_MS);
}
