/** Keeps the log entries of the last node loss, so that metrics can report its phases without access to the log. */
import type { Note } from '@holdfast/base';
import type { DaemonLogLine } from '@holdfast/crm-status';

const LINES_MAX = 10_000;
const RELEVANT: ReadonlySet<string> = new Set([
  'membership',
  'node-lost',
  'fence-delay-ended',
  'fence-confirmed',
  'fence-by-hand',
]);

export class FailoverJournal {
  #gather: DaemonLogLine | undefined;
  #lines: DaemonLogLine[] = [];
  /** The resources of the lost nodes that have not been started or promoted since. */
  #awaited = new Set<string>();

  /** Starts with the search for members that ended with the loss of one or more nodes. */
  get lines(): readonly DaemonLogLine[] {
    return this.#lines;
  }

  add({ severity, event, fields = {} }: Note, atMs: number): void {
    if (event !== 'gather' && !RELEVANT.has(event) && !this.#isRecovery(event, fields)) return;
    const line = { atMs, node: '', severity, event, text: '', fields };
    if (event === 'gather') this.#gather = line;
    else {
      if (event === 'node-lost') this.#onLoss(fields);
      if (this.#lines.length < LINES_MAX) this.#lines.push(line);
    }
  }

  #onLoss({ active = [] }: NonNullable<Note['fields']>): void {
    // Nodes that are lost together share one search.
    if (this.#gather !== undefined) [this.#lines, this.#awaited] = [[this.#gather], new Set()];
    this.#gather = undefined;
    for (const { resource, isPromoted } of active)
      this.#awaited.add(`${resource} ${isPromoted ? 'promote' : 'start'}`);
  }

  #isRecovery(event: string, { operation }: NonNullable<Note['fields']>): boolean {
    if (event !== 'op-done' || operation === undefined || this.#awaited.size === 0) return false;
    return this.#awaited.delete(`${operation.resource.replace(/:\d+$/, '')} ${operation.task}`);
  }
}
