/** Carries over, or names, the settings that an administrator has given to the units of Pacemaker and Corosync. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import { decodeText } from '@holdfast/base/encoding';
import { SMALL_FILE_BYTES_MAX } from '@holdfast/base/input-files';
import { whyNotCarried } from './variables.ts';

const CARRIED_DROP_IN = 'etc/systemd/system/holdfast.service.d/from-pacemaker.conf';
const CARRIED_ENVIRONMENT = 'etc/holdfast/environment';

const UNIT_DIRECTORY = 'etc/systemd/system';
/** `systemctl set-property` writes to the second directory. */
const DROP_IN_DIRECTORIES = [UNIT_DIRECTORY, 'etc/systemd/system.control'];
const PROGRAMS = ['pacemaker', 'corosync', 'corosync-qdevice', 'sbd'];
const OLD_UNIT = new RegExp(`(?<![\\w-])(${PROGRAMS.join('|')})[.]service`);

const DEPENDENCY = /^(After|Before|Wants|Requires|RequiresMountsFor)$/;
/** Agents and their services inherit these from the daemon. */
const INHERITED = /^(Limit[A-Z]+|TimeoutStopSec)$/;

/** An assignment, with its continuation lines. In an environment file, a quoted value may span lines too. */
const DIRECTIVE = /^[ \t]*(\w+)[ \t]*=[ \t]*((?:\\\n|.)*)/gm;
const VARIABLE =
  /^[ \t]*((?:export[ \t]+)?\w+)[ \t]*=[ \t]*((?:"(?:\\[^]|[^"\\])*"|'[^']*')?(?:\\\n|.)*)/gm;

/** Corosync's init script is a shell script, so `export` is allowed. */
const KEY_VARIABLE = /^(?:export\s+)?COROSYNC_TOTEM_AUTHKEY_FILE=(\/.+)$/;

export type UnitSettings = {
  readonly files: readonly {
    readonly path: string;
    readonly content: string;
    readonly mode: number;
  }[];
  /** One message for each setting. Values are left out, because they may be credentials. */
  readonly notes: readonly string[];
  /** The path of the cluster key, if a variable of Corosync's unit names one. */
  readonly keyFile: string | undefined;
};

type Findings = {
  readonly root: string;
  readonly notes: string[];
  readonly unit: string[];
  readonly service: string[];
  readonly variables: string[];
  keyFile?: string;
};

type Setting = { readonly place: string; readonly name: string; readonly value: string };

export function readUnitSettings(root: string): UnitSettings {
  const found: Findings = { root, notes: [], unit: [], service: [], variables: [] };
  for (const program of PROGRAMS) {
    // The daemon reads SBD's file itself, and reports what it does not support.
    for (const directory of program === 'sbd' ? [] : ['etc/default', 'etc/sysconfig'])
      takeEnvironmentFile(found, program, `${directory}/${program}`);
    takeUnitFiles(found, program);
  }
  nameDependents(found);
  const { unit, variables, notes } = found;
  const service = [
    ...found.service,
    ...(variables.length > 0 ? [`EnvironmentFile=-/${CARRIED_ENVIRONMENT}`] : []),
  ];
  const directives =
    unit.length + service.length > 0 ? ['[Unit]', ...unit, '[Service]', ...service] : [];
  const file = (path: string, lines: readonly string[], mode: number): UnitSettings['files'] =>
    lines.length === 0 ? [] : [{ path, content: `${lines.join('\n')}\n`, mode }];
  return {
    files: [
      ...file(CARRIED_ENVIRONMENT, variables, 0o600),
      ...file(CARRIED_DROP_IN, directives, 0o644),
    ],
    notes: [...new Set(notes)],
    keyFile: found.keyFile,
  };
}

function takeEnvironmentFile(found: Findings, program: string, path: string): void {
  for (const setting of readSettings(found, path, VARIABLE)) {
    const assignment = `${setting.name}=${setting.value}`;
    if (takeKeyFile(found, program, assignment)) continue;
    if (decide(found, setting, CARRIED_ENVIRONMENT, whyNotCarried(program, setting.name)))
      found.variables.push(assignment);
  }
}

