/** Tracks when and why nodes were lost, as observed by this daemon. */
import type { AlertEvent } from '@holdfast/alerts';
import type { Note } from '@holdfast/base';
import type { ClusterStatus } from '@holdfast/ipc';

type Lost = ClusterStatus['lost'][number];

export class LostNodes {
  readonly #since = new Map<string, number>();
  readonly #causes = new Map<string, Lost['cause']>();

  onEvent(event: AlertEvent, atMs: number): void {
    if (event.kind !== 'node') return;
    if (event.state === 'lost') this.#since.set(event.node, atMs);
    else this.#since.delete(event.node);
  }

  onNote({ event, fields: { node = '', members = [] } = {} }: Note): void {
    if (event === 'power-lost') this.#causes.set(node, 'power-loss');
    else if (event === 'node-lost' && !this.#causes.has(node)) this.#causes.set(node, 'failure');
    else if (event === 'membership') for (const each of members) this.#causes.delete(each);
  }

  list(): readonly Lost[] {
    return [...this.#since].map(([node, sinceMs]) => {
      const cause = this.#causes.get(node);
      return { node, sinceMs, ...(cause && { cause }) };
    });
  }
}
