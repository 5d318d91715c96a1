/**
 * Recognizes a unit that was stopped or is being restarted through systemd, as by a hook or a package script.
 *
 * The unit's state does not show this: a program may exit with 0 by itself, and with an error when it is stopped. The
 * evidence is a stop job, which systemd logs.
 */
import type { SystemdUnitCommands } from './unit-commands.ts';
import {
  isUnitActive,
  isUnitDown,
  relatedUnitNames,
  type UnitProperties,
} from './unit-properties.ts';

/** A unit that is stopped for the sake of another one ends just before that one begins to stop. */
const PROPAGATION_US = 1_000_000;

type Evidence = {
  readonly work: SystemdUnitCommands;
  readonly hasStopJob: (unit: UnitProperties) => Promise<boolean>;
};

/** systemd also queues a stop for a unit that is bound to one that has crashed. */
export async function isChangedOnRequest(
  evidence: Evidence,
  unit: UnitProperties,
): Promise<boolean> {
  if (!(await hasOwnRequest(evidence, unit))) return false;
  const bound = await evidence.work.read(relatedUnitNames(unit, 'BindsTo', 'StopPropagatedFrom'));
  for (const each of bound ?? [])
    if (!isUnitActive(each) && !(await hasOwnRequest(evidence, each))) return false;
  return bound !== undefined;
}

/**
 * Returns true if the unit was stopped along with one that it requires, and that one runs again. systemd propagates a
 * stop but not the following start, so the script that has stopped the other unit will not start this one.
 */
export async function isLeftBehind(
  work: SystemdUnitCommands,
  unit: UnitProperties,
): Promise<boolean> {
  if (!isUnitDown(unit)) return false;
  const names = relatedUnitNames(unit, 'Requires', 'BindsTo', 'PartOf', 'StopPropagatedFrom');
  const [beganUs, endedUs] = [
    Number(unit.ActiveExitTimestampMonotonic),
    Number(unit.InactiveEnterTimestampMonotonic),
  ];
  const causes = ((await work.read(names)) ?? []).filter((each) => {
    const stopUs = Number(each.ActiveExitTimestampMonotonic);
    return stopUs > 0 && stopUs > beganUs - PROPAGATION_US && stopUs < endedUs + PROPAGATION_US;
  });
  return causes.length > 0 && causes.every(isUnitActive);
}

async function hasOwnRequest({ hasStopJob }: Evidence, unit: UnitProperties): Promise<boolean> {
  if (!isUnitDown(unit)) return unit.Job !== '' && !hasExitedFirst(unit);
  const hasFailedToStart =
    Number(unit.InactiveExitTimestampMonotonic) > Number(unit.ActiveExitTimestampMonotonic);
  return !hasFailedToStart && !hasExitedFirst(unit) && hasStopJob(unit);
}

/** This keeps the journal out of the recovery from a crash. */
function hasExitedFirst(unit: UnitProperties): boolean {
  const exitUs = Number(unit.ExecMainExitTimestampMonotonic);
  return (
    unit.RemainAfterExit !== 'yes' &&
    exitUs > 0 &&
    exitUs <= Number(unit.ActiveExitTimestampMonotonic)
  );
}