/** Returns true if the assignment names Corosync's key, which the migration copies. */
function takeKeyFile(found: Findings, program: string, assignment: string): boolean {
  const [, path] = KEY_VARIABLE.exec(assignment.replace(/["']/g, '').trim()) ?? [];
  if (program !== 'corosync' || path === undefined) return false;
  found.keyFile = path;
  return true;
}

function takeUnitFiles(found: Findings, program: string): void {
  const unit = `${UNIT_DIRECTORY}/${program}.service`;
  const dropIns = DROP_IN_DIRECTORIES.flatMap((each) =>
    listFiles(found, `${each}/${program}.service.d`),
  );
  for (const path of [unit, ...dropIns.filter((each) => each.endsWith('.conf'))])
    for (const setting of readSettings(found, path, DIRECTIVE))
      takeDirective(found, program, setting);
  for (const name of ['Wants', 'Requires'])
    for (const path of listFiles(found, `${unit}.${name.toLowerCase()}`))
      takeDirective(found, program, {
        place: join(found.root, path),
        name,
        value: path.replace(/.*\//, ''),
      });
}

function takeDirective(found: Findings, program: string, setting: Setting): void {
  const { name } = setting;
  const value = setting.value.replaceAll('\\\n', ' ').trim();
  const words = value.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\S)+/g) ?? [];
  if (name === 'EnvironmentFile' && /^-?\/[^*?[%]+$/.test(value)) {
    if (!value.endsWith('/sbd')) takeEnvironmentFile(found, program, value.replace(/^-/, ''));
  } else if (name === 'Environment') {
    const carried = words.filter((word) => {
      if (takeKeyFile(found, program, word)) return false;
      const variable = /\w+/.exec(word)?.[0] ?? '';
      return decide(
        found,
        { ...setting, name: variable },
        CARRIED_DROP_IN,
        whyNotCarried(program, variable),
      );
    });
    found.service.push(...carried.map((word) => `Environment=${word}`));
  } else if (DEPENDENCY.test(name)) {
    const others = words.filter((word) => !OLD_UNIT.test(word));
    if (others.length > 0 && decide(found, setting, CARRIED_DROP_IN, undefined))
      found.unit.push(`${name}=${others.join(' ')}`);
  } else {
    const isInherited = program === 'pacemaker' && INHERITED.test(name);
    const reason = isInherited ? undefined : 'if you still need it, run systemctl edit holdfast';
    if (decide(found, setting, CARRIED_DROP_IN, reason)) found.service.push(`${name}=${value}`);
  }
}

/** Adds the note about a setting, and returns true if it is carried over. */
function decide(
  { root, notes }: Findings,
  { place, name }: Setting,
  target: string,
  reason: string | undefined,
): boolean {
  const verdict =
    reason === undefined ? `carried over to ${join(root, target)}` : `not carried over; ${reason}`;
  notes.push(`${place}: ${name} is ${verdict}`);
  return reason === undefined;
}

function nameDependents(found: Findings): void {
  const paths = listFiles(found, UNIT_DIRECTORY)
    .filter((path) => !OLD_UNIT.test(path))
    .flatMap((path) => (path.endsWith('.d') ? listFiles(found, path) : path));
  for (const { place, name, value } of paths.flatMap((path) =>
    readSettings(found, path, DIRECTIVE),
  )) {
    const [unit] = OLD_UNIT.exec(value) ?? [];
    if (unit !== undefined)
      found.notes.push(
        `${place}: ${name} refers to ${unit}, which will no longer run; use holdfast.service instead`,
      );
  }
}

function listFiles({ root }: Findings, directory: string): readonly string[] {
  const path = join(root, directory, '/');
  return existsSync(path)
    ? readdirSync(path)
        .sort()
        .map((name) => `${directory}/${name}`)
    : [];
}

function readSettings({ root, notes }: Findings, file: string, form: RegExp): readonly Setting[] {
  const path = join(root, file);
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() !== true) return [];
    if (stats.size > SMALL_FILE_BYTES_MAX) throw new Error('it is larger than 1 MiB');
    const text = decodeText(readFileSync(path)).replace(/\r\n?/g, '\n');
    let [line, counted] = [1, 0];
    return [...text.matchAll(form)].map(({ 1: name = '', 2: value = '', index }) => {
      line += text.slice(counted, index).split('\n').length - 1;
      counted = index;
      return { place: `${path}:${line}`, name, value };
    });
  } catch (cause) {
    notes.push(
      `${path} cannot be read, so its settings are not carried over: ${errorMessage(cause)}`,
    );
    return [];
  }
}
