/** Simulates one node: a machine with a disk, services, possibly a watchdog, and usually a running daemon. */
import type { NodeName } from '@holdfast/base';
import type { OperatorRequest } from '@holdfast/controller';
import type { QuorumAsk } from '@holdfast/quorum';
import type { CheckFaults } from '../agents/check-faults.ts';
import { AgentProcesses } from '../agents/processes.ts';
import { AgentRunner, type RunnerParts } from '../agents/runner.ts';
import { Services } from '../agents/services.ts';
import type { Arbitrator } from '../arbitrator/arbitrator.ts';
import type { Context } from '../core/context.ts';
import type { DaemonEnd, PowerOffCause } from '../core/events.ts';
import { drawFrom } from '../core/random.ts';
import type { ClientNetwork } from '../hardware/client-network.ts';
import type { Hardware } from '../hardware/hardware.ts';
import type { Loans } from '../hardware/loans.ts';
import type { Neighbors } from '../hardware/neighbors.ts';
import type { RingProvider } from '../ring/engine.ts';
import { sbdAnnouncement } from '../sbd/announcement.ts';
import type { SharedDisks } from '../sbd/disks.ts';
import { OwnSlots } from '../sbd/own-slots.ts';
import type { DaemonSettings, HostSpec, Timing } from '../spec.ts';
import { ClientLinkDriver } from './client-links.ts';
import { Daemon } from './daemon.ts';
import { Disk } from './disk.ts';
import { type EffectTargets, performEffect } from './effects.ts';
import { Machine } from './machine.ts';
import { ServiceCheckDriver } from './service-checks.ts';
import { StatusReader } from './status-reader.ts';
import { Watchdog } from './watchdog.ts';
import { MAIN_THREAD_STALL_MS_MAX } from '@holdfast/totem';

export type HostEnvironment = Pick<
  RunnerParts,
  'faults' | 'devices' | 'sbdAgent' | 'modelOf' | 'servicesOf'
> & {
  readonly checkFaults: CheckFaults;
  readonly clientNetwork: ClientNetwork;
  readonly isAwake: (node: string) => boolean;
  readonly hardware: Hardware;
  readonly neighbors: Neighbors;
  readonly loans: Loans;
  readonly sharedDisks: SharedDisks;
  readonly rings: RingProvider;
  readonly arbitrator: Arbitrator | undefined;
  readonly timing: Timing;
};

/** A node that is frozen for this many token timeouts has been removed from the membership by its peers. */
const OUTDATED_TOKENS = 1.5;

const DAEMON_ENDS: Readonly<Record<DaemonEnd, string>> = {
  crashed: 'the daemon crashes',
  left: 'the daemon has left the cluster and exited',
  forced: 'the daemon exits because its shutdown has timed out',
  fenced: 'the daemon exits because the cluster considers this node fenced',
};

export class Host extends Machine {
  disk: Disk;
  readonly services: Services = new Services(this);
  readonly watchdog: Watchdog | undefined;
  daemon: Daemon | undefined;
  /** The contents of corosync.conf, which the daemon reads when it starts and when it reloads. */
  settings: DaemonSettings;
  /** Whether a running daemon fails to read that file. */
  failsRereads = false;
  /** The contents of /etc/holdfast/sbd, which the daemon reads when it starts. Without it, no watchdog is armed. */
  watchdogFile: Pick<HostSpec, 'sbd'> | undefined;
  /** The contents of that file when a daemon last read it. */
  loadedWatchdogFile: Pick<HostSpec, 'sbd'> | undefined;
  readonly #spec: HostSpec;
  readonly #environment: HostEnvironment;
  readonly #processes = new AgentProcesses();
  #incarnations = 0;
  #isBooting = false;

