/**
 * Standbys that are about to be stopped. Commits cease to wait for them before, and no monitor may have them wait
 * again: each of these changes stands in the configuration, and would put the stop off.
 */
import type { CloneInstance } from '@holdfast/agent';
import type { PostgresWorld } from './world.ts';

/** Where the stop does not come about after all. */
const LEAVING_MS = 60_000;

function leavingFile({ stateFolder, resource }: PostgresWorld): string {
  return `${stateFolder}/postgres-${resource}.leaving`;
}

export async function markLeavingPostgresNodes(
  world: PostgresWorld,
  instances: readonly CloneInstance[],
): Promise<void> {
  const nodes = instances.map(({ node }) => node).join(' ');
  await world.files.write(leavingFile(world), `${world.now() + LEAVING_MS} ${nodes}\n`);
}

export async function forgetLeavingPostgresNodes(world: PostgresWorld): Promise<void> {
  await world.files.remove(leavingFile(world));
}

export async function readLeavingPostgresNodes(world: PostgresWorld): Promise<readonly string[]> {
  const text = await world.files.read(leavingFile(world));
  const [until = 0, ...nodes] = text?.trim().split(' ') ?? [];
  return world.now() < Number(until) ? nodes : [];
}
