/**
 * The link layer, a pure state machine between ring frames and encrypted datagrams. It monitors every link to every
 * peer, routes outgoing frames, and reports received frames and link failures.
 */
import { type Instant, instant, type NodeId, note } from '@holdfast/base';
import {
  runPathTimers,
  markPathDown,
  newPath,
  onPing,
  onPong,
  pathDueAt,
  sendPing,
} from './heartbeat.ts';
import { restartMtuSearch } from './mtu.ts';
import { addFragment } from './reassembly.ts';
import { datagramCapacityTo, sendFramesOnLinks } from './route.ts';
import { checkSilence, onPeerHeard, silenceDueAt, unwatchPeer, watchPeers } from './silence.ts';
import type {
  LinksConfig,
  LinksEffect,
  RedundantLinkSettings,
  LinksInput,
  LinksSettings,
  LinksState,
  LinkPath,
  LinkPeer,
} from './state.ts';
import { decodeDatagram, type LinkHeartbeat } from './datagram-codec.ts';

type Datagram = Extract<LinksInput, { kind: 'datagram' }>;

/** If a tick is late by this many milliseconds or more, the delay is treated as a stall of the local node. */
const LATE_MS = 50;

export function links(config: LinksConfig, now: Instant): LinksState {
  const {
    salt,
    overheadBytes,
    peers,
    links: settings,
    mode,
    datagramBytes,
    mtuIntervalMs,
  } = config;
  const state: LinksState = {
    settings: { peers: [], links: [], mode, datagramBytes, mtuIntervalMs },
    salt,
    overheadBytes,
    peers: new Map(),
    interfaces: new Map(),
    keyAnnouncement: new Uint8Array(0),
    nextFrame: 0,
    scratch: [],
    scratchUsed: 0,
    counters: {
      datagramsSent: 0,
      datagramsReceived: 0,
      framesSent: 0,
      framesReceived: 0,
      fragmentsSent: 0,
      malformed: 0,
      unproven: 0,
      misrouted: 0,
      unroutable: 0,
    },
    capacity: 0,
    silences: 0,
    dueAt: undefined,
    out: [],
    now,
    hasStarted: false,
  };
  configure(state, { peers, links: settings, mode, datagramBytes, mtuIntervalMs });
  return state;
}

/** Processes one input at time `now` and returns the effects that the driver must perform, in order. */
export function stepLinks(state: LinksState, input: LinksInput, now: Instant): LinksEffect[] {
  state.now = now;
  state.out = [];
  state.scratchUsed = 0;
  excuse(state);
  switch (input.kind) {
    case 'start':
      state.hasStarted = true;
      work(state);
      break;
    case 'datagram':
      onDatagram(state, input);
      break;
    case 'frames':
      sendFramesOnLinks(state, input.frames);
      break;
    case 'interface':
      onInterface(state, input.link, input.payloadBytes);
      work(state);
      break;
    case 'configure':
      configure(state, input.settings);
      work(state);
      break;
    case 'news':
      state.keyAnnouncement = input.keyAnnouncement;
      everyPath(state, (path, settings) => {
        if (state.hasStarted && state.interfaces.has(path.link)) sendPing(state, path, settings);
      });
      break;
    case 'watch':
      watchPeers(state, input.peers);
      work(state);
      break;
    case 'tick':
      work(state);
      break;
  }
  tellCapacity(state);
  return state.out;
}

/**
 * Reports the datagram capacity, which the ring uses to fragment messages. The capacity is reported only when it
 * changes and at least one peer is reachable.
 */
function tellCapacity(state: LinksState): void {
  if (state.out.length === 0) return;
  const datagramBytes = datagramCapacityTo(state, 'all');
  if (datagramBytes === undefined || datagramBytes === state.capacity) return;
  state.capacity = datagramBytes;
  state.out.push({ kind: 'capacity', datagramBytes });
}

/** Returns the time at which the next tick is due, or undefined if no timer is pending. */
export function linksDeadline({ dueAt }: LinksState): Instant | undefined {
  return dueAt;
}

/**
 * Extends the link timeouts by the duration of this node's stall, so that a local stall is not mistaken for a peer
 * failure.
 */
function excuse(state: LinksState): void {
  const late = state.dueAt === undefined ? 0 : state.now - state.dueAt;
  if (late < LATE_MS) return;
  everyPath(state, (path) => {
    path.lastPongAt = instant(path.lastPongAt + late);
  });
  state.dueAt = state.now;
}

function everyPath(
  state: LinksState,
  visit: (path: LinkPath, settings: RedundantLinkSettings, peer: LinkPeer) => void,
): void {
  for (const peer of state.peers.values()) {
    for (const settings of state.settings.links) {
      const path = peer.paths.get(settings.link);
      if (path !== undefined) visit(path, settings, peer);
    }
  }
}

/** Runs all timers that are due and computes the next deadline. */
function work(state: LinksState): void {
  if (!state.hasStarted) return;
  for (const peer of state.peers.values()) checkSilence(state, peer);
  everyPath(state, (path, settings, peer) => {
    runPathTimers(state, peer, path, settings);
  });
  updateDeadline(state);
}

function updateDeadline(state: LinksState): void {
  if (!state.hasStarted) return;
  let due = Infinity;
  for (const peer of state.peers.values()) due = Math.min(due, silenceDueAt(peer));
  everyPath(state, (path, settings) => {
    due = Math.min(due, pathDueAt(state, path, settings));
  });
  // A deadline in the past would be taken for a stall of this node.
  state.dueAt = due === Infinity ? undefined : instant(Math.max(due, state.now));
}