  constructor(context: Context, spec: HostSpec, environment: HostEnvironment) {
    super(context, spec);
    this.#spec = spec;
    this.#environment = environment;
    this.settings = spec.settings;
    this.disk = new Disk(context, spec.name, spec.cibFile);
    this.disk.powerRecords = spec.powerRecords;
    this.watchdog =
      spec.watchdogMs &&
      new Watchdog(this, spec.watchdogMs, (how) => {
        if (how === 'off') environment.hardware.switch(this.name, false);
        else this.reset(how === 'expired' ? 'watchdog' : 'fence');
      });
    this.watchdogFile = spec.watchdogMs && { sbd: spec.sbd };
    this.#boot(spec.startsAtMs ?? 0);
  }

  /** Powers on the host. The daemon starts after the machine has booted. */
  powerOn(bootMs: number = drawFrom(this.random, this.#environment.timing.bootMs)): void {
    this.setPower(true);
    this.log(`is powered on; boots in ${bootMs} ms`);
    this.context.emit('powered-on', { node: this.name });
    this.#boot(bootMs);
  }

  powerOff(cause: PowerOffCause): void {
    const [active, promoted] = [this.services.active(), this.services.promoted()];
    this.log('loses power');
    this.setPower(false);
    this.daemon?.stop(false);
    this.daemon = undefined;
    this.disk.crash(true);
    this.#processes.powerOff();
    this.services.powerOff();
    this.watchdog?.powerOff();
    this.context.emit('powered-off', { node: this.name, cause, active, promoted });
  }

  /** Stops everything and reboots. */
  reset(cause: PowerOffCause = 'panic', bootMs?: number): void {
    if (!this.isPowered()) return;
    this.powerOff(cause);
    this.powerOn(bootMs);
  }

  isBooting(): boolean {
    return this.isPowered() && this.#isBooting;
  }

  /** Moves the disk and corosync.conf into a new host, which is off. This host gets an empty disk. */
  moveInto(name: NodeName, rings: RingProvider): Host {
    const spec = { ...this.#spec, name, settings: this.settings };
    const old = new Host(this.context, spec, { ...this.#environment, rings });
    old.setPower(false);
    old.disk = this.disk;
    this.disk = new Disk(this.context, name, undefined);
    return old;
  }

  /** Suspends all processes for `lengthMs`. The clocks keep running. */
  freeze(lengthMs: number): void {
    const { daemon } = this;
    if (this.suspend(lengthMs) && daemon !== undefined)
      daemon.isOutdated ||= lengthMs > OUTDATED_TOKENS * daemon.settings.ring.tokenMs;
  }

  /** Stops the kernel's clocks as well, as a hypervisor may. The ring cannot tell that its membership is outdated. */
  pause(lengthMs: number): void {
    this.suspend(lengthMs, true);
  }

  /** Blocks the daemon's main thread. If that lasts too long, the ring's thread stops as well. */
  stall(lengthMs: number): void {
    const { daemon } = this;
    daemon?.stall(lengthMs);
    if (lengthMs <= MAIN_THREAD_STALL_MS_MAX) return;
    this.later(MAIN_THREAD_STALL_MS_MAX, () => {
      if (daemon?.isAlive === true) this.freeze(lengthMs - MAIN_THREAD_STALL_MS_MAX);
    });
  }

  /** Starts the daemon, unless it is running or the host is not able to start it. */
  startDaemon(): void {
    const isUp = this.isPowered() && !this.#isBooting && !this.isFrozen();
    if (!isUp || this.daemon !== undefined || this.watchdog?.isArmed() === true) return;
    this.loadedWatchdogFile = this.watchdogFile;
    const paths = this.watchdogFile?.sbd?.disks.map(({ path }) => path);
    if (paths === undefined) {
      this.#launchDaemon(undefined);
      return;
    }
    const slots = new OwnSlots(this, this.#environment.sharedDisks, paths);
    this.#isBooting = true;
    slots.claim((isClaimed) => {
      this.#isBooting = false;
      if (isClaimed) this.#launchDaemon(slots);
    });
  }

  #launchDaemon(slots: OwnSlots | undefined): void {
    const watchdog = this.loadedWatchdogFile && this.watchdog;
    const stored = this.disk.readAtStart();
    const { sharedDisks } = this.#environment;
    this.#incarnations += 1;
    this.log(`the daemon starts, incarnation ${this.#incarnations}`);
    const daemon = new Daemon({
      ...{
        machine: this,
        settings: this.settings,
        storage: this.disk,
        rings: this.#environment.rings,
      },
      incarnation: this.#incarnations,
      guard: {
        watchdogMs: slots === undefined ? watchdog?.timeoutMs : undefined,
        sbd: sbdAnnouncement(this.name, sharedDisks, slots?.watched ?? [], stored.root),
      },
      disk: { ...stored, interrupted: this.#processes.recover() },
      perform: (effect) => {
        performEffect(effect, targets);
        checks.update();
        links.onEffect(effect);
      },
    });
    const targets = this.#targetsOf(daemon);
    const parts = {
      ...this.#environment,
      services: this.services,
      reader: new StatusReader(daemon),
    };
    const checks = new ServiceCheckDriver(daemon, parts);
    const links = new ClientLinkDriver(daemon, parts);
    this.daemon = daemon;
    this.context.emit('daemon-started', { node: this.name });
    watchdog?.arm(daemon, slots);
    daemon.start();
  }

  /** Writes the watchdog's file, and lets a running daemon arm the watchdog. */
  armWatchdog(): void {
    const { daemon, watchdog } = this;
    this.watchdogFile ??= {};
    daemon?.later(0, () => {
      if (watchdog?.isArmed() !== false) return;
      this.log('the running daemon arms the watchdog');
      this.loadedWatchdogFile = this.watchdogFile;
      watchdog.arm(daemon, undefined);
      daemon.input({ kind: 'watchdog-armed', timeoutMs: watchdog.timeoutMs });
    });
  }

  /** Kills only the daemon. Its services and agents keep running. */
  crashDaemon(): void {
    this.#endDaemon('crashed');
  }

  /** Sends an operator's request to the daemon. Returns false if no daemon is running. */
  request(id: string, request: OperatorRequest | QuorumAsk): boolean {
    const { daemon } = this;
    if (daemon === undefined) return false;
    daemon.requests.add(id);
    this.context.emit('requested', { node: this.name, id, request });
    const isAboutVotes =
      request.kind === 'unblock' || request.kind === 'expect' || request.kind === 'reload';
    daemon.input(
      isAboutVotes ? { kind: 'quorum-ask', id, ask: request } : { kind: 'request', id, request },
    );
    return true;
  }

  #boot(lengthMs: number): void {
    this.#isBooting = true;
    this.later(lengthMs, () => {
      this.#isBooting = false;
      this.startDaemon();
    });
  }

  #targetsOf(daemon: Daemon): EffectTargets {
    const runner = new AgentRunner(daemon, {
      ...this.#environment,
      services: this.services,
      processes: this.#processes,
    });
    return {
      ...this.#environment,
      ...{ daemon, runner, disk: this.disk, watchdog: this.watchdog, deviceCalls: new Set() },
      readSettings: () => (this.failsRereads ? undefined : this.settings),
      endDaemon: (how) => {
        this.#endDaemon(how);
      },
      panic: () => {
        this.reset();
      },
    };
  }

  #endDaemon(how: DaemonEnd): void {
    const { daemon } = this;
    if (daemon === undefined) return;
    this.log(DAEMON_ENDS[how]);
    daemon.stop(how === 'left');
    this.daemon = undefined;
    this.#environment.arbitrator?.closeConnections(daemon);
    if (how !== 'crashed') this.#processes.killAll();
    if (how === 'left') this.disk.flushResumeRecord();
    this.disk.crash(false);
    this.watchdog?.toKeeper({ kind: how === 'left' ? 'goodbye' : 'daemon-lost' });
    this.context.emit('daemon-ended', { node: this.name, how });
  }
}
