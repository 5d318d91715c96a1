/**
 * The block device. It implements protocol C: while the nodes are connected, a write is acknowledged only when both
 * disks have it. A block is recorded in the metadata before it is written, so that it is resynchronized after a crash.
 */
import {
  type DrbdState,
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

export function onDeviceRequest(step: Step, id: number, request: DeviceRequest): void {
  const { state, effects } = step;
  const code = findError(state, request);
  if (code !== undefined) {
    effects.push({ kind: 'device-error', id, code });
    return;
  }
  let data = NO_DATA;
  switch (request.kind) {
    case 'write':
      state.writes.push({ ...request, id, phase: 'queued', isAcknowledged: false, sendAt: 0 });
      return;
    case 'read':
      data = Uint8Array.from(state.image.subarray(request.offset, request.offset + request.length));
      break;
    case 'open':
      state.holders.add(request.holder);
      break;
    case 'close':
      state.holders.delete(request.holder);
      break;
  }
  effects.push({ kind: 'device-result', id, data });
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

/** Starts the writes that are waiting, in order, unless I/O is suspended. */
export function submitWrites(step: Step): void {
  const { state, now } = step;
  if (state.isSuspended || state.connection === 'WFReportParams') return;
  for (const write of state.writes) {
    if (write.phase === 'queued') submit(step, write);
    if (write.phase !== 'delayed' || now < write.sendAt) continue;
    write.phase = 'sent';
    sendPacket(step, { kind: 'write', id: write.id, offset: write.offset, data: write.data });
  }
}

function submit(step: Step, write: PendingWrite): void {
  const { state, now } = step;
  const list = isReplicating(state) ? 'active' : 'marked';
  const before = metadataOf(state)[list];
  const after = unionOfBlocks(before, blocksOf(write));
  if (after.length > before.length) updateMetadata(state, { [list]: after });
  writeDisk(step, write.offset, write.data);
  if (!isReplicating(state)) {
    completeWrite(step, write.id);
    return;
  }
  const isEarly = state.config.injectedBug === 'acknowledge-early';
  write.phase = 'delayed';
  write.sendAt = now + (isEarly ? EARLY_ACKNOWLEDGMENT_MS : 0);
  if (isEarly) acknowledge(step, write);
}

function blocksOf({ offset, data }: PendingWrite): readonly number[] {
  const first = Math.floor(offset / BLOCK_BYTES);
  const length = Math.ceil((offset + data.length) / BLOCK_BYTES) - first;
  return Array.from({ length }, (_, index) => first + index);
}

function acknowledge({ effects }: Step, write: PendingWrite): void {
  if (!write.isAcknowledged) effects.push({ kind: 'device-result', id: write.id, data: NO_DATA });
  write.isAcknowledged = true;
}

export function completeWrite(step: Step, id: number): void {
  const { state } = step;
  const write = state.writes.find((each) => each.id === id);
  if (write !== undefined) acknowledge(step, write);
  state.writes = state.writes.filter((each) => each !== write);
}

export function writeDeadline({ writes }: DrbdState): number | undefined {
  return writes.find(({ phase }) => phase === 'delayed')?.sendAt;
}
