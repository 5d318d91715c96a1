/** Exercises in which a node leaves, returns or is restricted. */
import { newXmlElement } from '@holdfast/cib';
import { type ShutdownWait, shutdownWaits } from '@holdfast/controller';
import { pick } from '@holdfast/world';
import { daemonSettings } from '../cluster/corosync-conf.ts';
import { putObject } from '../steps/cib-edits.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, CLONE, clone, INSTANCE, prefer, property, put, service } from './elements.ts';
import { controllerOf, expectEqual } from './observations.ts';
import { planSafeMode } from './safe-members.ts';

/** A lock lasts until its node returns, its limit expires, or a refresh names the node. */
export function shutdownLock(bench: Bench): void {
  const { one, other, random } = bench;
  const end = pick(random, ['return', 'limit', 'refresh']);
  bench.configure(
    'shutdown-lock=true',
    property('shutdown-lock', 'true'),
    property('shutdown-lock-limit', end === 'limit' ? '80s' : '0'),
    put(service(A)),
    prefer(A, one),
  );
  bench.stop(one);
  bench.request({ kind: 'cleanup', resource: A, node: undefined });
  bench.request({ kind: 'cleanup', resource: A, node: one.name, isOnlyFailed: true });
  bench.throughout(`${A} is locked to ${one.name}`, () => bench.owner(A) === undefined);
  if (end === 'refresh') bench.request({ kind: 'cleanup', resource: A, node: one.name });
  if (end === 'return') {
    bench.startAll();
    bench.expectOn(A, one);
    bench.commit(`move ${A}`, [prefer(A, other)]);
  }
  bench.expectElsewhere(A, one, FAILOVER_MS);
}

/** A shutdown waits for a slow stop until `shutdown-escalation`, and the node is then fenced. */
export function shutdownEscalation(bench: Bench): void {
  const { one, agents, stage } = bench;
  bench.configure(
    'shutdown-escalation=40s',
    property('shutdown-escalation', '40s'),
    put(service(A)),
    prefer(A, one),
  );
  agents.hold(A, 'stop');
  stage.operator.send(one, 'stop the daemon', { kind: 'stop' });
  bench.throughout('the shutdown waits', () => one.daemon !== undefined, 39_000);
  const [wait] = shutdownWaits(controllerOf(bench, one), one.now());
  const ageMs = bench.world.now() - (agents.held()?.at ?? 0);
  expectEqual(bench, 'the reported wait', wait?.what, `stop of ${A} on ${one.name}`);
  bench.expect(Math.abs((wait?.ageMs ?? 0) - ageMs) < 1000, 'the age of the stop is reported');
  bench.expendable.add(one.name);
  bench.eventually('the daemon exits', () => one.daemon === undefined, 2000);
  bench.eventually(`${A} is recovered`, () => agents.runsOf(A, 'start').length > 1, FAILOVER_MS);
}

/** The last node is removed from corosync.conf and the CIB, and added again. No node is fenced. */
export function nodeList(bench: Bench): void {
  const {
    world,
    stage: { cluster },
  } = bench;
  const last = world.hosts.at(-1) ?? bench.one;
  const reload = (nodes: number): void => {
    const settings = daemonSettings({ ...cluster, nodes });
    for (const [index, host] of world.hosts.entries())
      host.settings = settings[index] ?? host.settings;
    bench.expect(
      bench.request({ kind: 'reload' }).kind !== 'fault',
      `a list of ${nodes} nodes is accepted`,
    );
    bench.settle();
    for (const { name, daemon } of bench.members())
      bench.expect(
        daemon?.node.controller.config.names.size === nodes,
        `${name} knows ${nodes} nodes`,
      );
  };
  bench.configure('add a service', put(service(A)));
  bench.stop(last);
  reload(cluster.nodes - 1);
  bench.configure(`delete ${last.name}`, putObject('nodes', String(last.id)));
  bench.expectElsewhere(A, last);
  reload(cluster.nodes);
  bench.startAll();
  bench.configure(`move ${A}`, prefer(A, last));
  bench.expectOn(A, last);
}

/** A node in safe mode runs nothing and keeps its service, until it tries again or its grace period ends. */
export function safeMode(bench: Bench): void {
  const { one, other, random, agents, world } = bench;
  const end = pick(random, ['change', 'retry', 'grace']);
  bench.configure(
    'add two services and a clone',
    put(clone({ promotable: 'true', notify: 'true' })),
    prefer(CLONE, one, { role: 'Promoted' }),
    put(service(A)),
    put(service(B)),
    prefer(A, one),
    prefer(B, other),
  );
  planSafeMode(bench, end === 'retry' ? 100_000 : undefined);
  const [since, started] = [world.now(), bench.collect('operation-started')];
  if (!bench.restart(one)) return;
  const isPassive = (): boolean => started.every(({ node }) => node !== one.name);
  other.services.crash(B);
  other.services.crash(INSTANCE);
  bench.expectOn(B, other);
  bench.eventually('the instance is recovered', () => other.services.running().includes(INSTANCE));
  bench.throughout(
    `${one.name} runs no operation`,
    isPassive,
    since + (end === 'grace' ? 295_000 : 95_000) - world.now(),
  );
  if (end === 'grace') {
    bench.expendable.add(one.name);
    bench.eventually(`${A} is taken over`, () => agents.runsOf(A, 'start').length > 1, FAILOVER_MS);
    return;
  }
  if (end === 'change') bench.commit('change the configuration', [property('dc-deadtime', '21s')]);
  bench.eventually(`${one.name} leaves safe mode`, () => !isPassive());
  bench.settle();
  bench.expect(agents.runsOf(A, 'stop').length === 0, `${A} keeps running`);
  one.services.crash(A);
  bench.expectOn(A, one);
}

/** A shutdown names the service that could not be stopped, and continues after a cleanup. */
export function blockedShutdown(bench: Bench): void {
  const { one, world, stage } = bench;
  const ops = [{ name: 'stop', timeout: '20s', 'on-fail': 'block' }];
  const group = newXmlElement('group', { id: 'x-group' }, [service(A, { ops })]);
  const waits = (): readonly ShutdownWait[] => shutdownWaits(controllerOf(bench, one), one.now());
  bench.configure('add a group', put(group), prefer('x-group', one));
  expectEqual(bench, 'the list of waits', waits(), []);
  world.agentFaults.add({ task: 'stop', effect: 'fails', resource: A });
  stage.operator.send(one, 'stop the daemon', { kind: 'stop' });
  const isReported = (): boolean => waits().some(({ what }) => what.includes(`cleanup ${A}`));
  bench.eventually('the failed stop is reported', isReported);
  bench.run(10_000);
  bench.expect(isReported(), 'the shutdown still waits');
  one.services.deactivate(A);
  bench.request({ kind: 'cleanup', resource: A, node: one.name }, bench.other);
  bench.eventually(`${one.name} leaves`, () => one.daemon === undefined);
  bench.expectElsewhere(A, one);
}
