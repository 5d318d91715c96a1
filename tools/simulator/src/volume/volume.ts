/** A volume that is replicated between two hosts, and the checks of its data: `writes-lost`, `split-brain` and others. */
import { isDrbdUpToDate } from '@holdfast/drbd';
import { type DrbdMessage, synchronizedMetadata } from '@holdfast/simulated-drbd';
import type { AgentRun, World } from '@holdfast/world';
import { repairCalls } from '../agents/call-faults.ts';
import { Duties } from '../agents/duties.ts';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, primitivesOf, type ResourceDesign } from '../scenario/scenario.ts';
import { findUnsafeCommand } from './agent-commands.ts';
import { allowedNode, deleteWords, FAILED_DISK_PATH, isConstraintStored } from './constraint.ts';
import { type Copy, VOLUME_RULES } from './duties.ts';
import { runRealAgent } from './real-agent.ts';
import { Replica } from './replica.ts';
import { agentStatusOf } from './status.ts';
import { Writer } from './writer.ts';

type VolumeParts = {
  readonly world: World;
  readonly cluster: ClusterDesign;
  readonly waivers: Waivers;
};

/** The time that an operator needs to resolve a split brain. */
const RESOLVE_MS = 5000;
const UNMOUNT_POLL_MS = 200;
const REPAIR_EVERY_MS = 20_000;

const volumes = new WeakMap<World, Volume>();

/** Returns the name of a node's replication port. Cutting the path between two ports affects only the replication. */
export function replicationPort(node: string): string {
  return `${node}/replication`;
}

/** Adds the cluster's volume to the world. Returns undefined if the cluster has none. */
export function attachVolume(parts: VolumeParts): Volume | undefined {
  const design = parts.cluster.resources.find(({ kind }) => kind === 'volume');
  return design && volumes.getOrInsert(parts.world, new Volume(parts, design));
}

export function volumeOf(world: World): Volume {
  return volumes.get(world) as Volume;
}

export class Volume {
  readonly replicas: readonly Replica[];
  readonly writer: Writer;
  readonly hasExercise: boolean;
  readonly allowsMigration: boolean;
  /** The primitive that writes to the volume. */
  readonly user: string;
  isRepaired = false;
  readonly #parts: VolumeParts;
  readonly #duties = new Map<Replica, Duties<Copy>>();

