/** Handles the messages from the peer. */
import { onPeerDetached } from './attachment.ts';
import { loseConnection, onHello, onPong, onReport } from './connection.ts';
import { finishRead, onPeerWrite, onWritten, readDisk } from './device.ts';
import { onSyncBlock, onSyncConfirmed, onSyncEnd, onSyncNext, onSyncStart } from './resync.ts';
import { hasTwoPrimaries, isReplicating, sendPacket, setDisk, type Step } from './state.ts';
import type { DrbdMessage, Packet } from './types.ts';

export function onMessage(step: Step, message: DrbdMessage): void {
  if (message.kind === 'hello') {
    onHello(step, message.from, message.to);
    return;
  }
  const { session, nonce } = step.state;
  if (session?.peerNonce !== message.from || message.to !== nonce) return;
  if (message.sequence <= session.received) return;
  if (message.sequence > session.received + 1) {
    loseConnection(step, 'a packet is missing');
    return;
  }
  session.received = message.sequence;
  session.lastReceivedAt = step.now;
  session.pingDeadline = undefined;
  if (!isObsolete(step, message.packet)) onPacket(step, message.packet);
}

/** The loss of a disk ends a resynchronization, whose packets may still be in transit. */
function isObsolete({ state }: Step, { kind }: Packet): boolean {
  if (!kind.startsWith('sync-')) return false;
  if (!isReplicating(state) || state.peerDisk === 'Diskless') return true;
  return state.disk === 'Diskless' && kind !== 'sync-confirmed';
}

function onPacket(step: Step, packet: Packet): void {
  switch (packet.kind) {
    case 'report':
      onReport(step, packet.report);
      break;
    case 'ping':
      sendPacket(step, { kind: 'pong' });
      break;
    case 'detached':
      onPeerDetached(step);
      break;
    case 'read':
      onPeerRead(step, packet);
      break;
    case 'read-result':
      finishRead(step, packet.id, packet.data);
      break;
    case 'pong':
      onPong(step);
      break;
    case 'promote':
      onPromotionRequest(step);
      break;
    case 'promote-result':
      onPromotionResult(step, packet.isGranted);
      break;
    case 'net-options':
      step.state.allowsTwoPrimaries = packet.allowsTwoPrimaries || hasTwoPrimaries(step.state);
      break;
    case 'demoted':
      step.state.peerRole = 'Secondary';
      break;
    case 'outdate':
      closeConnection(step, 'the peer is disconnecting');
      break;
    case 'close':
      loseConnection(step, 'the peer has disconnected', packet.isOutdated);
      break;
    case 'write':
      onPeerWrite(step, packet);
      break;
    case 'written':
      onWritten(step, packet.id);
      break;
    case 'sync-start':
      onSyncStart(step, packet.generation, packet.blocks);
      break;
    case 'sync-block':
      onSyncBlock(step, packet.block, packet.data);
      break;
    case 'sync-next':
      onSyncNext(step);
      break;
    case 'sync-end':
      onSyncEnd(step, packet.generations);
      break;
    case 'sync-confirmed':
      onSyncConfirmed(step);
  }
}

function onPeerRead(step: Step, { id, offset, length }: Extract<Packet, { kind: 'read' }>): void {
  const data = readDisk(step.state, offset, length);
  sendPacket(step, { kind: 'read-result', id, ...(data && { data }) });
}

/** If only one primary is allowed and both nodes request the role, the node with the lower name wins. */
function onPromotionRequest(step: Step): void {
  const { state } = step;
  const [own] = state.commands;
  const isCompeting = own?.command.kind === 'primary' && own.request === 'sent';
  const wins = isCompeting && state.config.local.name < state.config.peer.name;
  const isGranted =
    (state.allowsTwoPrimaries || (state.role === 'Secondary' && !wins)) && isReplicating(state);
  if (isGranted) state.peerRole = 'Primary';
  sendPacket(step, { kind: 'promote-result', isGranted });
}

function onPromotionResult({ state }: Step, isGranted: boolean): void {
  const [own] = state.commands;
  if (own?.request === 'sent') own.request = isGranted ? 'granted' : 'refused';
}

/** Closes the connection in an orderly way. With fencing, a secondary that leaves a primary outdates its own disk. */
export function closeConnection(step: Step, reason: string): void {
  const { state } = step;
  const leavesPrimary = state.role === 'Secondary' && state.peerRole === 'Primary';
  const isOutdated = state.fencing !== 'dont-care' && leavesPrimary && state.disk === 'UpToDate';
  if (isOutdated) setDisk(state, 'Outdated');
  sendPacket(step, { kind: 'close', isOutdated });
  loseConnection(step, reason);
}
