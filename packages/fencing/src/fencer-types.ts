/** Shared types for the fencer's requests, device runs and results. */
import type { Instant, Milliseconds, NodeName } from '@holdfast/base';

export type FenceAction = 'off' | 'on' | 'reboot';

/** A configured `stonith` resource: its agent and its instance attributes. */
export type FenceDevice = {
  readonly id: string;
  /** The agent name after `stonith:`, such as `fence-pdu` or `fence_apc_snmp`. */
  readonly agent: string;
  /** Agent parameters and `pcmk_*` options. The fencer consumes its own options and passes on the rest. */
  readonly parameters: Readonly<Record<string, string>>;
  /**
   * Whether a node must run this device's "on" action itself before it may run any resource (`provides=unfencing`).
   * Used for fabric and reservation devices.
   */
  readonly isUnfencing?: boolean;
  /**
   * Set unless the device is known to cut power. `access` means that it cuts a running node off from storage or a
   * network, which a reboot must not undo. `unknown` means that the agent's metadata is not available yet.
   */
  readonly cuts?: 'access' | 'unknown';
};

/** One level of a target's topology: all devices of a level must succeed. */
export type FenceLevel = {
  readonly target: NodeName;
  readonly index: number;
  readonly devices: readonly string[];
};

export type DeviceLevel = readonly FenceDevice[];

export type FencingConfig = {
  readonly devices: readonly FenceDevice[];
  /** The devices whose target-role is Stopped. They are not used, but their outlets still supply power. */
  readonly disabledDevices?: readonly FenceDevice[];
  readonly levels: readonly FenceLevel[];
  /** The configured nodes that have no levels, if other nodes have some. */
  readonly nodesWithoutLevels?: readonly NodeName[];
  /** `stonith-timeout`: the timeout of a device action, unless the device sets its own. */
  readonly timeoutMs: Milliseconds;
  /** `concurrent-fencing`: if false, targets are fenced one at a time. Defaults to true. */
  readonly isConcurrent?: boolean;
  /**
   * How the power status of the nodes is used: `none` without fencing, `checks` to find wrong reports only
   * (`fence-evidence=false`), and `evidence` to shorten a failover as well. Defaults to `none`.
   */
  readonly powerQueries?: 'none' | 'checks' | 'evidence';
  /** The nodes whose machines have been replaced. */
  readonly replacements?: readonly { readonly node: NodeName; readonly stamp: string }[];
};

/** The times at which "off" may be repeated: multiples of `cycleMs` after the request, plus `offsetMs`. */
export type FenceRetrySlots = { readonly cycleMs: number; readonly offsetMs: number };

/** The content of a fencing request, without its ID. */
export type FenceOrder = {
  readonly target: NodeName;
  readonly action: FenceAction;
  /** The `priority-fencing-delay` and the cluster's own delay. They are added to that of the first device. */
  readonly delayMs?: Milliseconds | undefined;
  /** The devices' own delays and a yield postpone the slots. */
  readonly retrySlots?: FenceRetrySlots | undefined;
  /** A further delay, because it is the target's turn to fence. */
  readonly yieldMs?: number | undefined;
  /** The part of `yieldMs` that remains whatever becomes of a waiver, because this node cannot serve. */
  readonly leastYieldMs?: number | undefined;
  /** Set if an administrator has requested the operation. */
  readonly isManual?: boolean | undefined;
  /** Set if the target was stopped on purpose. A reboot then restores only the power that it has cut. */
  readonly staysOffIfOff?: boolean | undefined;
  /** Set if it is also in maintenance. A device that reports power is then not used. */
  readonly staysOnIfOn?: boolean | undefined;
  /** The devices that responded promptly before the target fell silent, but no longer do. */
  readonly unreachableDevices?: readonly string[] | undefined;
  /** The devices that are known not to control the target. Their levels are not used. */
  readonly distrustedDevices?: readonly string[] | undefined;
  /** The devices that may not control the target. Their levels are tried after all others. */
  readonly doubtedDevices?: readonly string[] | undefined;
  /** Restricts fencing to this device, for a drill. */
  readonly device?: string | undefined;
  /**
   * The time within which the target's own watchdog resets it after it loses quorum. Undefined if the target is not
   * known to have an armed watchdog, in which case its silence does not confirm that it is off.
   */
  readonly watchdogMs?: Milliseconds | undefined;
  /** Set if the target is not known to monitor a shared disk, in which case SBD devices are tried after all others. */
  readonly isSbdLast?: boolean | undefined;
  /** The devices of a verified level that reports no power. That level is tried first. */
  readonly preferredDevices?: readonly string[] | undefined;
  /** The devices that have not responded since the target fell silent. Their levels are tried last. */
  readonly unresponsiveDevices?: readonly string[] | undefined;
};

