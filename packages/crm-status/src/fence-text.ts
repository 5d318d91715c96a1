/** Formats summaries of fencing path tests and failed fencing attempts. */
import { formatDuration, milliseconds } from '@holdfast/base';
import { fenceDrillCommand } from '@holdfast/findings';
import type { FencePath, FencingStatus } from '@holdfast/ipc';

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
 * Summarizes all fencing paths in one sentence, with either the oldest successful test or the number of unverified
 * paths. Returns an empty string if there are no devices.
 */
export function fenceProofSentence(all: readonly FencePath[], now: number): string {
  const paths = all.filter(({ isManual }) => isManual !== true);
  const never = paths.filter(({ goodAtMs }) => goodAtMs === null);
  const next = never.find(({ isWatchdog }) => isWatchdog !== true) ?? never[0];
  const failing = paths.filter(({ last }) => last?.isGood === false).length;
  const proven = paths.flatMap((path) =>
    path.goodAtMs === null ? [] : [{ ...path, at: path.goodAtMs }],
  );
  const [oldest] = proven.sort((a, b) => a.at - b.at);
  const bad = failing === 0 ? '' : `; ${failing} FAILED the last test`;
  if (next !== undefined)
    return `Fencing: ${never.length} of ${paths.length} paths were NEVER TESTED${bad} (${next.isWatchdog === true ? fenceDrillCommand(next) : 'crm fence drill NODE'})`;
  if (oldest === undefined) return '';
  return `Fencing: the oldest successful test was ${formatAge(oldest.at, now)} (${oldest.target} via ${oldest.device} from ${oldest.executor})${bad}`;
}
