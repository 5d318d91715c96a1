/** One outlet of a power device: a relay that feeds a machine's power supply. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OutletCommand } from './command.ts';
import type { PduEventLog, PduEventSource } from './event-log.ts';
import type { PowerFeed, MachinePower, SupplyCondition } from './machine.ts';
import { findLabProcesses, type LabProcess } from './processes.ts';

/** How long a reboot leaves the machine without power. */
const REBOOT_PAUSE_MS = 200;

type OutletParts = {
  readonly number: number;
  readonly name: string;
  /** The connected power supply, or undefined if nothing is plugged in. */
  readonly feed: PowerFeed | undefined;
  readonly log: PduEventLog;
};

/**
 * An outlet that executes commands sequentially. It reports "off" only after all processes that were powered solely by
 * this outlet have terminated, unless the machine has a `holdUpMs`.
 */
export class Outlet {
  readonly number: number;
  readonly name: string;
  readonly #parts: OutletParts;
  #power: MachinePower = 'off';
  #ordered: OutletCommand | undefined;
  #queue: Promise<void> = Promise.resolve();
  #waiting = 0;

  constructor(parts: OutletParts) {
    this.#parts = parts;
    this.number = parts.number;
    this.name = parts.name;
  }

  get power(): MachinePower {
    return this.#parts.feed?.power?.() ?? this.#power;
  }

  /** The most recent command, whether or not it was executed. */
  get ordered(): OutletCommand | undefined {
    return this.#ordered;
  }

  /** Whether a command is in progress. */
  get isPending(): boolean {
    return this.#waiting > 0;
  }

  get machine(): string | undefined {
    return this.#parts.feed?.machine.name;
  }

  get pid(): number | undefined {
    return this.power === 'on' ? this.#parts.feed?.machine.pid : undefined;
  }

  processes(): LabProcess[] {
    const machine = this.#parts.feed?.machine;
    return machine === undefined ? [] : findLabProcesses(machine.mark);
  }

  /** The condition of the connected power supply, or undefined if the outlet feeds none. */
  get supplyCondition(): SupplyCondition | undefined {
    return this.#parts.feed?.unit?.condition();
  }

  /** Returns the power that the outlet delivered `lagMs` milliseconds ago. */
  watts(lagMs = 0): number {
    return this.#parts.feed?.unit?.watts(lagMs) ?? 0;
  }

  /** Breaks or repairs the connected power supply without moving the relay. Rejects if the outlet feeds none. */
  async setSupplyCondition(condition: SupplyCondition, by: PduEventSource): Promise<void> {
    const { log, feed } = this.#parts;
    if (feed?.unit === undefined)
      throw new Error(
        `outlet ${this.number} feeds no power supply; name a PDU outlet with a machine`,
      );
    log.add({ kind: 'supply', outlet: this.number, condition }, by);
    await feed.unit.setCondition(condition);
  }

  /** Records a command without executing it. */
  note(command: OutletCommand): void {
    this.#ordered = command;
  }

  /**
   * Executes `command` after all earlier commands and a further delay of `lateMs`. Resolves when the switch is
   * complete.
   */
  switch(command: OutletCommand, by: PduEventSource, lateMs = 0): Promise<void> {
    this.#ordered = command;
    this.#waiting += 1;
    const done = this.#queue
      .then(() => this.#carryOut(command, by, lateMs))
      .finally(() => {
        this.#waiting -= 1;
      });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  async #carryOut(command: OutletCommand, by: PduEventSource, lateMs: number): Promise<void> {
    if (lateMs > 0) await sleep(lateMs);
    if (command !== 'on') await this.#off(by);
    if (command === 'reboot') await sleep(REBOOT_PAUSE_MS);
    if (command !== 'off') await this.#on(by);
  }

  async #off(by: PduEventSource): Promise<void> {
    if (this.power === 'off') return;
    const { log, feed } = this.#parts;
    log.add({ kind: 'cutting', outlet: this.number }, by);
    await feed?.supply('off');
    this.#power = 'off';
    log.add({ kind: 'off', outlet: this.number }, by);
  }

  async #on(by: PduEventSource): Promise<void> {
    if (this.power === 'on') return;
    const { log, feed } = this.#parts;
    await feed?.supply('on');
    this.#power = 'on';
    log.add({ kind: 'on', outlet: this.number, pid: feed?.machine.pid ?? 0 }, by);
  }
}
