/**
 * The runtime files that put units under the cluster's control (C3.1.3).
 *
 * At shutdown, systemd must not stop a unit before the cluster does. Ordering the unit before holdfast.service would
 * close a cycle if the unit is ordered after multi-user.target. The units are therefore ordered before a separate
 * handover unit, which no other unit follows, and whose stop lasts until the daemon has exited.
 *
 * A job that is run out of order no longer delays any other job. The handover unit therefore also follows everything
 * that the daemon and the units follow. Otherwise, systemd would take the network down during the handover.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';
import type { UnitFamily } from './unit-family.ts';
import { isUnitActive, relatedUnitNames, type UnitProperties } from './unit-properties.ts';

export const DAEMON_UNIT = 'holdfast.service';
export const HANDOVER_UNIT = 'holdfast-handover.service';

/** Drop-ins are applied in the order of their names, and this one must follow `override.conf`. */
export const DROP_IN = 'zzz-holdfast.conf';
const FIRST_RUN_DROP_IN = 'zzz-first-run-holdfast.conf';
/** The drop-in of releases up to 0.3.0. */
const OLD_DROP_IN = '50-holdfast.conf';

/** Lets systemd restart a worker that exits by design. Unlike `Restart=on-success`, this does not cover signals. */
const RESTART_AFTER_SUCCESS = 'RestartForceExitStatus=0';

/** Makes systemd keep and use a stamp for a timer that has none of its own. */
const KEEP_STAMP = '\n[Timer]\nPersistent=true\n';

const HANDOVER_TEXT = `[Unit]
Description=Handover of the Holdfast cluster's units at shutdown
Documentation=man:holdfastd(8)
IgnoreOnIsolate=yes

[Service]
Type=oneshot
RemainAfterExit=yes
# The stop job of holdfast.service may be waiting for a unit that waits for this one. Run it out of order once no
# other job is making progress, or after 90 seconds.
ExecStop=/bin/sh -c '\\
  [ "$$(systemctl is-system-running)" = stopping ] || exit 0; \\
  for try in $$(seq 180); do \\
    systemctl --quiet is-active holdfast.service || break; \\
    [ "$$(systemctl --no-legend list-jobs | grep -c " running *$$")" -gt 1 ] || break; \\
    sleep 0.5; \\
  done; \\
  exec systemctl --job-mode=ignore-dependencies stop holdfast.service'
# The stop timeout of holdfast.service applies.
TimeoutStopSec=infinity
`;

/** The files are the only record of which units are controlled, so a restarted daemon needs no other state. */
export class UnitDropIns {
  readonly #directory: string;

  constructor(directory = '/run/systemd/system') {
    this.#directory = directory;
  }

