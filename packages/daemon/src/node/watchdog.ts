/**
 * Manages this node's watchdog, if the host is configured for one. The watchdog is armed before the node joins the
 * ring, fed through leases while the daemon is healthy, and disarmed only by a clean shutdown.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import {
  errorMessage,
  fail,
  formatDuration,
  milliseconds,
  type Milliseconds,
  monotonicNow,
  nodeName,
  note,
  ok,
  type Result,
} from '@holdfast/base';
import { type Configuration, mayResourceBeActive } from '@holdfast/cib';
import { confArbitratorTimes, type CorosyncConf } from '@holdfast/corosync-conf';
import { type Keeper, startKeeper } from '@holdfast/watchdog-keeper';
import { hasNodeQdeviceGraceEnded, type NodeMachine, nodePartitionRights } from '@holdfast/node';
import type { RingThread } from '@holdfast/ring-thread';
import {
  endIdleLease,
  type LeaseEffect,
  newLeaseState,
  type LeaseState,
  renewLease,
  type WatchdogSettings,
} from '@holdfast/watchdog';
import { bootId } from '../process/boot-id.ts';
import type { ConfFile } from '../config/conf-file.ts';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import type { DaemonLog } from '../process/log.ts';
import type { DaemonPaths } from '../config/paths.ts';
import { ringTimeoutsFromConf } from '@holdfast/node-settings';
import { readWatchdogFile } from '../config/watchdog-file.ts';
import { type SbdDiskId, watchdogFencingTimeConflicts } from '@holdfast/fencing';

/** Number of health checks per watchdog timeout. The number is high enough that a few late checks do no harm. */
const LOOKS = 10;
/**
 * Maximum interval between health checks. A ring re-forms in less than this time. If the checks were less frequent,
 * several consecutive checks could each coincide with a ring re-forming.
 */
const LOOK_EVERY_MS_MAX = 1000;
/**
 * How long after its timeout a watchdog fails a drill. Some devices count in steps of about a second. The margin never
 * exceeds the timeout, and the other nodes wait for at least twice the timeout.
 */
const DRILL_MARGIN_MS = 2000;

type GuardParts = {
  readonly paths: DaemonPaths;
  readonly node: string;
  readonly log: DaemonLog;
  /** The configuration last stored on this node. */
  readonly configuration: Configuration;
  readonly conf: CorosyncConf;
  /** Called when a peer uses the shared disk to tell this node to leave. */
  readonly onLeave: () => void;
};

/**
 * Arms the watchdog as the host's SBD file specifies. Returns undefined if there is no such file, and thus no
 * watchdog.
 */
export async function openWatchdogGuard(
  parts: GuardParts,
): Promise<Result<WatchdogGuard | undefined, StartFault>> {
  const settings = readWatchdogFile(parts.paths.guard);
  if (!settings.ok) return refusal(settings.fault, HOLDFASTD_EXIT.config);
  return settings.value === undefined ? ok(undefined) : armWatchdog(settings.value, parts);
}

export async function armWatchdog(
  settings: WatchdogSettings,
  parts: GuardParts,
): Promise<Result<WatchdogGuard, StartFault>> {
  const { paths, log, node, onLeave } = parts;
  const marker = `${paths.run}/watchdog-armed`;
  const boot = bootId();
  if (existsSync(marker) && readFileSync(marker, 'utf8') === boot)
    return refusal(
      `the previous daemon exited without leaving the cluster, and the watchdog is about to reset this machine; start again after the reset, or reboot manually if none occurs within ${formatDuration(settings.timeoutMs)}`,
      HOLDFASTD_EXIT.unavailable,
    );
  const options = {
    settings,
    node,
    daemon: process.pid,
    marker,
    log: paths.guardLog,
  };
  const keeper = await startKeeper(options, { onNote: log.write, onLeave });
  if (!keeper.ok) return refusal(`${paths.guard}: ${keeper.fault}`, HOLDFASTD_EXIT.unavailable);
  const guard = new WatchdogGuard(keeper.value, parts, { marker, boot }, settings);
  const [clash] = watchdogFencingTimeConflicts(guard, parts.configuration);
  if (clash !== undefined) {
    await guard.disarm();
    return refusal(`${paths.guard}: ${clash}`, HOLDFASTD_EXIT.config);
  }
  // Only warn: changing the property requires a running daemon, and the cluster waits long enough regardless of the
  // property's value.
  const times = confArbitratorTimes(parts.conf);
  const tooShort = watchdogFencingTimeConflicts(guard, parts.configuration, times).map(
    (conflict) =>
      `${conflict}; until this is fixed, the cluster will automatically wait for the required time`,
  );
  for (const sentence of [...guard.warnings, ...tooShort])
    log.write(note('warning', 'watchdog', sentence));
  if (guard.timeoutMs !== settings.timeoutMs) {
    const text = `the watchdog timeout is ${formatDuration(guard.timeoutMs)}, as set in the shared disk header; SBD_WATCHDOG_TIMEOUT applies only to diskless SBD`;
    log.write(note('notice', 'watchdog', text));
  }
  return ok(guard);
}

function refusal(sentence: string, code: number): Result<never, StartFault> {
  return fail({ code, sentences: [sentence] });
}

/** The parts of a running node that the health check inspects. */
export type Guarded = {
  readonly node: NodeMachine;
  readonly ring: RingThread;
  readonly confFile: ConfFile;
};

type Mark = { readonly marker: string; readonly boot: string };

