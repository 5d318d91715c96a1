/** The methods for fencing operations, fencing paths and fence races. */
import {
  count,
  flag,
  list,
  oneOf,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { nothing, outcome } from './common.ts';

const fencePath = record({
  target: text,
  device: text,
  executor: text,
  /** Set if the device waits for a person, so that no query can test it. */
  isManual: optional(flag),
  /** Set if the device is the target's watchdog, which only a reset can test. */
  isWatchdog: optional(flag),
  /** The time at which the path last worked, or null if it never has. */
  goodAtMs: orNull(count),
  /** The most recent attempt, or null if there was none. */
  last: orNull(
    record({
      kind: oneOf('asked', 'cycled'),
      isGood: flag,
      words: text,
      tookMs: count,
      atMs: count,
    }),
  ),
});

/** A fencing path: a device, the node that uses it, and the target. */
export type FencePath = ValueOf<typeof fencePath>;

const powerEvidence = record({
  /**
   * With `verified`, a power loss skips the membership timeouts and the fencing delay. With `unverified` (until a drill)
   * and `limited`, it skips only the delay.
   */
  state: oneOf('verified', 'unverified', 'limited', 'unavailable'),
  /** The verified devices, or the reason why there are none. */
  detail: text,
});

/** How the power devices of a node would shorten a failover. */
export type PowerEvidenceRecord = ValueOf<typeof powerEvidence>;

const fencingStatus = record({
  targets: list(
    record({
      node: text,
      /** The devices of each level. All devices of a level must succeed. */
      levels: list(texts),
      /** Consecutive failed fencing attempts, or null if the last one succeeded or there was none. */
      attempts: orNull(
        record({
          failures: count,
          reason: text,
          /** The time of the next attempt, or null if retries are suspended until something changes. */
          nextAtMs: orNull(count),
        }),
      ),
      /** True if the node has rejoined but a fencing operation in progress may still power it off. */
      isHeld: flag,
      /** Maximum time to fence the node, in milliseconds. */
      budgetMs: count,
      /** The levels and delays that the cluster has added to the configuration, with their reasons. Since 0.7.0. */
      additions: optional(texts),
      /** Absent if no member queries a power device of the node. */
      powerEvidence: optional(powerEvidence),
      /** Whether a hang of the node would skip its fencing delay, with the probed addresses or the reason why not. */
      neighborEvidence: optional(record({ isAvailable: flag, detail: text })),
      /** Set if the arbitrator's vote would let the peer fence this node without a delay. */
      isDelayArbitrated: optional(flag),
      isMember: flag,
      /** The fencing operation that ended every process on the host, if this daemon has not seen the node since. */
      stoppedBy: optional(
        record({ id: text, method: oneOf('power', 'watchdog', 'manual'), atMs: count }),
      ),
    }),
  ),
  paths: list(fencePath),
});

export type FencingStatus = ValueOf<typeof fencingStatus>;

const fenceCut = record({
  sides: list(texts),
  shots: list(
    record({
      by: text,
      target: text,
      devices: texts,
      /** Time in milliseconds from the split until the command to the first device. */
      leastMs: count,
      mostMs: count,
      /** The total timeout of the devices. */
      timeoutMs: count,
      /** How long the target may keep running after the devices have acted. */
      dischargeMs: optional(count),
    }),
  ),
  survivors: texts,
  /** One sentence on which side survives, and under what conditions. */
  verdict: text,
  isSafe: flag,
});

export type FenceCut = ValueOf<typeof fenceCut>;

const fenceRace = record({
  cuts: list(fenceCut),
  /** The shortest safe delay of two nodes that fence each other. */
  delay: optional(
    record({
      /** The node that should survive, or null if `priority-fencing-delay` decides. */
      protects: orNull(text),
      configuredMs: count,
      /** Null until a real drill has measured every level. */
      shortestMs: orNull(count),
      /** How much later than its peer a node may react to the split. */
      skewMs: count,
      /** `beforeMs` consists of the earlier levels' timeouts and the winner's own delays. */
      levels: list(
        record({
          target: text,
          devices: texts,
          drilledMs: orNull(count),
          /** The time of recent status queries, which counts if it exceeds the drill's. */
          queriedMs: optional(count),
          /** How long the target may keep running after the level is off. */
          dischargeMs: optional(count),
          beforeMs: count,
        }),
      ),
      /** The commands that set the delay, or else those that run the missing drills. */
      commands: texts,
      /** The same changes as data. A null device means a cluster property, and a null value a deletion. */
      changes: list(record({ device: orNull(text), name: text, value: orNull(text) })),
      /** Set if the first level is too slow for the configured delay, or has changed since its drill. */
      risk: orNull(oneOf('too-short', 'unmeasured')),
    }),
  ),
  /** Notes on omissions, and remarks that apply to all splits. */
  notes: texts,
});

/** The predicted outcome of each possible network split. */
export type FenceRace = ValueOf<typeof fenceRace>;

const fenceRecord = record({
  id: text,
  target: text,
  action: text,
  /** The node whose fencer executes the operation. The nodes in `tried` have already tried and failed. */
  origin: text,
  /** The reason for the operation. Absent in old records, and if the operation was not requested. */
  reason: optional(text),
  /** A description of what the fencer is doing, or of why it failed. */
  detail: text,
  state: oneOf('pending', 'done', 'failed', 'withdrawn'),
  tried: texts,
  /** The failed operation that caused the node to be fenced. */
  failure: optional(record({ resource: text, operation: text, reason: text })),
  /** Set if an operator requested the fencing. */
  isRequested: optional(flag),
  /** Set if an operator, not a device, confirmed that the target is off. */
  isConfirmedByHand: optional(flag),
  /** The device that is being called, or whose failure `detail` reports. */
  lastDevice: optional(orNull(text)),
  /** The current step and its deadline, or null if nothing is in progress. */
  progress: orNull(record({ words: text, untilMs: orNull(count) })),
  devices: texts,
  startedAtMs: count,
  endedAtMs: orNull(count),
});

/** The daemon's records of fencing operations, devices and fence races. */
export type FenceRecord = ValueOf<typeof fenceRecord>;

export const FENCING_METHODS = {
  /** Requests fencing of a node. Responds when fencing is confirmed or has failed. */
  'fence.request': {
    params: record({ node: word, action: oneOf('off', 'on', 'reboot'), user: word }),
    result: outcome,
  },
  /** Records an administrator's confirmation that a node is off. */
  'fence.confirm': { params: record({ node: word, user: word }), result: outcome },
  /**
   * Asks the other nodes to query each device, or only `device`, about a node. No power is switched unless `really` is
   * set.
   */
  'fence.drill': {
    params: record({ node: word, device: optional(word), really: flag, user: word }),
    result: outcome,
  },
  /** Arms the watchdog of a running member, also for its later starts. With `dry`, it only checks the device. */
  'watchdog.arm': {
    params: record({ node: word, device: optional(word), dry: flag, user: word }),
    result: record({
      outcome: text,
      /** Whether the watchdog was armed before the request. */
      wasArmed: flag,
    }),
  },
  /** Returns each node's fencing levels, and the last test of each path. */
  'fence.status': { params: nothing, result: fencingStatus },
  /** Predicts which side would survive each network split. */
  'fence.race': { params: nothing, result: fenceRace },
  /** Clears the finished operations against a node, or against all nodes, from the history on every member. */
  'fence.cleanup': { params: record({ node: optional(word), user: word }), result: outcome },
  /** Lists the pending and finished fencing operations. */
  'fence.history': { params: nothing, result: record({ entries: list(fenceRecord) }) },
};
