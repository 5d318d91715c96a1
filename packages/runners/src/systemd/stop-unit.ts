/** Stops a unit and its parts, also while the host is shutting down. */
import { monotonicNow } from '@holdfast/base';
import type { OperationResult } from '@holdfast/executor';
import { readTextIfPresent } from '../metadata/files.ts';
import type { ChildEnd } from '../process/child.ts';
import { isDoneWithin } from '../time-limit.ts';
import { DAEMON_UNIT } from './drop-ins.ts';
import { failedCommand, type SystemdUnitCommands, unitFailure } from './unit-commands.ts';
import { firstUnitsToStop, type UnitFamily, unitStepTimeoutMs } from './unit-family.ts';
import { isUnitDown, relatedUnitNames, type UnitProperties } from './unit-properties.ts';

/** A connection, a timer or a package script can cancel a stop or undo it at once. */
const ATTEMPTS_MAX = 3;
const SHUTDOWN_CHECK_FIRST_MS = 200;
const SHUTDOWN_CHECK_MS = 1000;
const LEFTOVER_WAIT_MS = 10_000;
/** A killed process exits when its I/O ends, for example once a replicated volume has given up a disk that hangs. */
const KILLED_WAIT_MS = 5 * 60_000;
const LEFTOVER_CHECK_MS = 500;
const SYSTEMD_STOP_TIMEOUT_MS = 90_000;

/** Returns undefined once nothing of the family runs, and otherwise the failure. The units are killed after `graceMs`. */
export async function stopUnitFamily(
  work: SystemdUnitCommands,
  { unit, parts }: UnitFamily,
  graceMs: number,
): Promise<OperationResult | undefined> {
  let units: readonly UnitProperties[] | undefined = [unit, ...parts];
  const names = units.map(({ Id }) => Id);
  const triggers = units.flatMap((each) => relatedUnitNames(each, 'TriggeredBy'));
  const killAt = monotonicNow() + graceMs;
  for (let attempt = 1; !units.every(isUnitDown); attempt += 1) {
    const running = [...(attempt > 1 ? ((await work.read(triggers)) ?? []) : []), ...units];
    const ended = await runStop(
      work,
      running.filter((each) => !isUnitDown(each)),
      killAt,
    );
    // The state decides, because systemctl also fails if systemd re-executes itself during the job.
    units = await work.read(names);
    if (units === undefined) return work.failure;
    const left = units.find((each) => !isUnitDown(each));
    if (left !== undefined && attempt === ATTEMPTS_MAX)
      return (
        failedCommand(ended) ?? unitFailure(`${left.Id} was started again from outside the cluster`)
      );
  }
  return awaitLeftovers(work, units);
}

/** A shutdown may begin at any moment of the stop, and then blocks the jobs that have not begun to run. */
async function runStop(
  work: SystemdUnitCommands,
  units: readonly UnitProperties[],
  killAt: number,
): Promise<ChildEnd | undefined> {
  const stopping = work.run('stop', '--', ...new Set(units.map(({ Id }) => Id)));
  let waitMs = SHUTDOWN_CHECK_FIRST_MS;
  while (!(await isDoneWithin(stopping, waitMs))) {
    if (await isStopBlocked(work, units)) await stopOutOfOrder(work, units);
    const leftMs = killAt - monotonicNow();
    if (leftMs <= 0) await killUnits(work, units);
    waitMs = leftMs > 0 ? Math.min(leftMs, SHUTDOWN_CHECK_MS) : SHUTDOWN_CHECK_MS;
  }
  return stopping;
}

/** A stop command is left to finish, because it may be the only thing that ends a container. */
async function killUnits(
  work: SystemdUnitCommands,
  units: readonly UnitProperties[],
): Promise<void> {
  const current = (await work.read(units.map(({ Id }) => Id))) ?? [];
  for (const { Id, ControlPID, KillMode } of current.filter(mayBeKilledEarly)) {
    const whom = ControlPID === '0' && KillMode !== 'process' ? 'all' : 'main';
    await work.run('kill', '--signal=KILL', `--kill-who=${whom}`, '--', Id);
  }
}

/** A unit that has asked for more than the usual time, or for no SIGKILL, keeps that setting. */
function mayBeKilledEarly(unit: UnitProperties): boolean {
  return (
    unit.ActiveState === 'deactivating' &&
    isKillable(unit) &&
    unitStepTimeoutMs(unit, 'stop') <= SYSTEMD_STOP_TIMEOUT_MS
  );
}

function isKillable({ SendSIGKILL, KillMode }: UnitProperties): boolean {
  return SendSIGKILL === 'yes' && KillMode !== 'none';
}

/** A unit that precedes the daemon, such as docker.service, also waits for `systemctl stop holdfast` to finish. */
async function isStopBlocked(
  work: SystemdUnitCommands,
  units: readonly UnitProperties[],
): Promise<boolean> {
  const precedesDaemon = units.some((unit) =>
    relatedUnitNames(unit, 'Before').includes(DAEMON_UNIT),
  );
  if (precedesDaemon && ((await work.look(DAEMON_UNIT))?.Job ?? '') !== '') return true;
  return work.isHostStopping();
}

/** Ignores the ordering against all other units, including the handover unit, but keeps it among these. */
async function stopOutOfOrder(
  work: SystemdUnitCommands,
  units: readonly UnitProperties[],
): Promise<void> {
  for (let left = units; left.length > 0;) {
    const first = firstUnitsToStop(left);
    await work.run('stop', '--job-mode=ignore-dependencies', '--', ...first.map(({ Id }) => Id));
    left = left.filter((each) => !first.includes(each));
  }
}

/** systemd gives up on processes that it may not or cannot kill, and still reports the stop job as done. */
async function awaitLeftovers(
  work: SystemdUnitCommands,
  units: readonly UnitProperties[],
): Promise<OperationResult | undefined> {
  for (const unit of units)
    for (let check = 1; await hasLeftovers(unit); check += 1) {
      if (check * LEFTOVER_CHECK_MS >= (isKillable(unit) ? KILLED_WAIT_MS : LEFTOVER_WAIT_MS))
        return unitFailure(
          `systemd gave up stopping ${unit.Id}, and its processes are still running`,
        );
      await work.pause(LEFTOVER_CHECK_MS);
    }
  return undefined;
}

async function hasLeftovers(unit: UnitProperties): Promise<boolean> {
  if (unit.ActiveState !== 'failed' || unit.ControlGroup === '') return false;
  const linesOf = async (file: string): Promise<readonly string[]> => {
    const path = `${unit.ControlGroup}/${file}`;
    const text =
      (await readTextIfPresent(`/sys/fs/cgroup${path}`)) ??
      (await readTextIfPresent(`/sys/fs/cgroup/unified${path}`));
    return text?.trim().split('\n') ?? [];
  };
  // With these modes, all processes but the main one are meant to survive.
  return /^(process|none)$/.test(unit.KillMode)
    ? unit.ExecMainPID !== '' && (await linesOf('cgroup.procs')).includes(unit.ExecMainPID)
    : (await linesOf('cgroup.events')).includes('populated 1');
}
