/** Finds the units that stop together with a resource's unit, and derives the timeouts of its operations. */
import { type Milliseconds, milliseconds, UNIT_TIMEOUT_MS_MAX } from '@holdfast/base';
import {
  isUnitActive,
  isUnitDown,
  relatedUnitNames,
  type UnitProperties,
  unitTimeSpanMs,
} from './unit-properties.ts';

export type UnitFamily = {
  readonly unit: UnitProperties;
  /** The other units that stop with it, such as the members of a target or the service behind a socket. */
  readonly parts: readonly UnitProperties[];
};

/** Reads the properties of units. Returns undefined if systemd does not respond. */
export type ReadUnits = (
  names: readonly string[],
) => Promise<readonly UnitProperties[] | undefined>;

/** The search for parts does not descend further once it has found this many. */
const PARTS_MAX = 256;
/** Replaces `infinity`, because a unit that hangs would otherwise never be recovered. */
const UNLIMITED_MS = { start: UNIT_TIMEOUT_MS_MAX, stop: 10 * 60_000 };
/** Time for systemd to kill the unit after its own timeout, and for the commands around the job. */
const MARGIN_MS = 20_000;

const OWN_UNITS = /^holdfast(-resources|-handover)?\.service$/;

export const UNIT_STARTERS = [
  'WantedBy',
  'RequiredBy',
  'BoundBy',
  'UpheldBy',
  'OnFailureOf',
  'OnSuccessOf',
] as const;

/** Units that every service or mount depends on, and units that only represent something outside systemd. */
export const OF_THE_HOST =
  /\.(device|slice|scope)$|^(-\.mount|dbus\.socket|systemd-.*|(sysinit|basic|shutdown|umount|network(-online)?)\.target)$/;

const COMMANDS = {
  start: ['ExecCondition', 'ExecStartPre', 'ExecStart', 'ExecStartPost'],
  stop: ['ExecStopPre', 'ExecStop', 'ExecStopPost'],
} as const;

/** `isResource` tells whether the cluster runs a unit as a resource of its own. */
export async function readUnitFamily(
  unit: UnitProperties,
  read: ReadUnits,
  isResource: (name: string) => boolean,
): Promise<UnitFamily | undefined> {
  const found = new Map([[unit.Id, unit]]);
  const members = await read(targetMemberNames(unit).filter((name) => !isResource(name)));
  if (members === undefined) return undefined;
  for (const each of members) if (isOwnMember(each, unit, members)) found.set(each.Id, each);
  let level: readonly UnitProperties[] | undefined = [...found.values()];
  while (level.length > 0 && found.size <= PARTS_MAX) {
    const names: readonly string[] = level.flatMap((each) => partNames(each, isResource));
    level = await read(names.filter((name) => !found.has(name) && !OWN_UNITS.test(name)));
    if (level === undefined) return undefined;
    for (const each of level) found.set(each.Id, each);
  }
  return { unit, parts: [...found.values()].slice(1) };
}

function partNames(unit: UnitProperties, isResource: (name: string) => boolean): readonly string[] {
  const needed = neededUnitNames(unit);
  // systemd would leave these running, so that the service would run on two nodes after a move.
  const activation = [
    ...relatedUnitNames(unit, 'Triggers'),
    ...relatedUnitNames(unit, 'TriggeredBy').filter((name) => needed.includes(name)),
  ];
  return [
    ...relatedUnitNames(unit, 'ConsistsOf', 'PropagatesStopTo'),
    // A target such as local-fs.target orders the shutdown of the host, and must keep its place.
    ...relatedUnitNames(unit, 'RequiredBy', 'BoundBy').filter((name) => !name.endsWith('.target')),
    ...activation.filter((name) => !isResource(name)),
  ];
}

export function targetMemberNames(unit: UnitProperties): readonly string[] {
  if (!unit.Id.endsWith('.target')) return [];
  return neededUnitNames(unit).filter(
    (name) => !name.endsWith('.target') && !OF_THE_HOST.test(name) && !OWN_UNITS.test(name),
  );
}

/**
 * systemd leaves the members of a target running when the target stops. A member that something else also starts is a
 * service of the host, which the target merely needs.
 */
function isOwnMember(
  member: UnitProperties,
  target: UnitProperties,
  members: readonly UnitProperties[],
): boolean {
  const inside = [target, ...members].map(({ Id }) => Id);
  const starters = relatedUnitNames(member, ...UNIT_STARTERS, 'TriggeredBy');
  return member.LoadState === 'loaded' && starters.every((name) => inside.includes(name));
}

/** Returns the units that systemd starts together with this one. */
export function neededUnitNames(unit: UnitProperties): readonly string[] {
  return relatedUnitNames(unit, 'Wants', 'Requires', 'BindsTo');
}

/** Returns the units that systemd's ordering allows to stop first, or all of them if they form a cycle. */
export function firstUnitsToStop(units: readonly UnitProperties[]): readonly UnitProperties[] {
  const names = new Set(units.map(({ Id }) => Id));
  const first = units.filter((unit) =>
    relatedUnitNames(unit, 'Before').every((name) => !names.has(name)),
  );
  return first.length > 0 ? first : units;
}

/** Returns the unit's own limit for each step of a start or stop, or 0 if its type has none. */
export function unitStepTimeoutMs(unit: UnitProperties, task: 'start' | 'stop'): number {
  const ofService = task === 'start' ? unit.TimeoutStartUSec : unit.TimeoutStopUSec;
  return unitTimeSpanMs(ofService || unit.TimeoutUSec);
}

/**
 * Returns how long systemd may take to start or stop these units, one after the other. systemd applies a unit's
 * timeout to each of its commands separately, and once more to the wait after SIGTERM.
 */
export function unitsTimeoutMs(
  units: readonly UnitProperties[],
  task: 'start' | 'stop',
): Milliseconds {
  const isDone = task === 'start' ? isUnitActive : isUnitDown;
  let sum = MARGIN_MS;
  for (const unit of units.filter((each) => !isDone(each))) {
    const commands = COMMANDS[task].flatMap((key) => unit[key].match(/^\{/gm) ?? []).length;
    const steps = task === 'stop' ? commands + 1 : Math.max(commands, 1);
    const stepMs = unitStepTimeoutMs(unit, task);
    sum += stepMs === Infinity ? UNLIMITED_MS[task] : steps * stepMs;
  }
  return milliseconds(sum);
}
