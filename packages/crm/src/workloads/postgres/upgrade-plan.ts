/** Plans a major upgrade. No step changes the old configuration or moves the old data, so the old version can return. */
import { posix } from 'node:path';
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import type { RecipePlan, HostStep } from '../common/plan.ts';
import { freeDirectoryStep, saveConfigurationStep, stopServerSteps } from './handover.ts';
import { reloadSteps } from './host-tools.ts';
import { directoryLoss } from './plan.ts';
import { type UpgradeFacts, type UpgradeNode, withVersion } from './upgrade-facts.ts';
import { COPY_FUNCTIONS } from '../common/copy-tree.ts';

export type UpgradePlan = Pick<RecipePlan, 'losses' | 'warnings'> & {
  /** The steps that run while the old version is in service. */
  readonly preparation: readonly HostStep[];
  readonly conversion: HostStep;
  /** The steps that run when the new version is in service. */
  readonly completion: readonly HostStep[];
  /** The new values of the resource's parameters. */
  readonly parameters: Readonly<Record<string, string>>;
};

type Upgrade = UpgradeFacts & {
  readonly stamp: string;
  readonly pgdata: string;
  readonly configFile: string;
  readonly oldConfigFile: string;
};

/** The entries of a data directory that are not the administrator's own files. */
const SERVER_FILES =
  'base|global|log|lost+found|PG_VERSION|postmaster.*|*.signal|backup_*|tablespace_map*|current_logfiles|pg_*';
/** pg_upgrade keeps logical slots and the state of subscriptions only from this version on. */
const KEEPS_LOGICAL_STATE = 17;
/** initdb enables checksums by default from this version on. */
const DEFAULT_CHECKSUMS = 18;

export function planUpgrade(
  facts: UpgradeFacts,
  stamp: string,
): Result<UpgradePlan, readonly string[]> {
  const { database, version, bindir, nodes } = facts;
  const [{ old, next }] = nodes;
  const pgdata = next.directory;
  const { config_file: configured, log_file: logFile } = database.parameters;
  const oldConfigFile = configured ?? `${old.directory}/postgresql.conf`;
  const isSeparate = !oldConfigFile.startsWith(`${old.directory}/`);
  const configFile = isSeparate
    ? withVersion(oldConfigFile, old.version, version)
    : pgdata + oldConfigFile.slice(old.directory.length);
  if (posix.dirname(configFile) === posix.dirname(oldConfigFile))
    return fail([
      `the directory of ${oldConfigFile} is not named after the version, so both versions would share it; run pg_upgrade yourself, and then crm postgres adopt ${old.node}`,
    ]);
  const upgrade = { ...facts, stamp, pgdata, configFile, oldConfigFile };
  return ok({
    preparation: [
      ...nodes.flatMap((node) => directorySteps(upgrade, node)),
      createStep(upgrade),
      ...(isSeparate ? nodes.flatMap((node) => configurationSteps(upgrade, node)) : []),
      commandsStep(old.node, 'check the database with pg_upgrade', [
        verifyConfiguration(upgrade),
        ...pgUpgrade(upgrade, ['--check', `--old-port=${old.port ?? ''}`]),
      ]),
    ],
    conversion: commandsStep(old.node, 'upgrade the stopped database', [
      // The agent leaves this file if a unit would start the server at boot.
      shellLine('rm', '-f', `${old.directory}/standby.signal`),
      ...pgUpgrade(upgrade, []),
    ]),
    completion: [
      // The old version keeps its own drop-in, in case it returns.
      ...nodes.flatMap(({ host }) =>
        reloadSteps(host, {
          name: `${database.id}-${version}`,
          binaries: bindir,
          directory: pgdata,
        }),
      ),
      commandsStep(old.node, "collect the planner's statistics", [
        asPostgres(
          ...['env', 'PGOPTIONS=-c synchronous_commit=local', `${bindir}/vacuumdb`, '--all'],
          ...['--analyze-in-stages', `--port=${old.port ?? ''}`],
        ) + ` --host="$(sed -n 5p ${shellLine(`${pgdata}/postmaster.pid`)})"`,
      ]),
    ],
    parameters: {
      pgdata,
      bindir,
      ...(configured === undefined ? {} : { config_file: configFile }),
      ...(logFile === undefined ? {} : { log_file: withVersion(logFile, old.version, version) }),
    },
    losses: [...nodes.flatMap((node) => directoryLoss(node.next, stamp)), ...logicalLoss(facts)],
    warnings: [
      `${database.clone} will be stopped while pg_upgrade copies the data, and cannot fail over until the standby has a new copy`,
    ],
  });
}

