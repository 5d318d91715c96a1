/** The effective properties of a systemd unit, as `systemctl show` prints them. */

/** Properties that list other units. */
const RELATIONS = [
  ...['Wants', 'Requires', 'BindsTo', 'PartOf', 'Triggers', 'Conflicts', 'Before', 'After'],
  ...['WantedBy', 'RequiredBy', 'BoundBy', 'ConsistsOf', 'TriggeredBy', 'ConflictedBy'],
  ...['PropagatesStopTo', 'StopPropagatedFrom', 'UpheldBy', 'OnFailureOf', 'OnSuccessOf'],
] as const;

export const UNIT_PROPERTIES = [
  ...['Id', 'LoadState', 'ActiveState', 'UnitFileState', 'Job', 'NeedDaemonReload', 'Transient'],
  ...[
    'MainPID',
    'ExecMainPID',
    'ExecMainStartTimestampMonotonic',
    'ExecMainExitTimestampMonotonic',
    'ControlPID',
    'SubState',
    'InvocationID',
    'NRestarts',
    'ControlGroup',
    'KillMode',
    'SendSIGKILL',
    'Result',
    'ConditionResult',
  ],
  ...['Type', 'RemainAfterExit', 'Restart', 'Accept', 'RefuseManualStop', 'StopWhenUnneeded'],
  ...['TimeoutStartUSec', 'TimeoutStopUSec', 'TimeoutUSec', 'RuntimeMaxUSec'],
  ...['ExecCondition', 'ExecStartPre', 'ExecStart', 'ExecStartPost'],
  ...['ExecStopPre', 'ExecStop', 'ExecStopPost'],
  ...['FragmentPath', 'DropInPaths', 'SourcePath', 'WorkingDirectory'],
  ...['Persistent', 'RandomizedDelayUSec'],
  ...['TimersCalendar', 'TimersMonotonic', 'LastTriggerUSecMonotonic'],
  ...['InactiveEnterTimestampMonotonic', 'InactiveExitTimestampMonotonic'],
  ...['ActiveEnterTimestampMonotonic', 'ActiveExitTimestampMonotonic'],
  'ConditionTimestampMonotonic',
  ...RELATIONS,
] as const;

export type UnitRelation = (typeof RELATIONS)[number];

/**
 * A property that the unit's type or this version of systemd lacks is empty. A list of commands has one line for each
 * command. `Id` is the unit's real name, even if an alias was queried.
 */
export type UnitProperties = Readonly<Record<(typeof UNIT_PROPERTIES)[number], string>>;

/** Matches valid unit names. A template without an instance is not a unit. */
export const UNIT_NAME = /^(?=.{1,255}$)[\w:.\\-]+(@[\w:.\\@-]+)?\.[a-z]+$/;

/** Load states that mean that the unit has a file or was deliberately masked (C3.1.7). */
export const HAS_UNIT_FILE: ReadonlySet<string> = new Set(['loaded', 'masked', 'merged']);

/** Any other state might be one in which the unit has processes, so it must not count as down. */
const ACTIVE_STATE = /^((in)?active|(de)?activating|reloading|refreshing|failed|maintenance)$/;

const TIME_UNITS_MS: ReadonlyMap<string, number> = new Map(
  Object.entries({ us: 0.001, ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 }),
);

/** Parses the output for one unit. Returns undefined if the unit's state is missing or unfamiliar. */
export function parseUnitProperties(name: string, text: string): UnitProperties | undefined {
  const unit = parseShownProperties(UNIT_PROPERTIES, text);
  if (unit.LoadState === '' || !ACTIVE_STATE.test(unit.ActiveState)) return undefined;
  return UNIT_NAME.test(unit.Id) ? unit : { ...unit, Id: name };
}

export function parseShownProperties<Key extends string>(
  keys: readonly Key[],
  text: string,
): Record<Key, string> {
  const values = new Map<string, string>(keys.map((key) => [key, '']));
  for (const [, key = '', value = ''] of text.matchAll(/^(\w+)=(.*)$/gm)) {
    const earlier = values.get(key);
    if (earlier !== undefined) values.set(key, earlier === '' ? value : `${earlier}\n${value}`);
  }
  return Object.fromEntries(values) as Record<Key, string>;
}

export function relatedUnitNames(
  unit: UnitProperties,
  ...relations: readonly UnitRelation[]
): readonly string[] {
  const names = relations
    .flatMap((relation) => unit[relation].split(' '))
    // A name that contains a backslash is quoted as for a shell.
    .map((word) => (word.startsWith('"') ? word.slice(1, -1).replace(/\\(.)/g, '$1') : word));
  return [...new Set(names)].filter((name) => UNIT_NAME.test(name)).sort();
}

/** Parses a time span such as `1min 30s`. Returns Infinity if there is no limit, or if it is a week or more. */
export function unitTimeSpanMs(text: string): number {
  if (text === '') return 0;
  let sum = 0;
  for (const [, count, unit = ''] of text.matchAll(/([\d.]+)([a-z]+)/g))
    sum += Number(count) * (TIME_UNITS_MS.get(unit) ?? Infinity);
  return Math.ceil(sum) || Infinity;
}

export function isUnitActive({ ActiveState }: UnitProperties): boolean {
  return /^(active|reloading|refreshing)$/.test(ActiveState);
}

/** Returns true if the unit is starting or stopping, or waits for a job, as between the two halves of a restart. */
export function isUnitChanging(unit: UnitProperties): boolean {
  return /^(de)?activating$/.test(unit.ActiveState) || (unit.Job !== '' && !isUnitActive(unit));
}

export function isUnitDown(unit: UnitProperties): boolean {
  return !isUnitActive(unit) && !isUnitChanging(unit);
}

/** Returns the command lines that start the unit, without the quotes around their arguments. */
export function unitStartCommands(unit: UnitProperties): readonly string[] {
  const shown = [unit.ExecStartPre, unit.ExecStart, unit.ExecStartPost].join('\n');
  return [...shown.matchAll(/argv\[\]=(.*?) ; ignore_errors=/g)].map(([, command = '']) => command);
}
