/**
 * The block device. It implements protocol C: while the nodes are connected, a write is acknowledged only when both
 * disks have it. A block is recorded in the metadata before it is written, so that it is resynchronized after a crash.
 */
import { submitToDisk } from './backing.ts';
import { divergeFromPeer } from './generations.ts';
import {
  type DrbdState,
  hasCurrentPeer,
  isReplicating,
  metadataOf,
  type PendingWrite,
  sendPacket,
  type Step,
  unionOfBlocks,
  updateMetadata,
  writeDisk,
} from './state.ts';
import { BLOCK_BYTES, type DeviceErrorCode, type DeviceRequest } from './types.ts';

const PENDING_WRITES_MAX = 1024;
/** With the injected bug `acknowledge-early`, the time by which the peer's disk lags. */
const EARLY_ACKNOWLEDGMENT_MS = 250;
const NO_DATA = new Uint8Array(0);

type Write = Pick<PendingWrite, 'id' | 'offset' | 'data'>;

export function onDeviceRequest(step: Step, id: number, request: DeviceRequest): void {
  const { state, effects } = step;
  const code = findError(state, request);
  if (code !== undefined) {
    effects.push({ kind: 'device-error', id, code });
    return;
  }
  switch (request.kind) {
    case 'write':
      state.writes.push({ ...request, id, phase: 'queued', isAcknowledged: false, sendAt: 0 });
      return;
    case 'read':
      if (state.disk !== 'UpToDate' && hasCurrentPeer(state)) {
        state.remoteReads.add(id);
        sendPacket(step, { ...request, id });
      } else finishRead(step, id, readDisk(state, request.offset, request.length));
      return;
    case 'open':
      state.holders.add(request.holder);
      break;
    case 'close':
      state.holders.delete(request.holder);
      break;
  }
  effects.push({ kind: 'device-result', id, data: NO_DATA });
}

/** Returns undefined unless the local disk is current. */
export function readDisk(
  { disk, image }: DrbdState,
  offset: number,
  length: number,
): Uint8Array | undefined {
  return disk === 'UpToDate' ? Uint8Array.from(image.subarray(offset, offset + length)) : undefined;
}

export function finishRead(
  { state, effects }: Step,
  id: number,
  data: Uint8Array | undefined,
): void {
  state.remoteReads.delete(id);
  effects.push(
    data === undefined
      ? { kind: 'device-error', id, code: 'EIO' }
      : { kind: 'device-result', id, data },
  );
}

function findError(state: DrbdState, request: DeviceRequest): DeviceErrorCode | undefined {
  if (request.kind === 'close') return undefined;
  if (!state.isUp) return 'ENODEV';
  if (state.role !== 'Primary') return 'EROFS';
  if (!('offset' in request)) return undefined;
  const { offset } = request;
  const length = request.kind === 'read' ? request.length : request.data.length;
  const isValid = [offset, length].every((each) => Number.isInteger(each) && each >= 0);
  if (!isValid || offset + length > state.image.length) return 'ENOSPC';
  return state.writes.length >= PENDING_WRITES_MAX ? 'EIO' : undefined;
}

/** Starts and completes the writes that are waiting, in order, unless I/O is suspended. */
export function submitWrites(step: Step): void {
  const { state, now } = step;
  if (state.isSuspended || state.connection === 'WFReportParams') return;
  for (const write of state.writes) {
    if (write.phase === 'queued') submit(step, write);
    if (write.phase === 'replicated') completeWrite(step, write);
    if (write.phase !== 'delayed' || now < write.sendAt) continue;
    write.phase = 'sent';
    sendPacket(step, { kind: 'write', id: write.id, offset: write.offset, data: write.data });
  }
}

function submit(step: Step, write: PendingWrite): void {
  const { state, now } = step;
  const isMirrored = isReplicating(state) && state.peerDisk !== 'Diskless';
  write.phase = 'replicated';
  if (!hasData(state)) return;
  if (state.disk === 'Diskless') state.hasMissedWrites = true;
  else {
    recordBlocks(state, isMirrored ? 'active' : 'marked', write);
    writeDisk(step, write.offset, write.data);
    submitToDisk(step, { bytes: BLOCK_BYTES * blocksOf(write).length, write });
  }
  if (!isMirrored) return;
  const isEarly = state.config.injectedBug === 'acknowledge-early';
  write.phase = 'delayed';
  write.sendAt = now + (isEarly ? EARLY_ACKNOWLEDGMENT_MS : 0);
  if (isEarly) acknowledge(step, write);
}

function hasData(state: DrbdState): boolean {
  return state.disk === 'UpToDate' || hasCurrentPeer(state);
}

function recordBlocks(state: DrbdState, list: 'active' | 'marked', write: Write): void {
  if (state.peerDisk === 'Diskless') divergeFromPeer(state);
  const before = metadataOf(state)[list];
  const after = unionOfBlocks(before, blocksOf(write));
  if (after.length > before.length) updateMetadata(state, { [list]: after });
}

/** A node without a disk responds too. The primary has been informed of the loss by then. */
export function onPeerWrite(step: Step, write: Write): void {
  const { state } = step;
  const reply = { kind: 'written', id: write.id } as const;
  if (state.disk === 'Diskless') {
    sendPacket(step, reply);
    return;
  }
  if (state.peerDisk === 'Diskless') recordBlocks(state, 'marked', write);
  writeDisk(step, write.offset, write.data);
  submitToDisk(step, { bytes: BLOCK_BYTES * blocksOf(write).length, reply });
}

function blocksOf({ offset, data }: Write): readonly number[] {
  const first = Math.floor(offset / BLOCK_BYTES);
  const length = Math.ceil((offset + data.length) / BLOCK_BYTES) - first;
  return Array.from({ length }, (_, index) => first + index);
}

function acknowledge({ effects }: Step, write: PendingWrite): void {
  if (!write.isAcknowledged) effects.push({ kind: 'device-result', id: write.id, data: NO_DATA });
  write.isAcknowledged = true;
}

export function onWritten({ state }: Step, id: number): void {
  const write = state.writes.find((each) => each.id === id);
  if (write !== undefined) write.phase = 'replicated';
}

function completeWrite(step: Step, write: PendingWrite): void {
  const { state } = step;
  if (state.disk !== 'Diskless' && state.backing.requests.some((each) => each.write === write))
    return;
  if (hasData(state)) acknowledge(step, write);
  else step.effects.push({ kind: 'device-error', id: write.id, code: 'EIO' });
  state.writes = state.writes.filter((each) => each !== write);
}

export function writeDeadline({ writes }: DrbdState): number | undefined {
  return writes.find(({ phase }) => phase === 'delayed')?.sendAt;
}
