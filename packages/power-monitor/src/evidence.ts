/**
 * Decides whether the responses of a silent node's devices are evidence that the node has no power. Evidence only
 * shortens waiting. The node is still fenced before its resources are recovered.
 */
import { type Instant, type NodeName, type Note, note } from '@holdfast/base';
import type { FenceOrder } from '@holdfast/fencing';
import { baselineIntervalMs, isQueriedInSilence, QUERY_TIMEOUT_MS } from './queries.ts';
import { hasRestarted, measuresNoLoad, type PowerReading, showsNoPower } from './reading.ts';
import type {
  PowerLevel,
  PowerMonitorState,
  PowerPath,
  PowerPeer,
  Silence,
  StepContext,
} from './state.ts';
import { deviceNames } from './verification.ts';

/** A response counts for this long after it has arrived, provided that it took at most `RESPONSE_MS_MAX`. */
const FRESH_MS = 1000;
const RESPONSE_MS_MAX = 5000;

/** A device that has not responded for this long during a silence is tried last. This is the default login timeout. */
const UNRESPONSIVE_MS = 5000;

type Situation = {
  readonly state: PowerMonitorState;
  readonly peer: PowerPeer;
  readonly silence: Silence;
  readonly now: Instant;
};

function situationOf(
  state: PowerMonitorState,
  target: NodeName,
  now: Instant,
): Situation | undefined {
  const peer = state.peers.get(target);
  const silence = peer && state.silences.get(peer.id);
  return silence && { state, peer, silence, now };
}

/** Returns a fencing level that shows that the target has no power, preferably a verified one. */
export function powerEvidence(
  state: PowerMonitorState,
  target: NodeName,
  now: Instant,
): PowerLevel | undefined {
  const situation = situationOf(state, target, now);
  if (situation === undefined || state.config.powerQueries !== 'evidence') return undefined;
  const { peer } = situation;
  const levels = peer.levels.filter(({ paths }) =>
    paths.every((path) => objectionTo(situation, path) === undefined),
  );
  return levels.find((level) => whyTimeoutsApply(state, peer, level) === undefined) ?? levels[0];
}

/** Returns the reason why evidence from this level may not end the membership timeouts, or undefined if it may. */
export function whyTimeoutsApply(
  state: PowerMonitorState,
  peer: PowerPeer,
  level: PowerLevel,
): string | undefined {
  // The wait for a watchdog assumes that both sides of a split notice it at about the same time.
  if (peer.hasWatchdogLevel) return `${peer.name} has a watchdog among its fencing levels`;
  const external = level.paths.find(({ kind }) => kind === 'program')?.device;
  if (external !== undefined)
    return `${external.agent} cannot show whether ${external.id} has restarted`;
  if (state.records.verified.includes(level.key)) return undefined;
  return `no drill has verified ${deviceNames(level)} (crm fence drill ${peer.name} --really)`;
}

/** Returns the reason why the path can give no evidence regardless of what it reports next. */
export function whyPathIsUnusable(state: PowerMonitorState, path: PowerPath): string | undefined {
  const { device, target, key, baseline, failure } = path;
  if (state.records.distrusted.includes(key))
    return `${device.id} has reported ${target} as off while it was running (crm fence drill ${target} --really)`;
  if (state.records.unloaded.includes(key))
    return `${device.id} has measured 0 W while ${target} was running (crm fence drill ${target} --really)`;
  if (baseline !== undefined) return undefined;
  return failure === undefined
    ? `${device.id} has not reported ${target} as on yet`
    : `${device.id} could not be queried: ${failure}`;
}

/** Returns the reason why the path does not show that the peer has no power, or undefined if it does. */
function objectionTo(situation: Situation, path: PowerPath): string | undefined {
  const { state, peer, now } = situation;
  const { device, baseline, latest } = path;
  const unusable = whyPathIsUnusable(state, path);
  if (unusable !== undefined || baseline === undefined) return unusable;
  if (latest === undefined) return `${device.id} has not responded`;
  if (!showsNoPower(latest, baseline)) return `${device.id} reports that ${peer.name} has power`;
  if (!isFresh(latest, now)) return `the last response of ${device.id} is too old`;
  // A device that gives no sign of a restart is assumed to be unreachable while it restarts.
  if (hasRestarted(latest, baseline) ?? path.failures > 0) return `${device.id} may have restarted`;
  return objectionToBaseline(situation, path, baseline) ?? objectionToOwnPlug(situation, path);
}

function objectionToBaseline(
  { peer, silence }: Situation,
  path: PowerPath,
  baseline: PowerReading,
): string | undefined {
  const { device, doubtedAt = Infinity } = path;
  if (doubtedAt <= silence.since)
    return `${device.id} reported no power while ${peer.name} was still responding`;
  const ageMs = silence.since - baseline.receivedAt;
  return ageMs > baselineIntervalMs(path) + QUERY_TIMEOUT_MS
    ? `${device.id} has not reported ${peer.name} as on recently`
    : undefined;
}

/** A device that also supplies this node is obviously wrong if it reports no power for this node either. */
function objectionToOwnPlug(
  { state, peer, now }: Situation,
  { device, latest }: PowerPath,
): string | undefined {
  const own = peer.ownPaths.find((path) => path.device === device);
  if (own === undefined) return undefined;
  const reading = own.latest;
  if (reading === undefined || !isFresh(reading, now))
    return `${device.id} has not responded about ${state.self}`;
  const isMeterDead = latest?.isOff === false && measuresNoLoad(reading);
  return reading.isOff || isMeterDead
    ? `${device.id} reports no power for ${state.self} as well`
    : undefined;
}

