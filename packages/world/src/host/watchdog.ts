/**
 * Simulates a host's watchdog. The state machines of the daemon and the watchdog keeper decide when it is fed. If it
 * is not fed, the hardware resets the host, even during a freeze.
 */
import type { Milliseconds } from '@holdfast/base';
import { mayResourceBeActive } from '@holdfast/cib';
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
  type WatchdogGuardEffect,
  type WatchdogGuardEnding,
  type WatchdogGuardInput,
  type WatchdogGuardState,
} from '@holdfast/watchdog';
import { Alarm } from '../core/alarm.ts';
import { LOOP_MS } from '../sbd/disks.ts';
import type { OwnSlots } from '../sbd/own-slots.ts';
import type { Daemon } from './daemon.ts';
import type { Machine } from './machine.ts';

/** Number of health checks per timeout, and the longest interval between two of them, as in the daemon. */
const CHECKS_PER_TIMEOUT = 10;
const CHECK_EVERY_MS_MAX = 1000;

/** Takes the machine down, because the watchdog has expired or because of a message on a shared disk. */
type EndMachine = (how: WatchdogGuardEnding | 'expired') => void;

type Armed = {
  readonly daemon: Daemon;
  readonly slots: OwnSlots | undefined;
  readonly lease: LeaseState;
  readonly keeper: WatchdogGuardState;
  readonly alarm: Alarm;
  fedAt: number;
};

export class Watchdog {
  readonly timeoutMs: Milliseconds;
  readonly #machine: Machine;
  readonly #endMachine: EndMachine;
  /** Whether the expiry of the timeout proves a reset. It does not if shared disks keep the node alive without quorum. */
  #isProof = true;
  #armed: Armed | undefined;

  constructor(machine: Machine, timeoutMs: Milliseconds, endMachine: EndMachine) {
    this.#machine = machine;
    this.timeoutMs = timeoutMs;
    this.#endMachine = endMachine;
  }

  /** While the watchdog of an earlier daemon is armed, no new daemon may start. */
  isArmed(): boolean {
    return this.#armed !== undefined;
  }

  arm(daemon: Daemon, slots: OwnSlots | undefined): void {
    const machine = this.#machine;
    const alarm = new Alarm(machine.context, machine.name, machine.later.bind(machine), () => {
      this.toKeeper({ kind: 'tick' });
    });
    const keeper = newWatchdogGuard(this.timeoutMs, slots?.watched.length ?? 0, machine.now());
    this.#isProof = slots === undefined;
    this.#armed = {
      daemon,
      slots,
      lease: newLeaseState(),
      keeper,
      alarm,
      fedAt: machine.context.now(),
    };
    this.#countDown(this.#armed);
    this.#checkLater(daemon);
    if (slots !== undefined) this.#readSlots(this.#armed, slots, 1);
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
    if (!this.#isProof) return;
    context.queue.after(this.timeoutMs, () => {
      context.emit('confirmed-off', { node, at });
    });
  }

  toKeeper(input: WatchdogGuardInput): void {
    const armed = this.#armed;
    if (armed === undefined) return;
    const now = this.#machine.now();
    for (const effect of stepWatchdogGuard(armed.keeper, input, now))
      this.#perform(armed, effect, input);
    checkKeeperInvariants(armed.keeper);
    checkLeaseInvariants(armed.lease);
    armed.alarm.set(watchdogGuardDeadline(armed.keeper), now);
  }

  #perform(armed: Armed, effect: WatchdogGuardEffect, cause: WatchdogGuardInput): void {
    const { context, name: node } = this.#machine;
    if (effect.kind === 'feed') armed.fedAt = context.now();
    if (effect.kind === 'disarm' && releaseSlots(armed, cause)) this.#armed = undefined;
    if (effect.kind === 'clear-slot') armed.slots?.clear(effect.disk);
    if (effect.kind === 'leave') armed.daemon.requestForAgent({ kind: 'stop' });
    if (effect.kind === 'end-machine') this.#endMachine(effect.how);
    if (effect.kind !== 'note') return;
    context.emit('note', { node, note: effect });
    if (effect.event.startsWith('sbd-')) this.#machine.log(`[${effect.event}] ${effect.text}`);
  }

  #readSlots(armed: Armed, slots: OwnSlots, round: number): void {
    for (const disk of slots.watched.keys()) {
      const reading = armed === this.#armed ? slots.read(disk) : undefined;
      if (reading === undefined) return;
      this.toKeeper({ kind: 'slot', disk, round, reading });
    }
    this.#machine.later(LOOP_MS, () => {
      this.#readSlots(armed, slots, round + 1);
    });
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
      const effects = renewLease(this.#armed.lease, check, now);
      const { context, name: node } = this.#machine;
      for (const each of effects)
        if (each.kind === 'lease') context.emit('lease-renewed', { node, lease: each.lease });
      this.#grant(effects);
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
      this.#endMachine('expired');
      if (this.#isProof) context.emit('confirmed-off', { node, at: context.now() });
    });
  }
}

/** Releases the slots if the keeper would do so before it disarms. Returns false if the watchdog must stay armed. */
function releaseSlots({ daemon, slots, keeper }: Armed, { kind }: WatchdogGuardInput): boolean {
  if (slots === undefined) return true;
  const own = daemon.node.controller.replica.nodes.get(daemon.machine.name);
  if (kind === 'goodbye' && own?.history.some(mayResourceBeActive) === true) return slots.release();
  if (slots.isNew && (keeper.lease?.lease ?? 'idle') === 'idle') slots.release();
  return true;
}
