/**
 * Positions in PostgreSQL's write-ahead log (WAL). Each promotion starts a new timeline. If the timelines of two
 * servers have diverged, each server has continued independently of the other.
 */

/**
 * A position in the WAL. `location` is the LSN (written as `0/3000148`), a byte offset counted from the creation of
 * the database.
 */
export type WalPosition = { readonly timeline: number; readonly location: bigint };

/** A server's timeline history, oldest timeline first. Only the last entry has no `end`. */
export type WalHistory = readonly {
  readonly timeline: number;
  readonly end: bigint | undefined;
}[];

export function parseWalLocation(text: string): bigint | undefined {
  const found = /^([0-9a-f]{1,8})\/([0-9a-f]{1,8})$/i.exec(text.trim());
  if (found === null) return undefined;
  const [, high = '', low = ''] = found;
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

export function formatWalLocation(location: bigint): string {
  const hex = (part: bigint): string => part.toString(16).toUpperCase();
  return `${hex(location >> 32n)}/${hex(location & 0xffffffffn)}`;
}

/**
 * Returns true if `a` is newer than `b`. Timelines are compared first, because the server that was promoted last
 * continued from the earlier timelines. A server whose position is newer than a fork point has written or received
 * WAL that the other branch does not have.
 */
export function isNewerWalPosition(a: WalPosition, b: WalPosition): boolean {
  return a.timeline === b.timeline ? a.location > b.location : a.timeline > b.timeline;
}

/** Parses a timeline history file such as `pg_wal/00000003.history`. The first timeline has no such file. */
export function readWalHistory(timeline: number, text: string | undefined): WalHistory {
  const parents = [...(text ?? '').matchAll(/^\s*(\d+)\s+([0-9a-f]+\/[0-9a-f]+)/gim)];
  return [
    ...parents.map(([, parent, end = '']) => ({
      timeline: Number(parent),
      end: parseWalLocation(end),
    })),
    { timeline, end: undefined },
  ];
}

/** Returns the position at which two histories diverge, or undefined if they are identical. */
export function findWalFork(own: WalHistory, other: WalHistory): WalPosition | undefined {
  let last: WalPosition = { timeline: own[0]?.timeline ?? 1, location: 0n };
  for (const [index, { timeline, end }] of own.entries()) {
    const beside = other[index];
    if (beside?.timeline !== timeline) return last;
    if (end !== beside.end) return { timeline, location: earlier(end, beside.end) };
    last = { timeline, location: end ?? 0n };
  }
  return undefined;
}

function earlier(a: bigint | undefined, b: bigint | undefined): bigint {
  if (a === undefined) return b ?? 0n;
  return b === undefined || a < b ? a : b;
}

export type WalRange = {
  readonly timeline: number;
  readonly from: bigint;
  readonly to: bigint | undefined;
};

/** Returns the WAL ranges that a server has written since the fork point, in timeline order. */
export function walRangesSince(own: WalHistory, fork: WalPosition): readonly WalRange[] {
  let from = fork.location;
  const ranges: WalRange[] = [];
  for (const { timeline, end } of own) {
    if (timeline < fork.timeline) continue;
    if (end === undefined || end > from) ranges.push({ timeline, from, to: end });
    from = end ?? from;
  }
  return ranges;
}

/** Returns the name of the segment file in `pg_wal` that contains the position. */
export function walSegmentName({ timeline, location }: WalPosition, segmentBytes: number): string {
  const number = location / BigInt(segmentBytes);
  const perFile = 0x100000000n / BigInt(segmentBytes);
  const hex = (value: bigint): string => value.toString(16).toUpperCase().padStart(8, '0');
  return `${hex(BigInt(timeline))}${hex(number / perFile)}${hex(number % perFile)}`;
}

export function walHistoryName(timeline: number): string {
  return `${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;
}

const PAGE_HEADER_BYTES = 24n;
const SEGMENT_HEADER_BYTES = 40n;

/** Returns the location after a record that is shorter than a page. */
export function walRecordEnd(
  start: bigint,
  lengthBytes: number,
  sizes: { readonly pageBytes: number; readonly segmentBytes: number },
): bigint {
  const end = start + BigInt(Math.ceil(lengthBytes / 8) * 8);
  const nextPage = (start / BigInt(sizes.pageBytes) + 1n) * BigInt(sizes.pageBytes);
  if (end <= nextPage) return end;
  const isNewSegment = nextPage % BigInt(sizes.segmentBytes) === 0n;
  return end + (isNewSegment ? SEGMENT_HEADER_BYTES : PAGE_HEADER_BYTES);
}

const SEGMENT = /^[0-9A-F]{24}$/;

/** Returns the WAL segment names in a directory listing, oldest first. */
export function walSegmentsIn(names: readonly string[]): readonly string[] {
  return names.filter((name) => SEGMENT.test(name)).sort();
}

/** Returns the newest timeline that a server has written or received, or undefined if it has no WAL segments. */
export function newestWalTimeline(names: readonly string[]): number | undefined {
  const last = walSegmentsIn(names).at(-1);
  return last === undefined ? undefined : Number.parseInt(last.slice(0, 8), 16);
}
