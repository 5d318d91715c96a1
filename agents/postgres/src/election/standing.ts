/** Collects the facts that determine whether this node may be promoted, and explains a refusal to the operator. */
import { hasNodeStartedAlone, OCF, type Outcome, readResumePolicy, success } from '@holdfast/agent';
import {
  comparePostgresCopies,
  parsePostgresLineage,
  type PostgresRelation,
} from '@holdfast/base/postgres-lineage';
import { adoptPostgresCommand, offerPostgresAdoption } from '../data/adoption.ts';
import { notePostgresMark } from '../data/marks.ts';
import { findPostgresPrimary, type PostgresView } from './election.ts';
import type { PostgresFacts } from '../server/facts.ts';
import { type PostgresMemory, rememberPostgres, readPostgresMemory } from '../memory.ts';
import {
  hasPromotablePostgresServer,
  isPostgresKnownBehind,
  type PostgresObstacle,
  type PostgresStanding,
} from './obstacles.ts';
import { postgresDataAttribute } from './record.ts';
import { notePostgresUnawaited, observePostgresMode } from '../replication/mode.ts';
import { notePostgresPast, readPostgresResumption } from './resumption.ts';
import type { PostgresWorld } from '../world.ts';

/** This transient attribute is removed as soon as there is a primary, so that it never applies to a later outage. */
function acceptLossAttribute({ resource }: PostgresWorld): string {
  return `postgres-${resource}-accept-loss`;
}

export async function isPostgresLossAccepted(world: PostgresWorld): Promise<boolean> {
  return (await world.attributes.get(acceptLossAttribute(world))) === 'true';
}

/** If `addresses` names this node, nodes that it does not name are not expected to have a database. */
export function postgresPeers(
  { settings: { addresses }, meta }: PostgresWorld,
  { self, nodes, reports, roles }: PostgresView,
): readonly string[] {
  // Set by `crm ra test`.
  if (meta['simulated_peers'] === 'true') return [];
  const isExpected = (node: string): boolean =>
    !addresses.has(self) ||
    addresses.has(node) ||
    roles.has(node) ||
    reports.get(node)?.system !== undefined;
  return [...nodes.keys()].filter((node) => node !== self && isExpected(node));
}

/** Records that this node is the primary or is in contact with the primary. */
export async function notePostgresPrimary(world: PostgresWorld, isSelf: boolean): Promise<void> {
  const hasLedAlone = isSelf && (await hasNodeStartedAlone(world.attributes));
  await rememberPostgres(world, {
    ...{ isCurrent: true, hasLedAlone, wasRefused: false },
    ...{ hasRestarted: undefined, hasResumeFailed: undefined, waitingSince: undefined },
    ...(isSelf ? { disconnected: undefined, isDetached: undefined } : {}),
  });
  if (isSelf) {
    await notePostgresPast(world, hasLedAlone ? 'led-alone' : undefined);
    await notePostgresUnawaited(world, false);
    await notePostgresMark(world, 'followed', undefined);
  }
  if (await isPostgresLossAccepted(world))
    await world.attributes.remove(acceptLossAttribute(world));
}

async function isLossAcceptedIn(world: PostgresWorld, view: PostgresView): Promise<boolean> {
  return view.adopted === view.self || isPostgresLossAccepted(world);
}

function isElectionOpen({ roles, self, adopted }: PostgresView): boolean {
  return adopted === undefined && findPostgresPrimary(roles, self) === undefined;
}

type StandingFacts = Pick<PostgresFacts, 'system' | 'position'> &
  Partial<Pick<PostgresFacts, 'isStreaming' | 'isDetached'>>;

function isStillDetached(facts: StandingFacts, before: PostgresMemory): boolean {
  return facts.isStreaming !== true && (facts.isDetached === true || before.isDetached === true);
}

export async function readPostgresStanding(
  world: PostgresWorld,
  view: PostgresView,
  facts: StandingFacts,
): Promise<PostgresStanding> {
  const standing = await readStandingSinceBoot(world, view, facts);
  if (facts.isStreaming === true) await notePostgresPast(world, undefined);
  else if (isPostgresKnownBehind(standing)) await notePostgresPast(world, 'behind');
  // An ordinary failover needs neither query.
  const hasOutdatedNode = [...view.states.values()].includes('outdated');
  return {
    ...standing,
    resumption: standing.isCurrent ? undefined : await readPostgresResumption(world),
    prefersAvailability: hasOutdatedNode && (await readResumePolicy(world)) === 'always',
  };
}

