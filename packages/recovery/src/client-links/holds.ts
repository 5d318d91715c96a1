/** Determines which of this node's resources could not be started elsewhere, so that the scheduler stops none in vain. */
import type { Cabling } from '@holdfast/base';
import type { ExecutorState } from '@holdfast/executor';
import { type Cluster, HOLD_PREFIX, type HoldReason, replicatedResources } from '@holdfast/status';
import { hasLink, type HostInterface } from './interfaces.ts';

type Situation = {
  readonly cluster: Cluster;
  readonly warnings: ExecutorState['warnings'];
  readonly replicas: Cabling['replicas'];
  readonly interfaces: readonly HostInterface[];
  readonly now: number;
};

/**
 * By then, DRBD has noticed the loss even with its default timers, and has marked the other copy as outdated. The limit
 * also ends a hold that results from a replication network which has been changed since the last survey.
 */
const REPLICATION_HOLD_MS = 20_000;

export class Holds {
  /** The times at which the replication links of the volumes were lost. */
  #lostAt: ReadonlyMap<string, number> = new Map();

  /** Returns the attributes that the node should have. */
  review(situation: Situation): ReadonlyMap<string, HoldReason> {
    const { warnings, now } = situation;
    this.#lostAt = new Map(
      volumesWithoutLink(situation).map((id) => [id, this.#lostAt.get(id) ?? now]),
    );
    const holds = new Map<string, HoldReason>();
    for (const [id, at] of this.#lostAt)
      if (now - at < REPLICATION_HOLD_MS) holds.set(`${HOLD_PREFIX}${id}`, 'replication-down');
    for (const [id, { active }] of warnings)
      if (active.some(({ code }) => code === 'address-conflict'))
        holds.set(`${HOLD_PREFIX}${id}`, 'address-conflict');
    return holds;
  }
}

/**
 * Stopping a service writes to its volume, which outdates the other copy. A database is not held, because its standby
 * can be promoted without the primary's last writes.
 */
function volumesWithoutLink({ cluster, replicas, interfaces }: Situation): readonly string[] {
  const ids = replicas
    .filter(({ attachment }) =>
      interfaces.some((each) => each.ifname === attachment.nic && !hasLink(interfaces, each)),
    )
    .map(({ resource }) => resource);
  return ids.length === 0
    ? []
    : replicatedResources(cluster).flatMap(({ id, volume }) =>
        volume !== undefined && ids.includes(id) ? id : [],
      );
}
