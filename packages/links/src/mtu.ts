/**
 * Path MTU discovery, which finds the largest usable datagram size for each path.
 *
 * Larger datagrams are cheaper, even if the kernel fragments them, as long as loss is very low. Some paths silently
 * drop oversized packets, so sizes are probed in ascending order with padded pings. Because the path MTU can shrink
 * at any time, the largest size recently sent is probed again twice a second. If that probe gets no response but a
 * smaller one does, the smaller size is used. (A Node.js program can neither disable IP fragmentation nor detect it.)
 */
import { instantAfter, type Instant, instant, milliseconds, note } from '@holdfast/base';
import type { LinksState, MtuSearch, LinkPath } from './state.ts';

/**
 * The UDP payload sizes that every IPv4 path (`ALWAYS`, RFC 791) and every IPv6 path (`USUALLY`, RFC 8200) must
 * support.
 */
const ALWAYS = 508;
const USUALLY = 1232;
/** The UDP payload of one Ethernet packet over IPv4. */
const ETHERNET = 1472;
/** The maximum datagram size, which is below the UDP payload limit of 65,507 bytes for IPv4. */
export const LINK_DATAGRAM_BYTES_MAX = 60_000;
const LARGER = [4096, 8192, 16_384, 32_768, LINK_DATAGRAM_BYTES_MAX];

/** Number of unanswered probes after which a larger size is temporarily abandoned. */
const TRIES = 3;
/**
 * Number of unanswered probes after which the size in use is abandoned, provided that a smaller probe gets a response.
 * Lossy paths get more attempts.
 */
const TRIES_IN_USE = 2;
const TRIES_IF_LOSSY = 4;
const ANSWER_MS_MIN = 250;
const ANSWER_MS_MAX = 1000;
/** An abandoned size is retried after this short delay because the host may simply have been busy. */
const AGAIN_MS = 5000;
const CONFIRM_MS = milliseconds(500);
/** Weight of the newest ping in a path's loss rate. */
const LOSS_WEIGHT = 1 / 16;
/**
 * Multi-packet datagrams are probed only below this loss rate, because a datagram spans up to 40 packets and is lost
 * if any one of them is lost.
 */
const LOSS_TO_GROW = 0.02;
/** Multi-packet datagrams are no longer used once the loss rate exceeds this value. */
const LOSS_TO_SHRINK = 0.1;
const NEVER = instant(Infinity);

export function newMtuSearch({ settings }: LinksState): MtuSearch {
  return {
    bytes: settings.datagramBytes ?? USUALLY,
    probe: undefined,
    searchAt: NEVER,
    confirmAt: NEVER,
    usedBytes: 0,
    isConfirmed: settings.datagramBytes !== undefined,
    isNarrow: false,
  };
}

/** Returns the sizes to probe on a link, in ascending order. */
function mtuCandidates(state: LinksState, link: number): readonly number[] {
  const whole = state.interfaces.get(link) ?? USUALLY;
  const most = state.settings.datagramBytes ?? LINK_DATAGRAM_BYTES_MAX;
  const rungs = [ALWAYS, USUALLY, Math.min(ETHERNET, whole), whole, ...LARGER, most];
  return [...new Set(rungs.filter((each) => each <= most))].sort((a, b) => a - b);
}

/**
 * Updates the loss rate with one ping that was answered (0) or lost (1). A lossy path falls back to single-packet
 * datagrams.
 */
export function addLinkHeartbeatLoss(state: LinksState, path: LinkPath, lost: 0 | 1): void {
  path.loss += (lost - path.loss) * LOSS_WEIGHT;
  const one = onePacket(state, path);
  if (path.loss > LOSS_TO_SHRINK && path.mtu.bytes > one) shrinkTo(state, path, one);
}

/** Returns the largest datagram that the interface sends without fragmentation. */
function onePacket(state: LinksState, { link }: LinkPath): number {
  const whole = state.interfaces.get(link) ?? USUALLY;
  return Math.min(whole, state.settings.datagramBytes ?? whole);
}

