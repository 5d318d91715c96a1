/** A model of a libvirt guest on the volume, and of the migration that `ocf:holdfast:vm` performs. */
import { MIGRATION_CANCELED, OCF } from '@holdfast/base';
import { type AgentRun, between, drawFrom, type World } from '@holdfast/world';
import { YIELD_PATH } from '../volume/constraint.ts';
import type { Replica } from '../volume/replica.ts';
import type { Volume } from '../volume/volume.ts';

const JOB_POLL_MS = 50;
const AGENT_POLL_MS = 1000;
/** The part of its timeout after which the agent cancels a migration. */
const TIMEOUT_SHARE = 0.4;
/** The time after which libvirt gives up on a silent peer. */
const KEEPALIVE_MS = 30_000;
const INCOMING = 'incoming guest';

type Migration = {
  readonly run: AgentRun;
  readonly source: Replica;
  readonly target: Replica;
  phase: 'copying' | 'moved' | 'canceled';
};

export class Guest {
  readonly id: string;
  /** While this is set, the guest changes its memory faster than a migration copies it. */
  isBusy = false;
  /** The number of times that the guest has ended other than by migrating. */
  interruptions = 0;
  readonly #world: World;
  readonly #volume: Volume;
  #isSwitching = false;

  constructor(world: World, volume: Volume) {
    this.id = volume.user;
    this.#world = world;
    this.#volume = volume;
    const ordinary = world.agentModels.get(this.id) ?? world.serviceModel;
    world.agentModels.set(this.id, (run) => {
      const replica = volume.replicaOn(run.machine.name);
      if (run.op.task === 'stop') replica.request({ kind: 'close', holder: INCOMING });
      if (['start', 'migrate_from'].includes(run.op.task)) replica.files.delete(YIELD_PATH);
      if (run.op.task === 'migrate_to' && run.fault === undefined) this.#migrate(run, replica);
      else if (run.op.task !== 'migrate_to') ordinary(run);
      else if (run.fault === 'fails') exitSoon(run, OCF.error);
    });
    world.on('service-stopped', ({ resource }) => {
      if (resource === this.id && !this.#isSwitching) this.interruptions += 1;
    });
    world.on('powered-off', ({ active }) => {
      if (active.includes(this.id)) this.interruptions += 1;
    });
  }

  #migrate(run: AgentRun, source: Replica): void {
    const target = this.#volume.replicaOn(source.peer);
    const migration: Migration = { run, source, target, phase: 'copying' };
    const deadline = this.#world.now() + run.op.timeoutMs * TIMEOUT_SHARE;
    const watch = (): void => {
      if (migration.phase === 'copying' && (!isShared(source) || this.#world.now() >= deadline))
        migration.phase = 'canceled';
      if (migration.phase === 'copying') run.after(AGENT_POLL_MS, watch);
      else exitSoon(run, this.#conclude(migration));
    };
    if (isShared(source) && this.#isReachable(migration)) this.#startJob(migration);
    else migration.phase = 'canceled';
    source.files.set(YIELD_PATH, '');
    watch();
  }

  #conclude(migration: Migration): number {
    const { run, source, phase } = migration;
    const hasArrived = phase === 'moved' && this.#isReachable(migration);
    if (!hasArrived) source.files.delete(YIELD_PATH);
    if (phase === 'canceled') {
      source.host.log(`the migration of ${this.id} is canceled`);
      return run.services.get(this.id)?.isHealthy === true ? MIGRATION_CANCELED : OCF.error;
    }
    return hasArrived ? OCF.ok : OCF.error;
  }

  /** The job belongs to libvirt, and half of the jobs outlive their agent. A stop on either node ends it. */
  #startJob(migration: Migration): void {
    const { run, source, target } = migration;
    const { random } = run.machine;
    const job = [source.host.services, target.host.services];
    const copiedAt = this.#world.now() + drawFrom(random, [100, 2000], [2000, 15_000]);
    const outlivesAgent = random.chance(1, 2);
    for (const { jobs } of job) jobs.set(this.id, job);
    target.request({ kind: 'open', holder: INCOMING }, (isSuccess) => {
      if (!isSuccess) migration.phase = 'canceled';
    });
    const poll = (): void => {
      const isListed = run.services.jobs.get(this.id) === job;
      if (!isListed || !(outlivesAgent || run.isAlive())) migration.phase = 'canceled';
      if (migration.phase === 'copying' && this.#world.now() >= copiedAt)
        this.#trySwitch(migration);
      if (migration.phase === 'copying') {
        this.#world.queue.after(JOB_POLL_MS, poll);
        return;
      }
      if (isListed) run.services.cancelJob(this.id);
      target.host.later(this.#isReachable(migration) ? 0 : KEEPALIVE_MS, () => {
        target.request({ kind: 'close', holder: INCOMING });
      });
    };
    poll();
  }

  /** QEMU completes all writes before it hands over, but does not know the state of the replication. */
  #trySwitch(migration: Migration): void {
    const { run, source, target } = migration;
    if (this.isBusy || !this.#isReachable(migration)) return;
    if (source.status()?.io.upperPending !== 0 || run.services.get(this.id)?.isHealthy !== true)
      return;
    source.host.log(`${this.id} migrates to ${source.peer}`);
    this.#isSwitching = true;
    run.services.deactivate(this.id);
    this.#isSwitching = false;
    target.host.services.activate(this.id, true);
    migration.phase = 'moved';
  }

  #isReachable({ source, target }: Migration): boolean {
    return (
      [source, target].every(({ host }) => host.isPowered() && !host.isFrozen()) &&
      this.#world.network.isConnected(source.host.name, target.host.name)
    );
  }
}

function isShared(replica: Replica): boolean {
  const { role, peerRole } = replica.status() ?? {};
  return role === 'Primary' && peerRole === 'Primary' && replica.isInSync();
}

function exitSoon(run: AgentRun, code: number): void {
  run.after(between(run.machine.random, 5, 200), () => {
    run.exit(code);
  });
}
