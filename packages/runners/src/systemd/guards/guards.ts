/** Decides which units have a guard on this node, and which of them may start. */
import type { AgentName } from '@holdfast/base';
import { neededUnitNames, type UnitFamily } from '../unit-family.ts';
import { relatedUnitNames, type UnitProperties } from '../unit-properties.ts';
import { UnitGuardFiles } from './files.ts';

/**
 * `enforced`: the resource starts only where it is placed. `lifted`: it may be started by hand, but not by a boot,
 * because the maintenance may end while this node is down. `unmanaged`: an existing guard is lifted, but none is added,
 * because the cluster may only be observing the resource. `none`: it belongs to systemd on this node.
 */
export type GuardMode = 'enforced' | 'lifted' | 'unmanaged' | 'none';

export function mayAddGuard(guard: GuardMode): boolean {
  return guard === 'enforced' || guard === 'lifted';
}

export type GuardedResource = { readonly resource: string; readonly guard: GuardMode };

export type ConfiguredMount = GuardedResource & {
  readonly device: string;
  readonly directory: string;
};

export type ConfiguredDatabase = GuardedResource & {
  readonly agent: AgentName;
  readonly parameters: Readonly<Record<string, string>>;
};

export type GuardClaim = GuardedResource & {
  /** The resource's own unit. */
  readonly unit: UnitProperties;
  /** The other units that belong to the resource. */
  readonly parts: readonly UnitProperties[];
  /** Undefined while an operation is in progress, which sets the permits itself. */
  readonly isPlaced: boolean | undefined;
  /** If set, the guards are kept but not added. */
  readonly isDoubtful?: boolean;
};

/** These run before a mount even if systemd then skips it, and write to a device that another node may be using. */
const DEVICE_WRITER = /^systemd-(fsck|makefs|mkswap)@/;

/**
 * Returns the parts that are started only for this unit. A condition does not keep systemd from starting the
 * dependencies of a unit, so these need guards of their own. A unit that merely requires this one is not among them.
 */
export function ownParts({ unit, parts }: UnitFamily): readonly UnitProperties[] {
  const own = [unit];
  for (const part of parts) {
    const isOwn = own.some(
      (each) =>
        relatedUnitNames(each, 'ConsistsOf', 'Triggers').includes(part.Id) ||
        neededUnitNames(each).includes(part.Id),
    );
    const isConnection = own.some(({ Accept }) => Accept === 'yes') && part.Id.includes('@');
    if (isOwn && !isConnection && part.Transient !== 'yes') own.push(part);
  }
  return own.slice(1);
}

export class UnitGuards {
  readonly files: UnitGuardFiles;
  /** The claims of the last survey. */
  #claims: readonly GuardClaim[] = [];

  constructor(root: string) {
    this.files = new UnitGuardFiles(root);
  }

  /** Returns the names of a unit and its parts, without the parts that are resources themselves. */
  namesOf({ unit, parts }: UnitFamily): readonly string[] {
    const others = [
      ...parts.map(({ Id }) => Id),
      ...neededUnitNames(unit).filter((name) => DEVICE_WRITER.test(name)),
    ];
    return [
      unit.Id,
      ...others.filter((name) => this.#claims.every(({ unit }) => unit.Id !== name)),
    ];
  }

  /** Must be called without delay after `isPlaced` was determined, and before `install`. */
  setPermits(claims: readonly GuardClaim[]): void {
    this.#claims = claims;
    const decided = claims.map((claim) => ({ names: this.namesOf(claim), is: isPermitted(claim) }));
    this.files.permit(decided.flatMap(({ names, is }) => (is === true ? names : [])));
    this.files.revokeAllBut(decided.flatMap(({ names, is }) => (is === false ? [] : names)));
  }

  /** Permits the units whose guard is no longer enforced, so that the user's next command need not wait for a survey. */
  lift(configured: () => readonly GuardedResource[]): void {
    if (this.#claims.length === 0) return;
    const enforced = new Set(
      configured()
        .filter(({ guard }) => guard === 'enforced')
        .map(({ resource }) => resource),
    );
    for (const claim of this.#claims)
      if (claim.guard === 'enforced' && !enforced.has(claim.resource))
        this.files.permit(this.namesOf(claim));
  }

  /** Writes and removes the guards. `errors` has the resources whose guard could not be written. */
  async install(
    present: readonly string[],
  ): Promise<{ readonly needsReload: boolean; readonly errors: ReadonlyMap<string, string> }> {
    const exempt = this.#claims.filter(({ guard }) => guard === 'none').map(({ unit }) => unit.Id);
    const wanted = new Set<string>();
    const errors = new Map<string, string>();
    let needsReload = false;
    for (const claim of this.#claims.filter(({ guard }) => guard !== 'none'))
      for (const name of this.namesOf(claim)) {
        const mayAdd = mayAddGuard(claim.guard) && claim.isDoubtful !== true;
        if (exempt.includes(name) || !(mayAdd || present.includes(name))) continue;
        wanted.add(name);
        const written = await this.files.write(name);
        if (!written.ok) errors.set(claim.resource, `${name}: ${written.fault}`);
        else if (written.value) needsReload = true;
      }
    for (const name of present.filter((each) => !wanted.has(each))) {
      // systemd applies the guard until the reload, and for good if the file cannot be removed.
      this.files.permit([name]);
      if (await this.files.remove(name)) needsReload = true;
    }
    return { needsReload, errors };
  }
}

/** Returns undefined to leave the permits as they are. A job that the boot has queued gets no permit. */
function isPermitted({ guard, isPlaced, unit, parts }: GuardClaim): boolean | undefined {
  if (guard === 'enforced' || isPlaced === true) return isPlaced;
  return [unit, ...parts].some(({ Job }) => Job !== '') && guard !== 'none' ? undefined : true;
}
