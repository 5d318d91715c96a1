/** The timing of the backing disk. Data is stored at once, and a slow or hanging disk delays only the completion. */
import { type DiskRequest, type DrbdState, sendPacket, type Step } from './state.ts';

/** The time that a slow disk needs for each request. */
const SLOW_REQUEST_MS = 4000;

export function submitToDisk(step: Step, request: Omit<DiskRequest, 'session'>): void {
  const { backing, session } = step.state;
  if (backing.requests.length === 0) backing.busySince = step.now;
  backing.requests.push({ ...request, session });
  completeDiskRequests(step);
}

export function diskDeadline({ backing }: DrbdState): number | undefined {
  if (backing.requests.length === 0 || backing.condition === 'hanging') return undefined;
  return backing.busySince + (backing.condition === 'slow' ? SLOW_REQUEST_MS : 0);
}

export function completeDiskRequests(step: Step): void {
  const { state, now } = step;
  const { backing } = state;
  while (now >= (diskDeadline(state) ?? Infinity)) {
    const { bytes, reply, session } = backing.requests.shift() as DiskRequest;
    backing.busySince = now;
    backing.writtenBytes += bytes;
    if (reply !== undefined && session === state.session) sendPacket(step, reply);
  }
}

/** Returns true if an update of the metadata, or a wait for the disk's requests, would not return. */
export function isDiskBlocking({ isUp, disk, backing }: DrbdState): boolean {
  const isInUse = disk !== 'Diskless' || backing.requests.length > 0;
  return isUp && isInUse && backing.condition === 'hanging';
}
