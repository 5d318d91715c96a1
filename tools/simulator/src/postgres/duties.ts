/**
 * The duties of the PostgreSQL agent's monitor.
 *
 * - `false-score`: a standby has no promotion score if it lacks an acknowledged commit, is outdated or cannot write.
 * - `missing-score`: a complete standby that has followed the primary has a score, also after the primary is gone.
 * - `writes-blocked`: commits stop waiting for a lost standby once it is a member or confirmed down.
 * - `false-record`: subscribers wait for every complete standby, and a standby with a duplicate name is not complete.
 * - `false-result`: the monitor fails for a hung server, and for a primary that cannot write if a standby can take over.
 */
import type { Performed } from '@holdfast/agent';
import type { Host } from '@holdfast/world';
import { type AgentRules, type Duty, hasPromotionScore, type Success } from '../agents/duties.ts';
import { peerState } from '../volume/constraint.ts';
import { lastRecord } from './data.ts';
import { type Ledger, recordedStates } from './ledger.ts';
import type { PostgresNode, Server } from './server.ts';
import { readStandbyNames } from './settings.ts';

export type Instance = {
  readonly host: Host;
  readonly node: PostgresNode;
  readonly ledger: Ledger;
  /** The server that was last seen as a streaming standby with a promotion score, since the daemon has started. */
  follower?: Server | undefined;
};

/** The warnings of a monitor that has not updated the record. */
const UNTENDED = ['record-failed', 'cluster', 'cannot-query', 'monitor-unknown'];
/** The agent tests the disk every 5 s. */
const DISK_TEST_MS = 6000;

export function isPostgresMonitorExcused({ warnings = [] }: Pick<Performed, 'warnings'>): boolean {
  return warnings.some(
    ({ code, message }) => UNTENDED.includes(code) || message.startsWith('cannot update the list'),
  );
}

function stateOf({ host, node }: Instance, name: string): string | undefined {
  const root = host.daemon?.node.controller.store.root;
  return root && recordedStates(root, node.site.resource).get(name);
}

function hasScore({ host, node }: Pick<Instance, 'host' | 'node'>): boolean {
  return hasPromotionScore(host, node.site.resource);
}

function lacksScore(instance: Instance): boolean {
  return !hasScore(instance);
}

/** Returns the node's server if it is a working standby that has replayed all its WAL. */
function standbyOf({ node: { server } }: Instance): Server | undefined {
  const isReady = server?.isStandby === true && server.status === 'ready' && !server.isByHand;
  const isCalm = isReady && server.trouble === undefined && server.obstacle === undefined;
  const isAtEnd = isCalm && (server.receiver ?? server.replayed === lastRecord(server.data));
  return isAtEnd === false || server.settings['listen_addresses'] === '' ? undefined : server;
}

/** Returns the node's server if it is the primary, and must keep every acknowledged commit. */
function primaryOf(instance: Instance): Server | undefined {
  const { host, node, ledger } = instance;
  const isPromoted = host.services.get(node.site.resource)?.isPromoted === true;
  const isBound =
    isPromoted &&
    ledger.isSupervised() &&
    ledger.isSynchronous() &&
    stateOf(instance, host.name) === 'complete';
  return isBound && node.server?.isWritable() === true ? node.server : undefined;
}

function hasBadDisk({ node }: Instance): boolean {
  return !node.canWrite() && node.disk !== 'hung';
}

function isAlone({ host, node }: Instance): boolean {
  return node.site.nodes.every(
    (each) => each === node || peerState(host, each.host.name) === 'down',
  );
}

function hasGoodDisk(node: PostgresNode): boolean {
  return node.canWrite() && node.site.world.now() - node.unwritableAtMs > 2 * DISK_TEST_MS;
}

function mayTakeOver(instance: Instance): boolean {
  const { host, node, ledger } = instance;
  const standby = standbyOf(instance);
  if (standby === undefined || !hasGoodDisk(node) || !ledger.isSupervised()) return false;
  if (stateOf(instance, host.name) !== 'complete' || ledger.isLacking(node)) return false;
  return (
    standby.receiver?.sender.isWritable() === true ||
    (isAlone(instance) && ledger.isSynchronous() && instance.follower === standby)
  );
}

function waitsForLostStandby(instance: Instance): boolean {
  const primary = primaryOf(instance);
  if (primary === undefined || instance.ledger.wasEverStrict) return false;
  const connected = [...primary.senders].map(({ name }) => name);
  const { names } = readStandbyNames(primary.settings);
  const lost = names.filter((name) => !connected.includes(name));
  return lost.length > 0 && lost.every((name) => peerState(instance.host, name) !== undefined);
}

