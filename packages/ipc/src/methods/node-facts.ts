/** The methods that report facts about the local node for health checks and metrics. */
import {
  count,
  dictionary,
  flag,
  list,
  number,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
} from '../schema-parts.ts';
import { nothing } from './common.ts';

const nodeServing = record({
  /** False after a freeze, until the node knows that it is still a member. */
  isViewValid: flag,
  /** The resources for which a stop, demotion or migration has been ordered on this node. */
  leaving: texts,
});

export type NodeServing = ValueOf<typeof nodeServing>;

/** DRBD 9's statistics under the names that `drbdsetup` uses. DRBD 8.4 provides only some of them. */
const statistics = dictionary(number);

const drbdVolume = record({
  resource: text,
  volume: count,
  role: text,
  disk: text,
  hasQuorum: flag,
  isInSync: flag,
  /** Absent if the volume is disconnected and no other copy could be examined. */
  isSplitBrain: optional(flag),
  statistics,
  peers: list(record({ id: text, connection: text, role: text, disk: text, statistics })),
});

export type DrbdVolumeFacts = ValueOf<typeof drbdVolume>;

const nodeDevices = record({
  /** Null if no watchdog is armed. */
  watchdog: orNull(record({ timeoutMs: count, msgwaitMs: orNull(count) })),
  sbd: list(record({ path: text, isReadable: flag })),
  /** Null if DRBD is installed but could not be queried. */
  drbd: orNull(list(drbdVolume)),
});

export type NodeDevices = ValueOf<typeof nodeDevices>;

const nodeStatistics = record({
  members: list(record({ id: count, name: text, votes: count })),
  /** The number of decisions that this daemon has made as DC, by cause. */
  decisions: dictionary(count),
  /** The last node loss that this daemon saw. A phase is null if it has not finished or did not occur. */
  lastFailover: orNull(
    record({ detectMs: orNull(count), fenceMs: orNull(count), startMs: orNull(count) }),
  ),
  /** `source` is the node whose instance reported the lag of the replica on `node`. */
  replicaLags: list(record({ resource: text, source: text, node: text, bytes: count })),
});

export type NodeStatistics = ValueOf<typeof nodeStatistics>;

export const NODE_FACT_METHODS = {
  /** Returns the facts about this node that the HTTP health checks use. */
  'node.serving': { params: nothing, result: nodeServing },
  /** Returns the state of the watchdog, the SBD disks and DRBD, at most five seconds old. */
  'node.devices': { params: nothing, result: nodeDevices },
  /** Returns the measurements behind this node's metrics. */
  'node.statistics': { params: nothing, result: nodeStatistics },
};
