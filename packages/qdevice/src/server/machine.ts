/**
 * The arbitrator state machine, equivalent to Corosync's qnetd. Nodes of many clusters connect and report their
 * memberships. If a cluster splits, one partition gets the vote. See rules T7 in docs/internals/spec/totem-quorum.md.
 */
import {
  assert,
  earliestInstant,
  type Instant,
  instant,
  instantAfter,
  milliseconds,
  note,
} from '@holdfast/base';
import type { QdeviceDecodeFault } from '../wire/codec.ts';
import type { QdeviceMessage } from '../wire/messages.ts';
import { decideAgain, mayCountVote, retryVote } from './algorithms.ts';
import { answerIntroduction, initReply, onSecured } from './introduction.ts';
import { deadPeerAt, forgottenVoteEnd, oldVoteEnd } from './old-votes.ts';
import type { QnetdClusterRecord, QnetdConfig, QnetdEffect, QnetdInput } from './protocol.ts';
import { answerQnetdRequest } from './requests.ts';
import { endReservation, releaseReservations } from './reservations.ts';
import {
  type QnetdCluster,
  type QnetdConnection,
  type QnetdState,
  newQnetdCluster,
} from './state.ts';
import { endUnlisting } from './last-quorate.ts';

/** Time within which a connection must complete the handshake. */
const INTRODUCTION_MS = milliseconds(10000);

/**
 * Creates the server state. `records` is what `qnetdRecords` returned in the previous process, or undefined if there
 * are no records.
 */
export function qnetd(
  config: QnetdConfig,
  records: readonly QnetdClusterRecord[] | undefined,
  now: Instant,
): QnetdState {
  const lists = (records ?? []).flatMap(({ name, lastQuorate }) =>
    lastQuorate ? [[name, { ...lastQuorate, version: 0 }] as const] : [],
  );
  const voted = (records ?? []).filter(({ partition }) => partition.length > 0);
  const clusters = voted.map((record): QnetdCluster => {
    const { name, partition, heartbeatMs, identity, reserved = [] } = record;
    const end = forgottenVoteEnd(now, heartbeatMs);
    return {
      ...newQnetdCluster(name, { algorithm: 'unknown', tieBreaker: { mode: 'lowest' } }),
      identity,
      partition,
      heartbeatMs,
      oldVotes: new Map(partition.map((id) => [id, end])),
      unreported: new Set(partition),
      reserved,
    };
  });
  return {
    config,
    startedAt: now,
    knowsPast: records !== undefined,
    connections: new Map(),
    clusters: new Map(clusters.map((cluster) => [cluster.name, cluster])),
    lastQuorate: new Map(lists),
    version: 0,
    storedVersion: 0,
  };
}

export function stepQnetd(
  state: QnetdState,
  input: QnetdInput,
  now: Instant,
): readonly QnetdEffect[] {
  if (input.kind === 'connected') return onConnected(state, input.client, now);
  if (input.kind === 'tick') return onTick(state, now);
  if (input.kind === 'stored') {
    state.storedVersion = Math.max(state.storedVersion, input.version);
    return [...state.clusters.values()].flatMap((cluster) => endOldVotes(state, cluster, now));
  }
  // Ignore input that arrives after this side has closed the connection.
  const connection = state.connections.get(input.client);
  if (connection === undefined) return [];
  if (input.kind === 'closed') return endConnection(state, connection, input.isClean, now);
  connection.heardAt = now;
  switch (input.kind) {
    case 'message':
      if (input.requiresTls === true) connection.requiresTls = true;
      return onMessage(state, connection, input.message, now);
    case 'bad-message':
      return onBadMessage(connection, input.fault);
    case 'secured':
      return endIfClosed(state, connection, onSecured(state, connection, input.commonName), now);
  }
}

/** Returns the time at which `stepQnetd` needs its next tick. */
export function qnetdDeadline(state: QnetdState): Instant | undefined {
  // This code runs after every message and there may be hundreds of connections, so avoid allocating arrays.
  let soonest: Instant | undefined;
  for (const connection of state.connections.values()) {
    soonest = earliestInstant(soonest, silentAt(connection));
    const retryAt = connection.node?.retryAt;
    if (retryAt !== undefined) soonest = earliestInstant(soonest, retryAt);
  }
  for (const { oldVotes, endingReservations, unlisting } of state.clusters.values()) {
    soonest = earliestInstant(soonest, unlisting?.until);
    for (const end of oldVotes.values()) soonest = earliestInstant(soonest, end);
    for (const { until } of endingReservations.values()) soonest = earliestInstant(soonest, until);
  }
  return soonest;
}

function silentAt({ node, heardAt, connectedAt }: QnetdConnection): Instant {
  return node ? deadPeerAt(heardAt, node) : instantAfter(connectedAt, INTRODUCTION_MS);
}