/** One run of a fence agent. `action` is the value sent on stdin, after applying pcmk_<action>_action. */
export type FenceAgentRun = {
  readonly device: string;
  readonly agent: string;
  readonly action: string;
  /** For a monitor of the whole device, this is the local node, and `plug` is empty. */
  readonly target: NodeName;
  /** The plug or port from the host map, or the target's name if the map has none. */
  readonly plug: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly timeoutMs: Milliseconds;
  readonly isDrill?: true;
  /** Set for a periodic or failover query of the power status, which is not part of a fencing operation. */
  readonly isPowerQuery?: true;
  /** The shared disks that the target has announced; absent if it has made no announcement. */
  readonly sbdWatched?: readonly SbdDiskId[];
  /** If set, the reason why an SBD agent must not fence the target. */
  readonly sbdRefusal?: string;
};

/** Identifies a shared disk. `uuid` is null if the disk could not be read or its header has no UUID. */
export type SbdDiskId = { readonly path: string; readonly uuid: string | null };

/** The source of the confirmation that the target is off. */
export type ProvenBy = 'device' | 'human' | 'watchdog';

/** The progress of fencing one target, for status output. */
export type FencerProgress = {
  readonly phase: 'queued' | 'asking' | 'delaying' | 'running' | 'proving' | 'switching-on';
  readonly device: string;
  /** A short description, such as `pdu: off, attempt 1`. */
  readonly words: string;
  readonly until: Instant | undefined;
  /** Whether the operation may still power off the target. False once the target is confirmed off. */
  readonly fencingInFlight: boolean;
  /** The requests of an operation whose devices are all off, and that only awaits its confirmation. */
  readonly endingIds?: readonly string[] | undefined;
};

/** Results and progress reports, sent to the requester. */
export type FencerResult =
  /** The target is confirmed off. For a reboot, the fencer then restores the power. */
  | {
      readonly kind: 'fenced';
      readonly ids: readonly string[];
      readonly target: NodeName;
      readonly action: FenceAction;
      readonly devices: readonly string[];
      readonly tookMs: Milliseconds;
      /** For a real drill, the time until the target was down, without the delays. */
      readonly drilledMs?: number;
      /** Identifies the settings with which each of `devices` was drilled. */
      readonly drilledPaths?: readonly string[];
      readonly by: ProvenBy;
      /** The time of the first device query for this confirmation, or undefined if it did not come from a device. */
      readonly provingSince: Instant | undefined;
      /** In a drill, the time of the last "off" command. */
      readonly drillOffAt?: Instant;
      /** In a drill, the period from the report that all devices are off until this result. */
      readonly drillWait?: { readonly since: Instant; readonly until: Instant };
    }
  /** The attempt ended without a confirmation. The requester decides whether to retry. */
  | {
      readonly kind: 'fence-failed';
      readonly ids: readonly string[];
      readonly target: NodeName;
      readonly action: FenceAction;
      readonly reason: string;
      /** The device whose failure `reason` reports, if any. */
      readonly device?: string | undefined;
      /** True if no device can fence the target at all, in which case a retry is pointless until something changes. */
      readonly isHopeless: boolean;
    }
  /** The request was withdrawn, and no device command issued for it is still in progress. */
  | {
      readonly kind: 'fence-withdrawn';
      readonly ids: readonly string[];
      readonly target: NodeName;
      readonly why: string;
    }
  /** The progress for the target has changed. Undefined means that nothing is in progress. */
  | {
      readonly kind: 'fence-progress';
      readonly target: NodeName;
      readonly progress: FencerProgress | undefined;
    }
  /** A device that had failed to fence `target`, or whose resource had failed, responds to queries. */
  | {
      readonly kind: 'device-responds';
      readonly device: string;
      readonly target: NodeName | undefined;
    }
  /** A drill has ended. `words` is the device's response, or the reason why the drill failed. */
  | {
      readonly kind: 'drilled';
      readonly id: string;
      readonly target: NodeName;
      readonly device: string;
      readonly isGood: boolean;
      readonly isOff?: boolean;
      /** Identifies the path if the check has shown that it does not control the target. */
      readonly wrongPath?: string | undefined;
      /** Identifies the watchdog that has reset the target. */
      readonly drilledPath?: string;
      /** Identifies the path if its meter shows no load for the running target. */
      readonly unloadedPath?: string | undefined;
      /** Whether `wrongPath` was shown by switching it off. */
      readonly hasSwitched?: boolean;
      readonly isProvisional?: boolean | undefined;
      readonly words: string;
      readonly tookMs: Milliseconds;
    };
