/** Builds the steps that hand existing servers and directories over to the cluster, and their rollback. */
import { posix } from 'node:path';
import { isIPv6 } from 'node:net';
import { shellLine } from '@holdfast/base';
import { postgresMarksOf } from '@holdfast/base/postgres-marks';
import { SETUP_DIRECTORY } from '@holdfast/crm-status';
import { type CommandsStep, type RecipeStep, type HostStep } from '../common/plan.ts';
import { releaseUnitSteps } from '../common/units.ts';
import type { PostgresInstance } from './instances.ts';
import type { SourceServer } from './source.ts';
import { COPY_FUNCTIONS } from '../common/copy-tree.ts';

/** A base backup uses two WAL senders, and a standby uses one. */
const WAL_SENDERS_MIN = 3;

/** The agent of each node creates these files itself, so they are never copied. */
export function agentFilesOf(directory: string): readonly string[] {
  return Object.values(postgresMarksOf(directory));
}

/** Returns the steps that stop a server and keep the host from starting it at boot. */
export function stopServerSteps(instance: PostgresInstance, binaries: string): readonly HostStep[] {
  const { node, directory, unit, isUnitEnabled: isEnabled, isRunning, debianCluster } = instance;
  if (debianCluster === '' && instance.isUnitActive)
    return releaseUnitSteps(unit, { node, isEnabled, isActive: isRunning });
  const control = (action: string): string =>
    debianCluster === ''
      ? shellLine(
          ...['runuser', '-u', 'postgres', '--', `${binaries}/pg_ctl`, '-D', directory],
          ...(action === 'start' ? ['-l', `${directory}.log`] : []),
          action,
        )
      : shellLine('pg_ctlcluster', ...debianCluster.split('/'), action);
  const startFile = shellLine(`/etc/postgresql/${debianCluster}/start.conf`);
  const setMode = (from: string, to: string): string => `sed -i 's/^ *${from}/${to}/' ${startFile}`;
  // A missing start.conf means "auto".
  const disable = `${setMode('auto', 'manual')} || echo manual >${startFile}`;
  const actions = [
    ...(instance.isAutomatic ? [[disable, `${setMode('manual', 'auto')} || true`]] : []),
    ...(isRunning ? [[control('stop'), `${control('status')} || ${control('start')}`]] : []),
  ];
  const step: CommandsStep = {
    kind: 'commands',
    node,
    title: `stop the server of ${directory}, and do not start it at boot`,
    impact: isRunning ? `STOP the PostgreSQL server of ${directory} on ${node}.` : undefined,
    commands: actions.map(([command = '']) => command),
    undo: actions.map(([, undo = '']) => undo),
  };
  return [
    ...releaseUnitSteps(unit, { node, isEnabled, isActive: false }),
    ...(actions.length === 0 ? [] : [step]),
  ];
}

/** Returns the step that frees a directory for a new database or a copy. No data is deleted, even in a rollback. */
export function freeDirectoryStep(instance: PostgresInstance, stamp: string): HostStep {
  const { node, directory, content, parent } = instance;
  const [data, saved] = [shellLine(directory), shellLine(savedDirectory(directory, stamp))];
  const setAside = `[ -z "$(ls -A ${data} 2>/dev/null)" ] || mv -T ${data} ${shellLine(`${directory}.undone-${stamp}`)}`;
  const createParent = shellLine(
    'install',
    '-d',
    '-o',
    'postgres',
    '-g',
    'postgres',
    posix.dirname(directory),
  );
  const files = saveAgentFiles(directory, stamp);
  const step = { kind: 'commands', node, title: `prepare ${directory}` } as const;
  if (content === 'none')
    return {
      ...step,
      commands: [...(parent === 'missing' ? [createParent] : []), ...files.commands],
      undo: [setAside, ...files.undo],
    };
  return {
    ...step,
    title: `move ${content === 'pristine-database' ? 'the empty database in ' : ''}${directory} aside`,
    commands: [...files.commands, `mv -T ${data} ${saved}`],
    undo: [`if [ -e ${saved} ]; then ${setAside}; mv -T ${saved} ${data}; fi`, ...files.undo],
  };
}

export function savedDirectory(directory: string, stamp: string): string {
  return `${directory}.before-${stamp}`;
}

/** Returns the step that saves what the agent will change in a data directory that is kept. */
export function keepDirectoryStep(instance: PostgresInstance, stamp: string): RecipeStep {
  const { node, directory, isStandby } = instance;
  const backup = backUp(`${directory}/postgresql.auto.conf`, stamp);
  const files = saveAgentFiles(directory, stamp);
  const slots = noteSlots(directory, stamp);
  return {
    kind: 'commands',
    node,
    title: `keep the ${isStandby ? 'standby' : 'database'} in ${directory}`,
    commands: [...new Set([...backup.commands, ...files.commands, ...slots.commands])],
    undo: [
      ...backup.undo,
      ...(isStandby ? [] : [shellLine('rm', '-f', `${directory}/standby.signal`)]),
      ...slots.undo,
      ...files.undo,
    ],
  };
}

type ReplicationAccess = {
  readonly source: PostgresInstance;
  readonly server: SourceServer;
  readonly addresses: readonly string[];
  readonly stamp: string;
};