function onDatagram(state: LinksState, datagram: Datagram): void {
  const peer = state.peers.get(datagram.sender);
  const path = peer?.paths.get(datagram.link);
  if (peer === undefined || path === undefined) return;
  const inside = decodeDatagram(datagram.plain);
  if (inside === undefined) {
    state.counters.malformed += 1;
    return;
  }
  state.counters.datagramsReceived += 1;
  path.received += 1;
  // Move the deadline past the timers that this datagram cancels, so that an idle node does not wake up for them.
  if (onPeerHeard(state, peer)) updateDeadline(state);
  switch (inside.kind) {
    case 'ping':
    case 'pong':
      onBeat(state, peer, path, { datagram, inside });
      return;
    case 'bundle':
      if (!datagram.isProven) state.counters.unproven += 1;
      else for (const bytes of inside.frames) deliver(state, peer.id, bytes);
      return;
    case 'fragment': {
      if (!datagram.isProven) state.counters.unproven += 1;
      const whole = datagram.isProven ? addFragment(peer.pieces, inside) : undefined;
      if (whole !== undefined) deliver(state, peer.id, whole);
      return;
    }
  }
}

type Beat = { readonly datagram: Datagram; readonly inside: LinkHeartbeat };

function onBeat(
  state: LinksState,
  peer: LinkPeer,
  path: LinkPath,
  { datagram, inside }: Beat,
): void {
  const settings = state.settings.links.find(({ link }) => link === path.link);
  if (settings === undefined || !state.hasStarted || !state.interfaces.has(path.link)) return;
  if (inside.link !== path.link) {
    state.counters.misrouted += 1;
    return;
  }
  const { isProven, sender, epoch, counter } = datagram;
  if (inside.kind === 'ping') {
    if (isProven) hear(state, peer, inside.keyAnnouncement);
    peer.isPingedFirst = state.salt < inside.salt;
    onPing(state, path, inside, { settings, isProven });
  } else if (onPong(state, peer, path, { beat: inside, settings }) && !isProven) {
    greet(state, peer);
    state.out.push({ kind: 'prove', sender, epoch, counter });
  }
  updateDeadline(state);
}

/** Handles a peer restart: drops the peer's incomplete frames and treats the peer as unreachable until it responds. */
function greet(state: LinksState, peer: LinkPeer): void {
  peer.pieces.clear();
  for (const path of peer.paths.values()) {
    markPathDown(state, peer, path, 'restarted');
    path.backoff = 1;
  }
}

function hear(state: LinksState, peer: LinkPeer, news: Uint8Array): void {
  const isOld =
    news.length === peer.keyAnnouncement.length &&
    news.every((byte, at) => byte === peer.keyAnnouncement[at]);
  if (isOld) return;
  peer.keyAnnouncement = news.slice();
  state.out.push({ kind: 'news', peer: peer.id, keyAnnouncement: peer.keyAnnouncement });
}

function deliver(state: LinksState, from: NodeId, bytes: Uint8Array): void {
  state.counters.framesReceived += 1;
  state.out.push({ kind: 'deliver', from, bytes });
}

function onInterface(state: LinksState, link: number, payloadBytes: number | undefined): void {
  if (payloadBytes !== undefined) {
    const isNew = !state.interfaces.has(link);
    state.interfaces.set(link, payloadBytes);
    if (!isNew) return;
    everyPath(state, (path) => {
      if (path.link === link) path.pingAt = state.now;
    });
    return;
  }
  if (!state.interfaces.delete(link)) return;
  const text = `link ${link}: no local interface has the link address; the link will remain down until the address is restored`;
  state.out.push(note('warning', 'interface-gone', text));
  everyPath(state, (path, _settings, peer) => {
    if (path.link === link) markPathDown(state, peer, path, 'no-interface');
  });
}

/** Applies new settings, adding new links and peers and removing those that are no longer configured. */
function configure(state: LinksState, settings: LinksSettings): void {
  const wanted = new Set(settings.links.map(({ link }) => link));
  for (const peer of state.peers.values()) {
    for (const path of peer.paths.values()) {
      if (wanted.has(path.link) && settings.peers.includes(peer.id)) continue;
      markPathDown(state, peer, path, 'removed');
      peer.paths.delete(path.link);
    }
    if (settings.peers.includes(peer.id)) continue;
    unwatchPeer(state, peer);
    state.peers.delete(peer.id);
  }
  const isResized = settings.datagramBytes !== state.settings.datagramBytes;
  state.settings = settings;
  if (isResized)
    everyPath(state, (path) => {
      restartMtuSearch(state, path);
    });
  for (const id of settings.peers) {
    const peer = state.peers.get(id) ?? newPeer(id);
    state.peers.set(id, peer);
    for (const { link } of settings.links)
      if (!peer.paths.has(link)) peer.paths.set(link, newPath(state, peer, link));
  }
}

function newPeer(id: NodeId): LinkPeer {
  const news = new Uint8Array(0);
  return {
    id,
    paths: new Map(),
    isReachable: false,
    keyAnnouncement: news,
    pieces: new Map(),
    turn: 0,
    watch: undefined,
    isPingedFirst: false,
  };
}
