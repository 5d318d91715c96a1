/** Publishes the warnings of this node's resources as a member report. */
import {
  type Instant,
  instantAfter,
  milliseconds,
  note,
  type Note,
  wallClockNow,
} from '@holdfast/base';
import type { ExecutorState } from '@holdfast/executor';
import type { MemberReport, ReportEntry } from '@holdfast/ipc/reports';
import type { DaemonLog } from '../process/log.ts';
import {
  listReport,
  type MemberReportPublisher,
  publishMemberReport,
  readMemberReport,
} from './reports.ts';
import type { VolumeWarning, VolumeWatch } from './volume-warnings.ts';

type Entry = ReportEntry<'warnings'>;

type ResourceWarningDrivers = {
  readonly executor: Pick<ExecutorState, 'warnings' | 'warningsRevision'>;
  readonly volumes?: Pick<VolumeWatch, 'update' | 'warnings'>;
  /** Returns this node's report as currently replicated in the cluster. */
  readonly read: () => MemberReport<'warnings'> | undefined;
  readonly publish: (report: MemberReport<'warnings'> | null) => void;
  readonly log: (note: Note) => void;
  readonly wallClockNow: () => number;
};

/**
 * A message may contain numbers that keep changing, so an update that affects only the message text is sent at most
 * once per interval.
 */
const REFRESH_EVERY = milliseconds(10_000);
/**
 * After a daemon restart, a warning keeps its original start time if the monitor reports it again within this period.
 */
const INHERIT_FOR = milliseconds(10 * 60_000);
const ENTRIES_MAX = 200;

export function openResourceWarningPublisher(
  driver: MemberReportPublisher & { readonly parts: { readonly log: DaemonLog } },
  volumes: VolumeWatch,
): ResourceWarningPublisher {
  const { node, log } = driver.parts;
  return new ResourceWarningPublisher({
    executor: node.executor,
    volumes,
    read: () => readMemberReport(node, 'warnings'),
    publish: (report) => void publishMemberReport(driver, 'warnings', report),
    log: (entry) => {
      log.write(entry);
    },
    wallClockNow,
  });
}

export class ResourceWarningPublisher {
  readonly #drivers: ResourceWarningDrivers;
  #revision = 0;
  #ofVolumes: readonly VolumeWarning[] = [];
  #refreshAt: Instant | undefined;
  #entries: readonly Entry[] = [];
  /** The start times in the previous daemon's report. */
  readonly #inherited = new Map<string, number>();
  #inheritUntil: Instant | undefined;

  constructor(drivers: ResourceWarningDrivers) {
    this.#drivers = drivers;
  }

  /** Call this after each input to the node. Also corrects the replicated report if it is missing or stale. */
  update(now: Instant): void {
    const { executor, read, publish } = this.#drivers;
    const haveVolumesChanged = this.#updateVolumes(now);
    const isDue = this.#refreshAt === undefined || this.#refreshAt <= now;
    if (!isDue && !haveVolumesChanged && executor.warningsRevision === this.#revision) return;
    this.#revision = executor.warningsRevision;
    const published = read()?.entries ?? [];
    this.#inherit(published, now);
    const entries = this.#currentEntries(now);
    this.#logChanges(entries);
    this.#entries = entries;
    if (!isDue && entries.map(keyOf).join() === published.map(keyOf).join()) return;
    this.#refreshAt = instantAfter(now, REFRESH_EVERY);
    if (JSON.stringify(entries) !== JSON.stringify(published)) publish(listReport(entries));
  }

  #updateVolumes(now: Instant): boolean {
    const { volumes } = this.#drivers;
    volumes?.update(now);
    if (volumes === undefined || volumes.warnings === this.#ofVolumes) return false;
    this.#ofVolumes = volumes.warnings;
    return true;
  }

  #inherit(published: readonly Entry[], now: Instant): void {
    if (this.#inheritUntil === undefined) {
      this.#inheritUntil = instantAfter(now, INHERIT_FOR);
      for (const entry of published) this.#inherited.set(keyOf(entry), entry.sinceMs);
    } else if (this.#inheritUntil <= now) this.#inherited.clear();
  }

  #currentEntries(now: Instant): readonly Entry[] {
    const { executor, wallClockNow } = this.#drivers;
    const known = new Map(this.#entries.map((entry) => [keyOf(entry), entry.sinceMs]));
    const warnings = [
      ...[...executor.warnings].flatMap(([resource, { active }]) =>
        active.map((each) => ({ ...each, resource })),
      ),
      ...this.#ofVolumes.map((each) => ({ ...each, since: now })),
    ];
    const entries = warnings.map(({ resource, code, message, since, harmless }) => {
      const key = keyOf({ resource, code });
      const earlier = known.get(key) ?? this.#inherited.get(key);
      this.#inherited.delete(key);
      const sinceMs = earlier ?? Math.round(wallClockNow() - (now - since));
      return { resource, code, message, sinceMs, ...(harmless === true && { isHarmless: true }) };
    });
    return entries.slice(0, ENTRIES_MAX);
  }

  #logChanges(entries: readonly Entry[]): void {
    const { log } = this.#drivers;
    const [before, after] = [new Set(this.#entries.map(keyOf)), new Set(entries.map(keyOf))];
    for (const { resource, code, message } of entries)
      if (!before.has(keyOf({ resource, code })))
        log(note('warning', 'resource-warning', `${resource}: ${message} (${code})`));
    for (const { resource, code } of this.#entries)
      if (!after.has(keyOf({ resource, code })))
        log(note('notice', 'resource-warning-cleared', `${resource}: warning ${code} has cleared`));
  }
}

function keyOf({ resource, code }: Pick<Entry, 'resource' | 'code'>): string {
  return `${resource} ${code}`;
}
