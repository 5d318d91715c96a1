/** Formats summaries of fencing path tests and failed fencing attempts. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { fenceDrillCommand } from '@holdfast/findings';
import type { FencePath, FenceRecord, FencingStatus } from '@holdfast/ipc';

type Target = FencingStatus['targets'][number];

/** Describes a target's consecutive fencing failures and what happens next. */
export function failedFenceLines({ attempts, node }: Target, now: number): readonly string[] {
  if (attempts === null) return [];
  const { failures, reason, nextAtMs } = attempts;
  const tries = `${failures} consecutive fencing ${failures === 1 ? 'attempt' : 'attempts'} FAILED: ${reason}`;
  const next =
    nextAtMs === null
      ? `retries exhausted, manual action required: repair the device and run "crm resource cleanup", or make sure that ${node} is off and run "crm fence confirm ${node}"`
      : `retrying ${nextAtMs <= now ? 'now' : `in ${formatDuration(milliseconds(nextAtMs - now))}`}`;
  return [`  ${tries}; ${next}`];
}

const EVIDENCE_EFFECTS = {
  verified: 'skips the membership timeouts and the fencing delay; verified devices',
  unverified: 'skips only the fencing delay',
  limited: 'skips only the fencing delay',
  unavailable: 'skips no timeouts or delays',
} as const;

/** Describes how the target's power devices, and probes of its kernel, would shorten a failover. */
export function powerEvidenceLines({
  powerEvidence,
  neighborEvidence,
  isDelayArbitrated,
}: Target): readonly string[] {
  if (powerEvidence === undefined) return [];
  return [
    `  after a power loss, failover ${EVIDENCE_EFFECTS[powerEvidence.state]}: ${powerEvidence.detail}`,
    ...(isDelayArbitrated === true
      ? ["  failover waits for the arbitrator's vote instead of the fencing delay"]
      : neighborEvidenceLines(neighborEvidence)),
  ];
}

function neighborEvidenceLines(evidence: Target['neighborEvidence']): readonly string[] {
  if (evidence === undefined) return [];
  const effect = evidence.isAvailable
    ? 'skips the fencing delay; probed addresses'
    : 'waits for the fencing delay';
  return [`  after a hang or disconnection, failover ${effect}: ${evidence.detail}`];
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** Formats an age using only its largest unit, such as `3 days ago`. */
export function formatAge(atMs: number, now: number): string {
  const age = Math.max(0, now - atMs);
  const [count, unit] =
    age >= DAY_MS
      ? [age / DAY_MS, 'day']
      : age >= HOUR_MS
        ? [age / HOUR_MS, 'hour']
        : [age / MINUTE_MS, 'minute'];
  const whole = Math.floor(count);
  if (whole === 0) return 'just now';
  return `${whole} ${unit}${whole === 1 ? '' : 's'} ago`;
}

/**
 * Returns the status with the failed operations of the history as the last attempts of their paths. The daemon's own
 * record of a path has only drills and successes.
 */
export function withFailedAttempts(
  fencing: FencingStatus,
  fences: readonly FenceRecord[],
): FencingStatus {
  const paths = fencing.paths.map((path) => {
    const levels = fencing.targets.find(({ node }) => node === path.target)?.levels ?? [];
    const failed = fences.findLast((fence) => hasFailedOn(path, fence, levels));
    const atMs = failed?.endedAtMs ?? 0;
    if (failed === undefined || atMs <= (path.last?.atMs ?? 0)) return path;
    const words =
      failed.lastDevice === path.device
        ? failed.detail.replace(`${path.device}: `, '')
        : 'its level did not fence the node';
    const tookMs = Math.max(0, atMs - failed.startedAtMs);
    return { ...path, last: { kind: 'cycled' as const, isGood: false, words, tookMs, atMs } };
  });
  return { ...fencing, paths };
}

/** An operation names only its last device. The cluster tried the earlier levels first, but a drill may skip them. */
function hasFailedOn(
  { target, device, executor }: FencePath,
  fence: FenceRecord,
  levels: Target['levels'],
): boolean {
  const { state, action, origin, lastDevice, isRequested } = fence;
  if (state !== 'failed' || action === 'on' || fence.target !== target || origin !== executor)
    return false;
  const reached = levels.findIndex((level) => level.includes(lastDevice ?? ''));
  const earlier = isRequested === true ? [] : levels.slice(0, Math.max(0, reached));
  return lastDevice === device || earlier.some((level) => level.join() === device);
}

/**
 * Summarizes all fencing paths in one sentence, with the latest failure, the number of unverified paths, or the oldest
 * successful test. Returns an empty string if there are no devices.
 */
export function fenceProofSentence(all: readonly FencePath[], now: number): string {
  const paths = all.filter(({ isManual }) => isManual !== true);
  const never = paths.filter(({ goodAtMs }) => goodAtMs === null);
  const next = never.find(({ isWatchdog }) => isWatchdog !== true) ?? never[0];
  const failing = paths.flatMap((path) =>
    path.last?.isGood === false ? [{ ...path, at: path.last.atMs }] : [],
  );
  const [failed] = failing.sort((a, b) => b.at - a.at);
  const proven = paths.flatMap((path) =>
    path.goodAtMs === null ? [] : [{ ...path, at: path.goodAtMs }],
  );
  const [oldest] = proven.sort((a, b) => a.at - b.at);
  const bad = failed === undefined ? '' : `; ${failing.length} FAILED the last test`;
  if (next !== undefined)
    return `Fencing: ${never.length} of ${paths.length} paths were NEVER TESTED${bad} (${next.isWatchdog === true ? fenceDrillCommand(next) : 'crm fence drill NODE'})`;
  if (failed !== undefined)
    return `Fencing: the last attempt FAILED ${formatAge(failed.at, now)} (${pathText(failed)})`;
  if (oldest === undefined) return '';
  return `Fencing: the oldest successful test was ${formatAge(oldest.at, now)} (${pathText(oldest)})`;
}

function pathText({ target, device, executor }: FencePath): string {
  return `${target} via ${device} from ${executor}`;
}
