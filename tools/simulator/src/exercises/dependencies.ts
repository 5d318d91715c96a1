/** Disturbs services that depend on each other while one of their operations is slow. */
import { type Host, pick } from '@holdfast/world';
import type { Bench } from './bench.ts';
import { A, B, C, FREE, prefer, put, service, targetRole } from './elements.ts';
import { type Workload, WORKLOADS } from './workloads.ts';

const IDS = [A, B, C];
const ROUNDS = 3;

export function dependencies(bench: Bench): void {
  const [name, workload] = pick(bench.random, Object.entries(WORKLOADS));
  watchOrder(bench, workload);
  bench.configure(`add services with ${name}`, ...[service(FREE), ...workload.elements].map(put));
  for (let count = 0; count < ROUNDS; count += 1) {
    playRound(bench, workload);
    for (const id of IDS) bench.expect(bench.owner(id) !== undefined, `${id} runs`, 'liveness');
    checkColocation(bench, workload);
  }
}

function playRound(bench: Bench, workload: Workload): void {
  const { random, agents, world } = bench;
  const setRoles = (role: string | null): void => {
    bench.configure(`target-role=${role ?? 'Started'}`, ...IDS.map((id) => targetRole(id, role)));
  };
  const change = pick(random, ['none', 'join', 'join', 'restart']);
  if (change === 'join') bench.stop(pick(random, world.hosts));
  agents.hold(pick(random, IDS), pick(random, ['start', 'start', 'stop']));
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

function watchOrder(
  bench: Bench,
  { ordered = [], startsAfter = [], notDuring = [] }: Workload,
): void {
  const { agents } = bench;
  const isReady = (id: string): boolean =>
    bench.owner(id) !== undefined && !agents.isRunning(id, 'stop');
  const needs = [...startsAfter, ...ordered.map(([first, then]) => [then, first] as const)];
  bench.on('operation-started', ({ op: { resource, task } }) => {
    for (const [then, ...anyOf] of needs)
      if (task === 'start' && resource === then)
        bench.expect(anyOf.some(isReady), `${then} starts after ${anyOf.join(' or ')}`, 'order');
    for (const [first, then] of notDuring)
      if (task === 'start' && resource === then)
        bench.expect(
          !agents.isRunning(first, 'start'),
          `${then} waits for the start of ${first}`,
          'order',
        );
    for (const [first, then] of ordered)
      if (task === 'stop' && resource === first)
        bench.expect(placeOf(bench, then) === undefined, `${then} stops before ${first}`, 'order');
  });
}
