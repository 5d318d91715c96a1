/**
 * DRBD data generations. DRBD starts a new generation when a primary loses its peer. It also keeps the generation
 * relative to which it tracks changes, and two older generations. Comparing the generations of two copies shows which
 * copy has data that the other lacks.
 */

/** Generation UUIDs in hexadecimal. The lowest bit, which only marks the primary role, is cleared. */
export type DrbdGenerations = {
  readonly current: string;
  /** The generation relative to which changes are tracked, or empty if no changes are being tracked. */
  readonly base: string;
  readonly older: readonly string[];
};

/** `ahead` means that the first copy has all the data of the second, plus newer changes. */
export type DrbdRelation = 'equal' | 'ahead' | 'behind' | 'diverged' | 'unrelated';

const UUIDS = /^([\dA-F]{16}):([\dA-F]{16}):([\dA-F]{16}):([\dA-F]{16})\b/gim;
/** The UUIDs of a newly created disk that has never been written to. */
const NO_DATA: ReadonlySet<string> = new Set(['', '0000000000000004']);

/** Parses the output of `drbdadm get-gi`, which has one line per volume. */
export function parseGenerations(text: string): readonly DrbdGenerations[] {
  return [...text.matchAll(UUIDS)].map(([, ...words]) => {
    const [current = '', base = '', ...older] = words.map(generationOf);
    return { current, base, older: older.filter((each) => each !== '') };
  });
}

/** Returns true if the metadata is as `drbdadm create-md` has left it. */
export function isNewGeneration({ current }: DrbdGenerations): boolean {
  return NO_DATA.has(current);
}

function generationOf(word: string): string {
  const even = (Number.parseInt(word.slice(-1), 16) & ~1).toString(16).toUpperCase();
  const uuid = word.slice(0, -1).toUpperCase() + even;
  return /^0+$/.test(uuid) ? '' : uuid;
}

/** Compares all volumes. The copies count as diverged unless all differing volumes differ in the same direction. */
export function compareGenerations(
  one: readonly DrbdGenerations[],
  other: readonly DrbdGenerations[],
): DrbdRelation | undefined {
  if (one.length === 0 || one.length !== other.length) return undefined;
  const relations = new Set(
    one.map((each, at) => {
      const peer = other[at];
      return peer === undefined ? 'unrelated' : compare(each, peer);
    }),
  );
  if (relations.has('unrelated')) return 'unrelated';
  relations.delete('equal');
  const [only = 'equal', ...more] = relations;
  return more.length === 0 ? only : 'diverged';
}

function compare(one: DrbdGenerations, other: DrbdGenerations): DrbdRelation {
  if (one.current === other.current) return 'equal';
  if (NO_DATA.has(one.current)) return 'behind';
  if (NO_DATA.has(other.current)) return 'ahead';
  const pastOf = ({ base, older }: DrbdGenerations): readonly string[] =>
    base === '' ? older : [base, ...older];
  if (pastOf(one).includes(other.current)) return 'ahead';
  if (pastOf(other).includes(one.current)) return 'behind';
  const past = pastOf(other);
  return pastOf(one).some((each) => past.includes(each)) ? 'diverged' : 'unrelated';
}
