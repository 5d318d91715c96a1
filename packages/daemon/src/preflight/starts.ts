/** Records the last start and promotion of each resource. The history forgets them, and files a reload as a start. */
import type { AlertEvent } from '@holdfast/alerts';
import { isFailedOperation, resourceBaseName } from '@holdfast/controller';
import type { PreflightRecord, StartRecord } from '@holdfast/ipc';

export type OperationEvent = AlertEvent & { readonly kind: 'resource' };

/**
 * For this long, a failed monitor still disproves a start, because a service manager may report success before the
 * program has read its configuration. Files that are examined later may not be those that the start has used.
 */
const RECENT_MS = 60_000;

/** Replaces the fingerprint of a failure that is not expected to recur merely because the files are the same. */
const NOT_RECURRING = 'none';

const TASKS: Readonly<Record<string, StartRecord['task']>> = {
  start: 'start',
  migrate_from: 'start',
  promote: 'promote',
};

/** `endedAt` is on the monotonic clock. The record's fingerprint is empty until the resource has been examined. */
type Entry = { record: StartRecord; readonly endedAt: number };

export class StartLog {
  readonly #entries: Map<string, readonly Entry[]>;

  constructor(saved: readonly Pick<PreflightRecord, 'resource' | 'starts'>[]) {
    this.#entries = new Map(
      saved.map(({ resource, starts }) => [
        resource,
        starts.map((record) => ({ record, endedAt: -Infinity })),
      ]),
    );
  }

  get all(): readonly Pick<PreflightRecord, 'resource' | 'starts'>[] {
    return [...this.#entries.keys()].map((resource) => ({ resource, starts: this.of(resource) }));
  }

  of(resource: string): readonly StartRecord[] {
    return (this.#entries.get(resource) ?? []).map(({ record }) => record);
  }

  onOperation(event: OperationEvent, now: number, atMs: number): void {
    const resource = resourceBaseName(event.resource);
    const task = TASKS[event.task];
    const failure = isFailedOperation({ ...event, opStatus: event.status })
      ? `${event.task}: ${event.description}`
      : null;
    if (task !== undefined) {
      const record = {
        task,
        fingerprint: failure === null || event.task === 'start' ? '' : NOT_RECURRING,
        peerFingerprints: [],
        atMs,
        tookMs: event.execMs,
        failure,
      };
      const others = (this.#entries.get(resource) ?? []).filter(
        (each) => each.record.task !== task,
      );
      this.#entries.set(resource, [...others, { record, endedAt: now }]);
    } else if (event.intervalMs > 0 && failure !== null)
      for (const entry of this.#recent(resource, now))
        entry.record = { ...entry.record, failure, fingerprint: NOT_RECURRING };
  }

  onExamined(
    resource: string,
    now: number,
    fingerprints: Pick<StartRecord, 'fingerprint' | 'peerFingerprints'>,
  ): void {
    for (const entry of this.#recent(resource, now))
      if (entry.record.fingerprint === '') entry.record = { ...entry.record, ...fingerprints };
  }

  /** A problem that the checks can see is taken to be the cause of a failed start, and they will see its repair too. */
  onProblem(resource: string): void {
    for (const entry of this.#entries.get(resource) ?? [])
      if (entry.record.failure !== null)
        entry.record = { ...entry.record, fingerprint: NOT_RECURRING };
  }

  keepOnly(resources: readonly string[]): void {
    for (const id of this.#entries.keys()) if (!resources.includes(id)) this.#entries.delete(id);
  }

  #recent(resource: string, now: number): readonly Entry[] {
    return (this.#entries.get(resource) ?? []).filter(({ endedAt }) => now - endedAt < RECENT_MS);
  }
}