/** Returns the step that adds the settings and the pg_hba.conf entries that replication needs. */
export function allowReplicationStep(access: ReplicationAccess): RecipeStep {
  const { source, server, addresses, stamp } = access;
  const { config_file: configFile = '', hba_file: hbaFile = '' } = server.settings;
  const settings = neededSettings(server.settings).map(([name, value]) => {
    const isAltered = server.alteredSettings.includes(name);
    const file = isAltered ? `${source.directory}/postgresql.auto.conf` : configFile;
    // The file may lack a final newline.
    return `printf '\\n%s\\n' "${name} = ${value}" >>${shellLine(file)}`;
  });
  // The method md5 also accepts a SCRAM password, but the reverse is not true.
  const method = server.storedPassword.startsWith('md5') ? 'md5' : 'scram-sha-256';
  // The first matching entry applies, so the new ones are inserted at the top.
  const entries = addresses.flatMap((address) =>
    ['replication', 'postgres'].map((database) => {
      const entry = `host ${database} postgres ${address}/${isIPv6(address) ? 128 : 32} ${method}`;
      return shellLine('sed', '-i', '--follow-symlinks', `1i ${entry}`, hbaFile);
    }),
  );
  const backups = [configFile, hbaFile].map((file) => backUp(file, stamp));
  return {
    kind: 'commands',
    node: source.node,
    title: 'allow replication',
    commands: [...new Set(backups.flatMap(({ commands }) => commands)), ...settings, ...entries],
    undo: backups.flatMap(({ undo }) => undo),
  };
}

export function neededSettings(
  settings: SourceServer['settings'],
): readonly (readonly [name: string, value: string])[] {
  const listening = (settings['listen_addresses'] ?? '').split(',').map((each) => each.trim());
  const needed = [
    // The server must also listen on the floating address, which is added after it has started.
    [!listening.includes('*'), 'listen_addresses', "'*'"],
    [settings['wal_level'] === 'minimal', 'wal_level', 'replica'],
    [Number(settings['max_wal_senders']) < WAL_SENDERS_MIN, 'max_wal_senders', '10'],
    [Number(settings['max_replication_slots']) < 2, 'max_replication_slots', '10'],
    [settings['fsync'] === 'off', 'fsync', 'on'],
    [settings['full_page_writes'] === 'off', 'full_page_writes', 'on'],
  ] as const;
  return needed.filter(([isNeeded]) => isNeeded).map(([, name, value]) => [name, value]);
}

/**
 * Returns the step that saves the standby's own configuration directory before it is replaced. The backup is not kept
 * in /etc/postgresql, where Debian's tools would take it for another cluster.
 */
export function saveConfigurationStep(node: string, path: string, stamp: string): HostStep {
  const directory = shellLine(path);
  const saved = shellLine(`${backupDirectory(stamp)}/configuration`);
  return {
    kind: 'commands',
    node,
    title: `save ${path}`,
    commands: [
      COPY_FUNCTIONS,
      createBackupDirectory(stamp),
      `mkdir -p ${directory}`,
      `copy_tree ${directory} ${saved}.new`,
      `diff -rq --no-dereference ${directory}/ ${saved}.new >&2`,
      `mv -T ${saved}.new ${saved}`,
      `sync --file-system ${saved}`,
      `rm -r --one-file-system ${directory}`,
    ],
    undo: [
      COPY_FUNCTIONS,
      `if [ -e ${saved} ]; then [ ! -e ${directory} ] || mv -T --backup=numbered ${directory} ${saved}.undone; copy_tree ${saved} ${directory}; fi`,
    ],
  };
}

type Reversible = Pick<CommandsStep, 'commands' | 'undo'>;

/** The rollback keeps the version that it replaces, which the operator may have edited in the meantime. */
function backUp(file: string, stamp: string): Reversible {
  const saved = shellLine(`${backupDirectory(stamp)}/${posix.basename(file)}`);
  return {
    commands: [createBackupDirectory(stamp), `cp -p ${shellLine(file)} ${saved}`],
    undo: [
      `[ ! -s ${saved} ] || [ ! -e ${shellLine(file)} ] || cp -p --backup=numbered ${shellLine(file)} ${saved}.undone`,
      `[ ! -s ${saved} ] || cp -p ${saved} ${shellLine(file)}`,
    ],
  };
}

function createBackupDirectory(stamp: string): string {
  return shellLine('install', '-d', '-m', '700', backupDirectory(stamp));
}

function backupDirectory(stamp: string): string {
  return `${SETUP_DIRECTORY}/${stamp}`;
}

/** Files that already have the names of the agent's files are saved, and the rollback puts them back. */
function saveAgentFiles(directory: string, stamp: string): Reversible {
  const saved = shellLine(`${backupDirectory(stamp)}/beside${directory}`);
  const suffixes = agentFilesOf(directory).map((path) => path.slice(directory.length + 1));
  const each = `for suffix in ${suffixes.join(' ')}; do file=${shellLine(directory)}.$suffix`;
  return {
    commands: [
      createBackupDirectory(stamp),
      `mkdir -p ${saved}`,
      `${each}; [ ! -f "$file" ] || { cp -a "$file" ${saved}/$suffix; [ -L "$file" ] || cmp "$file" ${saved}/$suffix >&2; }; done`,
      `touch ${saved}/complete`,
    ],
    undo: [
      `[ ! -e ${saved}/complete ] || ${each}; [ ! -f "$file" ] || rm "$file"; find ${saved} -mindepth 1 -name $suffix -exec cp -aT {} "$file" ';'; done`,
    ],
  };
}

/** The rollback moves the slots that the agent has added aside, because they would retain WAL until the disk is full. */
function noteSlots(directory: string, stamp: string): Reversible {
  const slots = shellLine(`${directory}/pg_replslot`);
  const list = shellLine(`${backupDirectory(stamp)}/slots`);
  return {
    commands: [`ls ${slots} >${list}.new`, `mv ${list}.new ${list}`],
    undo: [
      `[ ! -e ${list} ] || for slot in $(ls ${slots} | grep ^holdfast_ | grep -vxFf ${list}); do mv -T --backup=numbered ${slots}/"$slot" ${list}."$slot"; done`,
    ],
  };
}
