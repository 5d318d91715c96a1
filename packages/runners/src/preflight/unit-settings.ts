/** Reads the settings that determine whether a systemd unit can start. */
import { basename, dirname } from 'node:path';
import { describeFailedCommand } from '@holdfast/agent';
import { monotonicNow } from '@holdfast/base';
import { GUARD_DROP_IN } from '../systemd/guards/files.ts';
import { parseShownProperties } from '../systemd/unit-properties.ts';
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

/** A list has one line for each entry. `text` is the unit file with its drop-ins. */
export type UnitSettings = Readonly<Record<UnitProperty | 'text', string>>;

export type UnitCommand = { readonly words: readonly string[]; readonly flags: string };

const GENERATED = /^\/run\/systemd\/(generator|transient)|-holdfast\.conf$/;

/** systemd recreates `generator` when it reloads, and changes `units` when a service starts or stops. */
const WATCHED = [
  ...['/etc/systemd/system', '/usr/local/lib/systemd/system', '/lib/systemd/system'],
  ...['system', 'generator', 'units'].map((name) => `/run/systemd/${name}`),
];
const REMEMBER_MS = 1_800_000;

const cache = new Map<
  string,
  { readonly version: string; readonly at: number; readonly units: readonly UnitSettings[] }
>();

/** The settings of services are cached, because systemctl costs more than all other checks together. */
export async function readUnitSettings(
  inspection: Inspection,
  names: readonly string[],
): Promise<readonly UnitSettings[]> {
  if (names.length === 0) return [];
  for (const [key, { at }] of cache) if (monotonicNow() - at > REMEMBER_MS) cache.delete(key);
  const known = cache.get(names.join());
  const files = (known?.units ?? []).flatMap(unitFiles);
  const dropIns = names.flatMap((name) =>
    ['/etc', '/run'].map((top) => `${top}/systemd/system/${name}.d`),
  );
  let version = `${inspection.request.isActive}`;
  for (const path of [...WATCHED, ...dropIns, ...files, ...files.map(dirname)])
    version += fileVersion(await inspection.paths.look(path));
  if (known?.version === version) return known.units;
  const units = await queryUnits(inspection, names);
  const isSteady = units.every(
    ({ Id, ActiveState, NeedDaemonReload }) =>
      Id.endsWith('.service') && ActiveState.endsWith('active') && NeedDaemonReload === 'no',
  );
  if (isSteady) cache.set(names.join(), { version, at: monotonicNow(), units });
  return units;
}

async function queryUnits(
  inspection: Inspection,
  names: readonly string[],
): Promise<readonly UnitSettings[]> {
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
  const units = [];
  for (const block of output.trim().split('\n\n')) {
    const unit = parseShownProperties([...PROPERTIES, 'text'], block);
    if (unit.LoadState === '') throw new Error('the output of systemctl show was not understood');
    let text = '';
    for (const path of unitFiles(unit)) text += `${(await inspection.text(path)) ?? ''}\n`;
    units.push({ ...unit, text: withInstance(text.replaceAll('\\\n', ' '), unit.Id) });
  }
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
function unitFiles(unit: UnitSettings): readonly string[] {
  return [unit.FragmentPath, ...listed(unit, 'DropInPaths')].filter(
    (path) => path !== '' && basename(path) !== GUARD_DROP_IN,
  );
}

export function listed(
  unit: UnitSettings,
  ...properties: readonly UnitProperty[]
): readonly string[] {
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
