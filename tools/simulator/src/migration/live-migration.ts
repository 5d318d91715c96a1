/** The exercise `live-migration`: a guest migrates several times, while commands and faults hit the handover. */
import { between, drawFrom, type Host, pick } from '@holdfast/world';
import { activityProblem, whyNotIdle } from '../checks/converged.ts';
import { type Bench, FAILOVER_MS, REACTION_MS } from '../exercises/bench.ts';
import { expectService, RECOVERY_MS, restoreCopies } from '../volume/disk-faults.ts';
import type { Volume } from '../volume/volume.ts';
import { expectHandoverEnd, expectMonitors, watchPrimaries } from './checks.ts';
import { Guest } from './guest.ts';
import { COMMANDS, FAULTS, OPERATIONS, type Site } from './incidents.ts';

const ROUNDS = 3;
/** Longer than the interval of the volume's monitors. */
const REST_MS = 13_000;
/** The agent keeps `allow-two-primaries` for this long if no promotion follows. */
const LEASE_MS = 60_000;
/** The operations of a handover. A notification is named by its type and operation. */
const STAGES = [
  ...['pre promote', 'promote', 'post promote', 'migrate_to', 'migrate_to', 'migrate_from'],
  ...['stop', 'pre demote', 'demote', 'post demote'],
];

type Round = Site & {
  readonly operation: keyof typeof OPERATIONS;
  readonly source: Host;
  /** The guest's count at the beginning of the round. */
  readonly interruptions: number;
  /** Cleared when no further command or fault may begin. */
  isOpen: boolean;
};

type Incident = { readonly name: keyof typeof FAULTS; readonly host: Host };

export function liveMigration(bench: Bench, volume: Volume): void {
  const { world, random } = bench;
  const guest = new Guest(world, volume);
  const site = { bench, volume, guest };
  watchPrimaries(site);
  awaitRest(site);
  for (let count = 0; count < ROUNDS; count += 1) {
    const operation = pick(random, ['move', ...keysOf(OPERATIONS)]);
    const source = bench.owner(guest.id) ?? bench.one;
    const round = { ...site, operation, source, interruptions: guest.interruptions, isOpen: true };
    guest.isBusy = random.chance(1, 4);
    world.log(
      'world',
      `round: ${operation} at ${source.name}${guest.isBusy ? ', busy guest' : ''}`,
    );
    if (random.chance(1, 3)) runPlanned(round);
    else if (random.chance(1, 12)) runRefused(round);
    else runFaulty(round);
  }
}

function runPlanned(round: Round): void {
  const { bench, guest, operation, source } = round;
  const commands = Array.from({ length: bench.random.below(3) }, () => aimCommand(round));
  OPERATIONS[operation](round, source);
  awaitRest(round);
  round.isOpen = false;
  expectHandoverEnd(round, commands.includes('undo') ? LEASE_MS : 0);
  expectMonitors(round);
  // A shutdown cannot wait for a guest that does not migrate.
  const mayRestart = guest.isBusy && operation === 'shutdown';
  if (!mayRestart) expectNoRestart(round);
  if (guest.isBusy && !mayRestart) bench.expectOn(guest.id, source);
  else if (!commands.includes('undo')) bench.expectElsewhere(guest.id, source);
  if (guest.isBusy && !commands.includes('undo')) {
    guest.isBusy = false;
    COMMANDS.cleanup(round, source);
    bench.expectElsewhere(guest.id, source, FAILOVER_MS);
  }
  restore(round);
  if (!mayRestart) expectNoRestart(round);
}

/** An administrator's `drbdadm adjust` clears the option just before the target is promoted. */
function runRefused(round: Round): void {
  const { bench, volume, operation, source } = round;
  bench.on('operation-started', ({ op }) => {
    if (round.isOpen && op.task === 'promote' && volume.replicaOn(source.name).allowsTwoPrimaries())
      volume.replicaOn(source.name).command('adjust');
  });
  OPERATIONS[operation](round, source);
  awaitRest(round);
  round.isOpen = false;
  expectService(bench, volume, 'the guest runs although the promotion was refused', () =>
    mustAwaitSource(round),
  );
  restore(round);
  if (operation !== 'shutdown') expectNoRestart(round);
}

/** The failed promotion restarts the target's copy. If the source has left by then, only `resume-policy` trusts it. */
function mustAwaitSource({ bench, volume, source }: Round): boolean {
  return (
    bench.stage.cluster.properties['resume-policy'] === 'never' &&
    source.daemon === undefined &&
    volume.replicas.some((each) => each.status()?.disk === 'Consistent')
  );
}

