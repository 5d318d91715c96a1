/**
 * Detects within a few hundred milliseconds that a watched peer has stopped sending. Silence does not affect the links
 * or the membership. It only tells the daemon when to query the peer's power devices.
 */
import { type Instant, instant, type NodeId } from '@holdfast/base';
import type { LinkPeer, LinksState } from './state.ts';

/** A watched peer is pinged on every link at this interval for as long as nothing arrives from it. */
const QUIET_MS = 250;
/** One of two nodes pings this much earlier. Its ping then tells the other node that there is no need to ping. */
const LEAD_MS = 20;
/** The time allowed for the response to one of the first pings. */
const RESPONSE_MS = 50;
/** The number of unanswered pings after which the peer is silent. */
const PINGS_MAX = 2;

/** Replaces the set of watched peers. */
export function watchPeers(state: LinksState, ids: readonly NodeId[]): void {
  for (const peer of state.peers.values()) {
    if (ids.includes(peer.id))
      peer.watch ??= { heardAt: state.now, pings: 0, pingedAt: state.now, silence: undefined };
    else unwatchPeer(state, peer);
  }
}

export function unwatchPeer(state: LinksState, peer: LinkPeer): void {
  onPeerHeard(state, peer);
  peer.watch = undefined;
}

/** Records a datagram from the peer, which ends its silence. Returns true if the peer is watched and was quiet. */
export function onPeerHeard(state: LinksState, { id, watch }: LinkPeer): boolean {
  if (watch === undefined) return false;
  const wasQuiet = state.now - watch.heardAt >= RESPONSE_MS;
  watch.heardAt = state.now;
  watch.pings = 0;
  if (watch.silence !== undefined) state.out.push({ kind: 'heard', peer: id });
  watch.silence = undefined;
  return wasQuiet;
}

/** Returns the time at which `checkSilence` has something to do. */
export function silenceDueAt({ watch, isPingedFirst }: LinkPeer): Instant {
  if (watch === undefined) return instant(Infinity);
  if (watch.pings === 0) return instant(watch.heardAt + QUIET_MS - (isPingedFirst ? LEAD_MS : 0));
  return instant(watch.pingedAt + (watch.silence === undefined ? RESPONSE_MS : QUIET_MS));
}

/** Schedules an immediate ping on every link to a quiet peer, and reports a peer that has not answered. */
export function checkSilence(state: LinksState, peer: LinkPeer): void {
  const { id, watch, paths } = peer;
  if (watch === undefined || state.now < silenceDueAt(peer)) return;
  if (watch.pings === PINGS_MAX) {
    state.silences += 1;
    watch.silence = state.silences;
    const silentMs = state.now - watch.heardAt;
    state.out.push({ kind: 'silent', peer: id, silence: watch.silence, silentMs });
  }
  watch.pings += 1;
  watch.pingedAt = state.now;
  for (const path of paths.values()) path.pingAt = state.now;
}

/** Returns true if nothing has arrived from the peer since the `silent` effect with this number. */
export function isStillSilent(state: LinksState, peer: NodeId, silence: number): boolean {
  return state.peers.get(peer)?.watch?.silence === silence;
}
