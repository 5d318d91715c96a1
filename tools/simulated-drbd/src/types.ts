/** The configuration, on-disk metadata, messages, inputs and effects of one simulated DRBD node. */

export const BLOCK_BYTES = 4096;
export const DISK_BYTES_MAX = 4 * 1024 * 1024;

export type Role = 'Primary' | 'Secondary';
export type DiskState = 'Diskless' | 'Inconsistent' | 'Outdated' | 'Consistent' | 'UpToDate';
/** A failing disk returns errors, and a hanging disk completes no request. */
export type DiskCondition = 'healthy' | 'slow' | 'hanging' | 'failing';
export type ConnectionState =
  | 'StandAlone'
  | 'WFConnection'
  | 'WFReportParams'
  | 'Connected'
  | 'SyncSource'
  | 'SyncTarget';
export type FencingPolicy = 'resource-and-stonith' | 'dont-care';

/**
 * Deliberate defects that a test must detect. With `acknowledge-early`, a write is acknowledged before it is sent to
 * the peer. With `promote-outdated`, the fence-peer handler is skipped, so nothing keeps an outdated copy from being
 * promoted.
 */
export type InjectedBug = 'acknowledge-early' | 'promote-outdated';

export type HostConfig = { readonly name: string; readonly address: string; readonly disk: string };

/** The equivalent of drbd.conf, for one resource with one volume on minor 0. */
export type DrbdConfig = {
  readonly resource: string;
  readonly local: HostConfig;
  readonly peer: HostConfig;
  readonly port: number;
  readonly fencing: FencingPolicy;
  /** The version whose refusals, messages and status format are used. The default is 8, for DRBD 8.4. */
  readonly version?: 8 | 9 | undefined;
  /** Whether `verify-alg` is missing. */
  readonly lacksVerifyAlgorithm?: boolean | undefined;
  readonly injectedBug?: InjectedBug | undefined;
};

/** Generation identifiers, each of 16 hexadecimal digits, or empty if it is not set. */
export type Generations = {
  readonly current: string;
  /** The generation that the peer had when this node started to mark changed blocks. */
  readonly base: string;
  /** Up to two earlier generations, newest first. */
  readonly history: readonly string[];
};

export type Metadata = Generations & {
  readonly isConsistent: boolean;
  readonly wasUpToDate: boolean;
  /** True from a promotion until the demotion. If it is true when the disk is attached, the primary has crashed. */
  readonly isPrimary: boolean;
  /** True from the restart of a crashed primary until the end of the next resynchronization. */
  readonly isCrashedPrimary: boolean;
  readonly isPeerOutdated: boolean;
  /** True if the peer may have `current` even though `base` is set, for example near the end of a resynchronization. */
  readonly isCurrentShared: boolean;
  /** The bitmap: blocks that may differ from the peer's. */
  readonly marked: readonly number[];
  /** The activity log: blocks written since the promotion. After a crash, they are added to the bitmap. */
  readonly active: readonly number[];
};

/** The state that each node reports to its peer when they connect. */
export type Report = Generations & {
  readonly name: string;
  readonly role: Role;
  readonly disk: DiskState;
  readonly isCrashedPrimary: boolean;
  readonly discardsData: boolean;
  readonly allowsTwoPrimaries: boolean;
  readonly hasLostSecondPrimary: boolean;
  /** The only generation that a diskless primary accepts. */
  readonly required: string | undefined;
  readonly marked: readonly number[];
};

/** A packet within a connection. */
export type Packet =
  | { readonly kind: 'report'; readonly report: Report }
  | { readonly kind: 'ping' | 'pong' | 'promote' | 'demoted' | 'outdate' | 'sync-confirmed' }
  | { readonly kind: 'promote-result'; readonly isGranted: boolean }
  | { readonly kind: 'net-options'; readonly allowsTwoPrimaries: boolean }
  | { readonly kind: 'close'; readonly isOutdated: boolean }
  | {
      readonly kind: 'write';
      readonly id: number;
      readonly offset: number;
      readonly data: Uint8Array;
    }
  | { readonly kind: 'written'; readonly id: number }
  | { readonly kind: 'sync-start'; readonly generation: string; readonly blocks: number }
  | { readonly kind: 'sync-block'; readonly block: number; readonly data: Uint8Array }
  | { readonly kind: 'sync-next' | 'detached' }
  | { readonly kind: 'read'; readonly id: number; readonly offset: number; readonly length: number }
  | { readonly kind: 'read-result'; readonly id: number; readonly data?: Uint8Array }
  | { readonly kind: 'sync-end'; readonly generations: Generations };

/**
 * A message between the nodes. The link may lose, delay, duplicate and reorder messages. Each node picks a new `from`
 * for every connection attempt, and a gap in `sequence` breaks the connection, so packets arrive as they do over TCP.
 */
export type DrbdMessage =
  | { readonly kind: 'hello'; readonly from: string; readonly to: string }
  | {
      readonly kind: 'packet';
      readonly from: string;
      readonly to: string;
      readonly sequence: number;
      readonly packet: Packet;
    };

export type DeviceErrorCode = 'EROFS' | 'ENODEV' | 'ENOSPC' | 'EIO';

export type DeviceRequest =
  | { readonly kind: 'read'; readonly offset: number; readonly length: number }
  | { readonly kind: 'write'; readonly offset: number; readonly data: Uint8Array }
  /** Opens or closes the device on behalf of `holder`. An open device cannot be demoted. */
  | { readonly kind: 'open' | 'close'; readonly holder: string };

export type CommandResult = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
};

/** The driver chooses each `id`. Every command and device request gets one result with the same `id`. */
export type DrbdInput =
  | { readonly kind: 'tick' }
  | { readonly kind: 'message'; readonly message: DrbdMessage }
  /** A `drbdadm` or `drbdsetup` command line, including the program name. */
  | { readonly kind: 'command'; readonly id: number; readonly args: readonly string[] }
  | { readonly kind: 'device'; readonly id: number; readonly request: DeviceRequest }
  | { readonly kind: 'fence-peer-exited'; readonly id: number; readonly code: number }
  | { readonly kind: 'disk'; readonly condition: DiskCondition }
  /** The policy in drbd.conf was edited. It takes effect at the next `up` or `adjust`. */
  | { readonly kind: 'configure'; readonly fencing: FencingPolicy }
  /** `drbdsetup` has changed the policy in the kernel. */
  | { readonly kind: 'set-fencing'; readonly fencing: FencingPolicy };

/** The driver must complete each effect before it starts the next. A power cut may occur between any two. */
export type DrbdEffect =
  | { readonly kind: 'store-metadata'; readonly metadata: Metadata }
  | { readonly kind: 'write-disk'; readonly offset: number; readonly data: Uint8Array }
  | { readonly kind: 'send'; readonly message: DrbdMessage }
  | { readonly kind: 'command-result'; readonly id: number; readonly result: CommandResult }
  | { readonly kind: 'device-result'; readonly id: number; readonly data: Uint8Array }
  | { readonly kind: 'device-error'; readonly id: number; readonly code: DeviceErrorCode }
  /** Starts the fence-peer handler. The driver reports its exit code with `fence-peer-exited`. */
  | { readonly kind: 'fence-peer'; readonly id: number }
  /** Starts the handler of the same name. Its exit code is ignored. */
  | { readonly kind: 'after-resync-target' }
  | { readonly kind: 'log'; readonly text: string };