function runFaulty(round: Round): void {
  const { bench, operation, source } = round;
  const { world, random } = bench;
  const incidents = Array.from({ length: pick(random, [1, 1, 2]) }, (): Incident => ({
    name: pick(random, random.chance(1, 2) ? ['replication cut', 'power cut'] : keysOf(FAULTS)),
    host: pick(random, world.hosts),
  }));
  // The other operations forbid the source, which may have the only usable copy.
  const isLasting =
    operation === 'move' &&
    incidents.length === 1 &&
    incidents[0]?.name !== 'blackout' &&
    random.chance(2, 3);
  const repairs = new Set<() => void>();
  for (const { name, host } of incidents)
    aim(round, () => {
      world.log('world', `incident at ${host.name}: ${name}`);
      for (const each of world.hosts) bench.expendable.add(each.name);
      const repair = FAULTS[name](round, host);
      repairs.add(repair);
      if (isLasting) return;
      world.queue.after(drawFrom(random, [10, 900], [900, 3000], [3000, 40_000]), () => {
        if (!repairs.delete(repair)) return;
        world.log('world', `repair at ${host.name}: ${name}`);
        repair();
      });
    });
  if (!isLasting && random.chance(1, 4)) aimCommand(round);
  OPERATIONS[operation](round, source);
  bench.waitFor(() => repairs.size > 0, FAILOVER_MS);
  bench.run(between(random, REST_MS, 2 * REACTION_MS));
  round.isOpen = false;
  if (isLasting) expectSurvival(round, incidents[0] as Incident);
  world.log('world', 'the remaining faults are repaired');
  for (const repair of repairs) repair();
  repairs.clear();
  restore(round);
}

function expectSurvival(round: Round, { name, host }: Incident): void {
  const { bench, volume, guest, source } = round;
  expectService(bench, volume, `the guest continues despite the ${name}`, () =>
    mustAwaitSource(round),
  );
  // A busy guest has never left the source, which needs neither the target nor the replication.
  const sparesSource = name === 'replication cut' || (name === 'power cut' && host !== source);
  if (guest.isBusy && sparesSource) expectNoRestart(round);
}

function aimCommand(round: Round): keyof typeof COMMANDS {
  const { random, world } = round.bench;
  const name = pick(random, keysOf(COMMANDS));
  aim(round, () => {
    COMMANDS[name](round, pick(random, world.hosts));
  });
  return name;
}

/** Calls `act` shortly after the decision, or after the start or the end of one operation of the handover. */
function aim(round: Round, act: () => void): void {
  const { bench, guest } = round;
  const { random, world } = bench;
  const stages = STAGES.filter((each) => !guest.isBusy || !['migrate_from', 'stop'].includes(each));
  const stage = pick(random, ['decision', ...stages]);
  const delayMs = drawFrom(random, [0, 5], [0, 200], [0, stage === 'migrate_to' ? 5000 : 600]);
  let isArmed = true;
  const onStage = (reached: string): void => {
    if (!isArmed || reached !== stage) return;
    isArmed = false;
    world.queue.after(delayMs, () => {
      if (round.isOpen) act();
    });
  };
  bench.on('decided', onStage.bind(undefined, 'decision'));
  bench.on(pick(random, ['operation-started', 'operation-ended']), ({ op }) => {
    const { CRM_meta_notify_type: type = '', CRM_meta_notify_operation: task = '' } = op.parameters;
    onStage(op.task === 'notify' ? `${type} ${task}` : op.task);
  });
}

/** Undoes the operation. The guest and the replication must return before any failure is cleaned up. */
function restore(round: Round): void {
  const { bench, volume, guest, source } = round;
  const { world, cluster } = bench.stage;
  const isComplete = (): boolean => {
    for (const host of world.hosts) host.startDaemon();
    return world.hosts.every(({ daemon }) => {
      const controller = daemon?.node.controller;
      return controller?.replica.seniority.length === 2 && controller.leavingSince === undefined;
    });
  };
  guest.isBusy = false;
  awaitRest(round, isComplete);
  COMMANDS.undo(round, source);
  expectService(bench, volume, 'the guest runs again');
  awaitRest(round);
  expectHandoverEnd(round, LEASE_MS);
  expectMonitors(round);
  restoreCopies(bench, volume);
  COMMANDS.cleanup(round, source);
  awaitRest(
    round,
    () => (whyNotIdle(world, cluster) ?? volume.findUnfinishedHandler()) === undefined,
  );
  bench.expendable.clear();
}

function awaitRest({ bench }: Site, isReady = (): boolean => true): void {
  const { world } = bench;
  let busyAt = world.now();
  const isAtRest = (): boolean => {
    if (!isReady() || activityProblem(world) !== undefined) busyAt = world.now();
    return world.now() - busyAt >= REST_MS;
  };
  bench.eventually('the cluster settles', isAtRest, RECOVERY_MS);
}

function expectNoRestart({ bench, guest, interruptions, operation }: Round): void {
  const what = `the ${operation} does not interrupt the guest`;
  bench.expect(guest.interruptions === interruptions, what, 'guest-restarted');
}

function keysOf<Key extends string>(table: Readonly<Record<Key, unknown>>): readonly Key[] {
  return Object.keys(table) as Key[];
}
