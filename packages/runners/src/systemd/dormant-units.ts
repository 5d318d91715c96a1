/**
 * Remembers the properties of the units that systemd does not keep in memory, because it would load each of them again
 * for every survey. Such a unit is inactive, has no job, and no loaded unit refers to it. Its properties therefore
 * depend only on the unit files, and on settings that take a reload.
 */
import { join } from 'node:path';
import { listVisibleNames, statIfPresent } from '../metadata/files.ts';
import { isSettled, statsVersion } from '../preflight/file-versions.ts';
import type { ChildEnd } from '../process/child.ts';
import { isUnitDown, type UnitProperties } from './unit-properties.ts';

export type LookAtUnit = (name: string) => Promise<UnitProperties | undefined>;
type Systemd = {
  readonly look: LookAtUnit;
  readonly run: (...args: readonly string[]) => Promise<ChildEnd | undefined>;
};
type Known = { readonly unit: UnitProperties; readonly version: string | undefined };

/** With fewer stopped units, the comparison would cost more than it saves. */
export const DORMANT_UNITS_MIN = 10;

const MISSING = 'missing';

/** systemd recreates this directory in every reload. */
const GENERATED = 'run/systemd/generator';
/** The search path of systemd.unit(5), without the transient units, which are always in memory. */
const DIRECTORIES = [
  ...['etc', 'run', 'usr/local/lib', 'usr/lib', 'lib'].map((top) => `${top}/systemd/system`),
  ...['etc', 'run'].flatMap((top) =>
    ['control', 'attached'].map((kind) => `${top}/systemd/system.${kind}`),
  ),
  ...['', '.early', '.late'].map((kind) => `${GENERATED}${kind}`),
];

export class DormantUnits {
  readonly #root: string;
  /** The stopped units of the last survey. */
  #known = new Map<string, Known>();

  constructor(root: string) {
    this.#root = root;
  }

  /** Returns the function that reads the units of one survey. No result is older than this call. */
  async reader(systemd: Systemd): Promise<LookAtUnit> {
    const [earlier, current] = [this.#known, new Map<string, Known>()];
    this.#known = current;
    const shared = earlier.size < DORMANT_UNITS_MIN ? undefined : await this.#directoriesVersion();
    const loaded = shared === undefined ? undefined : await loadedUnitNames(systemd);
    const versions = new Map<string, string>();
    for (const [name, { unit }] of earlier) {
      const own = loaded?.has(unit.Id) === false ? await filesVersion(filesOf(unit)) : undefined;
      if (own !== undefined && !own.includes(MISSING)) versions.set(name, `${shared ?? ''} ${own}`);
    }
    return async (name) => {
      const [known, version] = [earlier.get(name), versions.get(name)];
      const isCurrent = version !== undefined && known?.version === version;
      const unit = isCurrent ? known.unit : await systemd.look(name);
      if (unit?.LoadState === 'loaded' && unit.ActiveState === 'inactive' && isUnitDown(unit))
        current.set(name, { unit, version });
      return unit;
    };
  }

  /** Changes when systemd reloads, and when a unit file, a drop-in or a link is added, replaced or removed. */
  async #directoriesVersion(): Promise<string | undefined> {
    if ((await statIfPresent(join(this.#root, GENERATED))) === undefined) return undefined;
    const paths = DIRECTORIES.map((directory) => join(this.#root, directory));
    for (const top of [...paths])
      for (const name of await listVisibleNames(top))
        if (/\.(d|wants|requires|upholds)$/.test(name)) paths.push(join(top, name));
    return filesVersion(paths);
  }
}

/** Returns undefined if a file has changed so recently that a further change might not show. */
async function filesVersion(paths: readonly string[]): Promise<string | undefined> {
  const versions = [];
  for (const path of paths) {
    const stats = await statIfPresent(path);
    if (stats !== undefined && !isSettled(stats)) return undefined;
    versions.push(stats === undefined ? MISSING : statsVersion(stats));
  }
  return versions.join();
}

/** A path that systemctl has quoted is not found, so that its unit is always queried. */
function filesOf({ FragmentPath, DropInPaths }: UnitProperties): readonly string[] {
  return [FragmentPath, ...(DropInPaths.match(/\S+/g) ?? [])];
}

async function loadedUnitNames(systemd: Systemd): Promise<ReadonlySet<string> | undefined> {
  const ended = await systemd.run('list-units', '--all', '--full', '--plain', '--no-legend');
  if (ended?.how.kind !== 'exited' || ended.how.code !== 0 || ended.isTruncated) return undefined;
  // Any word counts, so that a column of markers cannot hide a name.
  return new Set(ended.stdout.split(/\s+/));
}
