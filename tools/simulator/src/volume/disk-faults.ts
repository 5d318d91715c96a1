/** The exercise `disk-faults`: the disks of a volume fail, hang or slow down, amid other failures, and are replaced. */
import type { DiskCondition } from '@holdfast/simulated-drbd';
import { between, drawFrom, type Host, pick } from '@holdfast/world';
import { type Bench, FAILOVER_MS } from '../exercises/bench.ts';
import type { Replica } from './replica.ts';
import { replicationPort, type Volume } from './volume.ts';

/** Enough for a stall, an operation that times out, and the retry of a failed operation or of a failed disk. */
export const RECOVERY_MS = 720_000;
/** The service counts as restored once it has completed this many writes. */
const WRITES = 3;
export const DISK_FAULTS: readonly DiskCondition[] = [
  'failing',
  'failing',
  'hanging',
  'hanging',
  'slow',
];

const INCIDENTS: Readonly<Record<string, (bench: Bench, host: Host) => void>> = {
  reboot: (bench, host) => {
    bench.stage.operator.send(host, 'stop the daemon', { kind: 'stop' });
    // A shutdown may wait for a hanging disk, and is then cut short.
    bench.waitFor(() => host.daemon === undefined, 2 * FAILOVER_MS);
    const isExpendable = bench.expendable.has(host.name) || host.daemon !== undefined;
    bench.expendable.add(host.name);
    host.reset();
    if (!isExpendable) bench.expendable.delete(host.name);
  },
  'link cut': ({ world, random }) => {
    const ports = world.hosts.map(({ name }) => [replicationPort(name)]);
    world.network.partition(ports, between(random, 1000, 60_000));
  },
  'power cut': cutPower,
  blackout: (bench) => {
    for (const host of bench.world.hosts) cutPower(bench, host);
  },
};

function cutPower({ world, random, expendable }: Bench, { name }: Host): void {
  expendable.add(name);
  world.hardware.fail(name);
  world.queue.after(drawFrom(random, [100, 5000], [5000, 90_000]), () => {
    world.hardware.repair(name);
  });
}

export function diskFaults(bench: Bench, volume: Volume): void {
  const { replicas } = volume;
  for (const event of drawEvents(bench, replicas)) {
    event();
    bench.run(drawFrom(bench.random, [0, 50], [50, 15_000], [15_000, 60_000], [60_000, 150_000]));
  }
  // If the node with the bad disk has run alone, its peer cannot know that nothing was written.
  const isCurrent = (each: Replica): boolean => isGood(each, volume) && !each.mayBeBehind();
  // A slow disk fails the agent's test too, so beside one that hangs, no copy is known to work.
  const isInDoubt = ({ condition, peer }: Replica): boolean =>
    condition === 'slow' && volume.replicaOn(peer).condition === 'hanging';
  const lacksGoodCopy = (): boolean =>
    !replicas.some((each) => isCurrent(each) && !isInDoubt(each));
  expectService(bench, volume, 'the service continues on the good copy', lacksGoodCopy);
  bench.run(FAILOVER_MS);
  for (const replica of replicas) replica.setCondition('healthy');
  expectService(bench, volume, 'the service runs once the disks work again');
  bench.run(FAILOVER_MS);
  restoreCopies(bench, volume);
}

/** Replaces each lost disk, and waits until both copies have every write, except for an excused loss. */
export function restoreCopies(bench: Bench, volume: Volume): void {
  const { replicas } = volume;
  for (const replica of replicas)
    if ((replica.status()?.disk ?? 'Diskless') === 'Diskless') replica.replaceDisk();
  const missingOn = (replica: Replica): string =>
    volume.writer
      .missingOn(replica)
      .map(({ record }) => record)
      .join();
  const hasSurvivingWrites = (replica: Replica): boolean =>
    volume.isWaived() && missingOn(replica) === missingOn(volume.replicaOn(replica.peer));
  const isInSync = (replica: Replica): boolean =>
    replica.status()?.peerDisk === 'UpToDate' &&
    (isGood(replica, volume) || hasSurvivingWrites(replica));
  bench.eventually('both copies are complete', () => replicas.every(isInSync), RECOVERY_MS);
}

/** Draws a fault of one disk or of both, up to two other incidents, and sometimes a recovery, in any order. */
function drawEvents(bench: Bench, replicas: readonly Replica[]): readonly (() => void)[] {
  const { random, world } = bench;
  const events: (() => void)[] = [];
  const add = (event: () => void): unknown =>
    events.splice(random.below(events.length + 1), 0, event);
  for (const replica of random.chance(1, 3) ? replicas : [pick(random, replicas)]) {
    add(() => {
      replica.setCondition(pick(random, DISK_FAULTS));
      // A write that hangs can also keep the service on the other node from stopping.
      if (replica.condition === 'hanging')
        for (const { name } of world.hosts) bench.expendable.add(name);
    });
    if (random.chance(1, 3)) events.push(replica.setCondition.bind(replica, 'healthy'));
  }
  for (let count = random.below(3); count > 0; count -= 1)
    add(() => {
      const [name, cause] = pick(random, Object.entries(INCIDENTS));
      const host = pick(random, world.hosts);
      world.log('world', `incident at ${host.name}: ${name}`);
      cause(bench, host);
    });
  return events;
}

function isGood(replica: Replica, { writer }: Volume): boolean {
  return ['healthy', 'slow'].includes(replica.condition) && writer.missingOn(replica).length === 0;
}

export function expectService(
  bench: Bench,
  volume: Volume,
  what: string,
  isExcused = (): boolean => false,
): void {
  const goal = volume.writer.count() + WRITES;
  bench.eventually(what, () => volume.writer.count() >= goal || isExcused(), RECOVERY_MS);
  volume.checkPrimary();
}
