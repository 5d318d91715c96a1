/** Drives the simulated DRBD on one host. The disk and its metadata survive a power loss. */
import type { Prng } from '@holdfast/base';
import {
  BLOCK_BYTES,
  bootDrbd,
  checkDrbdInvariants,
  type CommandResult,
  type DeviceRequest,
  type DiskCondition,
  type DrbdEffect,
  type DrbdInput,
  type DrbdMessage,
  type DrbdNodeStatus,
  type DrbdState,
  drbdStatus,
  formatProcDrbd,
  type Metadata,
  nextDrbdDeadline,
  stepDrbd,
} from '@holdfast/simulated-drbd';
import { Alarm, type Host, type World } from '@holdfast/world';
import { Cibadmin } from '../agents/cibadmin.ts';
import type { ResourceDesign } from '../scenario/scenario.ts';
import { allowedNode, DRBD_RESOURCE, FAILED_DISK_PATH } from './constraint.ts';
import { configOf, DrbdConf } from './drbd-conf.ts';
import { Handlers } from './handlers.ts';
import { ReplicaPast } from './replica-past.ts';
import { Saves } from './saves.ts';

export const DISK_BYTES = 2 * BLOCK_BYTES;

export type ReplicaParts = {
  readonly world: World;
  readonly host: Host;
  readonly peer: string;
  readonly design: ResourceDesign;
  readonly metadata: Metadata;
  readonly send: (message: DrbdMessage) => void;
  /** Called when the replica refuses to connect to its peer. */
  readonly onRefusal: () => void;
  /** Called when DRBD reads a drbd.conf from which an administrator has removed the fencing policy. */
  readonly onUnguarded: () => void;
  /** Called after a handler has tried to remove the constraint. */
  readonly onUnfenced: () => void;
};

type Caller = (result: CommandResult) => void;

/** Everything that is lost with the power. */
type Kernel = {
  readonly state: DrbdState;
  readonly alarm: Alarm;
  readonly handlers: Handlers;
  readonly callers: Map<number, Caller>;
};

export class Replica {
  readonly host: Host;
  readonly peer: string;
  readonly design: ResourceDesign;
  readonly cibadmin: Cibadmin;
  readonly image = new Uint8Array(DISK_BYTES);
  /** The files of the real agent. */
  readonly files = new Map<string, string>();
  readonly saves: Saves = new Saves(this);
  readonly conf: DrbdConf;
  onAgentCommand: ((words: readonly string[]) => void) | undefined;
  /** The key in `DEVICE_ERRORS` of the error with which the backing device cannot be opened. */
  deviceError: string | undefined;
  /** Whether the last guard of a foreign volume has warned that it is unsafe. */
  isUnguarded = false;
  readonly past: ReplicaPast;
  #hasBeenHealthy = true;
  #condition: DiskCondition = 'healthy';
  readonly #parts: ReplicaParts;
  readonly #random: Prng;
  #metadata: Metadata;
  #kernel: Kernel;
  #requests = 0;

  constructor(parts: ReplicaParts) {
    const { world, host } = parts;
    this.host = host;
    this.peer = parts.peer;
    this.design = parts.design;
    this.cibadmin = new Cibadmin(world, host, { DRBD_RESOURCE });
    this.#parts = parts;
    this.#random = world.random(`replica ${host.name}`);
    this.#metadata = parts.metadata;
    this.past = new ReplicaPast(host, world.host(parts.peer));
    this.conf = new DrbdConf(this.files, configOf(parts), parts.design.volume);
    this.#kernel = this.#boot();
    world.on('replaced', ({ node }) => {
      if (node !== host.name) return;
      this.image.fill(0);
      this.command('create-md --force');
      this.#kernel = this.#boot();
    });
    world.on('powered-off', ({ node }) => {
      if (node === host.name) this.#kernel = this.#boot();
    });
  }

