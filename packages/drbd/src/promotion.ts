/** Decides whether a copy may be promoted, and with what score. If there is any doubt, promotion is not allowed. */
import { fail, ok, type Result } from '@holdfast/base';
import { type PeerStatus, type DrbdStatus, isDrbdConnected } from './status.ts';

/** The copy is known to have the newest data. */
const SCORE_KNOWN = 10_000;
/**
 * The score of a disconnected primary whose I/O is suspended, such as while the fence-peer handler is running. It must
 * outscore its peer, because a demotion would hang on the suspended device and cause the node to be fenced.
 */
const SCORE_SUSPENDED = 5000;
/** The copy is as current as its absent peer. A copy that knows its peer's state is preferred. */
const SCORE_ALONE = 1000;

/**
 * What the cluster knows beyond DRBD's state. With `current`, the peer has not written without this copy. With
 * `forced`, the administrator accepts any copy that is intact.
 */
export type DrbdTrust = 'current' | 'forced';

const TRUSTED_DISKS: Readonly<Record<DrbdTrust, readonly string[]>> = {
  current: ['Consistent'],
  forced: ['Consistent', 'Outdated'],
};

export type PromotionTerms = {
  readonly trust?: DrbdTrust | undefined;
  /** See `DrbdResource.isGuarded`. */
  readonly isGuarded: boolean;
  /** Whether the administrator prefers availability to preserving the latest writes. */
  readonly allowsDataLoss: boolean;
};

/** Returns the promotion score, or a clause that explains why the copy must not be promoted. */
export function scoreDrbdPromotion(
  status: DrbdStatus,
  terms: PromotionTerms,
): Result<number, string> {
  const { role, peers, suspended } = status;
  const unusable = describeUnusable(status, terms);
  if (unusable !== undefined) return fail(unusable);
  if (role === 'Primary')
    return ok(suspended === undefined || isDrbdConnected(status) ? SCORE_KNOWN : SCORE_SUSPENDED);
  if (terms.trust === 'forced') return ok(SCORE_ALONE);
  const refused = peers.find(({ connection }) => connection === 'StandAlone');
  if (refused !== undefined)
    return fail(
      `it is not replicating with ${refused.name}, which may have newer data; see crm volume status`,
    );
  const unknown = findDrbdPeerWithNewerData(status);
  if (unknown === undefined) return ok(SCORE_KNOWN);
  if (terms.isGuarded || terms.allowsDataLoss) return ok(SCORE_ALONE);
  return fail(`${unknown} is unreachable and may have newer data`);
}

/** Returns the name of a disconnected peer whose data is not known to be older. */
export function findDrbdPeerWithNewerData({ peers }: DrbdStatus): string | undefined {
  return peers.find(mayBeNewer)?.name;
}

function describeUnusable(
  { volumes, lacksQuorum, suspended }: DrbdStatus,
  { trust }: PromotionTerms,
): string | undefined {
  if (lacksQuorum === true || suspended === 'quorum') return 'DRBD has no quorum';
  if (suspended === 'no-data' || suspended === 'io-failures') return 'its I/O is blocked';
  const usable = ['UpToDate', ...(trust === undefined ? [] : TRUSTED_DISKS[trust])];
  const bad = volumes.find(({ disk }) => !usable.includes(disk));
  if (bad !== undefined) return describeDisk(bad.disk);
  return volumes.length === 0 ? 'it has no local disk' : undefined;
}

/**
 * Disk states in which a peer is known to have older data or no disk, and therefore cannot have data that this copy
 * lacks.
 */
const OLDER: ReadonlySet<string> = new Set(['Outdated', 'Inconsistent', 'Failed', 'Diskless']);

function mayBeNewer({ connection, volumes }: PeerStatus): boolean {
  if (connection === 'Connected') return false;
  return (
    volumes.length === 0 || volumes.some(({ disk, isClient }) => !isClient && !OLDER.has(disk))
  );
}

function describeDisk(disk: string): string {
  switch (disk) {
    case 'Outdated':
      return 'its data is outdated until its peer is back';
    case 'Inconsistent':
      return 'its data is inconsistent until it has resynchronized';
    case 'Consistent':
      return 'its data cannot be confirmed as up to date until its peer is back';
    default:
      return `its disk is ${disk}`;
  }
}