function shrinkTo(state: LinksState, { mtu }: LinkPath, bytes: number): void {
  mtu.bytes = bytes;
  mtu.isConfirmed = true;
  mtu.probe = undefined;
  // Data sent at the larger size will be retransmitted at this size, so probe this size now instead of waiting for
  // that traffic.
  mtu.usedBytes = bytes;
  mtu.confirmAt = state.now;
  const wait = Math.min(state.settings.mtuIntervalMs, AGAIN_MS);
  mtu.searchAt = instantAfter(state.now, milliseconds(wait));
}

/** Starts discovery on a path that has come up. The current size is probed first, then larger ones. */
export function startMtuSearch(state: LinksState, path: LinkPath): void {
  path.mtu.probe = undefined;
  path.mtu.searchAt = state.settings.datagramBytes === undefined ? state.now : NEVER;
  path.mtu.confirmAt = state.now;
}

/** Restarts discovery after the manually configured size has been set, changed or removed. */
export function restartMtuSearch(state: LinksState, path: LinkPath): void {
  Object.assign(path.mtu, newMtuSearch(state));
  if (path.isUp) startMtuSearch(state, path);
}

export function stopMtuSearch({ mtu }: LinkPath): void {
  mtu.probe = undefined;
  mtu.searchAt = NEVER;
  mtu.confirmAt = NEVER;
}

/** Records that a datagram of this size is being sent, so that the size will be probed again soon. */
export function notePathMtuUse(state: LinksState, { mtu }: LinkPath, bytes: number): void {
  if (bytes <= ALWAYS || bytes <= mtu.usedBytes) return;
  const isFirst = mtu.usedBytes === 0;
  mtu.usedBytes = Math.min(bytes, mtu.bytes);
  if (!isFirst || mtu.probe !== undefined) return;
  const soonest = instant(Math.max(state.now, mtu.confirmAt));
  if (state.dueAt === undefined || soonest < state.dueAt) state.dueAt = soonest;
}

/** Returns the time at which the next discovery timer is due. */
export function mtuSearchDueAt({ mtu, isUp }: LinkPath): Instant {
  if (!isUp) return NEVER;
  if (mtu.probe !== undefined) return mtu.probe.answerBy;
  return mtu.usedBytes > 0 ? instant(Math.min(mtu.searchAt, mtu.confirmAt)) : mtu.searchAt;
}

/** Returns the probe sizes that are due now, if any. Called on timer ticks. */
export function nextMtuProbes(state: LinksState, path: LinkPath): readonly number[] {
  const { mtu } = path;
  if (mtuSearchDueAt(path) > state.now) return [];
  if (mtu.probe !== undefined) return onSilence(state, path, mtu.probe);
  if (mtu.isConfirmed && mtu.usedBytes > 0 && state.now >= mtu.confirmAt) {
    const used = mtu.usedBytes;
    mtu.usedBytes = 0;
    return [probe(state, path, used)];
  }
  // Probe the single-packet size even on an idle path, so that its MTU is known before it is needed.
  const next = mtu.isConfirmed ? rungAfter(state, path) : mtu.bytes;
  if (next === undefined) rest(state, path);
  return [probe(state, path, next ?? Math.min(mtu.bytes, onePacket(state, path)))];
}

/**
 * Handles a probe timeout. Retries the probe and also probes smaller sizes, to find out whether the size is the
 * cause.
 */
function onSilence(
  state: LinksState,
  path: LinkPath,
  { bytes, tries, passed }: NonNullable<MtuSearch['probe']>,
): readonly number[] {
  const { mtu } = path;
  const isInUse = bytes <= mtu.bytes;
  const enough = isInUse ? (path.loss > LOSS_TO_GROW ? TRIES_IF_LOSSY : TRIES_IN_USE) : TRIES;
  if (tries >= enough && (passed > 0 || !isInUse || tries >= 2 * enough)) {
    giveUp(state, path, { bytes, passed });
    return [];
  }
  const smaller = mtuCandidates(state, path.link).filter((rung) => rung < bytes && rung > passed);
  return [...smaller, probe(state, path, bytes, { tries: tries + 1, passed })];
}

