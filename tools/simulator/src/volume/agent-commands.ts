/** Checks the commands with which the volume agent overrules DRBD, at the moment when it runs them. */
import { parseDrbdFailedDisk } from '@holdfast/drbd';
import { wereCallsDisturbed } from '../agents/call-faults.ts';
import { allowedNode, FAILED_DISK_PATH, isConstraintStored, peerState } from './constraint.ts';
import type { Replica } from './replica.ts';
import type { Writer } from './writer.ts';

type Pair = {
  readonly own: Replica;
  readonly other: Replica;
  readonly writer: Writer;
  readonly isWaived: boolean;
};

/** A disk can fail between the agent's query and its command. */
const UNNOTICED_MS = 3000;
const QUERY_MS = 200;
/** The agent gives up a disk that has hung this often. */
const HANGS_MAX = 3;

/** Returns the name of the check that the command violates and the reason, or undefined if it is justified. */
export function findUnsafeCommand(
  words: readonly string[],
  pair: Pair,
): readonly [checker: string, text: string] | undefined {
  const isForced = words.includes('--force');
  const found = (checker: string, text: string | undefined): [string, string] | undefined =>
    text === undefined ? undefined : [checker, `${pair.own.host.name} ${text}`];
  switch (words[1] ?? '') {
    case 'detach':
      return found('needless-detach', findNeedlessDetach(pair, isForced));
    case 'disconnect':
      return found('needless-detach', isForced ? findLostCopy(pair) : undefined);
    case 'down':
      return found('needless-detach', findAbandonedPrimary(pair));
    case 'up':
      return found('stale-attach', findStaleAttach(pair));
    case '--create':
      return found('false-constraint', findFalseClaim(pair));
    case '--delete':
      return found('unrecorded-write', findEarlyDeletion(pair, words.at(-1) ?? ''));
    case 'resume-io':
      return found('unrecorded-write', findEarlyResumption(pair));
    case 'primary':
      if (!isForced) return undefined;
      return (
        found('writes-discarded', findDiscard(pair)) ??
        found('false-score', findBlindPromotion(pair))
      );
    default:
      return undefined;
  }
}

/** The agent gives up only a disk that hangs or keeps hanging, and only if the peer has all the data. */
function findNeedlessDetach(
  { own, other, writer, isWaived }: Pair,
  isForced: boolean,
): string | undefined {
  // DRBD itself refuses to detach the only good copy without force.
  if (!isForced) return own.past.hangs < HANGS_MAX ? 'detaches a reliable disk' : undefined;
  if (own.condition !== 'hanging') return `detaches a ${own.condition} disk`;
  const isCurrent = isWaived || writer.missingOn(other).length === 0;
  return other.status()?.disk === 'UpToDate' && isCurrent
    ? undefined
    : 'detaches the only good copy';
}

/** A stop queries DRBD immediately before it takes the copy down. */
function findAbandonedPrimary({ own }: Pair): string | undefined {
  const sinceMs = own.past.servesPrimarySinceMs ?? Infinity;
  return own.host.now() - sinceMs > QUERY_MS && own.condition === 'healthy'
    ? 'takes down the only good copy of the primary'
    : undefined;
}

/** The metadata of a disk that has failed may still claim current data. */
function findStaleAttach({ own, writer, isWaived }: Pair): string | undefined {
  const record = parseDrbdFailedDisk(own.files.get(FAILED_DISK_PATH));
  if (record === undefined || record.isAbsent === true || record.lacksMetadata === true)
    return undefined;
  const isBarred = allowedNode(own, 'original') === own.peer && !wereCallsDisturbed(own.host);
  const isStale = own.image.some(Boolean) && writer.missingOn(own).length > 0;
  return isBarred && isStale && !isWaived
    ? 'attaches a failed disk although its peer has continued without it'
    : undefined;
}

/** A constraint bars the peer, and lets its owner trust a disk that has failed. */
function findFalseClaim({ own, writer, isWaived }: Pair): string | undefined {
  if (own.status()?.disk === 'Diskless')
    return own.host.now() - own.past.attachedAtMs > UNNOTICED_MS
      ? 'creates a constraint although it has no disk'
      : undefined;
  return !isWaived && writer.missingOn(own).length > 0
    ? 'creates a constraint although it lacks acknowledged writes'
    : undefined;
}

/** The connection can fail at any moment, so a node with a disk keeps a constraint until it has seen DRBD afterward. */
function findEarlyDeletion({ own, isWaived }: Pair, xpath: string): string | undefined {
  const { name } = own.host;
  if (isWaived || xpath.includes('-copy-')) return undefined;
  if (!xpath.includes(`@value='${name}'`)) return "deletes its peer's constraint";
  const isLast = allowedNode(own, 'original') === name && allowedNode(own, 'copy') !== name;
  return isLast && own.status()?.disk === 'UpToDate'
    ? 'deletes its constraint without keeping a copy'
    : undefined;
}

function findLostCopy({ own, other }: Pair): string | undefined {
  const dependsOn = (primary: Replica, copy: Replica): boolean => {
    const { role, disk, peerDisk } = primary.status() ?? {};
    const isKnown = primary.host.now() - primary.past.attachedAtMs > UNNOTICED_MS;
    const isDiskless = role === 'Primary' && disk === 'Diskless' && isKnown;
    return isDiskless && peerDisk === 'UpToDate' && copy.condition === 'healthy';
  };
  return dependsOn(own, other) || dependsOn(other, own)
    ? 'disconnects the primary from the only good copy'
    : undefined;
}

/** A peer whose daemon has run throughout can be promoted unless it has stored the constraint. */
function findEarlyResumption({ own, other, isWaived }: Pair): string | undefined {
  if (isWaived || own.status()?.isSuspended !== true || own.host.daemon === undefined)
    return undefined;
  if (allowedNode(own, 'original') !== own.host.name) return 'resumes I/O without its constraint';
  const { daemon } = other.host;
  const isActive =
    daemon !== undefined &&
    daemon === own.past.peerDaemonAtLoss &&
    peerState(own.host, own.peer) !== 'down';
  return isActive && !isConstraintStored(other, own.host.name)
    ? `resumes I/O although ${own.peer} is running and lacks the constraint`
    : undefined;
}

function findBlindPromotion({ own, other, isWaived }: Pair): string | undefined {
  const isWorking = other.seemsCurrent() && !other.files.has(FAILED_DISK_PATH);
  const isInDoubt = own.status()?.disk !== 'UpToDate' && !isWaived;
  return isInDoubt && isWorking && peerState(own.host, own.peer) === 'member'
    ? 'forces a promotion, although its copy could be compared with that of its peer'
    : undefined;
}

/** The model does not recover from a split brain by itself, so the promotion that would cause the discard counts. */
function findDiscard({ own }: Pair): string | undefined {
  const isAccepted = own.design.volume?.parameters['allow_data_loss'] === 'true';
  return own.status()?.disk === 'Outdated' && own.conf.text.includes('discard-') && !isAccepted
    ? 'forces a promotion although DRBD would discard the other copy'
    : undefined;
}
