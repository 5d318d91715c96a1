/** Grants and revokes the permits in a resource's own operations. */
import type { AgentRunnerTools } from '../../types.ts';
import type { SystemdUnitCommands } from '../unit-commands.ts';
import type { UnitFamily } from '../unit-family.ts';
import { relatedUnitNames, type UnitProperties } from '../unit-properties.ts';
import { ownParts } from './guards.ts';

export function permitStart(tools: AgentRunnerTools, family: UnitFamily, name: string): void {
  tools.units.guards.files.permit(permitNames(tools, family, name));
}

export function revokeStart(tools: AgentRunnerTools, family: UnitFamily, name: string): void {
  tools.units.guards.files.revoke(permitNames(tools, family, name));
}

/** The guard has the configured name if it was written before the package that makes that name an alias was installed. */
function permitNames(tools: AgentRunnerTools, family: UnitFamily, name: string): readonly string[] {
  return [name, ...tools.units.guards.namesOf({ ...family, parts: ownParts(family) })];
}

/** systemd gives up on a socket or path whose service it has skipped many times, but the service may need it. */
export async function reviveTriggers(
  work: SystemdUnitCommands,
  unit: UnitProperties,
): Promise<void> {
  // A socket cannot start once a path has started its service.
  const names = relatedUnitNames(unit, 'TriggeredBy').toSorted(
    (a, b) => Number(b.endsWith('.socket')) - Number(a.endsWith('.socket')),
  );
  for (const { Id, Result } of (await work.read(names)) ?? []) {
    if (!Result.endsWith('-limit-hit')) continue;
    await work.run('reset-failed', '--', Id);
    await work.run('start', '--', Id);
  }
}
