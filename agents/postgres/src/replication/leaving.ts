/**
 * Tracks standbys that are about to be stopped. Commits stop waiting for such a standby before the stop, and a
 * monitor operation must not make it synchronous again. Each of these changes is written to the cluster configuration
 * and would delay the stop.
 */
import { type CloneInstance, resourceFileName } from '@holdfast/agent';
import type { PostgresWorld } from '../world.ts';

/** Time after which the mark expires, in case the stop never happens. */
const LEAVING_MS = 60_000;

function leavingFile({ stateFolder, resource }: PostgresWorld): string {
  return `${stateFolder}/postgres-${resourceFileName(resource, 'postgres-.leaving.new')}.leaving`;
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
