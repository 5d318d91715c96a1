/** The daemon's records of fencing operations, devices and fence races. */

export type FenceRecord = {
  readonly id: string;
  readonly target: string;
  readonly action: string;
  readonly state: 'pending' | 'done' | 'failed' | 'withdrawn';
  /** The node whose fencer executes the operation. The nodes in `tried` have already failed to. */
  readonly origin: string;
  readonly tried: readonly string[];
  /** The reason for the operation. Absent if an older daemon recorded it or it was not requested. */
  readonly reason?: string;
  /** The failed operation that the node is fenced for. */
  readonly failure?: Readonly<Record<'resource' | 'operation' | 'reason', string>>;
  /** Set if an operator requested the fencing. Versions up to 0.2.0 do not set it. */
  readonly isRequested?: boolean;
  /** Set if an operator, not a device, confirmed that the target is off. Versions up to 0.2.0 do not set it. */
  readonly isConfirmedByHand?: boolean;
  /** A description of what the fencer is doing, or of why it failed. */
  readonly detail: string;
  /** The current step and its deadline, or null if nothing is in progress. */
  readonly progress: { readonly words: string; readonly untilMs: number | null } | null;
  readonly devices: readonly string[];
  readonly startedAtMs: number;
  readonly endedAtMs: number | null;
};

/** A fencing path: a device, the node that uses it, and the target. */
export type FencePath = {
  readonly target: string;
  readonly device: string;
  readonly executor: string;
  /** The time at which the path last worked, or null if it never has. */
  readonly goodAtMs: number | null;
  /** The most recent attempt, or null if there was none. */
  readonly last: {
    readonly kind: 'asked' | 'cycled';
    readonly isGood: boolean;
    readonly words: string;
    readonly tookMs: number;
    readonly atMs: number;
  } | null;
};

export type FencingStatus = {
  readonly targets: readonly {
    readonly node: string;
    /** The devices of each level. All devices of a level must succeed. */
    readonly levels: readonly (readonly string[])[];
    /** Consecutive failed fencing attempts, or null if the last one succeeded or there was none. */
    readonly attempts: {
      readonly failures: number;
      readonly reason: string;
      /** The time of the next attempt, or null if retries are suspended until something changes. */
      readonly nextAtMs: number | null;
    } | null;
    /** Whether the node has rejoined while a fencing operation in progress may still power it off. */
    readonly isHeld: boolean;
    /** Maximum time to fence the node, in milliseconds. */
    readonly budgetMs: number;
  }[];
  readonly paths: readonly FencePath[];
};

/** The predicted outcome of each possible network split. */
export type FenceRace = {
  readonly cuts: readonly FenceCut[];
  /** Notes on omissions, and remarks that apply to all splits. */
  readonly notes: readonly string[];
};

export type FenceCut = {
  readonly sides: readonly (readonly string[])[];
  readonly shots: readonly {
    readonly by: string;
    readonly target: string;
    readonly devices: readonly string[];
    /** Time in milliseconds from the split until the command to the first device. */
    readonly leastMs: number;
    readonly mostMs: number;
    /** The total timeout of the devices. */
    readonly timeoutMs: number;
  }[];
  readonly survivors: readonly string[];
  /** One sentence on which side survives, and under what conditions. */
  readonly verdict: string;
  readonly isSafe: boolean;
};
