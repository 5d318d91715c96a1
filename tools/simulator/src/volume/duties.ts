/**
 * The duties of the volume agent's monitor.
 *
 * - `false-score`, `missing-score`: a copy that the cluster may promote has every acknowledged write and a usable disk,
 *   and a copy that is in sync has a score.
 * - `unrecorded-write`: a lost disk is recorded on both nodes, the kernel has the fencing policy, and a primary that
 *   writes alone restores a missing constraint.
 * - `stale-record`: a copy that is in sync keeps no constraint and no record or report of a failed disk.
 * - `writes-blocked`: I/O is resumed once the peer is a member or confirmed down.
 */
import type { Performed } from '@holdfast/agent';
import type { Host } from '@holdfast/world';
import {
  type AgentRules,
  type Duty,
  hasPromotionScore,
  ownAttribute,
  type Success,
} from '../agents/duties.ts';
import { allowedNode, FAILED_DISK_PATH, peerState, YIELD_PATH } from './constraint.ts';
import type { Replica } from './replica.ts';
import type { Writer } from './writer.ts';

export type Copy = {
  readonly host: Host;
  readonly own: Replica;
  readonly writer: Writer;
  readonly isWaived: () => boolean;
};

function isExcused({ warnings = [] }: Performed): boolean {
  return warnings.some(({ code }) => /^(recovery|monitor-unknown|configuration-)/.test(code));
}

function hasScore({ host, own }: Copy): boolean {
  return hasPromotionScore(host, own.design.id);
}

function lacksScore(copy: Copy): boolean {
  return !hasScore(copy);
}

function ownerOf({ own }: Copy): string | undefined {
  return allowedNode(own, 'original') ?? allowedNode(own, 'copy');
}

function isHealthy({ own }: Copy): boolean {
  return own.isInSync() && own.condition === 'healthy' && own.status()?.io.upperPending === 0;
}

function isLonePrimary({ own }: Copy): boolean {
  const { role, disk, peerRole } = own.status() ?? {};
  return role === 'Primary' && disk === 'UpToDate' && peerRole === 'Unknown';
}

function hasHandler({ own }: Copy): boolean {
  return own.conf.hasHandler('fence') && own.conf.policy() !== 'dont-care' && !own.past.isRenamed;
}

const DUTIES: readonly Duty<Copy>[] = [
  {
    checker: 'false-score',
    omission: 'may be promoted, but lacks acknowledged writes',
    applies: (copy) =>
      !copy.isWaived() &&
      copy.own.status()?.role === 'Secondary' &&
      ownerOf(copy) !== copy.own.peer &&
      copy.writer.missingOn(copy.own).length > 0,
    isDone: lacksScore,
  },
  {
    checker: 'false-score',
    omission: 'has a promotion score without a usable disk',
    applies: ({ own }) => ['Diskless', 'Inconsistent'].includes(own.status()?.disk ?? 'Diskless'),
    isDone: lacksScore,
  },
  {
    checker: 'missing-score',
    omission: 'is in sync, but has no promotion score',
    monitors: 2,
    applies: isHealthy,
    isDone: hasScore,
  },
  {
    checker: 'unrecorded-write',
    omission: "creates no constraint although its peer's disk is lost",
    applies: (copy: Copy): boolean => {
      const { disk, peerDisk } = copy.own.status() ?? {};
      return disk === 'UpToDate' && peerDisk === 'Diskless' && hasHandler(copy);
    },
    isDone: (copy) => ownerOf(copy) !== undefined,
  },
  {
    checker: 'unrecorded-write',
    omission: 'writes alone without a constraint although its peer has a promotion score',
    applies: (copy: Copy): boolean => {
      const { host, own } = copy;
      const isWriting = isLonePrimary(copy) && own.status()?.isSuspended === false;
      const peer = { daemon: host.daemon, name: own.peer };
      return isWriting && hasHandler(copy) && hasPromotionScore(peer, own.design.id);
    },
    isDone: (copy) => ownerOf(copy) !== undefined,
  },
  {
    checker: 'unrecorded-write',
    omission: 'does not record that its disk is lost',
    monitors: 2,
    applies: ({ own }) => own.status()?.disk === 'Diskless',
    isDone: ({ own }) => own.files.has(FAILED_DISK_PATH),
  },
  {
    checker: 'unrecorded-write',
    omission: 'does not activate the fencing policy of drbd.conf',
    monitors: 2,
    applies: (copy) => isHealthy(copy) && hasHandler(copy),
    isDone: ({ own }) => own.hasFencingPolicy(),
  },
  {
    checker: 'stale-record',
    omission: 'is in sync, but keeps its constraint',
    monitors: 2,
    applies: (copy) => isHealthy(copy) && hasHandler(copy),
    isDone: (copy) => ownerOf(copy) !== copy.host.name,
  },
  {
    checker: 'stale-record',
    omission: 'is in sync, but still reports a bad disk',
    monitors: 2,
    applies: isHealthy,
    isDone: ({ host, own }) =>
      !own.files.has(FAILED_DISK_PATH) &&
      ownAttribute(host, `volume-${own.design.id}-disk-superseded`) === undefined &&
      (ownAttribute(host, `volume-${own.design.id}-disk`) ?? 'working') === 'working',
  },
  {
    checker: 'writes-blocked',
    omission: 'does not resume I/O although the state of its peer is known',
    monitors: 2,
    applies: (copy: Copy): boolean => {
      const isKnown = peerState(copy.host, copy.own.peer) !== undefined;
      return isLonePrimary(copy) && isKnown && hasHandler(copy) && !copy.own.files.has(YIELD_PATH);
    },
    isDone: ({ own }) => own.status()?.isSuspended !== true,
  },
];

const SUCCESSES: readonly Success<Copy>[] = [
  { task: 'monitor', applies: (copy) => isHealthy(copy) && hasHandler(copy) },
  {
    task: 'promote',
    applies: (copy: Copy): boolean => {
      const { own, host } = copy;
      const { disk, peerRole, connection } = own.status() ?? {};
      const isAlone = connection === 'WFConnection' && peerState(host, own.peer) === 'down';
      const isFree = isAlone || (own.isInSync() && peerRole === 'Secondary');
      const isSound = disk === 'UpToDate' && own.condition === 'healthy' && hasHandler(copy);
      return isFree && isSound && own.design.failingHandlers !== true && ownerOf(copy) !== own.peer;
    },
  },
];

export const VOLUME_RULES: AgentRules<Copy> = { duties: DUTIES, successes: SUCCESSES, isExcused };
