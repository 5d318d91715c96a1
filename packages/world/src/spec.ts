/** The description from which a world is built. */
import type { Milliseconds, NodeId, NodeName } from '@holdfast/base';
import type { LinksConfig } from '@holdfast/links';
import type { NodeConfig } from '@holdfast/node';
import type { RingConfig } from '@holdfast/totem';
import type { Wiring } from './wiring.ts';

/** An inclusive range of milliseconds, from which a duration is drawn. */
export type Range = readonly [least: number, most: number];

/** The settings that a daemon reads from corosync.conf. */
export type DaemonSettings = {
  readonly ring: RingConfig;
  readonly node: Omit<NodeConfig, 'incarnation' | 'bootId' | 'seed' | 'watchdogMs' | 'sbd'>;
  /** If set, the daemon's link state machine monitors these links and selects one. Otherwise, only link 0 exists. */
  readonly links?: Pick<LinksConfig, 'links' | 'mode'> | undefined;
  /** If set, the daemon's offers are those of 0.5.0. */
  readonly isOutdated?: boolean | undefined;
};

/** The shared disks that a host watches. All hosts use the same path for a disk, and all disks have the same timeouts. */
export type SbdSpec = {
  /** For each disk, the path that the fence device names, and the wiring element of kind `disk`. */
  readonly disks: readonly { readonly path: string; readonly element: string }[];
  readonly msgwaitMs: Milliseconds;
};

export type HostSpec = {
  readonly id: NodeId;
  readonly name: NodeName;
  readonly settings: DaemonSettings;
  /** The contents of the CIB file (see `encodeCibFile`), or undefined if the node has none yet. */
  readonly cibFile: string | undefined;
  /** What the node has learned about power devices in earlier drills (see `recordsWithVerifiedLevels`). */
  readonly powerRecords?: string | undefined;
  /** The timeout of the host's watchdog, or undefined if it has none. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** The shared disks, which require a watchdog. */
  readonly sbd?: SbdSpec | undefined;
  /** The time at which the first daemon starts. The default is 0. */
  readonly startsAtMs?: number;
  readonly wallOffsetMs?: number;
};

/** How long things take in a world without faults. */
export type Timing = {
  /** The time after which a fence agent gives up on an unreachable device. By default, it tries until it is killed. */
  readonly fenceAgentTimeoutMs?: number;
  readonly bootMs: Range;
  /** Each list of ranges is a distribution: one range is picked at random, and then a duration from that range. */
  readonly startMs: readonly [Range, ...Range[]];
  readonly stopMs: readonly [Range, ...Range[]];
  readonly scheduleMs: readonly [Range, ...Range[]];
};

/**
 * With `packets`, the daemons run the real ring protocol over a simulated network. With `memberships`, a model of the
 * ring delivers messages and memberships directly, which is much faster.
 */
export type Level = 'packets' | 'memberships';

export type WorldSpec = {
  readonly seed: number;
  readonly level: Level;
  readonly hosts: readonly HostSpec[];
  readonly wiring: Wiring;
  readonly timing: Timing;
};