  constructor(parts: VolumeParts, design: ResourceDesign) {
    const { world, cluster } = parts;
    const metadata = synchronizedMetadata(world.random('volume'));
    const [user = ''] = cluster.resources
      .filter(({ after }) => after === design.id)
      .flatMap(primitivesOf);
    this.#parts = parts;
    this.user = user;
    this.allowsMigration = design.allowsMigration === true;
    const onUnguarded = (): void => {
      parts.waivers.waive('one-quorum', 'DRBD runs without a fencing policy');
    };
    this.replicas = world.hosts.map((host, index) => {
      const peer = world.hosts[1 - index]?.name ?? '';
      const send = this.#connect(host.name, peer);
      const onRefusal = (): void => {
        this.#onSplitBrain(host.name);
      };
      const onUnfenced = this.#waiveLateRemoval.bind(this, peer);
      const callbacks = { send, onRefusal, onUnguarded, onUnfenced };
      return new Replica({ world, host, peer, design, metadata, ...callbacks });
    });
    this.writer = new Writer(world, this.replicas, user);
    if (design.hasDiskSteps === true) this.writer.onWrite = this.#checkConstraint.bind(this);
    this.hasExercise = design.diskFaultVersion !== undefined && design.hasDiskSteps !== true;
    for (const replica of this.replicas) {
      replica.onAgentCommand = this.#checkCommand.bind(this, replica);
      if (design.volume?.isAdopted === true) replica.command('up');
    }
    // With this parameter, the agent leaves drbd.conf as it is.
    const { parameters, configuration } = design.volume ?? {};
    if (parameters?.['allow_data_loss'] === 'true' && configuration === 'no-fencing') onUnguarded();
    if (design.diskFaultVersion !== undefined)
      world.agentModels.set(user, this.#runFilesystemAgent.bind(this));
    world.agentModels.set(design.id, (run) => {
      const replica = this.replicaOn(run.machine.name);
      if (world.retired.some((old) => old === run.machine)) world.serviceModel(run);
      else
        runRealAgent(
          run,
          replica,
          this.replicaOn(replica.peer),
          this.#dutiesOf(replica).watch(run),
        );
    });
    world.on('powered-off', this.#waiveUnrecordedFailure.bind(this));
    world.on('daemon-started', this.#waiveUnrecordedFailure.bind(this));
    world.on('service-promoted', ({ resource }) => {
      if (resource === design.id) this.checkPrimary();
    });
  }

  /** Makes an old replica promotable, as an administrator does who gives up on its peer's data. */
  acceptLoss(node: string): void {
    const replica = this.replicaOn(node);
    const status = replica.status();
    if (status?.role !== 'Secondary' || status.disk === 'Inconsistent') return;
    this.#parts.waivers.waive('one-quorum', 'an operator accepts the loss of data');
    const force = (): void => {
      replica.command('primary --force', () => {
        replica.host.later(0, () => {
          replica.command('secondary');
        });
      });
    };
    if (allowedNode(replica, 'original') !== replica.peer) force();
    else replica.cibadmin.run(deleteWords('original', replica.design), () => true, force);
  }

  /** Checks that the primary has every write that was ever acknowledged. */
  checkPrimary(): void {
    for (const replica of this.replicas) {
      if (this.#isIdleSecondPrimary(replica)) continue;
      const { role, disk } = replica.status() ?? {};
      const missing =
        role === 'Primary' && disk === 'UpToDate' ? this.writer.missingOn(replica) : [];
      const [first] = missing;
      if (first === undefined || this.isWaived()) continue;
      this.#parts.world.report(
        'writes-lost',
        `the primary on ${replica.host.name} lacks ${missing.length} of the acknowledged writes, starting with record ${first.record}, which ${first.node} acknowledged at ${first.at} ms`,
      );
    }
  }

  /** Returns what keeps a running primary from writing or from failing over, or undefined if nothing does. */
  findUnfinishedHandler(): string | undefined {
    for (const replica of this.replicas) {
      const { host } = replica;
      const status = replica.status();
      if (status?.isSuspended === true) return `I/O is suspended on ${host.name}`;
      const allowed = allowedNode(replica, 'original') ?? allowedNode(replica, 'copy');
      if (status !== undefined && isDrbdUpToDate(agentStatusOf(status)) && allowed !== undefined)
        return `the copies are in sync, but only ${allowed} may be promoted`;
      if (this.isRepaired && !replica.isInSync()) return `the copy on ${host.name} is not in sync`;
    }
    return undefined;
  }

  /** Makes the disks work again. An operator then keeps replacing the lost ones. */
  repair(): void {
    if (this.replicas[0]?.design.hasDiskSteps !== true) return;
    this.isRepaired = true;
    for (const replica of this.replicas) {
      replica.setCondition('healthy');
      replica.conf.error = undefined;
      replica.conf.isImmutable = false;
      replica.deviceError = undefined;
      replica.past.isRenamed = false;
      repairCalls(replica.host);
      this.replaceLostDisk(replica);
    }
    this.#parts.world.queue.after(REPAIR_EVERY_MS, this.repair.bind(this));
  }

  /** Replaces the replica's disk if it is lost and the peer is an up-to-date primary. */
  replaceLostDisk(replica: Replica): void {
    const { role, disk } = this.replicaOn(replica.peer).status() ?? {};
    const isRunning = replica.host.services.get(replica.design.id)?.isHealthy === true;
    const isLost = isRunning && (replica.status()?.disk ?? 'Diskless') === 'Diskless';
    if (isLost && role === 'Primary' && disk === 'UpToDate') replica.replaceDisk();
  }

  /** Checks that the cluster knows of every write that a seemingly current copy lacks. */
  #checkConstraint(replica: Replica): void {
    const peer = this.replicaOn(replica.peer);
    const { name, daemon } = replica.host;
    const isAlone = replica.status()?.peerRole === 'Unknown' && daemon !== undefined;
    if (!isAlone || !peer.seemsCurrent() || this.isWaived()) return;
    const allowed = allowedNode(replica, 'original') ?? allowedNode(replica, 'copy');
    if (allowed !== name && this.writer.missingOn(peer).length > 0)
      this.#parts.world.report(
        'unrecorded-write',
        `${name} writes alone, but no constraint keeps ${replica.peer} from being promoted`,
      );
  }

  /** The manual names this risk: before any monitor has recorded the failure of a disk, its node and the other copy are lost. */
  #waiveUnrecordedFailure(): void {
    if (this.replicas.some((each) => (each.status()?.disk ?? 'Diskless') !== 'Diskless')) return;
    const isUnrecorded = (own: Replica): boolean =>
      own.status() === undefined &&
      own.past.hasFailed &&
      this.writer.missingOn(own).length > 0 &&
      !own.files.has(FAILED_DISK_PATH) &&
      !isConstraintStored(this.replicaOn(own.peer), own.peer);
    if (this.replicas.some(isUnrecorded))
      this.#parts.waivers.waive(
        'one-quorum',
        'both copies were lost after an unrecorded disk failure',
      );
  }

  /** The manual names this risk too. A duty of the monitor checks that the constraint is restored. */
  #waiveLateRemoval(owner: string): void {
    const replica = this.replicaOn(owner);
    const { role, peerRole, isSuspended } = replica.status() ?? {};
    const isAlone = role === 'Primary' && peerRole === 'Unknown';
    const reliesOnConstraint = isAlone && (isSuspended === false || replica.isFencing());
    const remover = this.replicaOn(replica.peer);
    const allowed = allowedNode(remover, 'original') ?? allowedNode(remover, 'copy');
    if (reliesOnConstraint && allowed === undefined)
      this.#parts.waivers.waive('one-quorum', 'the unfence handler removed a constraint too late');
  }

  #dutiesOf(own: Replica): Duties<Copy> {
    return this.#duties.getOrInsertComputed(own, () => {
      const copy = {
        host: own.host,
        own,
        writer: this.writer,
        isWaived: this.isWaived.bind(this),
      };
      return new Duties(copy, VOLUME_RULES);
    });
  }

  #checkCommand(own: Replica, words: readonly string[]): void {
    const pair = { own, other: this.replicaOn(own.peer), writer: this.writer };
    const found = findUnsafeCommand(words, { ...pair, isWaived: this.isWaived() });
    if (found !== undefined) this.#parts.world.report(...found);
  }

  /** After a broken handover, the copy that has lost stays primary until it is demoted, but cannot write. */
  #isIdleSecondPrimary(replica: Replica): boolean {
    const { isSuspended, peerRole } = replica.status() ?? {};
    const isUnaware = peerRole === 'Primary' && replica.host.services.get(this.user) === undefined;
    return this.allowsMigration && (isSuspended === true || isUnaware);
  }

  /** A file system cannot be unmounted while a write is pending. */
  #runFilesystemAgent(run: AgentRun): void {
    const pending = this.replicaOn(run.machine.name).status()?.io.upperPending ?? 0;
    const service = run.op.task === 'stop' ? run.services.get(run.op.resource) : undefined;
    if (service !== undefined) service.isHealthy = false;
    if (service === undefined || pending === 0) this.#parts.world.serviceModel(run);
    else run.after(UNMOUNT_POLL_MS, this.#runFilesystemAgent.bind(this, run));
  }

  /** An override of quorum may discard the constraint of the fence-peer handler, like any other durable change. */
  isWaived(): boolean {
    const { waivers } = this.#parts;
    return waivers.has('one-owner') || waivers.has('one-quorum');
  }

  replicaOn(node: string): Replica {
    return this.replicas.find(({ host }) => host.name === node) as Replica;
  }

  /** Returns the sender for one direction. As with TCP, messages are delayed or cut off, but never reordered. */
  #connect(from: string, to: string): (message: DrbdMessage) => void {
    const { network, queue } = this.#parts.world;
    const ports = [replicationPort(from), replicationPort(to)] as const;
    let arrivesAt = 0;
    return (message) => {
      if (!network.isOpen(from, to) || !network.isOpen(...ports)) return;
      arrivesAt = Math.max(arrivesAt, queue.now() + network.drawDelayMs(from, to));
      queue.at(arrivesAt, () => {
        this.replicaOn(to).receive(message);
      });
    };
  }

  /** If the split brain is not a violation, an operator resolves it by discarding the changes of a secondary. */
  #onSplitBrain(node: string): void {
    const { world, cluster } = this.#parts;
    if (!this.isWaived())
      world.report('split-brain', `DRBD on ${node} refuses to connect to its peer`);
    // With this policy, the agent resolves it.
    if (cluster.properties['resume-policy'] === 'always') return;
    world.queue.after(RESOLVE_MS, () => {
      const victim = this.replicas.find((replica) => replica.status()?.role !== 'Primary');
      for (const replica of this.replicas)
        replica.host.later(0, () => {
          if (replica.status()?.connection !== 'StandAlone' && replica !== victim) return;
          replica.command('disconnect');
          replica.command(replica === victim ? 'connect --discard-my-data' : 'connect');
        });
    });
  }
}