async function readStandingSinceBoot(
  world: PostgresWorld,
  view: PostgresView,
  facts: StandingFacts,
): Promise<PostgresStanding> {
  const { system, position } = facts;
  const [isSynchronous, isAlone, isAccepted, before] = await Promise.all([
    observePostgresMode(world, view),
    hasNodeStartedAlone(world.attributes),
    isLossAcceptedIn(world, view),
    readPostgresMemory(world),
  ]);
  const isComplete = view.states.get(view.self) === 'complete';
  const hasStartedAlone = isAlone && before.hasLedAlone !== true;
  const memory = await rememberPostgres(world, {
    isCurrent: before.isCurrent === true && !hasStartedAlone,
    hasLedAlone: before.hasLedAlone === true && isAlone,
    isDetached: isStillDetached(facts, before),
    wasRefused: isElectionOpen(view) && (before.wasRefused === true || !isComplete),
  });
  const [from, to] = memory.disconnected ?? [0, 0];
  return {
    ...{ view, system, position, isSynchronous, hasStartedAlone },
    peers: postgresPeers(world, view),
    isCurrent: memory.isCurrent === true,
    hasRestarted: memory.hasRestarted === true,
    isDetached: memory.isDetached === true,
    isLagging: !isSynchronous && to - from > world.settings.maxLagMs,
    isLossAccepted: isAccepted || (memory.wasRefused === true && isComplete),
  };
}

export function acceptPostgresLossCommand(world: PostgresWorld): string {
  return `crm_attribute --node ${world.node} --name ${acceptLossAttribute(world)} --lifetime reboot --update true`;
}

function markCompleteCommand(world: PostgresWorld): string {
  return `crm_attribute --node ${world.node} --name ${postgresDataAttribute(world)} --lifetime forever --update complete --force`;
}

export function describePostgresObstacle(
  world: PostgresWorld,
  view: PostgresView,
  obstacle: PostgresObstacle,
): string {
  const { self, states } = view;
  const isComplete = states.get(self) === 'complete';
  const command = isComplete ? acceptPostgresLossCommand(world) : markCompleteCommand(world);
  const refusal = (reason: string): string =>
    `${self} is not promoted: ${reason}. To promote it and accept the loss of commits: ${command}`;
  switch (obstacle.kind) {
    case 'outdated':
      return `${self} lacks commits and is waiting for a node that has them; if no such node can be recovered, accept the loss with: ${command}`;
    case 'other-database':
      return `${self} is not promoted: its database differs from the one that the cluster has been running. To adopt it, and have the data of the other nodes saved and replaced: ${adoptPostgresCommand(world, self)}`;
    case 'blank':
      return `${self} has only a freshly initialized database, and is waiting for a primary to copy`;
    case 'unadopted':
      return `no node is promoted, because ${offerPostgresAdoption(world, view, obstacle.node)}`;
    case 'lagging':
      return refusal('it was disconnected from the primary for longer than max_lag_time');
    case 'started-alone': {
      const isLast = [...states].every(([node, state]) => node === self || state === 'outdated');
      const last = isLast ? ' (according to its own configuration, it was the last primary)' : '';
      return refusal(
        `it has not seen any other node since startup, and another node may have newer commits${last}. Start the other nodes`,
      );
    }
    case 'unheard':
      return refusal(`waiting for ${obstacle.nodes.join(', ')}, which may have newer data`);
    case 'behind':
      return refusal(`${obstacle.node} has newer data`);
    case 'conflict':
      return describeConflict(world, view, obstacle.nodes, command);
  }
}

/** A node never offers its own database if another one is known to have all of its commits. */
function describeConflict(
  world: PostgresWorld,
  view: PostgresView,
  others: readonly string[],
  command: string,
): string {
  const databases = [view.self, ...others].map((node) => {
    const description = view.reports.get(node)?.description;
    return description === undefined ? node : `${node} (${description})`;
  });
  const relations = others.flatMap((node) => compareWithOwnCopy(view, node) ?? []);
  const facts = [databases.join(', '), ...relations.map(({ text }) => text)].join('; ');
  const [better] = relations.flatMap((each) =>
    each.kind === 'continues' && each.stale.node === view.self ? [each.current.node] : [],
  );
  const choice = better === undefined ? command : adoptPostgresCommand(world, better);
  return `no node is promoted, because these nodes have different data: ${facts}. To keep the database of ${better ?? view.self}, and have the others saved and replaced: ${choice}`;
}

function compareWithOwnCopy(
  { self, reports }: PostgresView,
  node: string,
): PostgresRelation | undefined {
  const [own, other] = [self, node].map((name) => {
    const lineage = parsePostgresLineage(reports.get(name)?.lineage ?? '');
    return lineage && { ...lineage, node: name };
  });
  const isRelated = reports.get(self)?.system === reports.get(node)?.system;
  return isRelated && own && other ? comparePostgresCopies(own, other) : undefined;
}

export function reportPostgresObstacle(
  world: PostgresWorld,
  view: PostgresView,
  obstacle: PostgresObstacle,
): Outcome {
  const reason = describePostgresObstacle(world, view, obstacle);
  if (obstacle.kind !== 'outdated') world.warn('no-primary', reason);
  else if (!hasPromotablePostgresServer(view)) return { code: OCF.degraded, reason };
  return success;
}
