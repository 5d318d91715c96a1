/** The methods that report whether the cluster could fail over now, and what the departure of nodes would cost. */
import {
  count,
  flag,
  integer,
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

const readinessCause = record({
  /** A stable identifier, as listed in docs/reference/findings.md. Later versions may add more. */
  code: text,
  /** The ID of the node, resource, constraint, device or option that the cause is about. */
  subject: text,
  /** The cause as a clause, such as `hatwo is on standby`. */
  text,
  /** A command or a short instruction, or null if none is known. */
  fix: orNull(text),
  /** When the cause began or, if that is not recorded, when this daemon first saw it. */
  sinceMs: count,
  /** The user who made the setting, or null if unknown or not applicable. */
  by: orNull(text),
  /** The nodes whose failure the cluster could not recover from because of this cause. */
  nodes: texts,
  /** The kind of the running or unfinished change that the cause results from, such as `cluster patch`. */
  change: optional(text),
});

export type ReadinessCause = ValueOf<typeof readinessCause>;

const unprovenStep = record({ code: text, subject: text, text, fix: orNull(text), nodes: texts });

/** A step of the recovery that has not been shown to work. The fields are those of a cause. */
export type UnprovenStep = ValueOf<typeof unprovenStep>;

const nodeReadiness = record({
  node: text,
  isReady: flag,
  /** The primitives that would be started or promoted on another node. */
  moves: list(record({ resource: text, to: text, task: oneOf('start', 'promote') })),
  /** The primitives that would be left without a running or a promoted instance. */
  lost: texts,
  /** The estimated time from a hang until the last move has finished. Null if it would fail or nothing moves. */
  estimate: orNull(
    record({
      totalMs: count,
      detectMs: count,
      fenceMs: count,
      startMs: count,
      /** The total time after a power loss, or null if fencing would then need an administrator. */
      powerLossMs: optional(orNull(count)),
    }),
  ),
});

/** The forecast for the failure of one node. */
export type NodeReadiness = ValueOf<typeof nodeReadiness>;

const overrideRecord = record({
  kind: oneOf('standby', 'maintenance', 'unmanaged'),
  scope: oneOf('cluster', 'node', 'resource'),
  /** The node's name or the resource's ID. Empty for the cluster. */
  id: text,
  /** Both are null if this node was not a member when the setting was made. */
  by: orNull(text),
  sinceMs: orNull(count),
  /** True for a transient node attribute, which is not part of the configuration. */
  isUntilReboot: optional(flag),
});

/** A setting by which an administrator has suspended part of the cluster's normal work. */
export type OverrideRecord = ValueOf<typeof overrideRecord>;

export const rehearsalResult = record({
  /** When the rehearsal ended. */
  atMs: count,
  isGood: flag,
  /** What was shown, or why the rehearsal failed. */
  text,
  /** The longest interruption of a service during a move, or null if none was measured. */
  outageMs: orNull(count),
});

export type RehearsalResult = ValueOf<typeof rehearsalResult>;

const failoverReadiness = record({
  /**
   * `not-applicable` if the cluster has only one node or no resource is running. `unknown` if the node has no
   * membership, if the calculation has failed, or if the cluster has changed since a verdict other than `not-ready`.
   */
  state: oneOf('ready', 'not-ready', 'not-applicable', 'unknown'),
  /** When `state` last changed, as seen by this daemon. */
  sinceMs: count,
  /** False if the cluster has changed since the calculation and the next one has not finished. */
  isCurrent: flag,
  /** One entry for each member. Empty unless `state` is `ready` or `not-ready`. */
  nodes: list(nodeReadiness),
  /** The most important cause is first. Empty unless `state` is `not-ready`. */
  causes: list(readinessCause),
  /** True if `state` is `ready` and `unproven` is empty. */
  isProven: flag,
  unproven: list(unprovenStep),
  overrides: list(overrideRecord),
  /** The result of the last `crm cluster rehearse`, if there has been one. */
  rehearsal: optional(rehearsalResult),
});

export type FailoverReadiness = ValueOf<typeof failoverReadiness>;

const departureCost = record({
  /** True if the remaining members would lose quorum. */
  losesQuorum: flag,
  /** The primitives that would be left without a running or a promoted instance. */
  lost: texts,
  /** The reasons for these losses, and the reasons to expect that a takeover would fail. */
  causes: list(record({ code: text, subject: text, text, fix: orNull(text) })),
  /** Present if one node of a pair stops, and `resume-policy` applies to the peer that keeps running. */
  resumption: optional(record({ node: text, peer: text, delayMs: count, isInMaintenance: flag })),
});

export type DepartureCost = ValueOf<typeof departureCost>;

export const READINESS_METHODS = {
  /** Predicts the cost of putting nodes in standby, stopping them or fencing them. Only members are considered. */
  'node.forecast': {
    params: record({
      /** Default: the local node. */
      nodes: optional(list(word)),
      action: oneOf('standby', 'stop', 'fence'),
    }),
    result: departureCost,
  },
  /** Returns the failover readiness. After a change, waits up to `waitMs` (default: 1000) for a new calculation. */
  'cluster.readiness': {
    params: record({ waitMs: optional(integer(1, 1000)) }),
    result: failoverReadiness,
  },
};