function logicalLoss({ server, nodes: [{ old }] }: UpgradeFacts): RecipePlan['losses'] {
  const names = [...server.all('slot'), ...server.all('subscription')];
  if (names.length === 0 || Number(old.version) >= KEEPS_LOGICAL_STATE) return [];
  const description = `pg_upgrade from version ${old.version} loses the position of these logical slots and subscriptions: ${names.join(', ')}`;
  return [{ description, token: 'logical-replication' }];
}

function commandsStep(node: string, title: string, commands: readonly string[]): HostStep {
  return { kind: 'commands', node, title, commands, undo: [] };
}

function asPostgres(...command: readonly string[]): string {
  return shellLine('runuser', '-u', 'postgres', '--', ...command);
}

function directorySteps(
  { bindir, stamp, waldir, pgdata, version }: Upgrade,
  { next }: UpgradeNode,
): readonly HostStep[] {
  // The database of an earlier attempt takes its tablespaces along, because the new one needs the same paths.
  const tablespaces = commandsStep(next.node, `move the tablespaces of ${pgdata} aside`, [
    `for path in ${shellLine(pgdata)}/pg_tblspc/*/PG_${version}_*; do link=\${path%/*}; [ -L "$link" ] || continue`,
    `  aside=$(readlink -f "$link")/before-${stamp}; ${asPostgres('mkdir')} "$aside"; mv "$path" "$aside"; ln -sfn "$aside" "$link"`,
    'done',
  ]);
  const steps = [
    ...stopServerSteps(next, bindir),
    ...(next.content === 'database' ? [tablespaces] : []),
    freeDirectoryStep(next, stamp),
  ];
  if (waldir === undefined) return steps;
  const commands = [
    shellLine('install', '-d', '-m', '700', '-o', 'postgres', '-g', 'postgres', waldir),
    `${shellLine('echo', waldir)} | ${asPostgres('tee', `${pgdata}.waldir`)}`,
  ];
  return [...steps, commandsStep(next.node, `create ${waldir}`, commands)];
}

function createStep(upgrade: Upgrade): HostStep {
  const { bindir, pgdata, nodes } = upgrade;
  const [{ old }] = nodes;
  const copy = `cp -a -- "$file" ${shellLine(pgdata)}`;
  return commandsStep(old.node, `create an empty database with the same settings in ${pgdata}`, [
    asPostgres(`${bindir}/initdb`, `--pgdata=${pgdata}`, ...initdbOptions(upgrade)),
    `for file in ${shellLine(old.directory)}/*; do case \${file##*/} in *.conf) ${copy} ;; ${SERVER_FILES}) ;; *) ${copy} ;; esac; done`,
    replacePaths(upgrade, pgdata),
  ]);
}

function initdbOptions({ server: { first }, version, waldir }: Upgrade): readonly string[] {
  const provider = { i: 'icu', b: 'builtin' }[first('datlocprovider')];
  const locale = first('datlocale') || first('daticulocale');
  const withoutChecksums = Number(version) < DEFAULT_CHECKSUMS ? [] : ['--no-data-checksums'];
  return [
    ...['--auth-local=peer', '--auth-host=reject', `--encoding=${first('encoding_name')}`],
    ...[`--lc-collate=${first('datcollate')}`, `--lc-ctype=${first('datctype')}`],
    `--wal-segsize=${Number(first('wal_segment_size')) / 2 ** 20}`,
    ...(provider === undefined
      ? []
      : [`--locale-provider=${provider}`, `--${provider}-locale=${locale}`]),
    ...(first('data_checksums') === 'on' ? ['--data-checksums'] : withoutChecksums),
    ...(waldir === undefined ? [] : [`--waldir=${waldir}`]),
  ];
}