  readonly has = (unit: string): boolean => Object.values(this.#paths(unit)).some(existsSync);

  /** Returns false if the host was not booted with systemd. */
  hasDirectory(): boolean {
    return existsSync(this.#directory);
  }

  /** Returns the units that have a drop-in from this or an earlier daemon. */
  list(): readonly string[] {
    try {
      const directories = readdirSync(this.#directory).filter((name) => name.endsWith('.d'));
      return directories.map((name) => name.slice(0, -2)).filter(this.has);
    } catch {
      return [];
    }
  }

  /** Writes the files for a unit, and returns whether systemd has to reload them. */
  write(
    family: UnitFamily,
    daemon: UnitProperties,
    mayRecycle: boolean,
    needsStamp = false,
  ): Result<boolean, string> {
    const { unit } = family;
    const paths = this.#paths(unit.Id);
    try {
      const recycles = mayRecycle && restartsAfterSuccess(unit, paths.own);
      const addsStamp = needsStamp && (unit.Persistent !== 'yes' || this.addsStamp(unit.Id));
      const changes = [
        writeIfChanged(
          join(this.#directory, HANDOVER_UNIT),
          `${HANDOVER_TEXT}\n${afterText([daemon])}`,
        ),
        writeIfChanged(paths.own, dropInText(unit.Id, recycles) + (addsStamp ? KEEP_STAMP : '')),
        writeIfChanged(paths.order, orderText(family)),
        removeFile(paths.old),
        hasTriggered(unit) && removeFile(paths.firstRun),
      ];
      const isLoaded = relatedUnitNames(unit, 'Before').includes(HANDOVER_UNIT);
      return ok(changes.includes(true) || !isLoaded);
    } catch (cause) {
      return fail(`could not write the drop-in for ${unit.Id}: ${errorMessage(cause)}`);
    }
  }

  /** Replaces a timer's settings until its first run. Without the file, the job merely runs early. */
  writeFirstRun(timer: string, sinceStartupMs: number): void {
    // A timer without another due time would elapse, and a reload does not revive it.
    const text = `[Timer]\nOnStartupSec=\nOnActiveSec=10y\nOnStartupSec=${sinceStartupMs}ms\nPersistent=false\n`;
    try {
      writeIfChanged(this.#paths(timer).firstRun, text);
    } catch {
      // The unit's other drop-in fails for the same reason, and reports it.
    }
  }

  /** Returns true if the timer is persistent only because of its drop-in. */
  addsStamp(timer: string): boolean {
    return hasText(this.#paths(timer).own, KEEP_STAMP);
  }

  /** Removes the files of these units, and returns whether there were any. */
  remove(units: readonly string[]): boolean {
    const paths = units.flatMap((unit) => Object.values(this.#paths(unit)));
    return paths.map(removeFile).includes(true);
  }

  #paths(unit: string): Readonly<Record<'own' | 'old' | 'order' | 'firstRun', string>> {
    return {
      own: join(this.#directory, `${unit}.d`, DROP_IN),
      old: join(this.#directory, `${unit}.d`, OLD_DROP_IN),
      firstRun: join(this.#directory, `${unit}.d`, FIRST_RUN_DROP_IN),
      order: join(this.#directory, `${HANDOVER_UNIT}.d`, `${unit}.conf`),
    };
  }
}

/** The drop-in hides the unit's own setting, so an existing one is the only record of it. */
function restartsAfterSuccess({ Restart }: UnitProperties, dropIn: string): boolean {
  if (/^(always|on-success)$/.test(Restart)) return true;
  return hasText(dropIn, RESTART_AFTER_SUCCESS);
}

function hasTriggered(timer: UnitProperties): boolean {
  return isUnitActive(timer) && !/^0?$/.test(timer.LastTriggerUSecMonotonic);
}

function hasText(path: string, text: string): boolean {
  return existsSync(path) && readFileSync(path, 'utf8').includes(text);
}

function dropInText(unit: string, recycles: boolean): string {
  return [
    '[Unit]',
    `Description=Cluster Controlled ${unit}`,
    ...['IgnoreOnIsolate=yes', 'StopWhenUnneeded=no', 'RefuseManualStop=no'],
    ...(unit.endsWith('.service')
      ? ['', '[Service]', 'Restart=no', 'RestartForceExitStatus=']
      : []),
    ...(recycles ? [RESTART_AFTER_SUCCESS] : []),
    '',
  ].join('\n');
}

/** Leaves out the units of single connections and sessions, because each of them would cause a reload. */
function orderText({ unit, parts }: UnitFamily): string {
  const connections = [unit, ...parts]
    .filter(({ Accept }) => Accept === 'yes')
    .flatMap((socket) => relatedUnitNames(socket, 'Triggers'));
  const lasting = parts.filter(
    ({ Id, Transient }) => Transient !== 'yes' && !connections.includes(Id),
  );
  return afterText([unit, ...lasting]);
}

/** Orders the handover unit after these units and those that they follow, but never after the daemon. */
function afterText(units: readonly UnitProperties[]): string {
  const names = new Set(units.flatMap((unit) => [unit.Id, ...relatedUnitNames(unit, 'After')]));
  for (const own of [DAEMON_UNIT, HANDOVER_UNIT]) names.delete(own);
  return `[Unit]\n${[...names].map((name) => `After=${name}\n`).join('')}`;
}

function writeIfChanged(path: string, text: string): boolean {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return false;
  mkdirSync(dirname(path), { recursive: true });
  // systemd may be reloading for another unit, and must not see a partial file.
  replaceFileSync(path, text, { mode: 0o644, isVolatile: true });
  return true;
}

/** Returns true if the file was removed. A failure must not prevent a stop. */
function removeFile(path: string): boolean {
  try {
    rmSync(path);
    return true;
  } catch {
    return false;
  }
}
