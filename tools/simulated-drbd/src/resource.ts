/** The commands that initialize, start, connect, disconnect and stop the resource. */
import { attach } from './attachment.ts';
import { loseConnection, pingPeer, startConnecting } from './connection.ts';
import { closeConnection } from './packets.ts';
import type { Command } from './command.ts';
import {
  alreadyUp,
  failure,
  minorExists,
  noMetadata,
  refusal,
  success,
  unreadableDisk,
} from './results.ts';
import { demote } from './role.ts';
import {
  becomeStandAlone,
  type DrbdState,
  hasTwoPrimaries,
  log,
  NEW_METADATA,
  type PendingCommand,
  sendPacket,
  setDisk,
  type Step,
} from './state.ts';
import type { CommandResult } from './types.ts';

export function createMetadata({ state }: Step, command: Command): CommandResult {
  if (state.disk !== 'Diskless') return alreadyUp(20);
  if (state.backing.condition === 'failing') return unreadableDisk(state.config);
  if (state.metadata !== undefined && !command.hasOption)
    return failure(1, 'the disk already has metadata; use --force to overwrite it');
  state.metadata = { ...NEW_METADATA };
  return success();
}

export function up(step: Step, command: Command): CommandResult | undefined {
  const { isUp, config } = step.state;
  if (!isUp) return adjust(step, command);
  return config.version === 9 ? minorExists(config) : alreadyUp(1);
}

export function adjust(step: Step, command: Command): CommandResult | undefined {
  const { state } = step;
  const reset = state.allowsTwoPrimaries ? setTwoPrimaries(step, command, false) : success();
  if (reset.code !== 0) return { ...reset, code: 1 };
  state.fencing = state.config.fencing;
  // DRBD 9 lists the resource even if its disk cannot be attached.
  state.isUp ||= state.config.version === 9;
  const result = state.disk === 'Diskless' ? attach(step, command) : success();
  if (result?.code === 0 && state.connection === 'StandAlone') startConnecting(step);
  return result;
}

/** Only a connected peer adopts the new value. */
export function setTwoPrimaries(step: Step, command: Command, isAllowed: boolean): CommandResult {
  const { state } = step;
  if (state.connection === 'StandAlone' && state.config.version !== 9)
    return refusal(state.config, command, 'no-connection');
  if (!isAllowed && hasTwoPrimaries(state)) return refusal(state.config, command, 'both-primary');
  if (isAllowed !== state.allowsTwoPrimaries)
    log(step, `allow-two-primaries=${isAllowed ? 'yes' : 'no'}`);
  state.allowsTwoPrimaries = isAllowed;
  if (state.session !== undefined)
    sendPacket(step, { kind: 'net-options', allowsTwoPrimaries: isAllowed });
  return success();
}

export function connect(step: Step, command: Command): CommandResult {
  const { state } = step;
  if (state.connection !== 'StandAlone') return refusal(state.config, command, 'connected');
  if (command.hasOption && state.role === 'Primary')
    return refusal(state.config, command, 'discard-on-primary');
  state.discardsData = command.hasOption;
  startConnecting(step);
  return success();
}

/** A primary needs the disk of its peer if it has none. With DRBD 9, it also keeps a peer that it cannot outdate. */
function isKeptByPeer({ peerRole, disk, peerDisk, fencing, config }: DrbdState): boolean {
  if (peerRole !== 'Primary') return false;
  if (disk === 'UpToDate') return peerDisk !== 'UpToDate';
  return disk === 'Diskless' && config.version === 9 && fencing !== 'dont-care';
}

/** Returns the result, or undefined while a primary waits for its peer to outdate itself. */
export function disconnect(step: Step, pending: PendingCommand): CommandResult | undefined {
  const { state } = step;
  if (state.connection === 'StandAlone')
    return refusal(state.config, pending.command, 'no-connection');
  if (state.session !== undefined && pending.command.hasOption) {
    sendPacket(step, { kind: 'close', isOutdated: false });
    loseConnection(step, 'this node is disconnecting by force');
  }
  if (isKeptByPeer(state) || hasTwoPrimaries(state))
    return refusal(state.config, pending.command, 'declined');
  if (state.session !== undefined && state.role === 'Primary') {
    if (state.disk !== 'UpToDate') return refusal(state.config, pending.command, 'no-current-data');
    if (pending.request === 'none') sendPacket(step, { kind: 'outdate' });
    pending.request = 'sent';
    pingPeer(step);
    return undefined;
  }
  if (state.session !== undefined) closeConnection(step, 'this node is disconnecting');
  becomeStandAlone(state);
  return success();
}

export function down(step: Step, pending: PendingCommand): CommandResult {
  const { state } = step;
  const demoted = demote(step, pending.command);
  if (demoted.code !== 0) return demoted;
  if (isKeptByPeer(state)) return refusal(state.config, pending.command, 'declined');
  disconnect(step, pending);
  state.disk = 'Diskless';
  state.peerDisk = 'DUnknown';
  state.isUp = false;
  state.allowsTwoPrimaries = false;
  state.isSuspended = false;
  state.hasLostSecondPrimary = false;
  state.fenceCall = undefined;
  return success();
}

export function outdate({ state }: Step): CommandResult {
  if (state.metadata === undefined) return noMetadata();
  if (!state.metadata.isConsistent) return failure(5, 'Device is inconsistent.');
  if (state.backing.condition === 'failing') return unreadableDisk(state.config);
  if (!state.isUp) state.metadata = { ...state.metadata, wasUpToDate: false };
  // A primary or a connected disk cannot be outdated, but drbdadm does not report that as an error.
  if (state.role === 'Secondary' && state.session === undefined) setDisk(state, 'Outdated');
  return success();
}
