/**
 * Tracks the periods in which a copy was primary without its peer. Data written during these periods exists on no
 * other disk.
 */
import { parseJson } from '@holdfast/base';
import { type DrbdStatus, isDrbdConnected } from './status.ts';
import { isDrbdUpToDate } from './sync.ts';

/** A period with ISO 8601 timestamps. `to` is the last time that the copy was seen in this state. */
export type DrbdAloneTime = {
  readonly from: string;
  readonly to: string;
  /** Whether the copy has since been seen in another state. */
  readonly isOver: boolean;
};

const TIMES_MAX = 20;

/**
 * Returns the directory for volume records and for backups of discarded data, below the node's root directory. It is
 * separate from the state directory, which is deleted when the node is removed permanently.
 */
export function drbdRecordsDirectory(root: string): string {
  return `${root.replace(/\/$/, '')}/var/lib/holdfast-volumes`;
}

/** Returns the path of the record, which the agent writes and the shell reads. */
export function drbdAloneTimesPath(resource: string, root = '/'): string {
  return `${drbdRecordsDirectory(root)}/${resource}.json`;
}

/**
 * Returns the updated list, or the same array if nothing has changed. The list is reset once all copies are in sync.
 */
export function noteDrbdAloneTime(
  times: readonly DrbdAloneTime[],
  status: DrbdStatus | undefined,
  nowMs: number,
): readonly DrbdAloneTime[] {
  if (status !== undefined && isDrbdUpToDate(status)) return times.length === 0 ? times : [];
  const isAlone = status?.role === 'Primary' && !isDrbdConnected(status);
  const last = times.at(-1);
  const isSame = last?.isOver === false;
  if (!isAlone) return isSame ? [...times.slice(0, -1), { ...last, isOver: true }] : times;
  const to = new Date(nowMs).toISOString();
  if (isSame) return [...times.slice(0, -1), { ...last, to }];
  return [...times, { from: to, to, isOver: false }].slice(-TIMES_MAX);
}

/** Parses the record. A damaged file is treated as empty, because no decision depends on these times. */
export function parseDrbdAloneTimes(text: string | undefined): readonly DrbdAloneTime[] {
  const times = parseJson(text ?? '[]');
  return Array.isArray(times) ? times.filter(isAloneTime) : [];
}

function isAloneTime(told: unknown): told is DrbdAloneTime {
  if (typeof told !== 'object' || told === null) return false;
  const { from, to, isOver } = told as Partial<Record<keyof DrbdAloneTime, unknown>>;
  return typeof from === 'string' && typeof to === 'string' && typeof isOver === 'boolean';
}
