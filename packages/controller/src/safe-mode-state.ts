/** The state of safe mode (`safe-mode.ts`). */
import type { Instant, Milliseconds, NodeName } from '@holdfast/base';
import type { CibNodeState, XmlElement } from '@holdfast/cib';

export type SafeModeStart = {
  /** A clause that describes the crashes. */
  readonly reason: string;
  /** The time after which the node tries the unchanged configuration again. */
  readonly retryAfterMs: Milliseconds;
};

type OwnSafeMode = SafeModeStart & {
  /** Contains the configuration on which the daemon crashed. */
  root: XmlElement;
  until?: Instant;
  /** The members that were last seen outside safe mode. */
  workingPeers: readonly NodeName[];
  /** The time of an early retry, which is set while all of `workingPeers` are absent. */
  takeOverAt?: Instant | undefined;
};

export type SafeModeMember = {
  readonly reason: string;
  readonly incarnation: string;
  /** The node's state before it joined, if it was known to be down. */
  readonly downState: CibNodeState | undefined;
  /** The resources that are known not to be active on the node, and those that are known not to be promoted there. */
  readonly inactive: Set<string>;
  readonly unpromoted: Set<string>;
  /** The end of the grace period, which runs only while another member is outside safe mode. */
  fenceAt?: Instant | 'due' | undefined;
};

export type SafeModeState = {
  /** Set while this node is in safe mode. */
  own: OwnSafeMode | undefined;
  readonly members: Map<NodeName, SafeModeMember>;
};

export function newSafeModeState(
  start: SafeModeStart | undefined,
  root: XmlElement,
): SafeModeState {
  return { own: start && { ...start, root, workingPeers: [] }, members: new Map() };
}
