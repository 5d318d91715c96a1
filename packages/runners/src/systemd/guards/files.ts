/**
 * The files that keep a unit from starting where the cluster has not placed it (decision 44).
 *
 * A guard is a drop-in in /etc, so it applies from the first moment of a boot. Its condition is met by a permit, which
 * is an empty file in /run, so no permit survives a reboot. systemd tests the condition at every start, whatever has
 * requested it. Granting or revoking a permit therefore needs no reload.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { mkdir, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { flushDirectory, replaceFile } from '@holdfast/base/replace-file';
import { listVisibleNames, readTextIfPresent, statIfPresent } from '../../metadata/files.ts';
import { isSettled, statsVersion } from '../../preflight/file-versions.ts';

/** An empty `ConditionPathExists=` in a later drop-in would remove the guard. packaging/common/remove-guards has this name too. */
export const GUARD_DROP_IN = 'zzz-guard-holdfast.conf';

const UNITS = 'etc/systemd/system';
const PERMITS = 'holdfast-placed-on-this-node';
/** An administrator creates this file in /run to permit all units. */
const EMERGENCY = 'holdfast-emergency';
/** The package creates this file in /run when it is replaced by a release that grants no permits. */
const WITHDRAWN = 'holdfast-guards-removed';

function guardText(unit: string): string {
  return `# The Holdfast cluster manages this unit, so it starts only on the node where the cluster has placed it.
#   To see where that is:                crm status
#   To start it by hand:                 crm resource maintenance RESOURCE on
#   To start it while holdfastd is down: touch /run/${EMERGENCY}
#                                        (first make sure that it runs on no other node)
# holdfastd maintains this file, and deletes it together with the resource.
[Unit]
ConditionPathExistsGlob=/run/{${PERMITS}/${permitName(unit)},${EMERGENCY}}
`;
}

/** A backslash is special in a pattern, and no unit's name has a plus sign. */
function permitName(unit: string): string {
  return unit.replaceAll('\\', '+');
}

export class UnitGuardFiles {
  readonly #root: string;
  /** The guards that `list` has last found, unless they had just changed, and whether their text has been compared. */
  #listed = new Map<string, { readonly version: string; isIntact: boolean }>();

  constructor(root: string) {
    this.#root = root;
  }

  /** Returns the units that have a guard from this or an earlier daemon. */
  async list(): Promise<readonly string[]> {
    const guarded: string[] = [];
    const earlier = this.#listed;
    this.#listed = new Map();
    for (const name of await listVisibleNames(join(this.#root, UNITS))) {
      const unit = name.slice(0, -'.d'.length);
      const stats = name.endsWith('.d') ? await statIfPresent(this.#guard(unit)) : undefined;
      if (stats === undefined) continue;
      guarded.push(unit);
      const [known, version] = [earlier.get(unit), statsVersion(stats)];
      if (known?.version === version) this.#listed.set(unit, known);
      else if (isSettled(stats)) this.#listed.set(unit, { version, isIntact: false });
    }
    return guarded;
  }

  /** Returns whether systemd has to reload the guard. A guard that `list` has found unchanged is not read again. */
  async write(unit: string): Promise<Result<boolean, string>> {
    const path = this.#guard(unit);
    const listed = this.#listed.get(unit);
    if (listed?.isIntact === true || (await readTextIfPresent(path)) === guardText(unit)) {
      if (listed !== undefined) listed.isIntact = true;
      return ok(false);
    }
    if (await statIfPresent(join(this.#root, 'run', WITHDRAWN))) return ok(false);
    try {
      await mkdir(dirname(path), { recursive: true, mode: 0o755 });
      await replaceFile(path, guardText(unit), { mode: 0o644 });
      await flushDirectory(join(this.#root, UNITS));
      return ok(true);
    } catch (cause) {
      return fail(errorMessage(cause));
    }
  }

  /** Returns true if the guard was removed. */
  async remove(unit: string): Promise<boolean> {
    const path = this.#guard(unit);
    this.#listed.delete(unit);
    try {
      await rm(path);
    } catch {
      return false;
    }
    await rmdir(dirname(path)).catch(() => undefined);
    return true;
  }

  /** A failure shows as a start that systemd skips, or in the next survey. */
  permit(units: Iterable<string>): void {
    try {
      mkdirSync(this.#permits, { recursive: true, mode: 0o755 });
      for (const unit of units)
        writeFileSync(join(this.#permits, permitName(unit)), '', { flag: 'a', mode: 0o644 });
    } catch {
      // /run is full.
    }
  }

  revoke(units: Iterable<string>): void {
    for (const unit of units) removeIfPossible(join(this.#permits, permitName(unit)));
  }

  /** Revokes the permits of all other units, and the one for emergencies. */
  revokeAllBut(units: readonly string[]): void {
    removeIfPossible(join(this.#root, 'run', EMERGENCY));
    const kept = new Set(units.map(permitName));
    try {
      this.revoke(readdirSync(this.#permits).filter((name) => !kept.has(name)));
    } catch {
      // No permit has been granted since the boot.
    }
  }

  get #permits(): string {
    return join(this.#root, 'run', PERMITS);
  }

  #guard(unit: string): string {
    return join(this.#root, UNITS, `${unit}.d`, GUARD_DROP_IN);
  }
}

/** Removes the guards of a host that another cluster manager takes over, and returns their units. */
export async function removeUnitGuards(root: string): Promise<readonly string[]> {
  const files = new UnitGuardFiles(root);
  const removed: string[] = [];
  for (const unit of await files.list()) if (await files.remove(unit)) removed.push(unit);
  return removed;
}

/** A failure must not prevent a stop. */
function removeIfPossible(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The next survey tries again.
  }
}