/** Handles the response to a probe, which may be late. Returns the next size to probe, if any. */
export function onMtuProbeAnswered(
  state: LinksState,
  path: LinkPath,
  bytes: number,
): number | undefined {
  const { mtu } = path;
  if (mtu.probe !== undefined && bytes < mtu.probe.bytes) {
    mtu.probe = { ...mtu.probe, passed: Math.max(mtu.probe.passed, bytes) };
    return undefined;
  }
  if (mtu.probe === undefined && bytes <= mtu.bytes) return undefined;
  if (bytes > mtu.bytes && !mayUse(state, path, bytes)) return undefined;
  const isLarger = bytes > mtu.bytes || !mtu.isConfirmed;
  mtu.probe = undefined;
  mtu.confirmAt = instantAfter(state.now, CONFIRM_MS);
  if (!isLarger) return undefined;
  mtu.bytes = bytes;
  mtu.isConfirmed = true;
  if (bytes >= onePacket(state, path)) tellNarrow(state, path, false);
  const next = rungAfter(state, path);
  if (next !== undefined) return probe(state, path, next);
  rest(state, path);
  return undefined;
}

/** A single-packet size may always be probed. A multi-packet size is allowed only if loss is very low. */
function mayUse(state: LinksState, path: LinkPath, bytes: number): boolean {
  return bytes <= onePacket(state, path) || path.loss < LOSS_TO_GROW;
}

function rungAfter(state: LinksState, path: LinkPath): number | undefined {
  const next = mtuCandidates(state, path.link).find((rung) => rung > path.mtu.bytes);
  return next === undefined || mayUse(state, path, next) ? next : undefined;
}

function probe(
  state: LinksState,
  { mtu, rtt }: LinkPath,
  bytes: number,
  { tries, passed } = { tries: 1, passed: 0 },
): number {
  const wait = milliseconds(Math.min(ANSWER_MS_MAX, Math.max(ANSWER_MS_MIN, 4 * rtt.mean)));
  mtu.probe = { bytes, tries, passed, answerBy: instantAfter(state.now, wait) };
  return bytes;
}

/**
 * Abandons a size that does not get through. Keeps the current size if it is smaller; otherwise falls back to the
 * largest size that got a response.
 */
function giveUp(
  state: LinksState,
  path: LinkPath,
  { bytes, passed }: { readonly bytes: number; readonly passed: number },
): void {
  const { mtu } = path;
  mtu.probe = undefined;
  if (bytes <= mtu.bytes) shrinkTo(state, path, passed > 0 ? passed : Math.min(bytes, USUALLY));
  else {
    rest(state, path);
    // Even the current size got no response, so probe it separately.
    if (passed < mtu.bytes) mtu.usedBytes = mtu.bytes;
  }
  if (passed > 0 && bytes <= onePacket(state, path)) tellNarrow(state, path, true);
}

/**
 * Logs a message when the path MTU falls below the interface MTU, a problem that the operator should fix, and again
 * when the path MTU recovers.
 */
function tellNarrow(state: LinksState, path: LinkPath, isNarrow: boolean): void {
  const { mtu, link, peer } = path;
  if (mtu.isNarrow === isNarrow) return;
  mtu.isNarrow = isNarrow;
  const text = isNarrow
    ? `link ${link} to node ${peer} is dropping packets that fit the local interface MTU: ${mtu.bytes}-byte datagrams get through but ${onePacket(state, path)}-byte datagrams do not, so smaller ones will be used. Check for a tunnel or switch with a smaller MTU.`
    : `link ${link} to node ${peer} is carrying full-size packets again`;
  state.out.push(note(isNarrow ? 'warning' : 'notice', 'link-mtu', text));
}

function rest(state: LinksState, { mtu }: LinkPath): void {
  mtu.searchAt = instantAfter(state.now, state.settings.mtuIntervalMs);
}
