/**
 * The watchdog of this node, if its host is to have one: armed before the node joins the ring, fed through
 * leases while the daemon is well, and switched off only by a clean goodbye.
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
} from '@holdfast/watchdog';
import { bootId } from './boot-id.ts';
import type { DaemonConfFile } from './conf-file.ts';
import { HOLDFASTD_EXIT, type StartFault } from './exit.ts';
import type { DaemonLog } from './log.ts';
import type { DaemonPaths } from './paths.ts';
import { ringTimeoutsFromConf } from './ring-options.ts';
import { readDaemonWatchdogFile } from './watchdog-file.ts';
import { type SbdDiskId, watchdogFencingTimeConflicts } from '@holdfast/fencing';

/** Looks in one timeout of the watchdog: some may be late, and nothing happens. */
const LOOKS = 10;
/** A ring that forms anew does so in less; whoever looks rarely finds it at work again and again. */
const LOOK_EVERY_MS_MAX = 1000;

type GuardParts = {
  readonly paths: DaemonPaths;
  readonly node: string;
  readonly log: DaemonLog;
  /** The last one that was stored here. */
  readonly configuration: Configuration;
  readonly conf: CorosyncConf;
  /** A peer tells this node to leave, through the disk. */
  readonly onLeave: () => void;
};

/** Arms what the host's file asks for; undefined: there is no such file, and no watchdog. */
export async function openDaemonWatchdogGuard(
  parts: GuardParts,
): Promise<Result<DaemonWatchdogGuard | undefined, StartFault>> {
  const { paths, log, node, onLeave } = parts;
  const settings = readDaemonWatchdogFile(paths.guard);
  if (!settings.ok) return refusal(settings.fault, HOLDFASTD_EXIT.config);
  if (settings.value === undefined) return ok(undefined);
  const marker = `${paths.run}/watchdog-armed`;
  const boot = bootId();
  if (existsSync(marker) && readFileSync(marker, 'utf8') === boot)
    return refusal(
      `the previous daemon exited without leaving the cluster, and the watchdog is about to reset this machine; start again after the reset, or reboot manually if none occurs within ${formatDuration(settings.value.timeoutMs)}`,
      HOLDFASTD_EXIT.unavailable,
    );
  const options = {
    settings: settings.value,
    node,
    daemon: process.pid,
    marker,
    log: paths.guardLog,
  };
  const keeper = await startKeeper(options, { onNote: log.write, onLeave });
  if (!keeper.ok) return refusal(`${paths.guard}: ${keeper.fault}`, HOLDFASTD_EXIT.unavailable);
  const guard = new DaemonWatchdogGuard(
    keeper.value,
    parts,
    { marker, boot },
    settings.value.warnings,
  );
  const [clash] = watchdogFencingTimeConflicts(guard, parts.configuration);
  if (clash !== undefined) {
    await guard.disarm();
    return refusal(`${paths.guard}: ${clash}`, HOLDFASTD_EXIT.config);
  }
  // Only a running daemon can change the property, and the cluster waits long enough whatever it says.
  const times = confArbitratorTimes(parts.conf);
  const tooShort = watchdogFencingTimeConflicts(guard, parts.configuration, times).map(
    (conflict) => `${conflict}; until then, the cluster automatically waits that long`,
  );
  for (const sentence of [...guard.warnings, ...tooShort])
    log.write(note('warning', 'watchdog', sentence));
  if (guard.timeoutMs !== settings.value.timeoutMs) {
    const text = `the watchdog timeout is ${formatDuration(guard.timeoutMs)}, from the header of the shared disk; SBD_WATCHDOG_TIMEOUT applies only without disks`;
    log.write(note('notice', 'watchdog', text));
  }
  return ok(guard);
}

function refusal(sentence: string, code: number): Result<never, StartFault> {
  return fail({ code, sentences: [sentence] });
}

/** What is looked at, of a node at work. */
type Guarded = {
  readonly node: NodeMachine;
  readonly ring: RingThread;
  readonly confFile: DaemonConfFile;
};

type Mark = { readonly marker: string; readonly boot: string };

/** Feeds the watchdog until `disarm`, or until this process is not well any more. */
export class DaemonWatchdogGuard {
  readonly #keeper: Keeper;
  readonly #parts: GuardParts;
  readonly #mark: Mark;
  readonly #lease: LeaseState;
  readonly #ignoredSettings: readonly string[];
  #timer: NodeJS.Timeout | undefined;
  #node: NodeMachine | undefined;
  #isLooking = false;
  #isMarked = false;

  constructor(keeper: Keeper, parts: GuardParts, mark: Mark, ignored: readonly string[]) {
    this.#ignoredSettings = ignored;
    this.#keeper = keeper;
    this.#parts = parts;
    this.#mark = mark;
    this.#lease = newLeaseState();
  }

  get timeoutMs(): Milliseconds {
    return milliseconds(this.#keeper.armed.timeoutMs);
  }

  get disks(): readonly SbdDiskId[] {
    return this.#keeper.armed.disks;
  }

  /** Undefined: there are no disks. */
  get msgwaitMs(): Milliseconds | undefined {
    const { msgwaitMs } = this.#keeper.armed;
    return msgwaitMs === null ? undefined : milliseconds(msgwaitMs);
  }

  /**
   * What the others may count on: this node is reset within this time once it has lost its quorum.
   * Undefined where it has disks, which keep it alive without a quorum.
   */
  get promisedMs(): Milliseconds | undefined {
    return this.msgwaitMs === undefined ? this.timeoutMs : undefined;
  }

  /** What an operator should know, each a sentence. */
  get warnings(): readonly string[] {
    const { name, isStandIn } = this.#keeper.armed;
    const warnings = [...this.#ignoredSettings];
    if (isStandIn)
      warnings.push(
        `the watchdog of ${this.#parts.node} is a test watchdog, which kills processes instead of resetting the machine: it does not protect data`,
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

  /** To be called before an agent is run. */
  beforeRunning(task: string): void {
    this.#carryOut(endIdleLease(this.#lease, task));
  }

  /** Ends the idle lease without waiting for the next check, because this node has just gained quorum. */
  engage(confFile: DaemonConfFile): void {
    const times = ringTimeoutsFromConf(confFile.running);
    const look = { isAgreed: true, rights: 'allowed', times } as const;
    this.#carryOut(renewLease(this.#lease, look, monotonicNow()));
  }

  /** Switches the watchdog off when the daemon exits cleanly. */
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
      else {
        this.#keeper.lease(effect.lease);
        if (effect.lease !== 'idle') this.#leaveMark();
      }
    }
  }

  /**
   * From now on only a clean goodbye keeps this machine from a reset. The keeper has heard it first: a
   * daemon that ended in between would leave a mark of a reset that never comes.
   */
  #leaveMark(): void {
    if (this.#isMarked) return;
    this.#isMarked = true;
    try {
      writeFileSync(this.#mark.marker, this.#mark.boot);
    } catch (cause) {
      // It only helps the next start to say why it has to wait: no reason to end this one.
      const words = errorMessage(cause);
      this.#parts.log.write(
        note(
          'warning',
          'watchdog',
          `the marker file of the armed watchdog cannot be written: ${words}`,
        ),
      );
    }
  }
}
