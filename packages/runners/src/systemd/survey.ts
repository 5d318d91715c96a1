/**
 * Examines the units of all configured resources, whether or not they run on this node. Operations alone would miss a
 * unit that changes on a passive node, and a resource that is deleted or becomes managed while it runs.
 */
import { note } from '@holdfast/base';
import { readUnitContainers, type UnitContainers } from './compose-units.ts';
import type { LookAtUnit } from './dormant-units.ts';
import { DAEMON_UNIT } from './drop-ins.ts';
import { writeGuardedContainers } from './guards/containers.ts';
import { databaseClaims } from './guards/databases.ts';
import { type GuardClaim, type GuardedResource, mayAddGuard, ownParts } from './guards/guards.ts';
import { automountsOf, mountClaims, stopIdleAutomounts } from './guards/mounts.ts';
import { locateService } from './init-scripts.ts';
import { type ConfiguredService, scriptUnitName } from './node-units.ts';
import {
  systemdProgramCandidates,
  type SystemdUnitCommands,
  withSystemd,
} from './unit-commands.ts';
import type { UnitFamily } from './unit-family.ts';
import { isUnitActive, UNIT_NAME, type UnitProperties } from './unit-properties.ts';
import { neighborNames, type UnitFacts, type UnitWarning, unitWarnings } from './unit-warnings.ts';
import type { AgentRunnerTools } from '../types.ts';
import { adoptTimer, isStampShared, observeTimer } from './timers/runs.ts';

type Named = {
  readonly service: ConfiguredService;
  readonly name: string;
  /** Whether the cluster runs an init script itself, so that only a boot uses the unit. */
  readonly isScript: boolean;
};
type Examined = Named &
  UnitFamily &
  UnitContainers &
  Pick<UnitFacts, 'neighbors'> & { readonly automounts: readonly UnitProperties[] };

export type UnitSurveys = {
  /** Updates the drop-ins and returns the warnings, or undefined if systemd does not respond or is shutting down. */
  readonly surveyUnits: () => Promise<readonly UnitWarning[] | undefined>;
  /** Call this when the configuration has changed. */
  readonly liftGuards: () => void;
  /** Returns the units that are still running to systemd, because the daemon is about to exit. */
  readonly releaseUnits: () => Promise<void>;
};

export function unitSurveys(tools: AgentRunnerTools): UnitSurveys {
  return {
    surveyUnits: () => surveyUnits(tools),
    liftGuards: () => {
      liftGuards(tools);
    },
    releaseUnits: () => releaseUnits(tools),
  };
}

function surveyUnits(tools: AgentRunnerTools): Promise<readonly UnitWarning[] | undefined> {
  return tools.units.observe(async (changed) => {
    const unplaced = unplacedResources(tools);
    const named = await namedUnits(tools);
    const guarded = await tools.units.guards.files.list();
    const hasUnits = [named, guarded, ownDropIns(tools)].some(({ length }) => length > 0);
    if (named.length === 0) await guardContainers(tools, []);
    if (!hasUnits && (unplaced.length === 0 || !tools.units.dropIns.hasDirectory())) return [];
    await tools.programs.search(systemdProgramCandidates(tools, 'systemctl'));
    return withSystemd(tools, async (work) => {
      const look = await tools.units.dormant.reader(work);
      const [isStopping, daemon, ofUnplaced, ...read] = await Promise.all([
        work.isHostStopping(),
        work.look(DAEMON_UNIT),
        unplacedClaims(tools, work),
        ...named.map((each) => examine(work, look, each)),
      ]);
      const examined = read.filter((each) => each !== undefined);
      if (daemon === undefined || ofUnplaced === undefined || examined.length < named.length)
        return undefined;
      if (isStopping || tools.units.isReleased) return undefined;
      const all = examined.filter(({ isScript }) => !isScript);
      const steady = all.filter(({ unit }) => !changed.has(unit.Id));
      const { controlled, needsReload } = updateDropIns(tools, steady, changed, daemon);
      const claims = [...examined.map((each) => claimOf(tools, each, changed)), ...ofUnplaced];
      const guards = await updateGuards(tools, claims, guarded);
      if (needsReload || guards.needsReload) await work.reload();
      if (named.length > 0) await guardContainers(tools, all);
      await stopIdleAutomounts(work, claims);
      if (ownDropIns(tools).length > 0) await work.startHandover();
      await observeTimers(tools, steady, changed);
      const strays = steady.filter((each) => isStray(each, all));
      for (const each of strays)
        if (!changed.has(each.unit.Id)) await stopSecondOwner(tools, work, each);
      const resources = new Set(all.map(({ unit }) => unit.Id));
      const warnings = all.flatMap((each) =>
        unitWarnings({
          ...{ ...each, resources },
          lastRun: tools.timers?.read(each.unit.Id)?.outcome,
          isSharedTimer: tools.timers?.isShared(each.unit.Id),
          isControlled: controlled.has(each.unit.Id),
          isStray: strays.includes(each),
        }),
      );
      return [...guards.warnings, ...warnings];
    });
  });
}

