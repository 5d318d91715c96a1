/** The handshake that admits a connection as a node of a cluster: PREINIT, TLS and INIT (T7.10 to T7.13). */
import { note } from '@holdfast/base';
import { QDEVICE_MESSAGE_TYPES } from '../wire/codec.ts';
import type { QdeviceMessage, QdeviceMessageOf } from '../wire/messages.ts';
import { QDEVICE_OPTION_TYPES } from '../wire/options.ts';
import { describeQdeviceError, QDEVICE_ERROR, type QdeviceAlgorithm } from '../wire/values.ts';
import { isOfOtherCluster, recordClusterIdentity } from './cluster-identity.ts';
import type { QnetdEffect } from './protocol.ts';
import { sameTieBreaker } from './rings.ts';
import {
  type QnetdCluster,
  type QnetdConnection,
  type QnetdState,
  newQnetdNode,
  newQnetdCluster,
} from './state.ts';

export const QNETD_MAX_MESSAGE_BYTES = 32768;

/**
 * A supported-option number that advertises persistent votes: this server remembers across a restart which nodes may
 * be counting a vote, and does not grant a vote to other nodes until the old one expires. Corosync ignores option
 * numbers that it does not know.
 */
export const REMEMBERS_VOTES_OPTION = 61000;

/**
 * A supported-option number that advertises two features: a contested vote is held longer (see `oldVoteEnd`), and
 * `lms` revokes a vote before reassigning it.
 */
export const EXTENDED_HOLD_OPTION = 61002;

/** A supported-option number that tells a node that it has a reservation. See reservations.ts. */
export const VOTE_RESERVED_OPTION = 61003;

const ALGORITHMS: readonly QdeviceAlgorithm[] = ['ffsplit', '2nodelms', 'lms'];
const HEARTBEAT_MS = { min: 1000, max: 120000 };

export function isHeartbeatValid(heartbeatMs: number): boolean {
  return heartbeatMs >= HEARTBEAT_MS.min && heartbeatMs <= HEARTBEAT_MS.max;
}

export function answerIntroduction(
  state: QnetdState,
  connection: QnetdConnection,
  message: QdeviceMessage,
): readonly QnetdEffect[] {
  if (message.kind === 'preinit') return onPreinit(state, connection, message);
  if (message.kind === 'starttls') return onStartTls(state, connection);
  if (message.kind === 'init') return onInit(state, connection, message);
  return [refuseFirst(connection, message.seq, QDEVICE_ERROR.initRequired)];
}

function refuseFirst(
  { client }: QnetdConnection,
  seq: number | undefined,
  error: number,
): QnetdEffect {
  const number = seq === undefined ? {} : { seq };
  return { kind: 'send', client, message: { kind: 'server-error', error, ...number } };
}

function onPreinit(
  { config }: QnetdState,
  connection: QnetdConnection,
  { seq, clusterName }: QdeviceMessageOf<'preinit'>,
): readonly QnetdEffect[] {
  if (connection.clusterName !== undefined) {
    return [refuseFirst(connection, seq, QDEVICE_ERROR.unexpectedMessage)];
  }
  connection.clusterName = clusterName;
  const message: QdeviceMessage = {
    kind: 'preinit-reply',
    seq,
    tlsSupport: connection.requiresTls ? 'required' : config.tls,
    isClientCertRequired: config.isClientCertRequired,
  };
  return [{ kind: 'send', client: connection.client, message }];
}

function onStartTls(state: QnetdState, connection: QnetdConnection): readonly QnetdEffect[] {
  const { client, clusterName, node, tls } = connection;
  const isExpected = clusterName !== undefined && node === undefined && tls === 'off';
  if (!isExpected || state.config.tls === 'unsupported') {
    return [{ kind: 'close', client }];
  }
  connection.tls = 'starting';
  return [{ kind: 'start-tls', client }];
}

/** Completes the TLS handshake. A certificate is issued for one cluster and cannot be used for any other. */
export function onSecured(
  state: QnetdState,
  connection: QnetdConnection,
  commonName: string | undefined,
): readonly QnetdEffect[] {
  const { client, clusterName = '' } = connection;
  if (state.config.isClientCertRequired && commonName !== clusterName) {
    const text = `A node of cluster "${clusterName}" was refused: its certificate is for "${commonName ?? ''}". Create one with: holdfast arbiter certificate ${clusterName}`;
    return [note('error', 'arbiter-wrong-certificate', text), { kind: 'close', client }];
  }
  connection.tls = 'on';
  connection.isVerified = commonName !== undefined;
  return [];
}

