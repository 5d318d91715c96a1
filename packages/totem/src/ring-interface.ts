/**
 * The interface between a node and its message ordering layer, which is the embedded ring or another engine with the
 * same guarantees.
 *
 * The guarantees are those of extended virtual synchrony (rules T1.35 ff. of docs/internals/spec/totem-quorum.md). Members of a
 * ring deliver the same messages in the same order. A `transitional` membership precedes the messages that can be
 * delivered only among the members that continue from the old ring. A `regular` membership starts a new ring. A node
 * receives its own multicasts, ordered with those of the other nodes.
 */
import type { NodeId } from '@holdfast/base';

/** Identifies a ring, which is one instance of the total order. `seq` increases with each ring that a node joins. */
export type RingId = { readonly representative: NodeId; readonly seq: number };

/** An event that the ring delivers. Events must be processed in order. */
export type RingEvent =
  | {
      readonly kind: 'delivered';
      readonly from: NodeId;
      readonly payload: Uint8Array;
      /** Sequence number in the ring in which the payload was multicast. Several small payloads may share one. */
      readonly seq?: number;
    }
  | RingMembership
  | IncompatibleNode;

/**
 * A membership change, with `members` in ascending order. A transitional membership carries the ID of the next ring
 * and lists the nodes that enter it from the same old ring (T1.66).
 */
export type RingMembership = {
  readonly kind: 'transitional' | 'regular';
  readonly ringId: RingId;
  readonly members: readonly NodeId[];
  /** The protocol version that all members use. */
  readonly protocol: number;
  /** The members whose newest protocol is older than this node's, if there are any. */
  readonly older?: readonly NodeId[];
};

/** A node that is running, but has no protocol version in common with this one. */
export type IncompatibleNode = {
  readonly kind: 'incompatible';
  readonly node: NodeId;
  readonly isOursTooOld: boolean;
};