function hasUnawaitedStandby(instance: Instance): boolean {
  if (instance.node.site.subscriber === undefined) return false;
  const { settings, senders = [] } = primaryOf(instance) ?? {};
  const awaited = settings?.['synchronized_standby_slots']?.split(',');
  return [...senders].some(
    ({ name, slot }) =>
      slot !== '' && awaited?.includes(slot) === false && stateOf(instance, name) === 'complete',
  );
}

/** The agent can tell that a server has taken a standby's name only while both are connected. */
function hasTwins(instance: Instance): boolean {
  return [...(primaryOf(instance)?.senders ?? [])].some(({ name }) => name === instance.node.guest);
}

function hasSuccessor(instance: Instance): boolean {
  return [...(instance.node.server?.senders ?? [])].some(
    ({ name, receiver: { node } }) =>
      stateOf(instance, name) === 'complete' &&
      peerState(instance.host, name) === 'member' &&
      hasScore({ host: node.host, node }),
  );
}

/** Call this after each monitor. */
export function noteFollower(instance: Instance): void {
  const standby = standbyOf(instance);
  if (standby?.receiver?.sender.isWritable() === true)
    instance.follower = hasScore(instance) ? standby : undefined;
}

const never = (): boolean => false;

const DUTIES: readonly Duty<Instance>[] = [
  {
    checker: 'false-score',
    omission: 'has a promotion score, but lacks acknowledged commits',
    applies: (each) => standbyOf(each) !== undefined && each.ledger.isLacking(each.node),
    isDone: lacksScore,
  },
  {
    checker: 'false-score',
    omission: 'has a promotion score, but is recorded as outdated',
    monitors: 2,
    applies: (each) =>
      standbyOf(each) !== undefined &&
      !each.ledger.mayLose() &&
      stateOf(each, each.host.name) === 'outdated',
    isDone: lacksScore,
  },
  {
    checker: 'false-score',
    omission: 'has a promotion score, but cannot write',
    withinMs: DISK_TEST_MS,
    applies: (each) => standbyOf(each) !== undefined && hasBadDisk(each),
    isDone: lacksScore,
  },
  {
    checker: 'missing-score',
    omission: 'is a complete standby, but has no promotion score',
    monitors: 2,
    applies: mayTakeOver,
    isDone: hasScore,
  },
  {
    checker: 'missing-score',
    omission:
      'has no promotion score, although it was a complete standby when the primary was lost',
    applies: (each) => mayTakeOver(each) && isAlone(each),
    isDone: hasScore,
  },
  {
    checker: 'writes-blocked',
    omission: 'lets commits wait for a lost standby whose state is known',
    monitors: 2,
    applies: waitsForLostStandby,
    isDone: never,
  },
  {
    checker: 'writes-blocked',
    omission: 'lets commits wait for a standby that is confirmed down',
    applies: (each) => waitsForLostStandby(each) && isAlone(each),
    isDone: never,
  },
  {
    checker: 'false-record',
    omission: 'does not let subscribers wait for a complete standby',
    monitors: 2,
    applies: hasUnawaitedStandby,
    isDone: never,
  },
  {
    checker: 'false-record',
    omission: 'keeps a standby complete although another server has its name',
    applies: hasTwins,
    isDone: (each) => stateOf(each, each.node.guest ?? '') !== 'complete',
  },
  {
    checker: 'false-result',
    omission: 'passes the monitor, but its server hangs',
    monitors: 2,
    applies: ({ node: { server } }) => server?.status === 'ready' && server.trouble === 'hung',
    isDone: never,
  },
  {
    checker: 'false-result',
    omission:
      'passes the monitor as a primary that cannot write, although a standby could take over',
    withinMs: DISK_TEST_MS,
    applies: (each) =>
      each.node.server?.isStandby === false &&
      each.node.server.status === 'ready' &&
      each.ledger.isSupervised() &&
      hasBadDisk(each) &&
      hasSuccessor(each),
    isDone: never,
  },
];

const SUCCESSES: readonly Success<Instance>[] = [
  {
    task: 'monitor',
    applies: ({ node, ledger }) =>
      ledger.isSupervised() &&
      node.server?.status === 'ready' &&
      (node.server.trouble ?? 'overloaded') === 'overloaded' &&
      node.has('postmaster.pid') &&
      !node.isMisconfigured &&
      hasGoodDisk(node),
  },
  { task: 'promote', applies: (each) => mayTakeOver(each) && isAlone(each) },
];

export const POSTGRES_RULES: AgentRules<Instance> = {
  duties: DUTIES,
  successes: SUCCESSES,
  isExcused: isPostgresMonitorExcused,
};
