/** Tracks when nodes were lost, as observed by this daemon. */
import type { AlertEvent } from '@holdfast/alerts';
import type { ClusterStatus } from '@holdfast/ipc';

export class LostNodes {
  readonly #since = new Map<string, number>();

  onEvent(event: AlertEvent, atMs: number): void {
    if (event.kind !== 'node') return;
    if (event.state === 'lost') this.#since.set(event.node, atMs);
    else this.#since.delete(event.node);
  }

  list(): NonNullable<ClusterStatus['lost']> {
    return [...this.#since].map(([node, sinceMs]) => ({ node, sinceMs }));
  }
}