/** Feeds the watchdog until `disarm` is called or this process becomes unhealthy. */
export class WatchdogGuard {
  readonly #keeper: Keeper;
  readonly #parts: GuardParts;
  readonly #mark: Mark;
  readonly #lease: LeaseState;
  readonly settings: WatchdogSettings;
  #starvedUntil = 0;
  #timer: NodeJS.Timeout | undefined;
  #node: NodeMachine | undefined;
  #isLooking = false;
  #isMarked = false;

  constructor(keeper: Keeper, parts: GuardParts, mark: Mark, settings: WatchdogSettings) {
    this.settings = settings;
    this.#keeper = keeper;
    this.#parts = parts;
    this.#mark = mark;
    this.#lease = newLeaseState();
  }

  get name(): string {
    return this.#keeper.armed.name;
  }

  /** A drill proves the watchdog for as long as this value stays the same. */
  get identity(): string {
    return `${this.name} ${this.timeoutMs}`;
  }

  get isStarving(): boolean {
    return monotonicNow() < this.#starvedUntil;
  }

  get timeoutMs(): Milliseconds {
    return milliseconds(this.#keeper.armed.timeoutMs);
  }

  get disks(): readonly SbdDiskId[] {
    return this.#keeper.armed.disks;
  }

  /** The SBD msgwait timeout, or undefined if there are no disks. */
  get msgwaitMs(): Milliseconds | undefined {
    const { msgwaitMs } = this.#keeper.armed;
    return msgwaitMs === null ? undefined : milliseconds(msgwaitMs);
  }

  /**
   * The guarantee to other nodes: this node is reset within this time after losing quorum. Undefined if the node has
   * SBD disks, which keep it alive without quorum.
   */
  get promisedMs(): Milliseconds | undefined {
    return this.msgwaitMs === undefined ? this.timeoutMs : undefined;
  }

  /** Warning messages for the operator. */
  get warnings(): readonly string[] {
    const { name, isStandIn } = this.#keeper.armed;
    const warnings = [...this.settings.warnings];
    if (isStandIn)
      warnings.push(
        `${this.#parts.node} is using a test watchdog, which kills processes instead of resetting the machine and does not protect data`,
      );
    if (!this.#keeper.isAlive())
      warnings.push(`the watchdog keeper has exited; ${name} is about to reset this machine`);
    return warnings;
  }

  begin({ node, ring, confFile }: Guarded): void {
    this.#node = node;
    const look = async (): Promise<void> => {
      if (this.#isLooking) return;
      this.#isLooking = true;
      const { state } = (await ring.status()).ring;
      this.#isLooking = false;
      const rights = nodePartitionRights(node);
      const isAgreed = state === 'operational' && rights !== undefined;
      const now = monotonicNow();
      const times = ringTimeoutsFromConf(confFile.running);
      const hasVoteExpired = hasNodeQdeviceGraceEnded(node, now);
      const look = { isAgreed, rights: rights ?? 'lost', hasVoteExpired, times };
      this.#carryOut(renewLease(this.#lease, look, now));
    };
    this.#timer = setInterval(
      () => void look(),
      Math.min(LOOK_EVERY_MS_MAX, this.timeoutMs / LOOKS),
    );
  }

  /** Withholds the leases for a drill, until the watchdog should have fired. */
  starve(): void {
    this.#starvedUntil = monotonicNow() + this.timeoutMs + DRILL_MARGIN_MS;
    const text = `drill: ${this.name} is no longer being fed, and should reset this machine within ${formatDuration(this.timeoutMs)}`;
    this.#parts.log.write(note('warning', 'watchdog', text));
  }

  /** Call this before running an agent. */
  beforeRunning(task: string): void {
    this.#carryOut(endIdleLease(this.#lease, task));
  }

  /** Ends the idle lease without waiting for the next check, because this node has just gained quorum. */
  engage(confFile: ConfFile): void {
    const times = ringTimeoutsFromConf(confFile.running);
    const look = { isAgreed: true, rights: 'allowed', times } as const;
    this.#carryOut(renewLease(this.#lease, look, monotonicNow()));
  }

  /** Disarms the watchdog when the daemon exits cleanly. */
  async disarm(): Promise<void> {
    clearInterval(this.#timer);
    if (!this.#keeper.isAlive()) return;
    await this.#keeper.disarm(this.#hasActiveResources());
    rmSync(this.#mark.marker, { force: true });
  }

  #hasActiveResources(): boolean {
    const own = this.#node?.controller.replica.nodes.get(nodeName(this.#parts.node));
    return own?.history.some(mayResourceBeActive) === true;
  }

  #carryOut(effects: readonly LeaseEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'note') this.#parts.log.write(effect);
      else if (!this.isStarving) {
        this.#keeper.lease(effect.lease);
        if (effect.lease !== 'idle') this.#leaveMark();
      }
    }
  }

  /**
   * Writes the marker file. From this point on, only a clean shutdown prevents a reset of this machine. The watchdog
   * keeper must be notified first; otherwise, a daemon that exited between the two steps would leave a marker for a
   * reset that will never happen.
   */
  #leaveMark(): void {
    if (this.#isMarked) return;
    this.#isMarked = true;
    try {
      writeFileSync(this.#mark.marker, this.#mark.boot);
    } catch (cause) {
      // This failure is not fatal: the marker only allows the daemon to explain, at its next startup, why it must
      // wait.
      const words = errorMessage(cause);
      this.#parts.log.write(
        note(
          'warning',
          'watchdog',
          `cannot write the marker file that records that the watchdog is armed: ${words}`,
        ),
      );
    }
  }
}
