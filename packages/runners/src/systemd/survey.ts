/**
 * Examines the units of all configured resources, whether or not they run on this node. Operations alone would miss a
 * unit that changes on a passive node, and a resource that is deleted or becomes managed while it runs.
 */
import { isComposeUnit } from './compose-units.ts';
import { DAEMON_UNIT } from './drop-ins.ts';
import { locateService } from './init-scripts.ts';
import type { ConfiguredService } from './node-units.ts';
import { type SystemdUnitCommands, withSystemd } from './unit-commands.ts';
import type { UnitFamily } from './unit-family.ts';
import { isUnitActive, UNIT_NAME, type UnitProperties } from './unit-properties.ts';
import { neighborNames, type UnitFacts, type UnitWarning, unitWarnings } from './unit-warnings.ts';
import type { AgentRunnerTools } from '../types.ts';
import { adoptTimer, isStampShared, observeTimer } from './timers/runs.ts';

type Named = { readonly service: ConfiguredService; readonly name: string };
type Examined = Named & UnitFamily & Pick<UnitFacts, 'neighbors' | 'isCompose'>;

/** Updates the drop-ins and returns the warnings, or undefined if systemd does not respond or is shutting down. */
export function surveyUnits(tools: AgentRunnerTools): Promise<readonly UnitWarning[] | undefined> {
  return tools.units.observe(async (changed) => {
    const named = await namedUnits(tools);
    if (named.length === 0 && ownDropIns(tools).length === 0) return [];
    return withSystemd(tools, async (work) => {
      const [isStopping, daemon, ...read] = await Promise.all([
        work.isHostStopping(),
        work.look(DAEMON_UNIT),
        ...named.map((each) => examine(work, each)),
      ]);
      const all = read.filter((each) => each !== undefined);
      if (daemon === undefined || all.length < named.length) return undefined;
      if (isStopping || tools.units.isReleased) return undefined;
      const steady = all.filter(({ unit }) => !changed.has(unit.Id));
      const { controlled, needsReload } = updateDropIns(tools, steady, changed, daemon);
      if (needsReload) await work.run('daemon-reload');
      if (ownDropIns(tools).length > 0) await work.startHandover();
      for (const each of steady.filter(({ service }) => service.recorded === 'active')) {
        if (each.unit.Persistent === 'no') await adoptTimer(tools, each.unit);
        if (!changed.has(each.unit.Id)) await observeTimer(tools, each);
      }
      const resources = new Set(all.map(({ unit }) => unit.Id));
      return all.flatMap((each) =>
        unitWarnings({
          ...{ ...each, resources },
          lastRun: tools.timers?.read(each.unit.Id)?.outcome,
          isSharedTimer: tools.timers?.isShared(each.unit.Id),
          isControlled: controlled.has(each.unit.Id),
          isStray: steady.includes(each) && isStray(each, all),
        }),
      );
    });
  });
}

/** Returns the units that are still running to systemd, because the daemon is about to exit. */
export async function releaseUnits(tools: AgentRunnerTools): Promise<void> {
  tools.units.isReleased = true;
  if (!tools.units.dropIns.remove(ownDropIns(tools))) return;
  await withSystemd(tools, (work) => work.run('daemon-reload'));
}

/** A node with its own root directory shares systemd with the host, so the drop-ins may be another daemon's. */
function ownDropIns({ root, units }: AgentRunnerTools): readonly string[] {
  return root === '/' ? units.dropIns.list() : [];
}

async function namedUnits(tools: AgentRunnerTools): Promise<readonly Named[]> {
  const named: Named[] = [];
  for (const service of tools.configuredServices?.() ?? []) {
    await locateService(tools, service.agent);
    const name = tools.units.unitOf(service.agent);
    if (name !== undefined && UNIT_NAME.test(name)) named.push({ service, name });
  }
  return named;
}

async function examine(work: SystemdUnitCommands, named: Named): Promise<Examined | undefined> {
  const unit = await work.look(named.name);
  if (unit === undefined) return undefined;
  const [family, neighbors, isCompose] = await Promise.all([
    work.family(unit),
    work.read(neighborNames(unit)),
    isComposeUnit(unit),
  ]);
  return family && neighbors && { ...named, ...family, neighbors, isCompose };
}

/** An unmanaged resource keeps a drop-in that it has, but gets no new one: nothing else would restart its unit. */
function updateDropIns(
  tools: AgentRunnerTools,
  steady: readonly Examined[],
  changed: ReadonlySet<string>,
  daemon: UnitProperties,
): { readonly controlled: ReadonlySet<string>; readonly needsReload: boolean } {
  const { dropIns } = tools.units;
  const kept = steady.filter(({ service, unit, name }) =>
    dropIns.has(unit.Id) || dropIns.has(name)
      ? service.recorded !== 'stopped'
      : service.recorded === 'active' && service.isManaged && isUnitActive(unit),
  );
  const controlled = new Set<string>();
  let needsReload = dropIns.remove(
    ownDropIns(tools).filter(
      (name) => !changed.has(name) && kept.every(({ unit }) => unit.Id !== name),
    ),
  );
  for (const family of kept) {
    const written = dropIns.write(
      family,
      daemon,
      family.service.mayRecycle,
      isStampShared(tools, family.unit),
    );
    if (written.ok && written.value) needsReload = true;
    else if (written.ok) controlled.add(family.unit.Id);
  }
  return { controlled, needsReload };
}

/** Several resources may use the same unit on different nodes. */
function isStray({ unit }: Examined, all: readonly Examined[]): boolean {
  const users = all.filter((each) => each.unit.Id === unit.Id);
  return isUnitActive(unit) && users.every(({ service }) => service.recorded === 'stopped');
}
