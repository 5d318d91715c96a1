/** Simulates how the watchdog keeper allocates, reads and releases its node's slots on the shared disks. */
import type { SbdDiskId } from '@holdfast/fencing';
import { sbdDisksToRead, sbdDisksToWrite, type WatchdogSlotState } from '@holdfast/watchdog';
import type { Machine } from '../host/machine.ts';
import {
  isFencingMessage,
  LOOP_MS,
  type SharedDisks,
  type SlotMessage,
  type Slots,
} from './disks.ts';

export class OwnSlots {
  readonly watched: readonly SbdDiskId[];
  /** Whether a slot was newly allocated on at least one disk. */
  isNew = false;
  readonly #machine: Machine;
  readonly #disks: SharedDisks;
  #isReleased = false;

  constructor(machine: Machine, disks: SharedDisks, paths: readonly string[]) {
    this.#machine = machine;
    this.#disks = disks;
    this.watched = paths.map((path) => disks.identify(machine.name, path));
  }

  /** Allocates the slots. A node that was fenced first waits until its slot is cleared or msgwait has elapsed. */
  claim(done: (isClaimed: boolean) => void): void {
    const machine = this.#machine;
    const usable = this.#usable();
    this.isNew = usable.some((slots) => !slots.has(machine.name));
    for (const slots of usable) this.#allocate(slots);
    if (usable.length < sbdDisksToWrite(this.watched.length)) {
      machine.log('the daemon does not start because too few of its SBD disks are usable');
      done(false);
      return;
    }
    const wait = (leftMs: number): void => {
      if (leftMs <= 0) {
        for (const disk of this.watched.keys()) this.clear(disk);
        done(true);
        return;
      }
      machine.later(LOOP_MS, () => {
        wait(this.#usable()[0]?.get(machine.name)?.word === 'clear' ? 0 : leftMs - LOOP_MS);
      });
    };
    const wasFenced = usable.some((slots) => isFencingMessage(slots.get(machine.name)));
    if (wasFenced) machine.log('finds a fencing message in its slot, and waits for msgwait');
    wait(wasFenced ? (this.#disks.header?.msgwaitMs ?? 0) : 0);
  }

  /** Reads the slot on one disk. Returns undefined once the slots have been released. */
  read(disk: number): WatchdogSlotState | undefined {
    if (this.#isReleased) return undefined;
    const slots = this.#open(disk);
    return slots === undefined
      ? { kind: 'failed', why: `${this.watched[disk]?.path ?? ''} is not responding` }
      : { kind: 'read', ...this.#allocate(slots) };
  }

  clear(disk: number): void {
    const { name } = this.#machine;
    this.#open(disk)?.set(name, { word: 'clear', from: name });
  }

  /** Frees the slots. Returns false if the node could still be reported as fenced. */
  release(): boolean {
    const { name } = this.#machine;
    const usable = this.#usable();
    const isBeingFenced = usable.some((slots) => isFencingMessage(slots.get(name)));
    this.#isReleased = true;
    this.#machine.log('releases its SBD slots');
    for (const slots of usable) slots.delete(name);
    return !isBeingFenced && usable.length >= sbdDisksToRead(this.watched.length);
  }

  #allocate(slots: Slots): SlotMessage {
    const { name } = this.#machine;
    const message = slots.get(name) ?? { word: 'clear', from: name };
    slots.set(name, message);
    return message;
  }

  #open(disk: number): Slots | undefined {
    return this.#disks.open(this.#machine.name, this.watched[disk]?.path ?? '');
  }

  #usable(): readonly Slots[] {
    return this.watched.flatMap((_, disk) => this.#open(disk) ?? []);
  }
}
