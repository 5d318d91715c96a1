/** Disturbs services that depend on each other while one of their operations is slow. */
import type { Operation } from '@holdfast/executor';
import { type Host, pick } from '@holdfast/world';
import type { Bench } from './bench.ts';
import { A, B, C, FREE, prefer, put, service, targetRole } from './elements.ts';
import { type Workload, WORKLOADS } from './workloads.ts';

const IDS = [A, B, C];
const WORKLOADS_PER_RUN = 3;
/** In most workloads, the others wait for the start of the first service and for the stop of the last. */
const SLOW_OPERATIONS = [
  [A, 'start'],
  [A, 'start'],
  [B, 'start'],
  [C, 'start'],
  [A, 'stop'],
  [B, 'stop'],
  [C, 'stop'],
] as const;

export function dependencies(bench: Bench): void {
  let current: Workload | undefined;
  bench.on('operation-started', ({ op }) => {
    if (current !== undefined) checkOrder(bench, current, op);
  });
  // Under faults, a node cannot know the state of the others, but the order on each node still holds.
  bench.always('operation-started', ({ node, op: { resource, task } }) => {
    const { services } = bench.world.host(node);
    for (const [first, then] of current?.ordered ?? [])
      if (task === 'stop' && resource === first && services.get(first) !== undefined)
        bench.expect(services.get(then) === undefined, `${then} stops before ${first}`, 'order');
  });
  for (let count = 0; count < WORKLOADS_PER_RUN; count += 1) {
    const [name, workload] = pick(bench.random, Object.entries(WORKLOADS));
    current = workload;
    bench.configure(`add services with ${name}`, ...[service(FREE), ...workload.elements].map(put));
    playRound(bench, workload);
    if (bench.random.chance(1, 2)) playRound(bench, workload);
    // Deleted resources stop in no particular order.
    current = undefined;
    bench.restoreConfiguration();
  }
}

function playRound(bench: Bench, workload: Workload): void {
  const { random, agents, world } = bench;
  const setRoles = (role: string | null): void => {
    bench.configure(`target-role=${role ?? 'Started'}`, ...IDS.map((id) => targetRole(id, role)));
  };
  const change = pick(random, ['none', 'join', 'join', 'restart']);
  if (change === 'join') bench.stop(pick(random, world.hosts));
  const [slow, task] = pick(random, SLOW_OPERATIONS);
  agents.hold(slow, task);
  setRoles('Stopped');
  setRoles(null);
  // The node with the slow operation stays, but the DC may change.
  const idle = world.hosts.find(
    (host) =>
      host !== agents.held()?.machine && IDS.every((id) => host.services.get(id) === undefined),
  );
  const healthy = IDS.filter((id) => bench.owner(id) !== undefined);
  if (change === 'restart' && idle !== undefined) bench.restart(idle);
  else bench.startAll();
  const target = pick(
    random,
    world.hosts.filter((host) => host !== agents.held()?.machine),
  );
  bench.configure(`move the services to ${target.name}`, ...IDS.map((id) => prefer(id, target)));
  for (const id of healthy)
    bench.expect(
      bench.owner(id) !== undefined,
      `${id} is not stopped for a move that must wait`,
      'needless-stop',
    );
  checkColocation(bench, workload);
  bench.owner(FREE)?.services.crash(FREE);
  bench.expect(
    bench.waitFor(() => bench.owner(FREE) !== undefined),
    `${FREE} is recovered during an unrelated operation`,
    'needless-wait',
  );
  agents.release();
  bench.settle();
  for (const id of IDS) bench.expect(bench.owner(id) !== undefined, `${id} runs`, 'liveness');
  checkColocation(bench, workload);
}

/** Returns the host on which the service is active or starting. */
function placeOf({ world, agents }: Bench, id: string): Host | undefined {
  const starting = agents.runsOf(id, 'start').find((run) => run.isAlive())?.machine;
  return world.hosts.find((host) => host === starting || host.services.get(id) !== undefined);
}

function checkColocation(bench: Bench, { together = [], apart = [] }: Workload): void {
  for (const pair of [...together, ...apart]) {
    const [one, other] = pair.map((id) => placeOf(bench, id));
    if (one === undefined || other === undefined) continue;
    const isTogether = together.includes(pair);
    bench.expect(
      (one === other) === isTogether,
      `${pair.join(' and ')} run ${isTogether ? 'together' : 'apart'}`,
      'colocation',
    );
  }
}

function checkOrder(bench: Bench, workload: Workload, { resource, task }: Operation): void {
  if (task === 'start') checkStart(bench, workload, resource);
  for (const [first, then] of workload.ordered ?? [])
    if (task === 'stop' && resource === first)
      bench.expect(placeOf(bench, then) === undefined, `${then} stops before ${first}`, 'order');
}

function checkStart(
  bench: Bench,
  { ordered = [], startsAfter = [], notDuring = [] }: Workload,
  resource: string,
): void {
  const { agents } = bench;
  const isReady = (id: string): boolean =>
    bench.owner(id) !== undefined && !agents.isRunning(id, 'stop');
  const needs = [...startsAfter, ...ordered.map(([first, then]) => [then, first] as const)];
  for (const [then, ...anyOf] of needs)
    if (resource === then)
      bench.expect(anyOf.some(isReady), `${then} starts after ${anyOf.join(' or ')}`, 'order');
  for (const [first, then] of notDuring)
    if (resource === then)
      bench.expect(
        !agents.isRunning(first, 'start'),
        `${then} waits for the start of ${first}`,
        'order',
      );
}