function onInit(
  state: QnetdState,
  connection: QnetdConnection,
  message: QdeviceMessageOf<'init'>,
): readonly QnetdEffect[] {
  const { clusterName, client } = connection;
  const error = initError(state, connection, message);
  const stores: QnetdEffect[] = [];
  if (error === QDEVICE_ERROR.none && clusterName !== undefined) {
    const cluster = openCluster(state, clusterName, message);
    const node = newQnetdNode(client, message);
    connection.node = node;
    cluster.nodes = [...cluster.nodes, node];
    if (recordClusterIdentity(cluster, message) && cluster.partition.length > 0) {
      state.version += 1;
      stores.push({ kind: 'store', version: state.version });
    }
  }
  const isReserved = state.clusters.get(clusterName ?? '')?.reserved.includes(message.nodeId);
  const reply = initReply(connection, message, error, isReserved ? [VOTE_RESERVED_OPTION] : []);
  return error === QDEVICE_ERROR.none
    ? [...stores, reply]
    : [refusalNote(connection, message, error), reply];
}

function refusalNote(
  { clusterName = '' }: QnetdConnection,
  { nodeId }: QdeviceMessageOf<'init'>,
  error: number,
): QnetdEffect {
  const hint =
    error === QDEVICE_ERROR.duplicateNodeId
      ? ' If this persists, two clusters have the same name.'
      : '';
  const text = `Node ${nodeId} of cluster "${clusterName}" was refused: ${describeQdeviceError(error)}.${hint}`;
  return note('warning', 'arbiter-node-refused', text);
}

/** Builds the INIT reply. If the request could not be decoded completely, the reply reports only `error`. */
export function initReply(
  { client }: QnetdConnection,
  { seq, supportedMessages, supportedOptions }: Partial<QdeviceMessageOf<'init'>>,
  error: number,
  ownOptions: readonly number[] = [],
): QnetdEffect {
  const options = [
    ...QDEVICE_OPTION_TYPES,
    REMEMBERS_VOTES_OPTION,
    EXTENDED_HOLD_OPTION,
    ...ownOptions,
  ];
  const message: QdeviceMessage = {
    kind: 'init-reply',
    error,
    ...(supportedMessages ? { supportedMessages: QDEVICE_MESSAGE_TYPES } : {}),
    ...(supportedOptions ? { supportedOptions: options } : {}),
    ...(seq === undefined ? {} : { seq }),
    maxRequestBytes: QNETD_MAX_MESSAGE_BYTES,
    maxReplyBytes: QNETD_MAX_MESSAGE_BYTES,
    algorithms: ALGORITHMS,
  };
  return { kind: 'send', client, message };
}

function initError(
  { clusters }: QnetdState,
  { clusterName, requiresTls, tls, node }: QnetdConnection,
  init: QdeviceMessageOf<'init'>,
): number {
  const { algorithm, heartbeatMs } = init;
  if (clusterName === undefined) return QDEVICE_ERROR.preinitRequired;
  if (node !== undefined) return QDEVICE_ERROR.unexpectedMessage;
  if (requiresTls && tls !== 'on') return QDEVICE_ERROR.tlsRequired;
  if (!ALGORITHMS.includes(algorithm)) return QDEVICE_ERROR.unsupportedAlgorithm;
  if (!isHeartbeatValid(heartbeatMs)) return QDEVICE_ERROR.invalidHeartbeatInterval;
  const cluster = clusters.get(clusterName);
  return cluster === undefined ? QDEVICE_ERROR.none : admissionError(cluster, init);
}

function admissionError(cluster: QnetdCluster, init: QdeviceMessageOf<'init'>): number {
  const { algorithm, nodeId, tieBreaker, identity } = init;
  // Corosync understands only `duplicateNodeId`, and retries after receiving it.
  if (isOfOtherCluster(cluster, init))
    return identity === undefined ? QDEVICE_ERROR.duplicateNodeId : QDEVICE_ERROR.clusterNameInUse;
  if (cluster.nodes.length === 0) return QDEVICE_ERROR.none;
  if (!sameTieBreaker(cluster.tieBreaker, tieBreaker)) return QDEVICE_ERROR.tieBreakerDiffers;
  if (cluster.algorithm !== algorithm) return QDEVICE_ERROR.algorithmDiffers;
  const isTwice = cluster.nodes.some((node) => node.nodeId === nodeId);
  return isTwice ? QDEVICE_ERROR.duplicateNodeId : QDEVICE_ERROR.none;
}

function openCluster(
  state: QnetdState,
  name: string,
  { algorithm, tieBreaker }: QdeviceMessageOf<'init'>,
): QnetdCluster {
  const known = state.clusters.get(name);
  if (known) {
    known.algorithm = algorithm;
    known.tieBreaker = tieBreaker;
    return known;
  }
  const cluster = newQnetdCluster(name, { algorithm, tieBreaker });
  cluster.hasUnknownPast = !state.knowsPast;
  state.clusters.set(name, cluster);
  return cluster;
}
