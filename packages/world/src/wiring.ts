/**
 * The physical layout of a cluster as a graph: what supplies power to what, which path connects two elements, and what
 * each fence device switches. A failure removes one element, and the graph determines what else stops working.
 */

export type ElementKind =
  | 'feed'
  | 'pdu'
  | 'outlet'
  | 'node'
  | 'bmc'
  | 'switch'
  | 'cable'
  | 'arbitrator'
  | 'disk';

/** A piece of hardware. The element of a node has the node's name, and that of the arbitrator is named `arbitrator`. */
export type WiringElement = {
  readonly name: string;
  readonly kind: ElementKind;
  /** The element works as long as any of these does. An element with an empty list needs no power from the graph. */
  readonly poweredBy: readonly string[];
  /** The time for which the element keeps working after it has lost its last supply. */
  readonly holdUpMs?: number | undefined;
};

/**
 * A path in both directions between a node and another node, a PDU, a BMC, a disk or the arbitrator. Two elements
 * between which no route is listed can always reach each other while both work.
 */
export type Route = {
  readonly from: string;
  readonly to: string;
  /** The switches and cables on the path, all of which must work. */
  readonly via: readonly string[];
  /** For a path between two nodes, the number of the link in corosync.conf. The default is 0. */
  readonly link?: number;
};

/** The real effect of using one plug of a fence device, which may differ from what the CIB assumes. */
export type Plug = {
  /** The ID of the fence device's resource in the CIB. */
  readonly device: string;
  /** The plug from the host map. Undefined matches every plug, as for a BMC, which ignores it. */
  readonly plug: string | undefined;
  /** The PDU or BMC that receives the command. */
  readonly controller: string;
  /** The element that is switched: an outlet for a PDU, or a node for a BMC. */
  readonly switches: string;
  /** For a metered outlet, the time that its meter needs to show that the load is gone. */
  readonly meterLagMs?: number | undefined;
};

export type Wiring = {
  readonly elements: readonly WiringElement[];
  readonly routes: readonly Route[];
  readonly plugs: readonly Plug[];
};

export const ARBITRATOR = 'arbitrator';
