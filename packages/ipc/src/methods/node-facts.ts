/** The methods that report facts about the local node for health checks and metrics. */
import {
  count,
  dictionary,
  flag,
  list,
  number,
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

/** DRBD 9's statistics under the names that `drbdsetup` uses. DRBD 8.4 provides only `out-of-sync`. */
const statistics = dictionary(number);

const drbdVolume = record({
  resource: text,
  volume: count,
  role: text,
  disk: text,
  hasQuorum: flag,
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

export const NODE_FACT_METHODS = {
  'node.serving': { params: nothing, result: nodeServing },
  /** Returns the state of the watchdog, the SBD disks and DRBD, at most five seconds old. */
  'node.devices': { params: nothing, result: nodeDevices },
};