/** Each node keeps its own settings. Links are followed, so that the old version's files are not edited through them. */
function configurationSteps(upgrade: Upgrade, { host }: UpgradeNode): readonly HostStep[] {
  const [from, to] = [posix.dirname(upgrade.oldConfigFile), posix.dirname(upgrade.configFile)];
  return [
    saveConfigurationStep(host.node, to, upgrade.stamp),
    commandsStep(host.node, `copy ${from} to ${to}`, [
      COPY_FUNCTIONS,
      shellLine('copy_tree', from, to, '--dereference'),
      replacePaths(upgrade, to),
      verifyConfiguration(upgrade),
    ]),
  ];
}

function replacePaths(upgrade: Upgrade, directory: string): string {
  const { version, pgdata, configFile, oldConfigFile, nodes } = upgrade;
  const [{ old }] = nodes;
  const replacements = new Map([
    [old.directory, pgdata],
    [posix.dirname(oldConfigFile), posix.dirname(configFile)],
  ]);
  const escape = (path: string): string => path.replace(/[\\.*[^$&,]/g, '\\$&');
  const script = [
    ...[...replacements].map(([from, to]) => `s,${escape(from)}\\([/']\\),${escape(to)}\\1,g`),
    `/^external_pid_file/s,/${old.version}-,/${version}-,`,
  ].join('; ');
  return shellLine(
    'find',
    directory,
    '-type',
    'f',
    '-name',
    '*.conf',
    '-exec',
    'sed',
    '-i',
    script,
    '{}',
    '+',
  );
}

/** The new version reports the settings that it no longer supports. */
function verifyConfiguration({ bindir, pgdata, configFile, oldConfigFile }: Upgrade): string {
  const show = asPostgres(
    ...[`${bindir}/postgres`, '-C', 'data_directory', '-D', posix.dirname(configFile)],
    ...['-c', `config_file=${configFile}`],
  );
  const error = `${configFile} is invalid or names another data directory; correct ${oldConfigFile}, from which it is made`;
  return `case $(${show}) in ${shellLine(pgdata)} | ${shellLine(posix.dirname(configFile))}) ;; *) ${shellLine('echo', error)} >&2; exit 1; esac`;
}

/** The archive is configured for the old database, so the new one must not write to it yet. */
function pgUpgrade(upgrade: Upgrade, options: readonly string[]): readonly string[] {
  const { bindir, oldBindir, pgdata, configFile, oldConfigFile, nodes } = upgrade;
  const settings = (...pairs: readonly string[]): string =>
    shellLine(...[...pairs, 'synchronous_standby_names='].flatMap((pair) => ['-c', pair]));
  const command = asPostgres(
    ...[`${bindir}/pg_upgrade`, `--old-bindir=${oldBindir}`, `--new-bindir=${bindir}`],
    ...[`--old-datadir=${nodes[0].old.directory}`, `--new-datadir=${pgdata}`],
    `--old-options=${settings(`config_file=${oldConfigFile}`)}`,
    `--new-options=${settings(`config_file=${configFile}`, 'archive_mode=off')}`,
    ...options,
  );
  const directory = `${pgdata}.upgrade`;
  return [
    `${asPostgres('mkdir', '-p', '-m', '700', directory)}; cd ${shellLine(directory)}`,
    `${command} >upgrade.log 2>&1 || { grep . upgrade.log >&2; echo "see $PWD/upgrade.log" >&2; exit 1; }`,
  ];
}
