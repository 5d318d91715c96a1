/** Reads the settings that determine whether a systemd unit can start. */
import { basename, dirname } from 'node:path';
import { describeFailedCommand } from '@holdfast/agent';
import { monotonicNow } from '@holdfast/base';
import { GUARD_DROP_IN } from '../systemd/guards/files.ts';
import { parseShownProperties, UNIT_NAME } from '../systemd/unit-properties.ts';
import { fileVersion } from './contents.ts';
import type { Inspection } from './inspection.ts';
import { packageVersionOf } from './packages.ts';
import { unitPath } from './provided.ts';
import { splitWords, unquote } from './shell-text.ts';
import { shortDigest } from './summaries.ts';

const PROPERTIES = [
  ...[
    'Id',
    'LoadState',
    'LoadError',
    'ActiveState',
    'FragmentPath',
    'DropInPaths',
    'SourcePath',
    'NeedDaemonReload',
  ],
  ...[
    'RefuseManualStart',
    'Requires',
    'Requisite',
    'BindsTo',
    'Triggers',
    'TriggeredBy',
    'WantedBy',
    'RequiredBy',
  ],
  ...[
    'User',
    'Group',
    'SupplementaryGroups',
    'DynamicUser',
    'AmbientCapabilities',
    'Environment',
    'EnvironmentFiles',
  ],
  ...['WorkingDirectory', 'RootDirectory', 'RootImage', 'PrivateTmp', 'PIDFile', 'ExecSearchPath'],
  ...[
    'RuntimeDirectory',
    'StateDirectory',
    'CacheDirectory',
    'LogsDirectory',
    'ConfigurationDirectory',
  ],
  ...['ReadWritePaths', 'ReadOnlyPaths', 'InaccessiblePaths', 'BindPaths', 'BindReadOnlyPaths'],
  ...['ExecConditionEx', 'ExecStartPreEx', 'ExecStartEx', 'ExecStartPostEx'],
  ...['What', 'Where', 'Type', 'Options', 'Listen', 'FreeBind', 'SocketUser', 'SocketGroup'],
] as const;

export type UnitProperty = (typeof PROPERTIES)[number];

/** A list has one line for each entry. */
type ShownUnit = Readonly<Record<UnitProperty, string>>;

/** `text` is the unit file with its drop-ins. */
export type UnitSettings = ShownUnit & { readonly text: string };

/** The unit of a resource, and whether the resource runs on this node. */
export type ResourceUnit = { readonly name: string; readonly isActive: boolean };

export type UnitCommand = { readonly words: readonly string[]; readonly flags: string };

const GENERATED = /^\/run\/systemd\/(generator|transient)|-holdfast\.conf$/;

/** systemd recreates `generator` when it reloads, and changes `units` when a service starts or stops. */
const WATCHED = [
  ...['/etc/systemd/system', '/usr/local/lib/systemd/system', '/lib/systemd/system'],
  ...['system', 'generator', 'units'].map((name) => `/run/systemd/${name}`),
];
const REMEMBER_MS = 1_800_000;

/** Limits the output of one query, and the work that a round for a single resource does for the others. */
const UNITS_PER_QUERY = 25;

const cache = new Map<
  string,
  { readonly version: string; readonly at: number; readonly units: readonly ShownUnit[] }
>();

/**
 * The settings of services are cached, because systemctl costs more than all other checks together. Any start or reload
 * outdates them all, so a query also renews those of the `upcoming` units, which this round examines next.
 */
export async function readUnitSettings(
  inspection: Inspection,
  names: readonly string[],
  upcoming: readonly ResourceUnit[] = [],
): Promise<readonly UnitSettings[]> {
  if (names.length === 0) return [];
  const units = [];
  for (const unit of await currentUnits(inspection, names, upcoming)) {
    let text = '';
    for (const path of unitFiles(unit)) text += `${(await inspection.text(path)) ?? ''}\n`;
    units.push({ ...unit, text: withInstance(text.replaceAll('\\\n', ' '), unit.Id) });
  }
  return units;
}

async function currentUnits(
  inspection: Inspection,
  names: readonly string[],
  upcoming: readonly ResourceUnit[],
): Promise<readonly ShownUnit[]> {
  for (const [key, { at }] of cache) if (monotonicNow() - at > REMEMBER_MS) cache.delete(key);
  const known = cache.get(names.join());
  const version = await versionOf(inspection, names, inspection.request.isActive);
  if (known?.version === version && known.units.every(isSteady)) return known.units;
  const others = await outdatedServices(inspection, known?.version === version ? [] : upcoming);
  const shown = others.size === 0 ? [] : await queryTogether(inspection, names, others);
  const units = shown.length > 0 ? shown : await queryUnits(inspection, names);
  cache.set(names.join(), { version, at: monotonicNow(), units });
  return units;
}

function isSteady({ Id, ActiveState, NeedDaemonReload }: ShownUnit): boolean {
  return Id.endsWith('.service') && ActiveState.endsWith('active') && NeedDaemonReload === 'no';
}

/** Call this before the query, so that a change during the query outdates its result. */
async function versionOf(
  { paths }: Inspection,
  names: readonly string[],
  isActive: boolean,
): Promise<string> {
  const files = (cache.get(names.join())?.units ?? []).flatMap(unitFiles);
  const dropIns = names.flatMap((name) =>
    ['/etc', '/run'].map((top) => `${top}/systemd/system/${name}.d`),
  );
  let version = `${isActive}`;
  for (const path of [...WATCHED, ...dropIns, ...files, ...files.map(dirname)])
    version += fileVersion(await paths.look(path));
  return version;
}

