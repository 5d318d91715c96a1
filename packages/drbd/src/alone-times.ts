/** When a copy was primary without its peer: what was written then is on no other disk. */
import { type DrbdStatus, isDrbdConnected } from './status.ts';

/** ISO times; `to` is when it was last seen so. */
export type DrbdAloneTime = {
  readonly from: string;
  readonly to: string;
  /** It was seen otherwise since. */
  readonly isOver: boolean;
};

const TIMES_MAX = 20;

/**
 * What is kept about volumes, and of their data before it is dropped. Not in the cluster's own folder: that one is
 * deleted when the node leaves for good.
 */
export const DRBD_RECORDS_FOLDER = '/var/lib/holdfast-volumes';

/** The agent writes it, the shell reads it. */
export function drbdAloneTimesPath(resource: string): string {
  return `${DRBD_RECORDS_FOLDER}/${resource}.json`;
}

/** The same list where there is nothing to write down. It begins anew once all copies are equal. */
export function noteDrbdAloneTime(
  times: readonly DrbdAloneTime[],
  status: DrbdStatus | undefined,
  nowMs: number,
): readonly DrbdAloneTime[] {
  if (status !== undefined && isReplicated(status)) return times.length === 0 ? times : [];
  const isAlone = status?.role === 'Primary' && !isDrbdConnected(status);
  const last = times.at(-1);
  const isSame = last?.isOver === false;
  if (!isAlone) return isSame ? [...times.slice(0, -1), { ...last, isOver: true }] : times;
  const to = new Date(nowMs).toISOString();
  if (isSame) return [...times.slice(0, -1), { ...last, to }];
  return [...times, { from: to, to, isOver: false }].slice(-TIMES_MAX);
}

function isReplicated(status: DrbdStatus): boolean {
  const disks = [...status.volumes, ...status.peers.flatMap(({ volumes }) => volumes)];
  return (
    isDrbdConnected(status) && disks.every(({ disk, isClient }) => isClient || disk === 'UpToDate')
  );
}

/** A file that is damaged counts as none: nothing is decided by these times. */
export function parseDrbdAloneTimes(text: string | undefined): readonly DrbdAloneTime[] {
  try {
    const told: unknown = JSON.parse(text ?? '[]');
    return Array.isArray(told) ? told.filter(isAloneTime) : [];
  } catch {
    return [];
  }
}

function isAloneTime(told: unknown): told is DrbdAloneTime {
  if (typeof told !== 'object' || told === null) return false;
  const { from, to, isOver } = told as Partial<Record<keyof DrbdAloneTime, unknown>>;
  return typeof from === 'string' && typeof to === 'string' && typeof isOver === 'boolean';
}
