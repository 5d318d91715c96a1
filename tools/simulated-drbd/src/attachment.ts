/** Attaches and detaches the backing disk. A detached disk keeps its metadata, and may therefore look current. */
import type { Command } from './command.ts';
import { continueAlone, loseConnection, sendReport } from './connection.ts';
import { divergeFromPeer } from './generations.ts';
import { noMetadata, refusal, success, unreadableDisk } from './results.ts';
import {
  type DrbdState,
  hasCurrentPeer,
  isReplicating,
  log,
  metadataOf,
  sendPacket,
  setDisk,
  setPeerDisk,
  type Step,
  unionOfBlocks,
  updateMetadata,
} from './state.ts';
import type { CommandResult, DiskCondition, Metadata } from './types.ts';

export function onDiskCondition(step: Step, condition: DiskCondition): void {
  const { state, effects } = step;
  state.backing.condition = condition;
  if (condition === 'failing' && state.isUp) dropDisk(step, 'it returns errors');
  if (condition === 'hanging') return;
  for (const id of state.backing.blockedCommands.splice(0))
    effects.push({ kind: 'command-result', id, result: unreadableDisk(state.config) });
}

/** Returns the result, or undefined while earlier requests are pending. */
export function attach(step: Step, command: Command): CommandResult | undefined {
  const { state } = step;
  const { metadata, backing, config } = state;
  if (state.disk !== 'Diskless') return refusal(config, command, 'attached');
  if (backing.condition === 'failing') return unreadableDisk(config);
  if (metadata === undefined) return noMetadata();
  if (state.writes.length + backing.requests.length > 0) return undefined;
  const isPrimary = state.role === 'Primary';
  const isStale = state.hasMissedWrites || !metadata.wasUpToDate;
  if (isPrimary && isStale && !hasCurrentPeer(state)) return refusal(config, command, 'stale-disk');
  loadDisk(step, metadata);
  return success();
}

function loadDisk(step: Step, metadata: Metadata): void {
  const { state } = step;
  const isPrimary = state.role === 'Primary';
  state.disk = diskAfterAttach(state, metadata);
  updateMetadata(state, {
    isPrimary,
    isCrashedPrimary: metadata.isPrimary || metadata.isCrashedPrimary,
    marked: unionOfBlocks(metadata.marked, metadata.active),
    active: [],
  });
  if (isPrimary) setDisk(state, hasCurrentPeer(state) ? 'Inconsistent' : 'UpToDate');
  state.resyncedBlocks = 0;
  state.backing.writtenBytes = 0;
  state.hasMissedWrites = false;
  state.lostGeneration = undefined;
  state.isUp = true;
  log(step, `attached the disk, which is ${state.disk}`);
  if (state.session !== undefined) sendReport(step);
  else {
    state.peerDisk = metadata.isPeerOutdated ? 'Outdated' : 'DUnknown';
    continueAlone(step);
  }
}

function diskAfterAttach({ fencing }: DrbdState, metadata: Metadata): DrbdState['disk'] {
  if (!metadata.isConsistent) return 'Inconsistent';
  if (!metadata.wasUpToDate) return 'Outdated';
  // The peer may have continued alone while this node was down, unless it was known to be outdated.
  return metadata.isPeerOutdated || fencing === 'dont-care' ? 'UpToDate' : 'Consistent';
}

export function detach(step: Step, command: Command): CommandResult {
  const { state } = step;
  const isInUse = state.role === 'Primary' || state.peerRole === 'Primary';
  if (!command.hasOption && isInUse && state.disk === 'UpToDate' && !hasCurrentPeer(state))
    return refusal(state.config, command, 'no-current-data');
  dropDisk(step, 'a command has requested it');
  return success();
}

function dropDisk(step: Step, reason: string): void {
  const { state } = step;
  if (state.disk === 'Diskless') return;
  state.lostGeneration = hasCurrentPeer(state) ? undefined : metadataOf(state).current;
  state.disk = 'Diskless';
  log(step, `detached the disk: ${reason}`);
  if (isReplicating(state)) {
    state.connection = 'Connected';
    sendPacket(step, { kind: 'detached' });
  } else if (state.session !== undefined) loseConnection(step, 'the report is no longer valid');
}

/** The connection remains, so the fence-peer handler is not called, although only this disk receives writes. */
export function onPeerDetached({ state }: Step): void {
  setPeerDisk(state, 'Diskless');
  if (isReplicating(state)) state.connection = 'Connected';
  if (state.writes.length === 0) return;
  const { marked, active } = metadataOf(state);
  updateMetadata(state, { marked: unionOfBlocks(marked, active) });
  divergeFromPeer(state);
}