/** Returns the current version of each service among the first `units` whose cached settings are outdated. */
async function outdatedServices(
  inspection: Inspection,
  units: readonly ResourceUnit[],
): Promise<ReadonlyMap<string, string>> {
  const { hasMetExcluded } = inspection.paths;
  const versions = new Map<string, string>();
  for (const { name, isActive } of units.slice(0, UNITS_PER_QUERY - 1)) {
    if (!name.endsWith('.service') || !UNIT_NAME.test(name)) continue;
    const version = await versionOf(inspection, [name], isActive);
    if (cache.get(name)?.version !== version) versions.set(name, version);
  }
  // Another unit's file on a cluster filesystem must not excuse a problem of this one.
  inspection.paths.hasMetExcluded = hasMetExcluded;
  return versions;
}

/** Caches the `others`, and returns the units of `names`. Returns none after an error, which another unit may cause. */
async function queryTogether(
  inspection: Inspection,
  names: readonly string[],
  others: ReadonlyMap<string, string>,
): Promise<readonly ShownUnit[]> {
  const units = await queryUnits(inspection, [...others.keys(), ...names]).catch(() => []);
  if (units.length !== others.size + names.length) return [];
  for (const [index, [name, version]] of [...others].entries())
    cache.set(name, { version, at: monotonicNow(), units: units.slice(index, index + 1) });
  return units.slice(others.size);
}

async function queryUnits(
  inspection: Inspection,
  names: readonly string[],
): Promise<readonly ShownUnit[]> {
  const ran = await inspection.host.run([
    'systemctl',
    'show',
    `--property=${PROPERTIES.join()}`,
    '--',
    ...names,
  ]);
  if (ran.code !== 0) throw new Error(`systemctl show failed: ${describeFailedCommand(ran)}`);
  // The arguments of a command are printed verbatim, and may contain newlines.
  const output = ran.stdout.replace(/^Exec\w+=\{ path=.*? ; status=\S+ \}$/gms, (all) =>
    all.replaceAll('\n', ';'),
  );
  const blocks = output.trim().split('\n\n');
  const units = blocks.map((block) => parseShownProperties(PROPERTIES, block));
  if (units.some(({ LoadState }) => LoadState === ''))
    throw new Error('the output of systemctl show was not understood');
  return units;
}

function withInstance(text: string, unit: string): string {
  const name = unit.slice(unit.indexOf('@') + 1);
  if (name === unit) return text;
  return text
    .replaceAll('%i', name.replace(/\.\w+$/, ''))
    .replaceAll('%I', unitPath(name).slice(1));
}

/** The guard is left out, because a start by the cluster always meets its condition. */
function unitFiles(unit: ShownUnit): readonly string[] {
  return [unit.FragmentPath, ...listed(unit, 'DropInPaths')].filter(
    (path) => path !== '' && basename(path) !== GUARD_DROP_IN,
  );
}

export function listed(unit: ShownUnit, ...properties: readonly UnitProperty[]): readonly string[] {
  return properties
    .flatMap((name) => splitWords(unit[name]))
    .map((word) => word.replace(/\\([\\"$`])/g, '$1'));
}

/** Files are named without their directory, because /etc and /usr/lib may hold the same unit. */
export async function recordUnitFiles(inspection: Inspection, unit: UnitSettings): Promise<void> {
  if (/^(\/usr)?\/lib\//.test(unit.FragmentPath)) inspection.packaged.add(unit.FragmentPath);
  for (const path of unitFiles(unit).filter((each) => !GENERATED.test(each))) {
    const name = path === unit.FragmentPath ? basename(path) : path.split('/').slice(-2).join('/');
    const lines = ((await inspection.text(path)) ?? '').split('\n').map((line) => line.trim());
    const settings = lines.filter((line) => !/^(Description|Documentation)\s*=/.test(line));
    if (settings.every((line) => /^(\[|$)/.test(line))) continue;
    // A drop-in for all units of a type belongs to the host.
    const mustMatch = !/^[a-z]+\.d\//.test(name);
    const digest = shortDigest(settings.join('\n'));
    const basis = await packageVersionOf(inspection, path);
    inspection.files.set(name, { name, path, digest, mustMatch, ...(basis && { basis }) });
  }
}

/** Returns the assignments that `systemctl show` cannot print. An empty value resets the list. */
export function writtenSettings(
  { text }: UnitSettings,
  names: string,
): readonly (readonly [string, string])[] {
  const all = [...text.matchAll(new RegExp(`^[ \\t]*(${names})[ \\t]*=(.*)$`, 'gm'))].map(
    ([, name = '', value = '']) => [name, value.trim()] as const,
  );
  return all.slice(all.findLastIndex(([, value]) => value === '') + 1);
}

/** systemctl prints arguments without their quotes, so these are taken from the unit file. */
export function unitCommands(unit: UnitSettings, property: UnitProperty): readonly UnitCommand[] {
  const quoted = (unit.text.match(/'[^'\n]*'|"[^"\n]*"/g) ?? [])
    .map(unquote)
    .filter((each) => each.trim().includes(' '));
  return [...unit[property].matchAll(/path=(.*?) ; argv\[\]=(.*?) ; flags=(.*?) ;/g)].map(
    ([, path = '', line = '', flags = '']) => {
      const [, script] = /^\S*sh(?: -\w+)* -\w*c (.*)/.exec(line) ?? [];
      if (script !== undefined) return { words: [path, '-c', script.replaceAll('$$', '$')], flags };
      const joined = quoted.reduce(
        (text, each) => text.replaceAll(each, () => each.replaceAll(' ', '\0')),
        line,
      );
      return {
        words: [
          path,
          ...joined
            .split(' ')
            .slice(1)
            .map((word) => word.replaceAll('\0', ' ')),
        ],
        flags,
      };
    },
  );
}
