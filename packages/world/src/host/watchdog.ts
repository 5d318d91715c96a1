/**
 * Simulates a host's watchdog. The state machines of the daemon and the watchdog keeper decide when it is fed. If it
 * is not fed, the hardware resets the host, even during a freeze.
 */
import type { Milliseconds } from '@holdfast/base';
import { hasNodeQdeviceGraceEnded, nodePartitionRights } from '@holdfast/node';
import {
  checkKeeperInvariants,
  checkLeaseInvariants,
  endIdleLease,
  type LeaseEffect,
  type LeaseState,
  newLeaseState,
  newWatchdogGuard,
  renewLease,
  stepWatchdogGuard,
  watchdogGuardDeadline,
  type WatchdogGuardInput,
  type WatchdogGuardState,
} from '@holdfast/watchdog';
import { Alarm } from '../core/alarm.ts';
import type { Daemon } from './daemon.ts';
import type { Machine } from './machine.ts';

/** Number of health checks per timeout, and the longest interval between two of them, as in the daemon. */
const CHECKS_PER_TIMEOUT = 10;
const CHECK_EVERY_MS_MAX = 1000;

type Armed = {
  readonly lease: LeaseState;
  readonly keeper: WatchdogGuardState;
  readonly alarm: Alarm;
  fedAt: number;
};

export class Watchdog {
  readonly timeoutMs: Milliseconds;
  readonly #machine: Machine;
  readonly #reset: () => void;
  #armed: Armed | undefined;

  constructor(machine: Machine, timeoutMs: Milliseconds, reset: () => void) {
    this.#machine = machine;
    this.timeoutMs = timeoutMs;
    this.#reset = reset;
  }

  /** While the watchdog of an earlier daemon is armed, no new daemon may start. */
  isArmed(): boolean {
    return this.#armed !== undefined;
  }

  arm(daemon: Daemon): void {
    const machine = this.#machine;
    const alarm = new Alarm(machine.context, machine.name, machine.later.bind(machine), () => {
      this.toKeeper({ kind: 'tick' });
    });
    const keeper = newWatchdogGuard(this.timeoutMs, 0, machine.now());
    this.#armed = { lease: newLeaseState(), keeper, alarm, fedAt: machine.context.now() };
    this.#countDown(this.#armed);
    this.#checkLater(daemon);
  }

  beforeRunning(task: string): void {
    if (this.#armed !== undefined) this.#grant(endIdleLease(this.#armed.lease, task));
  }

  engage({ settings }: Daemon): void {
    if (this.#armed === undefined) return;
    const check = { isAgreed: true, rights: 'allowed', times: settings.ring } as const;
    this.#grant(renewLease(this.#armed.lease, check, this.#machine.now()));
  }

  /** Disarms the watchdog. The other nodes may treat the host as fenced once the timeout has elapsed. */
  powerOff(): void {
    const { context, name: node } = this.#machine;
    const at = context.now();
    this.#armed = undefined;
    context.queue.after(this.timeoutMs, () => {
      context.emit('confirmed-off', { node, at });
    });
  }

  toKeeper(input: WatchdogGuardInput): void {
    const armed = this.#armed;
    if (armed === undefined) return;
    const { context, name: node } = this.#machine;
    const now = this.#machine.now();
    for (const effect of stepWatchdogGuard(armed.keeper, input, now)) {
      if (effect.kind === 'feed') armed.fedAt = context.now();
      if (effect.kind === 'disarm') this.#armed = undefined;
      if (effect.kind === 'note') context.emit('note', { node, note: effect });
    }
    checkKeeperInvariants(armed.keeper);
    checkLeaseInvariants(armed.lease);
    armed.alarm.set(watchdogGuardDeadline(armed.keeper), now);
  }

  #checkLater(daemon: Daemon): void {
    daemon.later(Math.min(CHECK_EVERY_MS_MAX, this.timeoutMs / CHECKS_PER_TIMEOUT), () => {
      daemon.ring.refresh();
      if (this.#armed === undefined) return;
      const now = this.#machine.now();
      const rights = nodePartitionRights(daemon.node);
      const check = {
        isAgreed: daemon.ring.isOperational() && rights !== undefined,
        rights: rights ?? 'lost',
        hasVoteExpired: hasNodeQdeviceGraceEnded(daemon.node, now),
        times: daemon.settings.ring,
      };
      this.#grant(renewLease(this.#armed.lease, check, now));
      this.#checkLater(daemon);
    });
  }

  #grant(effects: readonly LeaseEffect[]): void {
    const machine = this.#machine;
    for (const effect of effects) {
      if (effect.kind === 'note') {
        machine.context.emit('note', { node: machine.name, note: effect });
        machine.log(`[${effect.event}] ${effect.text}`);
      } else this.toKeeper({ kind: 'lease', lease: effect.lease, at: machine.now() });
    }
  }

  #countDown(armed: Armed): void {
    const { context, name: node } = this.#machine;
    context.queue.at(armed.fedAt + this.timeoutMs, () => {
      if (armed !== this.#armed) return;
      if (context.now() < armed.fedAt + this.timeoutMs) {
        this.#countDown(armed);
        return;
      }
      this.#machine.log('the watchdog fires');
      this.#reset();
      context.emit('confirmed-off', { node, at: context.now() });
    });
  }
}
