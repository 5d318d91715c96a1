/**
 * A restored or upgraded copy becomes the cluster's database only when an administrator adopts it. Until then it is
 * left untouched. Afterwards, the data of the other nodes is saved and replaced.
 */
import type { PostgresView } from '../election/election.ts';
import { postgresMarks } from './marks.ts';
import { postgresAdoptAttribute } from '../election/record.ts';
import type { PostgresWorld } from '../world.ts';

export function adoptPostgresCommand(world: PostgresWorld, node: string): string {
  return `crm_attribute --node ${node} --name ${postgresAdoptAttribute(world)} --lifetime forever --update true`;
}

/** Returns the ID of the adoption that has superseded this node's data, unless the data has been replaced since. */
export async function readPostgresReplacement(
  world: PostgresWorld,
  { replacement }: PostgresView,
): Promise<string | undefined> {
  if (replacement === undefined) return undefined;
  const done = await world.files.read(postgresMarks(world).replaced);
  return done?.trim() === replacement ? undefined : replacement;
}

/** Returns true if another node's database is being adopted, or has been adopted and not yet copied to this node. */
export async function isPostgresSuperseded(
  world: PostgresWorld,
  view: PostgresView,
): Promise<boolean> {
  if (view.adopted !== undefined) return view.adopted !== view.self;
  return (await readPostgresReplacement(world, view)) !== undefined;
}

/** Describes a node's data if it needs to be adopted, and returns undefined otherwise. */
export function describeUnadoptedPostgres(view: PostgresView, node: string): string | undefined {
  const { origin } = view.reports.get(node) ?? {};
  if (view.adopted === node) return undefined;
  if (origin === 'restore') return 'a restored backup with recovery.signal or a recovery target';
  if (origin !== 'outside' || view.system === undefined) return undefined;
  return describeNewerData(view, node);
}

function describeNewerData(view: PostgresView, node: string): string | undefined {
  const { system, version, checkpoint } = view.reports.get(node) ?? {};
  const others = [...view.reports].filter(([name, r]) => name !== node && r.system === view.system);
  if (system !== view.system)
    return others.some(([, other]) => Number(other.version) < Number(version))
      ? `a database of the newer version ${version ?? ''}`
      : undefined;
  const timeline = checkpoint?.timeline ?? 0;
  return others.length > 0 && others.every(([name]) => postgresTimelineOf(view, name) < timeline)
    ? `a database that was recovered outside the cluster (timeline ${timeline})`
    : undefined;
}

/** Returns NaN if the node has not published its timeline. */
export function postgresTimelineOf({ roles, reports }: PostgresView, node: string): number {
  const role = roles.get(node);
  if (role?.kind === 'primary') return role.timeline;
  const position = role?.kind === 'standby' ? role.position : undefined;
  return (position ?? reports.get(node)?.checkpoint)?.timeline ?? Number.NaN;
}

export function offerPostgresAdoption(
  world: PostgresWorld,
  view: PostgresView,
  node: string,
): string {
  const what = describeUnadoptedPostgres(view, node) ?? 'another database';
  return `${node} has ${what}. To discard it, move its data directory away. To adopt it, and have the data of the other nodes saved and replaced: ${adoptPostgresCommand(world, node)}`;
}
