/** The state of the cluster: its nodes, the record, and what each instance publishes. */
import { errorMessage } from '@holdfast/agent';
import { readNodeStates } from '@holdfast/agent/xml';
import {
  type PostgresNodeState,
  type PostgresRole,
  postgresRoleAttribute,
  type PostgresView,
} from './election.ts';
import { readPostgresRecord } from './record.ts';
import { formatPostgresReport, parsePostgresReport, type PostgresReport } from './report.ts';
import { formatWalLocation, parseWalLocation } from '@holdfast/base/postgres-wal';
import type { PostgresWorld } from '../world.ts';

/** The role and the report are private: they change several times in a failover, and must not abort its transition. */
function reportAttribute({ resource }: PostgresWorld): string {
  return `postgres-${resource}-report`;
}

export async function readPostgresView(world: PostgresWorld): Promise<PostgresView> {
  const [record, status, roles, reports] = await Promise.all([
    readPostgresRecord(world),
    readPostgresNodes(world),
    readPostgresRoles(world),
    world.attributes.getAll(reportAttribute(world)),
  ]);
  // A configured node that has never joined has no status.
  const unseen = record.nodes.map(({ name }) => [name, 'down'] as const);
  const { states, system, adopted, replacement, isOverridden } = record;
  // The cluster is about to demote such a primary, so nobody may follow it.
  const isSuperseded = ([node, { kind }]: readonly [string, PostgresRole]): boolean =>
    kind === 'primary' && adopted !== undefined && node !== adopted;
  return {
    ...{ self: world.node, states, system, adopted, replacement, isOverridden },
    roles: new Map([...roles].filter((entry) => !isSuperseded(entry))),
    nodes: new Map([...unseen, ...status]),
    reports: new Map([...reports].map(([node, text]) => [node, parsePostgresReport(text)])),
  };
}

export async function readPostgresRoles(
  world: PostgresWorld,
): Promise<ReadonlyMap<string, PostgresRole>> {
  const texts = await world.attributes.getAll(postgresRoleAttribute(world));
  const roles = new Map<string, PostgresRole>();
  for (const [node, text] of texts) {
    const role = parsePostgresRole(text);
    if (role !== undefined) roles.set(node, role);
  }
  return roles;
}

/** Publishes this node's role, unless `known` shows that it is already published. */
export async function publishPostgresRole(
  world: PostgresWorld,
  role: PostgresRole,
  known?: PostgresView,
): Promise<void> {
  const text = formatPostgresRole(role);
  const before = known?.roles.get(world.node);
  if (before !== undefined && formatPostgresRole(before) === text) return;
  await world.attributes.set(postgresRoleAttribute(world), text, { isPrivate: true });
}

export async function forgetPostgresRole(world: PostgresWorld): Promise<void> {
  await world.attributes.remove(postgresRoleAttribute(world), { isPrivate: true });
  await world.promotionScore.remove();
}

/** Changes the given fields of this node's report, and returns the result. */
export async function publishPostgresReport(
  world: PostgresWorld,
  changes: PostgresReport,
): Promise<PostgresReport> {
  const before = await world.attributes.get(reportAttribute(world), { isPrivate: true });
  const report = { ...parsePostgresReport(before ?? ''), ...changes };
  const text = formatPostgresReport(report);
  if (text !== before)
    await world.attributes.set(reportAttribute(world), text, { isPrivate: true });
  return report;
}

/** Publishes the lag of each connected standby, for the metrics. An unchanged value costs nothing. */
export async function publishPostgresLags(
  world: PostgresWorld,
  standbys: readonly { readonly node: string; readonly lagBytes: number }[],
): Promise<void> {
  const name = `replica-lag-${world.resource}`;
  const text = standbys.map(({ node, lagBytes }) => `${node}=${lagBytes}`).join(' ');
  const published =
    text === ''
      ? world.attributes.remove(name, { isPrivate: true })
      : world.attributes.set(name, text, { isPrivate: true });
  // Only the metrics use the attribute, so an error must not fail the primary's monitor.
  await published.catch((cause: unknown) => {
    world.log('warning', errorMessage(cause));
  });
}

/** Sets or removes the promotion score. The cluster ignores an update that does not change the value. */
export async function setPromotionScore(
  { promotionScore }: PostgresWorld,
  score: number | undefined,
): Promise<void> {
  await (score === undefined ? promotionScore.remove() : promotionScore.set(score));
}

export function formatPostgresRole(role: PostgresRole): string {
  switch (role.kind) {
    case 'primary':
      return `primary ${role.timeline}`;
    case 'empty':
      return 'empty';
    case 'standby': {
      const { position } = role;
      if (position === undefined) return 'standby';
      return `standby ${position.timeline} ${formatWalLocation(position.location)}`;
    }
  }
}

export function parsePostgresRole(text: string): PostgresRole | undefined {
  const [kind, timeline, place] = text.split(' ');
  const location = parseWalLocation(place ?? '');
  if (kind === 'primary') return { kind, timeline: Number(timeline) };
  if (kind === 'empty') return { kind };
  if (kind !== 'standby') return undefined;
  const position = location === undefined ? undefined : { timeline: Number(timeline), location };
  return { kind, position };
}

export function readPostgresNodes(
  world: PostgresWorld,
): Promise<ReadonlyMap<string, PostgresNodeState>> {
  return readNodeStates(world);
}
