/** Decides whether a copy may get a new disk. In each pair, that copy comes first. */
import { isDrbdConnected, isDrbdDiskAbandoned, isDrbdDiskLost } from '@holdfast/drbd';
import { drbdHostOf } from '../copies.ts';
import { observeCopy } from '../observation.ts';
import {
  type Copy,
  type CopyPair,
  findMigrationObstacle,
  isPrimary,
  volumeStatus,
} from './pair.ts';
import { differingBytes } from './resync.ts';

/** Adds the checks that apply only before the first step to those of `findReplacementObstacle`. */
export async function findInitialObstacle(
  pair: CopyPair,
  volume: number,
): Promise<string | undefined> {
  const [target, source] = pair;
  const obstacle = (await findStalledDisk(pair, volume)) ?? findReplacementObstacle(pair, volume);
  if (obstacle !== undefined) return obstacle;
  // A stale copy that connects to a diskless one has nothing to compare itself with, and may count as up to date.
  if (!hasDisk(target, volume) && !pair.some(isPrimary)) return describeUnpromoted(source);
  const { name } = source.resource;
  return source.status?.peers.some(({ connection }) => connection === 'StandAlone') === true
    ? `${name} accepts no connection on ${source.node.name}; run drbdadm connect ${name} there`
    : undefined;
}

/** A disk that hangs can stay attached, and detaching it would then block. */
async function findStalledDisk(pair: CopyPair, volume: number): Promise<string | undefined> {
  if (volumeStatus(pair[1], volume)?.disk !== 'UpToDate') return undefined;
  for (const copy of pair.toReversed()) {
    if (!hasDisk(copy, volume) || volumeStatus(copy, volume)?.io?.lowerPending === 0) continue;
    const { name: node, access } = copy.node;
    const observed = await observeCopy(drbdHostOf(access), {
      ...copy,
      node,
      generations: [],
      aloneTimes: [],
    });
    if (!observed.ok) return `${node}: ${observed.fault}`;
    if (observed.value.stalls?.some(({ kind }) => kind === 'disk-stalled') === true)
      return copy === pair[0]
        ? describeHungDisk(copy)
        : `the disk on ${node} hangs, so ${pair[0].node.name} may have the only good copy; check --node`;
  }
  return undefined;
}

function describeHungDisk({ node: { name } }: Copy): string {
  return `${name}: DRBD cannot release the old disk while requests to it hang; remove that disk or reboot ${name}, and run the command again`;
}

function describeUnpromoted({ resource, node }: Copy): string {
  return `the copy of ${resource.name} on ${node.name} is not promoted, and may be stale; start the service there first`;
}

/** Returns the reason why the first copy must not be given up, or undefined if the second one has all of its data. */
export function findReplacementObstacle(pair: CopyPair, volume: number): string | undefined {
  const [target, source] = pair;
  const { name } = source.resource;
  const state = volumeStatus(source, volume)?.disk ?? 'down';
  if (state !== 'UpToDate')
    return `${name} is ${state} on ${source.node.name}, so ${target.node.name} may have the only good copy; check --node, and see crm volume status ${name}`;
  if (source.status?.suspended !== undefined)
    return `I/O on ${name} is suspended on ${source.node.name}; see crm volume status ${name}`;
  if (!pair.every(isConnected)) return findUnconnectedObstacle(pair, volume);
  return pair.some((copy) => differingBytes(copy, volume) > 0)
    ? `the copies of ${name} differ, and ${target.node.name} may have the correct data; first run crm volume verify ${name} --repair-from NODE`
    : (findMigrationObstacle(pair) ?? findHungDisk(target, volume));
}

/** Without a connection, only its promotion shows that the remaining copy is the current one. */
function findUnconnectedObstacle([target, source]: CopyPair, volume: number): string | undefined {
  const { name } = source.resource;
  if (hasDisk(target, volume) && volumeStatus(target, volume)?.disk !== 'Inconsistent')
    return `the copies of ${name} are not connected, so ${target.node.name} may have data that ${source.node.name} lacks; see crm volume status ${name}`;
  return isPrimary(source) && !isPrimary(target)
    ? findHungDisk(target, volume)
    : describeUnpromoted(source);
}

function findHungDisk(copy: Copy, volume: number): string | undefined {
  const local = volumeStatus(copy, volume);
  if (local === undefined || !isDrbdDiskLost(local)) return undefined;
  return local.disk === 'Diskless' && !isDrbdDiskAbandoned(local)
    ? undefined
    : describeHungDisk(copy);
}

export function hasDisk(copy: Copy, volume: number): boolean {
  const local = volumeStatus(copy, volume);
  return local !== undefined && !isDrbdDiskLost(local);
}

export function isConnected({ status }: Copy): boolean {
  return status !== undefined && isDrbdConnected(status);
}
