/**
 * Link heartbeats. Pings determine whether a path works in both directions, its round-trip time, and its maximum
 * datagram size.
 */
import { instantAfter, type Instant, instant, milliseconds, note } from '@holdfast/base';
import {
  addLinkHeartbeatLoss,
  newMtuSearch,
  nextMtuProbes,
  onMtuProbeAnswered,
  mtuSearchDueAt,
  startMtuSearch,
  stopMtuSearch,
} from './mtu.ts';
import type {
  LinkDownReason,
  RedundantLinkSettings,
  LinksState,
  LinkPath,
  LinkPeer,
  RoundTrips,
} from './state.ts';
import { encodeHeartbeat, type LinkHeartbeat } from './datagram-codec.ts';

/** Minimum gap before an unscheduled ping, such as one triggered by a peer's ping. */
const PING_GAP_MS = milliseconds(10);
/**
 * Number of times per interval that an unanswered ping is retried, so that a few lost datagrams do not take the link
 * down.
 */
const AGAIN = 10;
/**
 * A path that goes down within this time after coming up is considered to be flapping, and needs more pongs to come up
 * again while another link to the peer is up.
 */
const STEADY_MS = 10_000;
const BACKOFF_MAX = 16;
/** Maximum number of outstanding pings per path. */
const UNANSWERED_MAX = 64;
/** Weight of the newest sample in the smoothed round-trip time, as in TCP (RFC 6298). */
const WEIGHT = 1 / 8;

export function newPath(state: LinksState, peer: LinkPeer, link: number): LinkPath {
  const { now } = state;
  return {
    peer: peer.id,
    link,
    isUp: false,
    pongs: 0,
    backoff: 1,
    upSince: now,
    lastPongAt: now,
    lastPingAt: instant(-Infinity),
    pingAt: now,
    unanswered: [],
    loss: 0,
    rtt: { count: 0, last: 0, mean: 0, min: Infinity, max: 0 },
    mtu: newMtuSearch(state),
    sent: 0,
    received: 0,
    downs: 0,
  };
}

/** Runs a path's expired timers: marks the path down on timeout, and sends pings and MTU probes. */
export function runPathTimers(
  state: LinksState,
  peer: LinkPeer,
  path: LinkPath,
  settings: RedundantLinkSettings,
): void {
  if (!state.interfaces.has(path.link)) return;
  if (path.isUp && state.now >= downAt(path, settings)) markPathDown(state, peer, path, 'silent');
  if (state.now >= path.pingAt) sendPing(state, path, settings);
  for (const size of nextMtuProbes(state, path)) pingPadded(state, path, size);
}

/** Returns the time at which the next timer of a path is due. */
export function pathDueAt(
  state: LinksState,
  path: LinkPath,
  settings: RedundantLinkSettings,
): Instant {
  if (!state.interfaces.has(path.link)) return instant(Infinity);
  const down = path.isUp ? downAt(path, settings) : Infinity;
  return instant(Math.min(path.pingAt, down, mtuSearchDueAt(path)));
}

function downAt(path: LinkPath, { pingTimeoutMs }: RedundantLinkSettings): Instant {
  return instantAfter(path.lastPongAt, milliseconds(pingTimeoutMs + 2 * path.rtt.mean));
}

/** Sends a regular ping. The next one follows after the ping interval, or sooner if this one gets no response. */
export function sendPing(state: LinksState, path: LinkPath, settings: RedundantLinkSettings): void {
  const { pingIntervalMs, pingTimeoutMs } = settings;
  while ((path.unanswered[0] ?? Infinity) < state.now - pingTimeoutMs) {
    path.unanswered.shift();
    if (path.isUp) addLinkHeartbeatLoss(state, path, 1);
  }
  if (path.unanswered.length < UNANSWERED_MAX) path.unanswered.push(state.now);
  path.lastPingAt = state.now;
  const soon = Math.max(pingIntervalMs / AGAIN, 2 * path.rtt.mean);
  path.pingAt = instantAfter(state.now, milliseconds(path.isUp ? soon : pingIntervalMs));
  sendBeat(state, path, beatOf(state, path.link, 0));
}

function pingPadded(state: LinksState, path: LinkPath, size: number): void {
  sendBeat(state, path, beatOf(state, path.link, size));
}

function beatOf(state: LinksState, link: number, size: number): LinkHeartbeat {
  const { salt, keyAnnouncement: news, now } = state;
  return { kind: 'ping', link, salt, sentAt: now, isHeard: false, size, keyAnnouncement: news };
}

function sendBeat(state: LinksState, path: LinkPath, beat: LinkHeartbeat): void {
  const padded = beat.kind === 'ping' ? beat.size - state.overheadBytes : 0;
  path.sent += 1;
  state.counters.datagramsSent += 1;
  const { peer, link } = path;
  const plain = encodeHeartbeat(beat, padded);
  state.out.push({ kind: 'transmit', audience: peer, routes: [{ peer, link }], plain });
}