function onConnected(state: QnetdState, client: number, now: Instant): readonly QnetdEffect[] {
  assert(!state.connections.has(client), 'each connection has a unique number');
  state.connections.set(client, {
    client,
    connectedAt: now,
    heardAt: now,
    clusterName: undefined,
    requiresTls: state.config.tls === 'required',
    tls: 'off',
    isVerified: false,
    node: undefined,
  });
  return [];
}

function clusterOf(state: QnetdState, { clusterName, node }: QnetdConnection): QnetdCluster {
  assert(clusterName !== undefined, 'a connected node has sent the name of its cluster');
  const cluster = state.clusters.get(clusterName);
  assert(node !== undefined, 'only a node has a cluster');
  assert(cluster !== undefined, 'the cluster of a connected node is known');
  return cluster;
}

function onMessage(
  state: QnetdState,
  connection: QnetdConnection,
  message: QdeviceMessage,
  now: Instant,
): readonly QnetdEffect[] {
  const { node } = connection;
  const isIntroduction = ['preinit', 'starttls', 'init'].includes(message.kind);
  if (node === undefined || isIntroduction)
    return endIfClosed(state, connection, answerIntroduction(state, connection, message), now);
  return answerQnetdRequest({ state, cluster: clusterOf(state, connection), node, now }, message);
}

/** Ends the connection if the handshake has closed it. A node that was already admitted may still count its vote. */
function endIfClosed(
  state: QnetdState,
  connection: QnetdConnection,
  effects: readonly QnetdEffect[],
  now: Instant,
): readonly QnetdEffect[] {
  if (!effects.some(({ kind }) => kind === 'close')) return effects;
  return [...effects, ...endConnection(state, connection, false, now)];
}

function onBadMessage(
  connection: QnetdConnection,
  { error, seq, kind }: QdeviceDecodeFault,
): readonly QnetdEffect[] {
  const number = seq === undefined ? {} : { seq };
  if (kind === 'init') return [initReply(connection, number, error)];
  const message: QdeviceMessage = { kind: 'server-error', error, ...number };
  return [{ kind: 'send', client: connection.client, message }];
}

function endConnection(
  state: QnetdState,
  connection: QnetdConnection,
  isClean: boolean,
  now: Instant,
): readonly QnetdEffect[] {
  const { client, node, heardAt } = connection;
  state.connections.delete(client);
  if (node === undefined) return [];
  const cluster = clusterOf(state, connection);
  cluster.nodes = cluster.nodes.filter((each) => each !== node);
  const end = instant(Math.max(oldVoteEnd(heardAt, node), cluster.oldVotes.get(node.nodeId) ?? 0));
  if (isClean) cluster.oldVotes.delete(node.nodeId);
  if (!isClean && mayCountVote(cluster, node) && now < end) cluster.oldVotes.set(node.nodeId, end);
  const stores = isClean ? [] : endReservation(state, cluster, node, heardAt);
  return [...stores, ...decideAgain(state, cluster, 'gone', now), ...forgetCluster(state, cluster)];
}

/** Removes a cluster that has no nodes and no outstanding votes, including its record on disk. */
function forgetCluster(state: QnetdState, cluster: QnetdCluster): readonly QnetdEffect[] {
  if (cluster.nodes.length + cluster.oldVotes.size + cluster.endingReservations.size > 0) return [];
  if (cluster.unlisting !== undefined) return [];
  state.clusters.delete(cluster.name);
  if (cluster.partition.length === 0) return [];
  state.version += 1;
  return [{ kind: 'store', version: state.version }];
}

function onTick(state: QnetdState, now: Instant): readonly QnetdEffect[] {
  const silent = [...state.connections.values()].filter((each) => silentAt(each) <= now);
  const closed = silent.flatMap((connection) => [
    closingNote(connection),
    { kind: 'close' as const, client: connection.client },
    ...endConnection(state, connection, false, now),
  ]);
  const decided = [...state.clusters.values()].flatMap((cluster) => [
    ...endOldVotes(state, cluster, now),
    ...cluster.nodes
      .filter(({ retryAt }) => retryAt !== undefined && retryAt <= now)
      .flatMap((node) => retryVote(state, cluster, node, now)),
  ]);
  return [...closed, ...decided];
}

function closingNote({ clusterName, node }: QnetdConnection): QnetdEffect {
  if (node === undefined) {
    return note(
      'info',
      'arbiter-no-introduction',
      'A connection was closed because its handshake timed out.',
    );
  }
  const text = `Node ${node.nodeId} of cluster "${clusterName ?? ''}" has stopped responding and is considered lost.`;
  return note('notice', 'arbiter-node-silent', text);
}

function endOldVotes(
  state: QnetdState,
  cluster: QnetdCluster,
  now: Instant,
): readonly QnetdEffect[] {
  const ended = [...cluster.oldVotes].filter(([, end]) => end <= now);
  const isUnlisted = endUnlisting(state, cluster, now);
  if (!releaseReservations(state, cluster, now) && !isUnlisted && ended.length === 0) return [];
  for (const [id] of ended) cluster.oldVotes.delete(id);
  return [...decideAgain(state, cluster, 'free', now), ...forgetCluster(state, cluster)];
}