function isFresh({ sentAt, receivedAt }: PowerReading, now: Instant): boolean {
  return now - receivedAt < FRESH_MS && receivedAt - sentAt <= RESPONSE_MS_MAX;
}

/**
 * Logs new evidence, and removes the silent members from the ring if there is verified evidence for all of them.
 * Removing only some would start the consensus timeout early for the others.
 */
export function actOnEvidence({ state, now, effects }: StepContext): void {
  const silent = [...state.peers.keys()].flatMap((name) => situationOf(state, name, now) ?? []);
  let isEveryLossVerified = true;
  for (const situation of silent) {
    const { peer, silence } = situation;
    const level = powerEvidence(state, peer.name, now);
    if (level !== undefined && !silence.isLogged) {
      silence.isLogged = true;
      effects.push(
        note('warning', 'power-lost', evidenceText(situation, level), { node: peer.name }),
      );
    }
    const isVerified = level !== undefined && whyTimeoutsApply(state, peer, level) === undefined;
    if (peer.isMember && !isVerified) isEveryLossVerified = false;
  }
  for (const { peer, silence } of isEveryLossVerified ? silent : []) {
    if (!peer.isMember || silence.excludedBy !== undefined) continue;
    silence.excludedBy = powerEvidence(state, peer.name, now);
    effects.push({ kind: 'exclude-peer', peer: peer.id, silence: silence.number });
  }
}

function evidenceText({ state, peer }: Situation, level: PowerLevel): string {
  const reports = level.paths.map(({ device, latest }) =>
    latest?.isOff === true
      ? `${device.id} reports that ${peer.name} is off`
      : `${device.id} measures no power for ${peer.name}`,
  );
  const why = whyTimeoutsApply(state, peer, level);
  const limit = why === undefined ? '' : `; the membership timeouts still apply, because ${why}`;
  return `${reports.join(' and ')}${limit}`;
}

export type FencingAdvice = Pick<
  FenceOrder,
  'preferredDevices' | 'unresponsiveDevices' | 'unreachableDevices'
> & {
  /** Explains why there is no evidence for a silent target. */
  readonly notes: readonly Note[];
};

/** Returns the devices that the fencer should try first and last. */
export function adviseFencing(
  state: PowerMonitorState,
  target: NodeName,
  now: Instant,
): FencingAdvice {
  const situation = situationOf(state, target, now);
  if (situation === undefined) return { notes: [] };
  const { peer, silence } = situation;
  const level = silence.excludedBy ?? powerEvidence(state, target, now);
  // An unverified level must not take precedence: if its host map is wrong, it would confirm a running node as off.
  const isVerified = level !== undefined && state.records.verified.includes(level.key);
  const unresponsive = peer.paths.filter(
    (path) =>
      now - silence.since >= UNRESPONSIVE_MS &&
      isQueriedInSilence(state, peer, path) &&
      (path.lastSentAt ?? -Infinity) > silence.since &&
      path.latest === undefined,
  );
  const text = `there is no evidence that ${target} has lost power: ${missingEvidenceText(situation)}`;
  return {
    preferredDevices: isVerified ? level.devices : undefined,
    unresponsiveDevices: unresponsive.map(({ device }) => device.id),
    unreachableDevices: peer.paths
      .filter((path) => hasStoppedResponding(situation, path))
      .map(({ device }) => device.id),
    notes: silence.isLogged ? [] : [note('info', 'power-unknown', text, { node: target })],
  };
}

/** Returns the levels of a silent node whose devices have not failed a query since their baseline, and are not late. */
export function respondingLevels(
  state: PowerMonitorState,
  target: NodeName,
  now: Instant,
): readonly PowerLevel[] {
  const situation = situationOf(state, target, now);
  if (situation === undefined) return [];
  return situation.peer.levels.filter(({ paths }) =>
    paths.every(
      (each) =>
        each.baseline !== undefined &&
        each.failures === 0 &&
        !hasStoppedResponding(situation, each),
    ),
  );
}

/** Returns true if a query has failed or is outstanding, and the device is much later than at its baseline. */
function hasStoppedResponding({ silence, now }: Situation, path: PowerPath): boolean {
  const { baseline, latest, failure, query } = path;
  if (failure === undefined && (query === undefined || baseline === undefined)) return false;
  const usualMs = baseline === undefined ? 0 : baseline.receivedAt - baseline.sentAt;
  const since = failure === undefined ? query?.sentAt : latest?.receivedAt;
  return now - (since ?? silence.since) > FRESH_MS + 4 * usualMs;
}

function missingEvidenceText(situation: Situation): string {
  const { state, peer } = situation;
  const objections = peer.levels.flatMap(({ paths }) =>
    paths.flatMap((path) => objectionTo(situation, path) ?? []),
  );
  return whyPeerIsNotQueried(state, peer) ?? [...new Set(objections)].join('; ');
}

export function whyPeerIsNotQueried(state: PowerMonitorState, peer: PowerPeer): string | undefined {
  if (state.config.powerQueries !== 'evidence') return 'fence-evidence is false';
  if (peer.levels.length === 0) return `no fencing level of ${peer.name} can be queried for power`;
  return peer.isQueried ? undefined : `other nodes query the devices of ${peer.name}`;
}
