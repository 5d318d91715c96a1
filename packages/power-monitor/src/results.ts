/** Records the results of queries: baselines while a node responds, and the latest status while it is silent. */
import {
  type CallId,
  formatDuration,
  type Instant,
  milliseconds,
  type NodeId,
  note,
  redactSecrets,
} from '@holdfast/base';
import {
  deniedLoginRetryMs,
  FENCE_DEVICE_STATUS_EXIT,
  isRetryableFencingFailure,
  outletTimesOf,
} from '@holdfast/fencing';
import { QUERY_TIMEOUT_MS, RECHECK_MS } from './queries.ts';
import {
  hasRestarted,
  hasUnloadedPlug,
  parsePowerDetails,
  type PowerReading,
  showsNoPower,
} from './reading.ts';
import type { PowerPath, PowerPeer, StepContext } from './state.ts';
import { misreportText, recordMisreport, settleUnloadedMeters } from './verification.ts';

/** The longest time for which a device that has just started may report wrong values. */
const STARTING_MS_MAX = 180_000;

type QueryResult = { readonly call: CallId; readonly code: number; readonly output: string };

/** Ignores the result if its path has been reconfigured or its node has restarted since the query was sent. */
export function onQueryResult(turn: StepContext, { call, code, output }: QueryResult): void {
  for (const peer of turn.state.peers.values()) {
    const path = [...peer.paths, ...peer.ownPaths].find(({ query }) => query?.call === call);
    if (path?.query === undefined) continue;
    const { sentAt } = path.query;
    path.query = undefined;
    const isOff = code === FENCE_DEVICE_STATUS_EXIT.off;
    if (isOff || code === FENCE_DEVICE_STATUS_EXIT.on)
      onReading(turn, peer, path, {
        sentAt,
        receivedAt: turn.now,
        isOff,
        ...parsePowerDetails(output),
        ...(turn.state.records.unmetered.includes(path.key) && { watts: undefined }),
      });
    else {
      const lastLine =
        redactSecrets(output, path.device.parameters).trim().split('\n').at(-1) ?? '';
      onFailure(turn, peer, path, lastLine === '' ? `exit code ${code}` : lastLine);
    }
  }
}

export function expireQueries(turn: StepContext): void {
  for (const peer of turn.state.peers.values())
    for (const path of [...peer.paths, ...peer.ownPaths]) {
      if (path.query === undefined || turn.now < path.query.sentAt + QUERY_TIMEOUT_MS) continue;
      turn.effects.push({ kind: 'kill-device', call: path.query.call });
      path.query = undefined;
      onFailure(turn, peer, path, 'it did not respond in time');
    }
}

function onFailure(
  { state, now, effects }: StepContext,
  peer: PowerPeer,
  path: PowerPath,
  failure: string,
): void {
  const { id } = path.device;
  path.failures += 1;
  path.failure = failure;
  if (!state.silences.has(peer.id)) {
    path.baseline = undefined;
    path.doubtedAt = undefined;
  }
  const { count, retryAt } = state.denied.get(id) ?? { count: 0, retryAt: now };
  if (isRetryableFencingFailure(failure) || now < retryAt) return;
  const pauseMs = milliseconds(deniedLoginRetryMs(count + 1));
  state.denied.set(id, { count: count + 1, retryAt: now + pauseMs });
  const text = `${id} will not be queried for ${formatDuration(pauseMs)}: ${failure}`;
  effects.push(note('warning', 'power-query-denied', text, { node: peer.name }));
}

function onReading(
  turn: StepContext,
  peer: PowerPeer,
  path: PowerPath,
  reading: PowerReading,
): void {
  const silence = turn.state.silences.get(peer.id);
  path.failure = undefined;
  turn.state.denied.delete(path.device.id);
  if (silence !== undefined) {
    if (reading.sentAt > silence.since) path.latest = reading;
  } else if (path.target === peer.name && !turn.state.fenceTargets.includes(peer.name))
    onBaseline(turn, path, reading);
}

/**
 * A node that has just lost power runs until its supply has drained, and its silence is noticed later still. A report of
 * no power is therefore considered wrong only if the node responds when the device repeats it after that time.
 */
function onBaseline(turn: StepContext, path: PowerPath, reading: PowerReading): void {
  const misreport = reading.isOff ? 'off' : hasUnloadedPlug(reading) ? 'no-load' : undefined;
  const isNew = misreport !== undefined && misreport !== path.misreport;
  if (isNew) {
    doubt(path, reading, reading.receivedAt);
    const waitMs = outletTimesOf(path.device).dischargeMs + RECHECK_MS;
    if (reading.sentAt < (path.doubtedAt ?? Infinity) + waitMs) return;
    path.excusedUntil = mayBeStarting(path, reading) ? turn.now + STARTING_MS_MAX : 0;
  }
  recordBaseline(turn, path, misreport, reading);
  if (isNew) recordMisreport(turn, path);
}

function doubt(path: PowerPath, reading: PowerReading, at: Instant): void {
  path.doubtedAt ??= at;
  if (!reading.isOff && !mayBeStarting(path, reading))
    path.hasLoadVanished ||= showsNoPower(reading, path.baseline);
}

/** The state of an outlet is wrong only while the device starts. */
function mayBeStarting({ baseline }: PowerPath, reading: PowerReading): boolean {
  return baseline === undefined || hasRestarted(reading, baseline) === true;
}

function recordBaseline(
  turn: StepContext,
  path: PowerPath,
  misreport: PowerPath['misreport'],
  reading: PowerReading,
): void {
  if (misreport === undefined && reading.watts !== undefined)
    settleUnloadedMeters(turn, [path], 'erratic');
  // A response without a reading does not show that the load is back.
  const isUnloaded = turn.state.records.unloaded.includes(path.key);
  path.misreport = misreport ?? (isUnloaded ? 'no-load' : undefined);
  path.doubtedAt = undefined;
  path.hasLoadVanished = false;
  path.failures = 0;
  const watts = turn.state.records.erratic.includes(path.key) ? undefined : reading.watts;
  path.baseline = reading.isOff ? undefined : { ...reading, watts };
  const offVerdict = turn.now < path.excusedUntil ? 'starting' : 'no-power';
  turn.effects.push({
    kind: 'path-finding',
    target: path.target,
    device: path.device.id,
    verdict: path.misreport === 'off' ? offVerdict : (path.misreport ?? 'power'),
    text: path.misreport === undefined ? 'status: on' : misreportText(path),
  });
}

/** Discards the responses from a period of silence that has ended, and queries the devices again. */
export function onSilenceEnded({ state, now }: StepContext, id: NodeId): void {
  state.silences.delete(id);
  const peer = [...state.peers.values()].find((each) => each.id === id);
  for (const path of peer === undefined ? [] : [...peer.paths, ...peer.ownPaths]) {
    if (path.latest !== undefined && showsNoPower(path.latest, path.baseline))
      doubt(path, path.latest, now);
    path.latest = undefined;
    if (path.baseline === undefined) continue;
    // The device may have restarted, and queries during the silence have not renewed the baseline.
    if (path.failures > 0) path.baseline = undefined;
    path.lastSentAt = undefined;
  }
}