  /** Returns the status, or undefined if the resource is down. */
  status(): DrbdNodeStatus | undefined {
    return drbdStatus(this.#kernel.state);
  }

  isInSync(): boolean {
    return isInSync(this.#kernel.state);
  }

  allowsTwoPrimaries(): boolean {
    return this.#kernel.state.allowsTwoPrimaries;
  }

  isFencing(): boolean {
    return this.#kernel.handlers.isFencing;
  }

  hasFencingPolicy(): boolean {
    return this.#kernel.state.fencing !== 'dont-care';
  }

  activateFencing(): void {
    this.#step({ kind: 'set-fencing', fencing: 'resource-and-stonith' });
  }

  /** Runs `drbdadm`. The command completes even if its caller is killed in the meantime. */
  command(words: string, done?: (isSuccess: boolean) => void): void {
    this.execute(['drbdadm', ...words.split(' '), DRBD_RESOURCE], ({ code }) => done?.(code === 0));
  }

  execute(args: readonly string[], done: Caller): void {
    const fencing = this.conf.policy();
    if (args.includes('up') || args.includes('adjust')) {
      if (fencing === 'dont-care' && this.conf.isReverted) this.#parts.onUnguarded();
      this.#step({ kind: 'configure', fencing });
    }
    this.#step({ kind: 'command', id: this.#register(done), args });
  }

  request(request: DeviceRequest, done?: (isSuccess: boolean) => void): void {
    this.#step({ kind: 'device', id: this.#register(({ code }) => done?.(code === 0)), request });
  }

  readProc(): string {
    return formatProcDrbd(this.status(), this.#kernel.state.config);
  }

  get condition(): DiskCondition {
    return this.#condition;
  }

  setCondition(condition: DiskCondition): void {
    if (condition === this.#condition) return;
    this.host.log(`the volume's disk is now ${condition}`);
    this.#condition = condition;
    this.#hasBeenHealthy &&= condition === 'slow' || condition === 'healthy';
    this.past.hangs += Number(condition === 'hanging');
    this.past.hasFailed ||= condition === 'failing';
    this.#step({ kind: 'disk', condition });
  }

  /** Returns true if the peer may have continued alone. A disk that has failed cannot have recorded that. */
  mayBeBehind(): boolean {
    const allowed = allowedNode(this, 'original');
    if (!this.#metadata.wasUpToDate) return true;
    // The agent cannot tell a disk that hangs during a start from one that has failed earlier.
    const hasHungAtStart = this.past.hangs > 0 && this.files.has(FAILED_DISK_PATH);
    return allowed === undefined ? this.past.hasFailed || hasHungAtStart : allowed === this.peer;
  }

  /** Returns true if nothing on this disk shows that it may lack writes. */
  seemsCurrent(): boolean {
    return this.#hasBeenHealthy && this.#metadata.isConsistent && this.#metadata.wasUpToDate;
  }

  /** Puts an empty disk in the place of a detached one. */
  replaceDisk(): void {
    this.host.log("the volume's disk is replaced");
    for (const image of [this.image, this.#kernel.state.image]) image.fill(0);
    this.command('create-md --force');
    this.command('adjust');
  }

  receive(message: DrbdMessage): void {
    if (!this.host.isPowered()) return;
    this.host.acceptDatagram(() => {
      this.#step({ kind: 'message', message });
    });
  }

  #register(done: Caller): number {
    this.#requests += 1;
    this.#kernel.callers.set(this.#requests, done);
    return this.#requests;
  }

  #boot(): Kernel {
    const { world, host } = this.#parts;
    const state = bootDrbd({
      config: configOf(this.#parts),
      image: this.image.slice(),
      metadata: this.#metadata,
      random: this.#random,
    });
    state.backing.condition = this.#condition;
    this.past.note(state);
    for (const path of this.files.keys()) if (path.startsWith('/run/')) this.files.delete(path);
    const alarm = new Alarm(world, `DRBD on ${host.name}`, host.later.bind(host), () => {
      this.#step({ kind: 'tick' });
    });
    const handlers = new Handlers({
      ...this.#parts,
      cibadmin: this.cibadmin,
      files: this.files,
      isConfigured: (name) => !this.past.isRenamed && this.conf.hasHandler(name),
      isLonePrimary: () => state.role === 'Primary' && state.peerRole === 'Unknown',
      isInSync: () => isInSync(state),
      readDisk: () => state.disk,
      random: this.#random,
    });
    return { state, alarm, handlers, callers: new Map() };
  }

  #step(input: DrbdInput): void {
    const kernel = this.#kernel;
    const { state } = kernel;
    const wasConnecting = state.connection === 'WFReportParams';
    const wasSource = state.connection === 'SyncSource';
    const effects = stepDrbd(state, input, this.host.now());
    checkDrbdInvariants(state);
    this.past.note(state);
    for (const effect of effects) this.#perform(kernel, effect);
    this.#updateService(state);
    // After a handover, the agent has to restore a connection that was refused because of roles or options.
    const isFinal = this.design.allowsMigration !== true || state.hasDiverged;
    if (wasConnecting && isFinal && state.disk !== 'Diskless' && state.connection === 'StandAlone')
      this.#parts.onRefusal();
    // The unfence handler runs on the source with DRBD 9, and as `after-resync-target` with 8.4.
    if (state.config.version === 9 && wasSource && isInSync(state)) kernel.handlers.unfencePeer();
    kernel.alarm.set(nextDrbdDeadline(state), this.host.now());
  }

  /** Makes the state of DRBD visible to the checks that apply to every resource. */
  #updateService({ isUp, role }: DrbdState): void {
    const { services } = this.host;
    const { id, diskFaultVersion } = this.#parts.design;
    if (diskFaultVersion === undefined) {
      if (isUp) services.activate(id, false);
      else services.deactivate(id);
    }
    services.setPromoted(id, role === 'Primary');
  }

  #perform({ state, handlers, callers }: Kernel, effect: DrbdEffect): void {
    const respond = (id: number, result: CommandResult): void => {
      callers.get(id)?.(result);
      callers.delete(id);
    };
    switch (effect.kind) {
      case 'store-metadata':
        this.#metadata = effect.metadata;
        return;
      case 'write-disk':
        this.image.set(effect.data, effect.offset);
        return;
      case 'send':
        this.#parts.send(effect.message);
        return;
      case 'command-result':
        respond(effect.id, effect.result);
        return;
      case 'device-result':
      case 'device-error':
        respond(effect.id, {
          code: Number(effect.kind === 'device-error'),
          stdout: '',
          stderr: '',
        });
        return;
      case 'fence-peer':
        handlers.fencePeer(
          () => state.fenceCall === effect.id,
          (code) => {
            this.#step({ kind: 'fence-peer-exited', id: effect.id, code });
          },
        );
        return;
      case 'after-resync-target':
        if (state.config.version !== 9) handlers.unfencePeer();
        return;
      case 'log':
        this.host.log(`DRBD: ${effect.text}`);
        return;
    }
  }
}

function isInSync({ connection, disk, peerDisk }: DrbdState): boolean {
  return connection === 'Connected' && disk === 'UpToDate' && peerDisk === 'UpToDate';
}
