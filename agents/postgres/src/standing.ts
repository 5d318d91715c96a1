/** Collects the facts that determine whether this node may be promoted, and explains a refusal to the operator. */
import { hasNodeStartedAlone } from '@holdfast/agent';
import { findPostgresPrimary, type PostgresView } from './election.ts';
import type { PostgresFacts } from './facts.ts';
import { rememberPostgres, readPostgresMemory } from './memory.ts';
import type { PostgresObstacle, PostgresStanding } from './obstacles.ts';
import { postgresDataAttribute } from './record.ts';
import type { PostgresWorld } from './world.ts';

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
    ...(isSelf ? { disconnected: undefined } : {}),
  });
  if (await isPostgresLossAccepted(world))
    await world.attributes.remove(acceptLossAttribute(world));
}

export async function readPostgresStanding(
  world: PostgresWorld,
  view: PostgresView,
  { system, position }: PostgresFacts,
): Promise<PostgresStanding> {
  const { isSynchronous, maxLagMs } = world.settings;
  const [isAlone, isAccepted, before] = await Promise.all([
    hasNodeStartedAlone(world.attributes),
    isPostgresLossAccepted(world),
    readPostgresMemory(world),
  ]);
  const isComplete = view.states.get(view.self) === 'complete';
  const hasPrimary = findPostgresPrimary(view.roles, view.self) !== undefined;
  const hasStartedAlone = isAlone && before.hasLedAlone !== true;
  const memory = await rememberPostgres(world, {
    isCurrent: before.isCurrent === true && !hasStartedAlone,
    hasLedAlone: before.hasLedAlone === true && isAlone,
    wasRefused: !hasPrimary && (before.wasRefused === true || !isComplete),
  });
  const [from, to] = memory.disconnected ?? [0, 0];
  return {
    ...{ view, system, position, isSynchronous, hasStartedAlone },
    peers: postgresPeers(world, view),
    isCurrent: memory.isCurrent === true,
    isLagging: !isSynchronous && to - from > maxLagMs,
    isLossAccepted: isAccepted || (memory.wasRefused === true && isComplete),
  };
}

export function acceptPostgresLossCommand(world: PostgresWorld): string {
  return `crm_attribute --node ${world.node} --name ${acceptLossAttribute(world)} --lifetime reboot --update true`;
}

function markCompleteCommand(world: PostgresWorld): string {
  return `crm_attribute --node ${world.node} --name ${postgresDataAttribute(world)} --lifetime forever --update complete`;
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
      return refusal('its database differs from the one that the cluster has been running');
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
    case 'conflict': {
      const databases = [self, ...obstacle.nodes].map((node) => {
        const description = view.reports.get(node)?.description;
        return description === undefined ? node : `${node} (${description})`;
      });
      return `no node is promoted, because these nodes have different data: ${databases.join(', ')}. To keep the database of ${self}, and have the others saved and replaced: ${command}`;
    }
  }
}
