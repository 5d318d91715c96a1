/** What the daemon tells of fences, devices and races. */

export type FenceRecord = {
  readonly id: string;
  readonly target: string;
  readonly action: string;
  readonly state: 'pending' | 'done' | 'failed' | 'withdrawn';
  /** The node whose fencer does it; those in `tried` could not. */
  readonly origin: string;
  readonly tried: readonly string[];
  /** Why it was ordered; absent: an older daemon has recorded it, or nobody ordered it. */
  readonly reason?: string;
  /** The failed operation that the node is fenced for. */
  readonly failure?: Readonly<Record<'resource' | 'operation' | 'reason', string>>;
  /** Set if an operator requested the fencing. Versions up to 0.2.0 do not set it. */
  readonly isRequested?: boolean;
  /** Set if an operator, not a device, confirmed that the target is off. Versions up to 0.2.0 do not set it. */
  readonly isConfirmedByHand?: boolean;
  /** What the fencer is doing or why it failed, in words. */
  readonly detail: string;
  /** What is being done now, and until when at most; null: nothing. */
  readonly progress: { readonly words: string; readonly untilMs: number | null } | null;
  readonly devices: readonly string[];
  readonly startedAtMs: number;
  readonly endedAtMs: number | null;
};

/** One way to fence a node: this device, used from that node. */
export type FencePath = {
  readonly target: string;
  readonly device: string;
  readonly executor: string;
  /** When it was good for the last time; null: never. */
  readonly goodAtMs: number | null;
  /** The last try, whenever it was: null for none. */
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
    /** Devices level by level; all of a level must succeed. */
    readonly levels: readonly (readonly string[])[];
    /** Failed fences in a row; null: the last one succeeded, or there was none. */
    readonly attempts: {
      readonly failures: number;
      readonly reason: string;
      /** Null: given up until something changes. */
      readonly nextAtMs: number | null;
    } | null;
    /** It is a member again, and something on its way may still switch it off. */
    readonly isHeld: boolean;
    /** How long it takes at most, in ms. */
    readonly budgetMs: number;
  }[];
  readonly paths: readonly FencePath[];
};

/** What each possible cut of the ring comes to. */
export type FenceRace = {
  readonly cuts: readonly FenceCut[];
  /** What was left out, or holds for all of it. */
  readonly notes: readonly string[];
};

export type FenceCut = {
  readonly sides: readonly (readonly string[])[];
  readonly shots: readonly {
    readonly by: string;
    readonly target: string;
    readonly devices: readonly string[];
    /** From the cut to the command at the first device, in ms. */
    readonly leastMs: number;
    readonly mostMs: number;
    /** How long the devices may take. */
    readonly timeoutMs: number;
  }[];
  readonly survivors: readonly string[];
  /** One sentence: who survives, and what it depends on. */
  readonly verdict: string;
  readonly isSafe: boolean;
};
