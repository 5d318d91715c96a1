/** The physical layout of a cluster, in the terms of the wiring file. */

export const PART_KINDS = [
  'feed',
  'ups',
  'pdu',
  'switch',
  'cable',
  'node',
  'bmc',
  'controller',
  'arbitrator',
  'disk',
] as const;

export type PartKind = (typeof PART_KINDS)[number];

/** One power cord. `outlet` is set if the cord is plugged into a numbered or named outlet of a PDU. */
export type Supply = { readonly source: string; readonly outlet: string | undefined };

export type Part = {
  readonly kind: PartKind;
  readonly name: string;
  /** The line in the wiring file, or undefined if the part was derived from the configuration. */
  readonly line: number | undefined;
  /** The part has power as long as any of these supplies does. Without supplies, it always has power. */
  readonly power: readonly Supply[];
  /** The switches to which the part is connected. For a cable, these are its two ends. */
  readonly network: readonly string[];
  /** The IDs of the fence devices that send their commands to this part. */
  readonly devices: readonly string[];
  /** The node that contains this BMC, or on which this arbitrator runs. */
  readonly node: string | undefined;
  /** The timeout of a node's watchdog, 0 if the node has none, or undefined if this is not known. */
  readonly watchdogMs: number | undefined;
};

/** A link of corosync.conf, with the switches and cables that it may use. Without any, it is a direct cable. */
export type Link = {
  readonly number: number;
  readonly line: number | undefined;
  readonly via: readonly string[];
  /** The volumes and databases that replicate over this network, and the addresses and guests whose clients use it. */
  readonly carries: readonly string[];
};

export const TIME_NAMES = ['boot', 'start', 'stop', 'msgwait'] as const;

/** How long a node takes to boot, a resource to start and to stop, and an SBD message to take effect, in milliseconds. */
export type Times = Readonly<Record<(typeof TIME_NAMES)[number], number>>;

export type Layout = {
  readonly parts: readonly Part[];
  readonly links: readonly Link[];
  readonly times: Partial<Times>;
};

/** An error in the wiring file. `line` is undefined if the file lacks something. */
export type WiringError = { readonly line: number | undefined; readonly text: string };

export const EMPTY_LAYOUT: Layout = { parts: [], links: [], times: {} };

export function newPart(kind: PartKind, name: string, fields: Partial<Part> = {}): Part {
  const unset = { line: undefined, node: undefined, watchdogMs: undefined };
  return { kind, name, power: [], network: [], devices: [], ...unset, ...fields };
}

export function partsOf({ parts }: Layout, ...kinds: readonly PartKind[]): readonly Part[] {
  return parts.filter(({ kind }) => kinds.includes(kind));
}

export function findPart({ parts }: Layout, name: string): Part | undefined {
  return parts.find((part) => part.name === name);
}

/** Returns the PDU, BMC or controller to which a fence device sends its commands. */
export function ownerOf({ parts }: Layout, { id }: { readonly id: string }): Part | undefined {
  return parts.find(({ devices }) => devices.includes(id));
}

/** Returns the name of the element that a cord is plugged into, such as `ups1` or `pdu1:3`. */
export function supplyName({ source, outlet }: Supply): string {
  return outlet === undefined ? source : `${source}:${outlet}`;
}