/** Returns the resources whose agents do not use the units that the host has for them. */
function unplacedResources(tools: AgentRunnerTools): readonly GuardedResource[] {
  return [...(tools.configuredMounts?.() ?? []), ...(tools.configuredDatabases?.() ?? [])];
}

async function unplacedClaims(
  tools: AgentRunnerTools,
  work: SystemdUnitCommands,
): Promise<readonly GuardClaim[] | undefined> {
  const [mounts, databases] = await Promise.all([
    mountClaims(work, tools.configuredMounts?.() ?? []),
    databaseClaims(work, tools.configuredDatabases?.() ?? []),
  ]);
  return mounts && databases && [...mounts, ...databases];
}

function liftGuards(tools: AgentRunnerTools): void {
  tools.units.guards.lift(() => [
    ...(tools.configuredServices?.() ?? []),
    ...unplacedResources(tools),
  ]);
}

async function releaseUnits(tools: AgentRunnerTools): Promise<void> {
  tools.units.isReleased = true;
  const wereControlled = tools.units.dropIns.remove(ownDropIns(tools));
  await withSystemd(tools, (work) => (wereControlled ? work.reload() : work.finishReloads()));
}

/** A node with its own root directory shares systemd with the host, so the drop-ins may be another daemon's. */
function ownDropIns({ root, units }: AgentRunnerTools): readonly string[] {
  return root === '/' ? units.dropIns.list() : [];
}

async function namedUnits(tools: AgentRunnerTools): Promise<readonly Named[]> {
  const named: Named[] = [];
  for (const service of tools.configuredServices?.() ?? []) {
    if (service.agent.class !== 'systemd') await locateService(tools, service.agent);
    const unit = tools.units.unitOf(service.agent);
    const name = unit ?? scriptUnitName(service.agent.type);
    const isScript = unit === undefined;
    if (UNIT_NAME.test(name) && (!isScript || tools.units.dropIns.hasDirectory()))
      named.push({ service, name, isScript });
  }
  return named;
}

async function examine(
  work: SystemdUnitCommands,
  look: LookAtUnit,
  named: Named,
): Promise<Examined | undefined> {
  const unit = await look(named.name);
  if (unit === undefined) return undefined;
  const [family, neighbors, containers, automounts] = await Promise.all([
    work.family(unit),
    work.read(neighborNames(unit)),
    readUnitContainers(unit),
    automountsOf(work, unit),
  ]);
  return (
    family &&
    neighbors &&
    automounts && { ...named, ...family, ...containers, neighbors, automounts }
  );
}

async function observeTimers(
  tools: AgentRunnerTools,
  steady: readonly Examined[],
  changed: ReadonlySet<string>,
): Promise<void> {
  for (const each of steady.filter(({ service }) => service.recorded === 'active')) {
    if (each.unit.Persistent === 'no') await adoptTimer(tools, each.unit);
    if (!changed.has(each.unit.Id)) await observeTimer(tools, each);
  }
}

/** A unit that runs before it has been probed, as during an upgrade, stays restartable until the cluster has decided. */
function claimOf(
  { units }: AgentRunnerTools,
  each: Examined,
  changed: ReadonlySet<string>,
): GuardClaim {
  const { unit, service } = each;
  const { resource, guard, recorded } = service;
  const isPlaced =
    recorded === 'unknown'
      ? isUnitActive(unit) || units.dropIns.has(unit.Id)
      : recorded === 'active';
  const parts = [...ownParts(each), ...each.automounts];
  return { resource, guard, unit, parts, isPlaced: changed.has(unit.Id) ? undefined : isPlaced };
}

function guardContainers(tools: AgentRunnerTools, all: readonly Examined[]): Promise<void> {
  return writeGuardedContainers(tools.root, [
    ...(tools.configuredContainers?.() ?? []),
    ...all.flatMap(({ service, containers }) => (mayAddGuard(service.guard) ? containers : [])),
  ]);
}

async function updateGuards(
  tools: AgentRunnerTools,
  claims: readonly GuardClaim[],
  guarded: readonly string[],
): Promise<{ readonly needsReload: boolean; readonly warnings: readonly UnitWarning[] }> {
  tools.units.guards.setPermits(claims);
  liftGuards(tools);
  const { needsReload, errors } = await tools.units.guards.install(guarded);
  const warnings = [...errors].map(([resource, error]) => ({
    ...{ resource, code: 'unit-unguarded', isAdvice: false },
    message: `systemd could start it even if it is running elsewhere, because a drop-in cannot be written for ${error}; make /etc/systemd/system writable`,
  }));
  return { needsReload, warnings };
}

/** Ends a copy that was started during maintenance, or before its guard existed. */
async function stopSecondOwner(
  { log }: AgentRunnerTools,
  work: SystemdUnitCommands,
  each: Examined,
): Promise<void> {
  const { service, unit } = each;
  if (service.guard !== 'enforced' || !service.isActiveElsewhere()) return;
  const text = `stopping ${unit.Id}, because it was started outside the cluster and ${service.resource} is active on another node`;
  log(note('warning', 'stray-unit', text));
  await work.run('stop', '--no-block', '--', unit.Id, ...ownParts(each).map(({ Id }) => Id));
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
