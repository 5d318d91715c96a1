/** The commands that initialize, start, connect, disconnect and stop the resource. */
import { pingPeer, startConnecting } from './connection.ts';
import { NEW_METADATA } from './generations.ts';
import { closeConnection } from './packets.ts';
import type { Command } from './command.ts';
import { alreadyUp, failure, noMetadata, refusal, success } from './results.ts';
import { demote } from './role.ts';
import {
  type DrbdState,
  log,
  type PendingCommand,
  sendPacket,
  setDisk,
  type Step,
  unionOfBlocks,
  updateMetadata,
} from './state.ts';
import type { CommandResult, Metadata } from './types.ts';

export function createMetadata({ state }: Step, command: Command): CommandResult {
  if (state.isUp) return alreadyUp(20);
  if (state.metadata !== undefined && !command.hasOption)
    return failure(1, 'the disk already has metadata; use --force to overwrite it');
  state.metadata = { ...NEW_METADATA };
  return success();
}

export function up(step: Step): CommandResult {
  return step.state.isUp ? alreadyUp(1) : adjust(step);
}

export function adjust(step: Step): CommandResult {
  const { state } = step;
  if (state.metadata === undefined) return noMetadata();
  state.fencing = state.config.fencing;
  if (!state.isUp) attach(step, state.metadata);
  if (state.connection === 'StandAlone') startConnecting(step);
  return success();
}

function attach(step: Step, metadata: Metadata): void {
  const { state } = step;
  updateMetadata(state, {
    isPrimary: false,
    isCrashedPrimary: metadata.isPrimary || metadata.isCrashedPrimary,
    marked: unionOfBlocks(metadata.marked, metadata.active),
    active: [],
  });
  state.peerDisk = metadata.isPeerOutdated ? 'Outdated' : 'DUnknown';
  state.disk = diskAfterAttach(state, metadata);
  state.resyncedBlocks = 0;
  state.isUp = true;
  log(step, `attached the disk, which is ${state.disk}`);
}

function diskAfterAttach({ fencing }: DrbdState, metadata: Metadata): DrbdState['disk'] {
  if (!metadata.isConsistent) return 'Inconsistent';
  if (!metadata.wasUpToDate) return 'Outdated';
  // The peer may have continued alone while this node was down, unless it was known to be outdated.
  return metadata.isPeerOutdated || fencing === 'dont-care' ? 'UpToDate' : 'Consistent';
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

/** Returns the result, or undefined while a primary waits for its peer to outdate itself. */
export function disconnect(step: Step, pending: PendingCommand): CommandResult | undefined {
  const { state } = step;
  if (state.connection === 'StandAlone')
    return refusal(state.config, pending.command, 'no-connection');
  if (state.session !== undefined && state.role === 'Primary') {
    if (pending.request === 'none') sendPacket(step, { kind: 'outdate' });
    pending.request = 'sent';
    pingPeer(step);
    return undefined;
  }
  if (state.session !== undefined) closeConnection(step, 'this node is disconnecting');
  state.connection = 'StandAlone';
  state.discardsData = false;
  return success();
}

export function down(step: Step, pending: PendingCommand): CommandResult {
  const { state } = step;
  const demoted = demote(step, pending.command);
  if (demoted.code !== 0) return demoted;
  disconnect(step, pending);
  state.isUp = false;
  state.fenceCall = undefined;
  return success();
}

export function outdate({ state }: Step): CommandResult {
  if (state.metadata === undefined) return noMetadata();
  if (!state.metadata.isConsistent) return failure(5, 'Device is inconsistent.');
  // A primary or a connected disk cannot be outdated, but drbdadm does not report that as an error.
  if (state.role === 'Secondary' && state.session === undefined) setDisk(state, 'Outdated');
  return success();
}
