/**
 * Simulates a host's watchdog in virtual time. The state machines of the daemon and the watchdog keeper decide when
 * it is fed. If it is not fed, the hardware resets the host, even during a freeze.
 */
import { instant, type Milliseconds } from '@holdfast/base';
import { hasNodeQdeviceGraceEnded, nodePartitionRights } from '@holdfast/node';
import { ringStatus } from '@holdfast/totem';
import {
  endIdleLease,
  newWatchdogGuard,
  type WatchdogGuardInput,
  type WatchdogGuardState,
  type LeaseEffect,
  newLeaseState,
  type LeaseState,
  renewLease,
  stepWatchdogGuard,
} from '@holdfast/watchdog';
import type { SimulatedDaemon, SimulatedHostFace } from './host-face.ts';

/** Number of health checks per timeout, as in the daemon. */
const LOOKS = 10;

/** Time until an administrator notices that a machine without a daemon has not been reset. */
const BY_HAND_MS = 30_000;

type Duty = { readonly lease: LeaseState; readonly keeper: WatchdogGuardState };

export function simulatedWatchdogOf(host: SimulatedHostFace): SimulatedWatchdog | undefined {
  const { watchdogMs, isWatchdogDead } = host.setup;
  return watchdogMs === undefined
    ? undefined
    : new SimulatedWatchdog(host, watchdogMs, isWatchdogDead);
}

export class SimulatedWatchdog {
  readonly timeoutMs: Milliseconds;
  readonly #host: SimulatedHostFace;
  /** Injected bug: the watchdog reports that it is armed but never fires. */
  readonly #isDead: boolean;
  /** Undefined while the watchdog is disarmed. */
  #duty: Duty | undefined;
  #feeds = 0;

  constructor(host: SimulatedHostFace, timeoutMs: Milliseconds, isDead: boolean) {
    this.#host = host;
    this.timeoutMs = timeoutMs;
    this.#isDead = isDead;
  }

  /**
   * Returns true if the watchdog is armed and working. After a daemon crash, no new daemon may start until the
   * watchdog has reset the host.
   */
  isDue(): boolean {
    return this.#duty !== undefined && !this.#isDead;
  }

  begin(daemon: SimulatedDaemon): void {
    const now = this.#host.now();
    this.#duty = { lease: newLeaseState(), keeper: newWatchdogGuard(this.timeoutMs, 0, now) };
    this.#feed();
    this.#lookIn(daemon);
  }

  beforeRunning(task: string): void {
    if (this.#duty !== undefined) this.#give(endIdleLease(this.#duty.lease, task));
  }

  engage(): void {
    if (this.#duty === undefined) return;
    const look = { isAgreed: true, rights: 'allowed', times: this.#host.setup.ringConfig } as const;
    this.#give(renewLease(this.#duty.lease, look, this.#host.now()));
  }

  daemonLost(): void {
    this.#tell({ kind: 'daemon-lost' });
    if (!this.#isDead) return;
    this.#host.laterOnMachine(BY_HAND_MS, () => {
      if (this.#host.daemon !== undefined) return;
      this.#host.tell('is reset manually because its watchdog did not fire');
      this.#host.reset();
    });
  }

  goodbye(): void {
    this.#tell({ kind: 'goodbye' });
  }

  /**
   * Disarms the watchdog on power loss or reset. The other nodes still treat the host as fenced once the timeout has
   * elapsed.
   */
  powerOff(): void {
    const { setup, watch } = this.#host;
    const at = setup.stage.agenda.now();
    this.#duty = undefined;
    setup.stage.agenda.after(this.timeoutMs, () => {
      watch.proven(this.#host, at);
    });
  }

  #lookIn(daemon: SimulatedDaemon): void {
    this.#host.laterInDaemon(this.timeoutMs / LOOKS, () => {
      // Check for a freeze or an overdue token first, as the ring thread does before it responds.
      this.#host.ringInput({ kind: 'tick' });
      if (this.#duty === undefined || this.#host.daemon !== daemon) return;
      const rights = nodePartitionRights(daemon.node);
      const isAgreed = ringStatus(daemon.ring).state === 'operational' && rights !== undefined;
      const times = this.#host.setup.ringConfig;
      const hasVoteExpired = hasNodeQdeviceGraceEnded(daemon.node, this.#host.now());
      const look = { isAgreed, rights: rights ?? 'lost', hasVoteExpired, times } as const;
      this.#give(renewLease(this.#duty.lease, look, this.#host.now()));
      this.#lookIn(daemon);
    });
  }

  #give(effects: readonly LeaseEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'note') this.#host.tell(effect.text);
      else this.#tell({ kind: 'lease', lease: effect.lease, at: this.#host.now() });
    }
  }

  #tell(input: WatchdogGuardInput): void {
    if (this.#duty === undefined) return;
    for (const effect of stepWatchdogGuard(this.#duty.keeper, input, instant(this.#host.now()))) {
      if (effect.kind === 'feed') this.#feed();
      if (effect.kind === 'disarm') this.#duty = undefined;
    }
  }

  #feed(): void {
    this.#feeds += 1;
    const feeds = this.#feeds;
    const duty = this.#duty;
    this.#host.setup.stage.agenda.after(this.timeoutMs, () => {
      if (duty !== this.#duty || feeds !== this.#feeds || this.#isDead) return;
      this.#host.tell('watchdog fires');
      this.#host.reset();
      this.#host.watch.proven(this.#host, this.#host.setup.stage.agenda.now());
    });
  }
}
