/** Exercises for operations that are refused, interrupted, or recorded in a special way. */
import { newXmlElement } from '@holdfast/cib';
import { cibSnapshot, clientVisibleCib } from '@holdfast/controller';
import { between, pick } from '@holdfast/world';
import { nvSet } from '../cluster/cib.ts';
import { setResourceValue } from '../steps/cib-edits.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { RELOADABLE_AGENT, RESTART_PARAMETER } from './controlled-agents.ts';
import {
  A,
  CLONE,
  clone,
  INSTANCE,
  MONITOR,
  PATIENT,
  prefer,
  put,
  service,
  targetRole,
} from './elements.ts';
import { attributeOf, controllerOf, expectDcWait, expectEqual, intercept } from './observations.ts';

/** Changes the role of the service, and calls `intervene` just before its node receives the DC's order. */
function interceptOrder(bench: Bench, task: string, intervene: () => void): void {
  const isOrdered = intercept(bench, bench.one, { kind: 'execute', task, resource: A }, intervene);
  bench.stage.operator.edit(
    bench.other,
    `${task} ${A}`,
    targetRole(A, task === 'stop' ? 'Stopped' : null),
  );
  bench.eventually(`the ${task} is ordered`, isOrdered);
}

/** An order that was received before all hosts were paused is refused. It is repeated once, and is not a failure. */
export function refusedOperation(bench: Bench): void {
  const { one, random, agents, world } = bench;
  const task = pick(random, ['start', 'stop']);
  const notes = bench.collect('note');
  // A DC can receive its own order in the step that sends it, which leaves no moment for the pause.
  if (bench.dc() === one) bench.stop(one);
  bench.startAll();
  bench.configure(
    'add a service',
    put(service(A)),
    prefer(A, one),
    targetRole(A, task === 'start' ? 'Stopped' : null),
  );
  const before = agents.runs.length;
  interceptOrder(bench, task, () => {
    one.stall(200);
  });
  const pauseMs = between(random, 4000, 9000);
  for (const host of world.hosts) host.freeze(pauseMs);
  bench.settle();
  bench.expect(
    notes.some(({ note }) => note.event === 'op-refused'),
    `the ${task} is refused`,
  );
  expectEqual(
    bench,
    'the list of operations',
    agents.runs.slice(before).map(({ op }) => op.task),
    [task],
  );
  expectEqual(
    bench,
    `the node of ${A}`,
    bench.owner(A)?.name,
    task === 'start' ? one.name : undefined,
  );
}

/** A node that has begun to shut down refuses a start, and the DC chooses another node at once. */
export function startDuringShutdown(bench: Bench): void {
  const { one, agents, stage } = bench;
  bench.configure('add a service', put(service(A)), prefer(A, one), targetRole(A, 'Stopped'));
  interceptOrder(bench, 'start', () => {
    stage.operator.send(one, 'stop the daemon', { kind: 'stop' });
  });
  bench.expectElsewhere(A, one);
  bench.eventually(`${one.name} leaves`, () => one.daemon === undefined);
  expectEqual(bench, 'the number of starts', agents.runsOf(A, 'start').length, 1);
  expectEqual(bench, 'the number of stops', agents.runsOf(A, 'stop').length, 0);
}

/** After a daemon's crash, the resource is stopped wherever the unfinished operation may have left it. */
export function interruptedOperation(bench: Bench): void {
  const { one, other, random, agents, world } = bench;
  const task = pick(random, ['start', 'promote', 'migrate_to']);
  const id = task === 'promote' ? INSTANCE : A;
  const ops = [MONITOR, ...PATIENT, { name: 'migrate_to', timeout: '600s' }];
  agents.hold(id, task);
  if (task === 'promote') bench.configure('add a clone', put(clone({ promotable: 'true' })));
  else
    bench.configure(
      'add a service',
      put(service(A, { meta: { 'allow-migrate': 'true' }, ops })),
      prefer(A, one),
    );
  if (task === 'migrate_to') bench.commit(`move ${A}`, [prefer(A, other)]);
  bench.eventually(`the ${task} begins`, agents.isHolding);
  const host = world.hosts.find((each) => each === agents.held()?.machine) ?? one;
  if (random.chance(1, 2)) world.agentFaults.add({ task: 'demote', effect: 'fails', resource: id });
  if (!bench.restart(host)) return;
  const hasRun = (name: string, where: unknown): boolean =>
    agents.runsOf(id, name).some(({ machine }) => machine === where);
  bench.expect(hasRun('stop', host), `${id} is stopped on ${host.name}`);
  if (task === 'promote') {
    bench.expect(hasRun('demote', host), 'the instance is demoted');
    expectEqual(
      bench,
      'the fail count',
      attributeOf(bench, host, `fail-count-${id}#demote_0`),
      undefined,
    );
    bench.eventually('an instance is promoted', () =>
      world.hosts.some(({ services }) => services.promoted().includes(id)),
    );
    return;
  }
  bench.expect(task === 'start' || hasRun('stop', other), `${A} is stopped on the target`);
  bench.expectOn(A, task === 'start' ? one : other, FAILOVER_MS);
}

/** A reloadable parameter causes one reload, which keeps the role. Any other parameter causes a restart. */
export function reload(bench: Bench): void {
  const { random, agents, world } = bench;
  const isClone = random.chance(1, 2);
  const id = isClone ? INSTANCE : A;
  const primitive = service(id, { agent: RELOADABLE_AGENT });
  const meta = nvSet('meta_attributes', `${CLONE}-meta`, { promotable: 'true' });
  const change = (name: string, value: string): readonly string[] => {
    const before = agents.runs.length;
    bench.configure(`${name}=${value}`, setResourceValue(id, 'instance_attributes', name, value));
    return agents.runs.slice(before).map(({ op }) => op.task);
  };
  bench.configure(
    'add a service',
    put(isClone ? newXmlElement('clone', { id: CLONE }, [...meta, primitive]) : primitive),
  );
  const reloads = Array.from({ length: isClone ? world.hosts.length : 1 }, () => 'reload-agent');
  for (const level of ['1', '2'])
    expectEqual(bench, 'the list of operations', change('level', level), reloads);
  bench.expect(change(RESTART_PARAMETER, '8080').includes('stop'), `${id} is restarted`);
  world.agentFaults.add({
    task: 'reload-agent',
    effect: pick(random, ['fails', 'hangs']),
    resource: id,
  });
  bench.expect(change('level', '3').includes('stop'), 'a stop follows a failed reload');
  bench.eventually(`${id} runs`, () => bench.owner(id) !== undefined);
}

/** The DC names the operation for which it waits. Clients see it in the CIB unless it has `record-pending=false`. */
export function pendingOperation(bench: Bench): void {
  const { one, random, agents } = bench;
  const isRecorded = random.chance(1, 2);
  const ops = [{ name: 'start', timeout: '600s', 'record-pending': String(isRecorded) }];
  agents.hold(A, 'start');
  bench.configure('add a service', put(service(A, { ops })), prefer(A, one));
  bench.eventually('the start begins', agents.isHolding);
  expectDcWait(bench, A);
  for (const host of bench.members()) {
    const state = controllerOf(bench, host);
    const isShown = clientVisibleCib(state, cibSnapshot(state))
      .status.nodes.flatMap(({ history }) => history)
      .some((each) => each.resource === A && each.ops.some(({ task }) => task === 'start'));
    expectEqual(bench, `the visibility of the start on ${host.name}`, isShown, isRecorded);
  }
}
