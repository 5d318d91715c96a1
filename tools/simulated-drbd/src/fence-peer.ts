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

/** Returns the exit code with which the handler gives up, or undefined if it places or keeps its constraint. */
export function findFencePeerRefusal({
  disk,
  constraint,
  isPeerMember,
}: FencePeerFacts): number | undefined {
  if (constraint === 'peer') return FENCE_PEER_FAILED;
  const isInDoubt = constraint === 'none' && disk !== 'UpToDate' && !isPeerMember;
  return isInDoubt ? FENCE_PEER_EXIT.unreachable : undefined;
}
