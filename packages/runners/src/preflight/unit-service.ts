/** Checks what systemd needs to run the commands of a service, as listed in systemd.exec(5). */
import { basename, dirname } from 'node:path';
import { checkAccount } from './accounts.ts';
import { checkCommand, checkServiceCommand } from './commands.ts';
import { readElf } from './elf.ts';
import { parseEnvironmentFile } from './environment-file.ts';
import { checkDirectory, checkFile, checkOutputFile, expandPattern } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { Launch } from './launch.ts';
import { guessPaths } from './references.ts';
import { expandVariables, parseAssignments, splitWords } from './shell-text.ts';
import {
  listed,
  type UnitCommand,
  unitCommands,
  type UnitSettings,
  writtenSettings,
} from './unit-settings.ts';
import { pathsIn } from './summaries.ts';

const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const MANAGED_DIRECTORIES = [
  ['RuntimeDirectory', '/run'],
  ['StateDirectory', '/var/lib'],
  ['CacheDirectory', '/var/cache'],
  ['LogsDirectory', '/var/log'],
] as const;
/** Commands that create nothing, or for which `checkCommand` knows what they create. */
const UNDERSTOOD =
  /^(test|\[|grep|cat|ls|stat|mountpoint|cp|ln|ch(own|mod|grp)|(ba|da)?sh|python.*|perl|.*(check|verify|valid).*)$/;
/** A program reads the file in such an option. */
const CONFIGURATION_OPTION = /(?<=^| )(-c|--?conf[\w-]*)[ =]\S+/g;

export async function checkServiceUnit(inspection: Inspection, unit: UnitSettings): Promise<void> {
  const env = await readEnvironment(inspection, unit);
  const root = unit.RootDirectory || unit.RootImage;
  if (root !== '') {
    await inspection.find('file', root);
    inspection.unknown.add(`the files of ${unit.Id} are in ${root}`);
    return;
  }
  const user =
    unit.DynamicUser === 'yes'
      ? undefined
      : await checkAccount(inspection, unit.User, listed(unit, 'Group', 'SupplementaryGroups'));
  const account = unit.AmbientCapabilities.includes('cap_dac') ? undefined : user;
  inspection.isUnprivileged = user !== undefined || unit.DynamicUser === 'yes';
  await excludeManagedPaths(inspection, unit);
  await checkNamedPaths(inspection, unit);
  const directory = /^[!-]?(\/.*)/.exec(unit.WorkingDirectory)?.[1] ?? '/';
  const launch = { account, directory, env, hasCapabilities: unit.AmbientCapabilities !== '' };
  if (unit.WorkingDirectory.startsWith('/') && !unit.ExecStartPreEx.includes(directory))
    await checkDirectory(inspection, directory, account);
  await checkCommands(inspection, unit, launch);
  await guessPaths(inspection, pathsIn(unit.PIDFile), launch);
}

async function readEnvironment(inspection: Inspection, unit: UnitSettings): Promise<Launch['env']> {
  const env = {
    PATH: listed(unit, 'ExecSearchPath').join(':') || DEFAULT_PATH,
    ...parseAssignments(listed(unit, 'Environment')),
  };
  for (const [, pattern = '', isOptional] of unit.EnvironmentFiles.matchAll(
    /^(.*) \(ignore_errors=(\w+)\)$/gm,
  ))
    for (const path of await expandPattern(inspection, pattern)) {
      if (isOptional === 'no') await checkFile(inspection, path, undefined);
      // Such a file may exist only while the service runs, or may set any variable.
      const state = await inspection.paths.look(path);
      if (state.kind === 'unknown') Object.assign(env, { LD_LIBRARY_PATH: path });
      if (state.path.startsWith('/run/') || unit.ExecStartPreEx.includes(path)) continue;
      const text = await inspection.text(path);
      if (text !== undefined) inspection.texts.set(path, text);
      inspection.listSetting(path);
      await inspection.record(path, false);
      Object.assign(env, parseEnvironmentFile(text ?? ''));
    }
  return env;
}

async function excludeManagedPaths(inspection: Inspection, unit: UnitSettings): Promise<void> {
  const { paths } = inspection;
  for (const [property, parent] of MANAGED_DIRECTORIES)
    for (const name of listed(unit, property)) {
      await checkDirectory(inspection, `${parent}/${name}`, undefined, 'create');
      await paths.exclude(`${parent}/${name}`, 'is created by systemd');
    }
  for (const name of listed(unit, 'ConfigurationDirectory')) {
    inspection.created.add(`/etc/${name}`);
    inspection.settingDirectories.add(`/etc/${name}`);
  }
  if (unit.PrivateTmp === 'yes')
    for (const path of ['/tmp', '/var/tmp']) await paths.exclude(path, 'is private');
  for (const entry of listed(unit, 'BindPaths', 'BindReadOnlyPaths')) {
    const [source = '', target = source] = entry.split(':');
    if (source.startsWith('/')) await inspection.find('file', source);
    if (target !== source) await paths.exclude(target, 'is mounted by systemd');
  }
}

async function checkNamedPaths(inspection: Inspection, unit: UnitSettings): Promise<void> {
  for (const path of listed(unit, 'ReadWritePaths', 'ReadOnlyPaths', 'InaccessiblePaths'))
    if (path.startsWith('/') && !unit.ExecStartPreEx.includes(path))
      await inspection.find('directory', path);
  const streams = new Map(writtenSettings(unit, 'Standard(?:Input|Output|Error)'));
  const credentials = unit.text.includes('SetCredential')
    ? []
    : writtenSettings(unit, 'LoadCredential(?:Encrypted)?');
  for (const [name, value] of [...streams, ...credentials]) {
    const [, path] = /^[^:]+:(\/[^%]*)$/.exec(value) ?? [];
    if (path === undefined) continue;
    if (/Output|Error/.test(name)) await checkOutputFile(inspection, path, undefined);
    else await inspection.find('file', path);
    if (name.startsWith('Load')) inspection.listSetting(path);
  }
}

async function checkCommands(
  inspection: Inspection,
  unit: UnitSettings,
  launch: Launch,
): Promise<void> {
  const [main] = unitCommands(unit, 'ExecStartEx');
  if (main === undefined && writtenSettings(unit, 'ExecStart').length > 0)
    inspection.cannotTell(`the command of ${unit.Id} was not understood`);
  const isStartOnly = /^(yes|true|on|1)$/.test(
    writtenSettings(unit, 'PermissionsStartOnly').at(-1)?.[1] ?? '',
  );
  for (const property of [
    'ExecConditionEx',
    'ExecStartPreEx',
    'ExecStartEx',
    'ExecStartPostEx',
  ] as const)
    for (const command of unitCommands(unit, property)) {
      const isMain = property === 'ExecStartEx';
      const isPrivileged = /privileged|no-setuid/.test(command.flags) || (isStartOnly && !isMain);
      if (property === 'ExecStartPreEx') await notePrepared(inspection, command, main);
      await checkUnitCommand(
        inspection,
        command,
        isPrivileged ? { ...launch, account: undefined } : launch,
        isMain,
      );
    }
}

/** An unknown program may create the files in its arguments and, unless it can be read as a script, any directory. */
async function notePrepared(
  inspection: Inspection,
  { words: [program = '', ...args] }: UnitCommand,
  main: UnitCommand | undefined,
): Promise<void> {
  if (program === main?.words[0] || UNDERSTOOD.test(basename(program))) return;
  for (const path of pathsIn(args.join(' ').replace(CONFIGURATION_OPTION, '')))
    inspection.created.add(path);
  const isPackaged = /^(\.|(\/usr)?\/s?bin)$/.test(dirname(program));
  const isOpaque =
    !isPackaged && (await readElf(await inspection.paths.look(program))) !== undefined;
  inspection.createsDirectories ||= isOpaque || program.includes('tmpfiles');
}

async function checkUnitCommand(
  inspection: Inspection,
  { words: [program = '', ...args], flags }: UnitCommand,
  launch: Launch,
  isMain: boolean,
): Promise<void> {
  const { env } = launch;
  const expanded = args.flatMap((word) =>
    /^\$\w+$/.test(word) ? splitWords(expandVariables(word, env)) : expandVariables(word, env),
  );
  // systemd searches its own directories, whatever the service's PATH is.
  const own = program.includes('/')
    ? launch
    : { ...launch, env: { ...env, PATH: `${DEFAULT_PATH}:${env['PATH'] ?? ''}` } };
  const check = (): Promise<void> =>
    (isMain ? checkServiceCommand : checkCommand)(inspection, [program, ...expanded], own);
  await (flags.includes('ignore-failure') && !isMain ? inspection.tolerate(check) : check());
}
