/** Records the results of queries: baselines while a node responds, and the latest status while it is silent. */
import { type CallId, type NodeId, note, redactSecrets } from '@holdfast/base';
import { FENCE_DEVICE_STATUS_EXIT, isRetryableFencingFailure } from '@holdfast/fencing';
import { QUERY_TIMEOUT_MS, RECHECK_MS } from './queries.ts';
import { parsePowerDetails, type PowerReading, showsNoPower } from './reading.ts';
import type { PowerPath, PowerPeer, StepContext } from './state.ts';
import { distrustPath } from './verification.ts';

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
  { state, effects }: StepContext,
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
  if (isRetryableFencingFailure(failure) || state.denied.has(id)) return;
  state.denied.add(id);
  const text = `${id} will not be queried until it is reconfigured or passes a drill: ${failure}`;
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
  if (silence !== undefined) {
    if (reading.sentAt > silence.since) path.latest = reading;
  } else if (path.target === peer.name && !turn.state.fenceTargets.includes(peer.name))
    onBaseline(turn, path, reading);
}

/**
 * A node that has just lost power is not silent yet. A report of no power is therefore considered wrong only if the
 * node still responds when the device repeats it.
 */
function onBaseline(turn: StepContext, path: PowerPath, reading: PowerReading): void {
  if (showsNoPower(reading, path.baseline) && !path.isMisreporting) {
    path.doubtedAt ??= reading.receivedAt;
    if (reading.sentAt < path.doubtedAt + RECHECK_MS) return;
    if (reading.isOff) distrustPath(turn, path);
  }
  path.doubtedAt = undefined;
  path.failures = 0;
  path.isMisreporting = reading.isOff;
  path.baseline = reading.isOff ? undefined : reading;
}

/** Discards the responses from a period of silence that has ended, and queries the devices again. */
export function onSilenceEnded({ state, now }: StepContext, id: NodeId): void {
  state.silences.delete(id);
  const peer = [...state.peers.values()].find((each) => each.id === id);
  for (const path of peer === undefined ? [] : [...peer.paths, ...peer.ownPaths]) {
    if (path.latest !== undefined && showsNoPower(path.latest, path.baseline))
      path.doubtedAt ??= now;
    path.latest = undefined;
    if (path.baseline === undefined) continue;
    // The device may have restarted, and queries during the silence have not renewed the baseline.
    if (path.failures > 0) path.baseline = undefined;
    path.lastSentAt = undefined;
  }
}
