/** Runs the preflight checks that are due on this node, one at a time, and keeps their results. */
import { errorMessage, type NodeName, PREFLIGHT_FAILED, UNKNOWN_DIGEST } from '@holdfast/base';
import type { PreflightFindings, PreflightRecord } from '@holdfast/ipc';
import { foundProblems, hasPreflightResult, preflightDigest } from '@holdfast/readiness';
import type { PreflightRequest } from '@holdfast/runners';
import { StartLog } from './starts.ts';
import type { PreflightTarget } from './targets.ts';

export type ExaminerDrivers = {
  readonly self: string;
  readonly now: () => number;
  readonly preflight: (request: PreflightRequest, peer?: NodeName) => Promise<PreflightFindings>;
  /** Returns the other nodes' records of a resource. */
  readonly peerRecords: (resource: string) => readonly PreflightRecord[];
};

/** Cheap checks are repeated more often than expensive ones. */
const PERIOD = { leastMs: 60_000, mostMs: 180_000, perMsOfWork: 4000 };
/** A check that has found a problem is repeated sooner, to notice the repair. */
const RETRY_MS = 30_000;
/** A service that has just started may not have opened its ports and files yet. */
const FOLLOW_UP_MS = 10_000;

type Examined = {
  readonly needsFollowUp: boolean;
  readonly record: PreflightRecord;
  readonly trigger: string;
  readonly at: number;
  readonly tookMs: number;
};

export class Examiner {
  readonly starts: StartLog;
  readonly #drivers: ExaminerDrivers;
  readonly #examined = new Map<string, Examined>();

  constructor(drivers: ExaminerDrivers, saved: StartLog['all']) {
    this.#drivers = drivers;
    this.starts = new StartLog(saved);
  }

  get records(): readonly PreflightRecord[] {
    return [...this.#examined.values()].map(({ record }) => record);
  }

  /** The time until the next round, unless something changes. */
  get pauseMs(): number {
    if ([...this.#examined.values()].some(({ needsFollowUp }) => needsFollowUp))
      return FOLLOW_UP_MS;
    return this.records.some(({ problems }) => problems.length > 0) ? RETRY_MS : this.#periodMs();
  }

  /** Examines the targets that have changed, are due or were requested. It stops early if `mayContinue` returns false. */
  async round(
    targets: readonly PreflightTarget[],
    mayContinue: () => boolean,
    isRequested: (resource: string) => boolean = () => false,
  ): Promise<void> {
    this.starts.keepOnly(targets.map(({ resource }) => resource));
    for (const id of this.#examined.keys()) {
      const target = targets.find(({ resource }) => resource === id);
      // Between a cleanup and the next probe, the last result stays in effect.
      if (target?.request === undefined && target?.history.length !== 0) this.#examined.delete(id);
    }
    const periodMs = this.#periodMs();
    for (const target of targets) {
      if (!mayContinue()) return;
      if (
        target.request !== undefined &&
        (isRequested(target.resource) || this.#isDue(target, periodMs))
      )
        await this.#examine(target, {
          ...target.request,
          isRequested: isRequested(target.resource),
        });
    }
  }

  #periodMs(): number {
    const workMs = [...this.#examined.values()].reduce((sum, { tookMs }) => sum + tookMs, 0);
    return Math.min(PERIOD.mostMs, Math.max(PERIOD.leastMs, workMs * PERIOD.perMsOfWork));
  }

  #isDue(target: PreflightTarget, periodMs: number): boolean {
    if (!target.isManaged) return false;
    const known = this.#examined.get(target.resource);
    if (known?.trigger !== triggerOf(target, this.#learned(target))) return true;
    if (known.needsFollowUp && this.#drivers.now() - known.at >= FOLLOW_UP_MS / 2) return true;
    return known.record.problems.length > 0 || this.#drivers.now() - known.at >= periodMs;
  }

  /** Facts from an instance with other parameters do not apply here. */
  #learned({ resource, settings, request }: PreflightTarget): readonly string[] {
    if (request?.isActive === true) return [];
    const records = this.#drivers
      .peerRecords(resource)
      .filter((each) => each.settings === settings);
    return [...new Set(records.flatMap(({ learned = [] }) => learned))];
  }

  async #examine(target: PreflightTarget, request: PreflightRequest): Promise<void> {
    const { self: node, now, preflight, peerRecords } = this.#drivers;
    const { resource, settings } = target;
    const at = now();
    const learned = this.#learned(target);
    const trigger = triggerOf(target, learned);
    const needsFollowUp =
      request.isActive && target.isManaged && trigger !== this.#examined.get(resource)?.trigger;
    const findings = await preflight({ ...request, learned }, target.peer).catch(
      (cause: unknown): PreflightFindings => ({
        problems: [{ code: PREFLIGHT_FAILED, message: errorMessage(cause) }],
        unknown: [],
        files: [],
      }),
    );
    const fingerprint = preflightDigest([
      settings,
      findings.files
        .filter(({ digest }) => digest !== UNKNOWN_DIGEST)
        .map(({ name, digest }) => [name, digest])
        .sort(),
    ]);
    if (hasPreflightResult(findings))
      this.starts.onExamined(resource, at, {
        fingerprint,
        peerFingerprints: [...new Set(peerRecords(resource).map((each) => each.fingerprint))],
      });
    if (foundProblems(findings).length > 0) this.starts.onProblem(resource);
    const starts = this.starts.of(resource);
    const record = { node, resource, settings, fingerprint, ...findings, starts };
    this.#examined.set(resource, { record, trigger, needsFollowUp, at, tookMs: now() - at });
  }
}

/** Changes with the parameters and the learned facts, and with every start, stop, failure and cleanup. */
function triggerOf(
  { settings, history, isManaged, peer, request }: PreflightTarget,
  learned: readonly string[],
): string {
  return [
    settings,
    isManaged,
    peer,
    request?.acceptsBlockedPorts,
    request?.check?.command,
    ...learned,
    ...history.map(({ callId, rc }) => `${callId}:${rc}`),
  ].join();
}
