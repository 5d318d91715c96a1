/**
 * Versions of what members say to each other, so that a cluster is upgraded node by node.
 *
 * Joins and merge messages are the same in every version, for nodes that know nothing of each other
 * begin with them. A join tells the versions that its sender speaks; 0 there is the first one, which
 * told none. The maker of the commit token writes it in the newest version that all members speak, and
 * that ring speaks it to its end. A member that is replaced by a newer one makes a new ring anyway.
 */
export type RingProtocolRange = { readonly oldest: number; readonly newest: number };

/** The first version, and that of joins for ever. */
export const FIRST_PROTOCOL_VERSION = 2;

/**
 * What this release speaks. A change that older members cannot read or ignore raises `newest`, and is made
 * only where the ring speaks that version. `oldest` rises when nobody upgrades from it any more.
 */
export const RING_PROTOCOL_VERSIONS: RingProtocolRange = {
  oldest: FIRST_PROTOCOL_VERSION,
  newest: 9,
};

/** A version takes half a byte of a join. */
const HALF = 16;

/** As a join carries it. Never 1, which says in the same place that the sender leaves. */
export function encodeProtocolRange({ oldest, newest }: RingProtocolRange): number {
  return (newest - FIRST_PROTOCOL_VERSION) * HALF + (oldest - FIRST_PROTOCOL_VERSION);
}

export function decodeProtocolRange(byte: number): RingProtocolRange {
  return {
    oldest: FIRST_PROTOCOL_VERSION + (byte % HALF),
    newest: FIRST_PROTOCOL_VERSION + Math.floor(byte / HALF),
  };
}

/** Whether a frame of that kind and version can be read. */
export function isFrameReadable(
  kind: string,
  version: number,
  { oldest, newest }: RingProtocolRange,
): boolean {
  const isGreeting = kind === 'join' || kind === 'merge';
  return isGreeting ? version === FIRST_PROTOCOL_VERSION : version >= oldest && version <= newest;
}
