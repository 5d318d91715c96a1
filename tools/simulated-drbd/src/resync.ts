/**
 * Copies the marked blocks from the source to the target.
 *
 * The target is Inconsistent until it has every block, and both bitmaps are cleared only at the end. An interrupted
 * resynchronization therefore starts again with the same blocks. Application writes use the same ordered connection,
 * so a copied block never overwrites a newer write.
 */
import { submitToDisk } from './backing.ts';
import { randomIdentifier, withHistory } from './generations.ts';
import {
  log,
  metadataOf,
  sendPacket,
  setDisk,
  setPeerDisk,
  type Step,
  updateMetadata,
  writeDisk,
} from './state.ts';
import { BLOCK_BYTES, type Generations } from './types.ts';

/** The number of blocks that are sent before the target has confirmed any. */
const WINDOW_BLOCKS = 16;
const IN_SYNC = { base: '', marked: [], isCrashedPrimary: false, isCurrentShared: false } as const;

/** `peerGeneration` is the target's current generation, if the nodes have just compared their reports. */
export function startResyncAsSource(
  step: Step,
  blocks: readonly number[],
  peerGeneration?: string,
): void {
  const { state } = step;
  const metadata = metadataOf(state);
  const generation = randomIdentifier(state.random);
  // If several attempts fail before the target has the new identifier, its old one must not drop out of the history.
  // The copies would then appear to be unrelated.
  const retained = metadata.history.find((each) => each === peerGeneration);
  const history = withHistory(metadata, retained ?? metadata.base);
  updateMetadata(state, { base: generation, history, marked: blocks });
  setDisk(state, 'UpToDate');
  // The target can still be promoted until it has stored its new state. Only its first response proves that it has.
  state.peerDisk = 'Inconsistent';
  updateMetadata(state, { isPeerOutdated: false });
  state.connection = 'SyncSource';
  state.unsentBlocks = [...blocks];
  state.missingBlocks = blocks.length;
  state.resyncedBlocks = 0;
  log(step, `resynchronizing ${blocks.length} blocks to the peer`);
  sendPacket(step, { kind: 'sync-start', generation, blocks: blocks.length });
  for (let sent = 0; sent < WINDOW_BLOCKS; sent += 1) sendNextBlock(step);
  if (blocks.length === 0) sendEnd(step);
}

export function becomeResyncTarget({ state }: Step): void {
  setDisk(state, 'Inconsistent');
  setPeerDisk(state, 'UpToDate');
  state.connection = 'SyncTarget';
  state.resyncedBlocks = 0;
}

export function onSyncStart(step: Step, generation: string, blocks: number): void {
  becomeResyncTarget(step);
  updateMetadata(step.state, { current: generation, base: '' });
  step.state.missingBlocks = blocks;
  log(step, `resynchronizing ${blocks} blocks from the peer`);
}

function sendNextBlock(step: Step): void {
  const block = step.state.unsentBlocks.shift();
  if (block === undefined) return;
  const data = Uint8Array.from(
    step.state.image.subarray(block * BLOCK_BYTES, (block + 1) * BLOCK_BYTES),
  );
  sendPacket(step, { kind: 'sync-block', block, data });
}

function countBlock({ state }: Step): void {
  state.missingBlocks -= 1;
  state.resyncedBlocks += 1;
}

export function onSyncBlock(step: Step, block: number, data: Uint8Array): void {
  writeDisk(step, block * BLOCK_BYTES, data);
  countBlock(step);
  submitToDisk(step, { bytes: data.length, reply: { kind: 'sync-next' } });
}

export function onSyncNext(step: Step): void {
  if (step.state.connection !== 'SyncSource') return;
  if (step.state.resyncedBlocks === 0) setPeerDisk(step.state, 'Inconsistent');
  countBlock(step);
  if (step.state.missingBlocks === 0) sendEnd(step);
  else sendNextBlock(step);
}

function sendEnd(step: Step): void {
  const metadata = metadataOf(step.state);
  // The peer may be up to date from now on, even if its confirmation never arrives.
  updateMetadata(step.state, { isCurrentShared: true, isPeerOutdated: false });
  const history = withHistory(metadata, metadata.base);
  sendPacket(step, {
    kind: 'sync-end',
    generations: { current: metadata.current, base: '', history },
  });
}

export function onSyncEnd(step: Step, generations: Generations): void {
  updateMetadata(step.state, { ...generations, ...IN_SYNC });
  setDisk(step.state, 'UpToDate');
  step.state.connection = 'Connected';
  sendPacket(step, { kind: 'sync-confirmed' });
  step.effects.push({ kind: 'after-resync-target' });
}

export function onSyncConfirmed(step: Step): void {
  finishAsUpToDate(step);
  step.state.connection = 'Connected';
}

/** Records that the peer has the same data as this node. */
export function finishAsUpToDate({ state }: Step): void {
  const metadata = metadataOf(state);
  updateMetadata(state, { history: withHistory(metadata, metadata.base), ...IN_SYNC });
  setDisk(state, 'UpToDate');
  setPeerDisk(state, 'UpToDate');
}
