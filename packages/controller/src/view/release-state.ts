/** This node's knowledge of the releases that the other nodes run. */
import type { NodeId, NodeName } from '@holdfast/base';
import type { ViewOffer } from '../commands.ts';
import type { StayOut } from '../inputs-and-effects.ts';

export type ReleaseState = {
  /** The protocol of the last agreed view that had each node as a member. */
  readonly protocols: Map<NodeId, number>;
  /** The members that this node shuts down or has shut down (`skipped-release.ts`), until they return upgraded. */
  readonly refused: Set<NodeName>;
  stayOut: StayOut | undefined;
  /** This node's offer while it waits for those of other members (`skipped-release.ts`). */
  waiting: { readonly offer: ViewOffer; readonly after: readonly NodeId[] } | undefined;
};

export function newReleaseState(): ReleaseState {
  return { protocols: new Map(), refused: new Set(), stayOut: undefined, waiting: undefined };
}
