/**
 * Has a member fenced whose state disk keeps hanging. Such a member prevents every configuration change, including
 * those that DRBD and PostgreSQL need in order to continue without it.
 *
 * This node must complete flushed writes throughout the wait, so a stall of storage that all nodes share fences none.
 */
import { formatDuration, milliseconds, type NodeName, note, type Note } from '@holdfast/base';

export const HUNG_DISK_CHECK_MS = 10_000;
const CHECKS = 12;

export type HungDiskDrivers = {
  /** Returns the other members that report a hanging disk. */
  readonly hungMembers: () => readonly NodeName[];
  /** Resolves with true if this node has promptly completed a flushed write. */
  readonly probeOwnDisk: () => Promise<boolean>;
  /** Resolves with true if the node can be fenced and all of its services would run elsewhere. */
  readonly canTakeOver: (node: NodeName) => Promise<boolean>;
  /** Sets or removes the node's `terminate` attribute. */
  readonly requestFencing: (node: NodeName, isWanted: boolean) => void;
  readonly log: (entry: Note) => void;
};

export class HungDiskWatch {
  readonly #drivers: HungDiskDrivers;
  readonly #requested = new Set<NodeName>();
  /** The number of consecutive checks in which each member's disk hung and the local one worked. */
  #counts = new Map<NodeName, number>();

  constructor(drivers: HungDiskDrivers) {
    this.#drivers = drivers;
  }

  /** Call this every `HUNG_DISK_CHECK_MS`. */
  async check(): Promise<void> {
    const { hungMembers, probeOwnDisk, canTakeOver, requestFencing, log } = this.#drivers;
    const hung = hungMembers().length > 0 && (await probeOwnDisk()) ? hungMembers() : [];
    this.#counts = new Map(hung.map((node) => [node, (this.#counts.get(node) ?? 0) + 1]));
    for (const node of this.#requested) {
      if (hung.includes(node)) continue;
      this.#requested.delete(node);
      requestFencing(node, false);
    }
    for (const [node, count] of this.#counts) {
      if (count <= CHECKS || this.#requested.has(node) || !(await canTakeOver(node))) continue;
      this.#requested.add(node);
      const time = formatDuration(milliseconds(CHECKS * HUNG_DISK_CHECK_MS));
      const text = `the state disk of ${node} has been hanging for more than ${time}; requesting that ${node} be fenced`;
      log(note('error', 'stalled', text, { node }));
      requestFencing(node, true);
    }
  }
}