/**
 * Replies to a peer's ping on the same link. Also pings back if the peer is not yet verified or the path is not yet
 * up on this side.
 */
export function onPing(
  state: LinksState,
  path: LinkPath,
  beat: LinkHeartbeat,
  how: { readonly settings: RedundantLinkSettings; readonly isProven: boolean },
): void {
  const isHeard = how.isProven;
  sendBeat(state, path, { ...beat, kind: 'pong', isHeard, keyAnnouncement: new Uint8Array(0) });
  const knowsEnough = how.isProven && (path.isUp || backoffOf(state, path) > 1);
  if (knowsEnough || state.now < instantAfter(path.lastPingAt, PING_GAP_MS)) return;
  sendPing(state, path, how.settings);
}

/**
 * Handles a pong. Returns true if it matches a ping from this incarnation, which proves that the peer is currently
 * running.
 */
export function onPong(
  state: LinksState,
  peer: LinkPeer,
  path: LinkPath,
  { beat, settings }: { readonly beat: LinkHeartbeat; readonly settings: RedundantLinkSettings },
): boolean {
  const trip = state.now - beat.sentAt;
  if (beat.salt !== state.salt || !(trip >= 0 && trip <= settings.pingTimeoutMs)) return false;
  path.lastPongAt = state.now;
  if (beat.size > 0) {
    const next = onMtuProbeAnswered(state, path, beat.size);
    if (next !== undefined) pingPadded(state, path, next);
    return true;
  }
  path.pingAt = instantAfter(path.lastPingAt, settings.pingIntervalMs);
  addTrip(path.rtt, trip);
  const asked = path.unanswered.indexOf(beat.sentAt);
  if (asked >= 0) path.unanswered.splice(asked, 1);
  addLinkHeartbeatLoss(state, path, 0);
  if (path.isUp) return true;
  if (!beat.isHeard) {
    // The peer is responding but would still drop our frames. It will verify us shortly with its own ping, so retry
    // soon.
    path.pingAt = instantAfter(state.now, PING_GAP_MS);
    return true;
  }
  path.pongs += 1;
  const backoff = backoffOf(state, path);
  if (path.pongs >= settings.pongCount * backoff) goUp(state, peer, path);
  else if (backoff === 1) sendPing(state, path, settings);
  return true;
}

/** Holding back the only link to a peer would turn a short interruption into the loss of a node. */
function backoffOf({ peers }: LinksState, path: LinkPath): number {
  return peers.get(path.peer)?.isReachable === true ? path.backoff : 1;
}

function addTrip(rtt: RoundTrips, trip: number): void {
  rtt.mean = rtt.count === 0 ? trip : rtt.mean + (trip - rtt.mean) * WEIGHT;
  rtt.count += 1;
  rtt.last = trip;
  rtt.min = Math.min(rtt.min, trip);
  rtt.max = Math.max(rtt.max, trip);
}

function goUp(state: LinksState, peer: LinkPeer, path: LinkPath): void {
  path.isUp = true;
  path.loss = 0;
  path.pongs = 0;
  path.upSince = state.now;
  startMtuSearch(state, path);
  const rttMs = path.rtt.mean;
  state.out.push({ kind: 'link-up', peer: peer.id, link: path.link, rttMs });
  const text = `link ${path.link} to node ${peer.id} is up (${rttMs.toFixed(2)} ms round trip)`;
  state.out.push(note('notice', 'link-up', text, { link: path.link, peerId: peer.id }));
  if (peer.isReachable) return;
  peer.isReachable = true;
  state.out.push({ kind: 'reachable', peer: peer.id });
}

const WHY: Readonly<Record<LinkDownReason, string>> = {
  silent: 'no response to pings',
  'no-interface': 'the link address is no longer assigned to any local interface',
  removed: 'it was removed from the configuration',
  restarted: 'the node has restarted and has not responded yet',
};

/** Marks a path as down. This only logs a warning; the ring decides whether the node is lost. */
export function markPathDown(
  state: LinksState,
  peer: LinkPeer,
  path: LinkPath,
  why: LinkDownReason,
): void {
  if (!path.isUp) return;
  const wasSteady = state.now - path.upSince >= STEADY_MS;
  path.isUp = false;
  path.pongs = 0;
  path.downs += 1;
  path.backoff = wasSteady ? 1 : Math.min(path.backoff * 2, BACKOFF_MAX);
  stopMtuSearch(path);
  state.out.push({ kind: 'link-down', peer: peer.id, link: path.link, why });
  const others = [...peer.paths.values()].filter(({ isUp }) => isUp).map(({ link }) => link);
  const rest =
    others.length > 0
      ? `link ${others.join(', ')} is still up`
      : 'no other link to that node is up';
  const text = `link ${path.link} to node ${peer.id} is down: ${WHY[why]}; ${rest}`;
  state.out.push(note('warning', 'link-down', text, { link: path.link, peerId: peer.id }));
  if (others.length > 0) return;
  peer.isReachable = false;
  state.out.push({ kind: 'unreachable', peer: peer.id });
}
