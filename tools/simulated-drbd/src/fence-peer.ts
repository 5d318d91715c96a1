/** The decision of LINBIT's fence-peer handler, once its peer is a member or confirmed down. */
import { FENCE_PEER_EXIT } from './fencing.ts';
import type { DiskState } from './types.ts';

export type FencePeerFacts = {
  /** The state of the local disk when the handler starts. */
  readonly disk: DiskState | 'Failed';
  /** The node that an existing constraint allows to be promoted. */
  readonly constraint: 'none' | 'own' | 'peer';
  readonly isPeerMember: boolean;
};

export const FENCE_PEER_FAILED = 1;

export type FencePeerDecision = {
  readonly code: number;
  /** Whether the handler places or keeps its constraint. Otherwise, it gives up. */
  readonly isFenced: boolean;
};

export function decideFencePeer({
  disk,
  constraint,
  isPeerMember,
}: FencePeerFacts): FencePeerDecision {
  const { outdated, fenced, unreachable } = FENCE_PEER_EXIT;
  if (constraint === 'peer') return { code: FENCE_PEER_FAILED, isFenced: false };
  if (constraint === 'own' || isPeerMember) return { code: outdated, isFenced: true };
  return disk === 'UpToDate'
    ? { code: fenced, isFenced: true }
    : { code: unreachable, isFenced: false };
}
