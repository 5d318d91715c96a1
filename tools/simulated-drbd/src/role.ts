/** Promotes and demotes a node. */
import { pingPeer } from './connection.ts';
import { callFencePeer, needsFencing } from './fencing.ts';
import { divergeFromPeer } from './generations.ts';
import type { Command } from './command.ts';
import { refusal, success } from './results.ts';
import { startResyncAsSource } from './resync.ts';
import {
  allBlocks,
  isReplicating,
  log,
  type PendingCommand,
  sendPacket,
  setDisk,
  setPeerDisk,
  type Step,
  updateMetadata,
} from './state.ts';
import type { CommandResult } from './types.ts';

/** Returns the result, or undefined while the promotion waits for the peer or for the fence-peer handler. */
export function promote(step: Step, pending: PendingCommand): CommandResult | undefined {
  const { state } = step;
  if (state.role === 'Primary') return success();
  if (state.disk === 'Diskless' && pending.request === 'none')
    return refusal(state.config, pending.command, 'no-current-data');
  return isReplicating(state) ? promoteConnected(step, pending) : promoteAlone(step, pending);
}

function promoteConnected(step: Step, pending: PendingCommand): CommandResult | undefined {
  const { state } = step;
  const { command } = pending;
  // Real DRBD promotes the target at once and reads from the peer. The simulation waits.
  if (state.connection === 'SyncTarget' && pending.request === 'none') return undefined;
  if (pending.request === 'refused') return refusal(state.config, command, 'two-primaries');
  if (pending.request === 'granted') {
    if (command.hasOption) overwritePeer(step);
    return becomePrimary(step);
  }
  if (pending.request === 'sent') return undefined;
  if (state.disk !== 'UpToDate' && !command.hasOption)
    return refusal(state.config, command, 'no-current-data');
  // A peer that has lost power still appears to be connected. The ping limits the wait for its response.
  pending.request = 'sent';
  sendPacket(step, { kind: 'promote' });
  pingPeer(step);
  return undefined;
}

function overwritePeer(step: Step): void {
  const { state } = step;
  if (state.disk === 'UpToDate' || state.disk === 'Diskless') return;
  forceUpToDate(step);
  if (state.peerDisk !== 'Diskless') startResyncAsSource(step, allBlocks(state));
}

function promoteAlone(step: Step, pending: PendingCommand): CommandResult | undefined {
  const { state } = step;
  const { command } = pending;
  pending.request = 'none';
  if (state.disk === 'Inconsistent' || state.disk === 'Outdated') {
    if (!command.hasOption) return refusal(state.config, command, 'no-current-data');
    forceUpToDate(step);
    // DRBD then takes the peer for outdated, without calling the handler.
    if (state.peerDisk === 'DUnknown') setPeerDisk(state, 'Outdated');
  }
  if (needsFencing(state) && !pending.hasCalledHandler) {
    pending.hasCalledHandler = true;
    callFencePeer(step);
  }
  if (state.fenceCall !== undefined) return undefined;
  if (!command.hasOption && state.disk !== 'UpToDate')
    return refusal(state.config, command, 'no-current-data');
  if (!command.hasOption && needsFencing(state))
    return refusal(state.config, command, 'peer-not-outdated');
  forceUpToDate(step);
  return becomePrimary(step);
}

function forceUpToDate({ state }: Step): void {
  setDisk(state, 'UpToDate');
  divergeFromPeer(state);
}

function becomePrimary(step: Step): CommandResult {
  step.state.role = 'Primary';
  step.state.discardsData = false;
  updateMetadata(step.state, { isPrimary: true });
  log(step, 'promoted');
  return success();
}

export function demote(step: Step, command: Command): CommandResult {
  const { state } = step;
  if (state.role === 'Secondary') return success();
  if (state.holders.size > 0 || state.writes.length > 0)
    return refusal(state.config, command, 'held-open');
  state.role = 'Secondary';
  state.isSuspended &&= state.hasLostSecondPrimary;
  // No write is pending, so each written block is either on both disks or in the bitmap.
  updateMetadata(state, { isPrimary: false, active: [] });
  if (state.session !== undefined) sendPacket(step, { kind: 'demoted' });
  log(step, 'demoted');
  return success();
}
