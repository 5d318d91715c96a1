/** The contents of a simulated data directory: a list of WAL records, and what the control file says about them. */
import { formatWalLocation, type WalPosition, walSegmentName } from '@holdfast/base/postgres-wal';

export const DATA = '/srv/db';
export const OTHER_DATA = '/srv/other';
/** A file of the administrator in a data directory that has no database. */
export const STRAY_FILE = `${DATA}/notes.txt`;
export const MEGABYTE = 1024 * 1024;
export const SEGMENT_BYTES = 16 * MEGABYTE;
/** Every length is a multiple of this, so no short record crosses a page. */
export const RECORD_BYTES = 128;

/** Copies of a database share their records, so two servers have the same commit only if they have the same object. */
export type WalRecord = {
  readonly kind: 'commit' | 'checkpoint' | 'other';
  readonly index: number;
  readonly timeline: number;
  readonly start: number;
  readonly end: number;
  /** The primary's `max_connections`, below which a standby cannot replay the record. */
  readonly connections: number;
  /** Unique among all records. */
  readonly serial: number;
};

export type Slot = {
  readonly kind: 'physical' | 'logical' | 'failover';
  isSynced: boolean;
  /** The location from which the slot retains WAL. */
  restart: number;
};

export type Data = {
  readonly system: string;
  /** The major version, if it is not the designed one. */
  readonly version?: number;
  readonly wal: WalRecord[];
  readonly slots: Map<string, Slot>;
  state: 'in production' | 'in archive recovery' | 'shut down' | 'shut down in recovery';
  /** The location below which the WAL has been recycled. */
  oldest: number;
  /** The number of starts, each of which changes the control file. */
  starts: number;
};

export function createData(system: string, serial: number): Data {
  const start = SEGMENT_BYTES + RECORD_BYTES;
  const place = { index: 0, timeline: 1, start, end: start + RECORD_BYTES };
  const wal = [{ kind: 'checkpoint', ...place, connections: 100, serial } as const];
  return { system, wal, slots: new Map(), state: 'shut down', oldest: SEGMENT_BYTES, starts: 0 };
}

/** Adds a commit and a clean shutdown, as a server outside the cluster would. */
export function withCommit(
  data: Data,
  nextSerial: () => number,
  timeline = lastRecord(data).timeline,
): Data {
  for (const kind of ['commit', 'checkpoint'] as const) {
    const last = lastRecord(data);
    const place = { index: last.index + 1, start: last.end, end: last.end + RECORD_BYTES };
    data.wal.push({ ...last, ...place, kind, timeline, serial: nextSerial() });
  }
  return data;
}

/** No copy contains replication slots. */
export function copyData(data: Data): Data {
  return { ...data, wal: [...data.wal], slots: new Map() };
}

export function lastRecord({ wal }: Data): WalRecord {
  return wal.at(-1) as WalRecord;
}

export function lastCheckpoint({ wal }: Data): WalRecord {
  return wal.findLast(({ kind }) => kind === 'checkpoint') as WalRecord;
}

export function hasRecord(data: Data | undefined, record: WalRecord): boolean {
  return data?.wal[record.index] === record;
}

export function formatLocation(location: number): string {
  return formatWalLocation(BigInt(location));
}

export function segmentStart(location: number): number {
  return location - (location % SEGMENT_BYTES);
}

export function segmentName(timeline: number, location: number): string {
  const position: WalPosition = { timeline, location: BigInt(location) };
  return walSegmentName(position, SEGMENT_BYTES);
}

/** Returns the last record of each timeline, oldest first. */
function timelineEnds({ wal }: Data): readonly WalRecord[] {
  return wal.filter(({ timeline }, index) => timeline !== wal[index + 1]?.timeline);
}

/** Returns the names of the segments in pg_wal, oldest first. */
export function segmentNames(data: Data): readonly string[] {
  const names: string[] = [];
  let from = data.oldest;
  for (const { timeline, end } of timelineEnds(data)) {
    for (let at = segmentStart(from); at < end; at += SEGMENT_BYTES)
      names.push(segmentName(timeline, at));
    from = Math.max(from, end);
  }
  return names;
}

/** Returns the history file of a timeline, or undefined if the data has none. */
export function historyText(data: Data, timeline: number): string | undefined {
  const ends = timelineEnds(data);
  if (!ends.slice(1).some((each) => each.timeline === timeline)) return undefined;
  return ends
    .filter((each) => each.timeline < timeline)
    .map((each) => `${each.timeline}\t${formatLocation(each.end)}\tno recovery target specified\n`)
    .join('');
}

export function formatControlData(data: Data, hasBackupLabel: boolean): string {
  const { timeline, start } = lastCheckpoint(data);
  const isUsed = data.wal.some(({ kind }) => kind === 'commit');
  return Object.entries({
    'Database system identifier': data.system,
    'Database cluster state': data.state,
    'Latest checkpoint location': formatLocation(start),
    "Latest checkpoint's TimeLineID": timeline,
    "Latest checkpoint's NextOID": isUsed ? 24_576 : 13_000,
    'Backup start location': formatLocation(hasBackupLabel ? start : 0),
    'max_connections setting': lastRecord(data).connections,
    'WAL block size': 8192,
    'Bytes per WAL segment': SEGMENT_BYTES,
  })
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('');
}

/** Returns a range of a segment in hexadecimal, or an empty string if the segment is gone. */
export function readWalBytes(data: Data, segment: string, offset: number, length: number): string {
  if (!segmentNames(data).includes(segment)) return '';
  // The first segment of a timeline begins with the records of the previous one.
  const newest = Number.parseInt(segment.slice(0, 8), 16);
  const records = data.wal.filter(({ timeline, start }) => {
    const at = (start % SEGMENT_BYTES) - offset;
    return at >= 0 && at < length && timeline <= newest && segmentName(newest, start) === segment;
  });
  return ['00', ...records.map(({ serial }) => serial.toString(16).padStart(8, '0'))].join('');
}
