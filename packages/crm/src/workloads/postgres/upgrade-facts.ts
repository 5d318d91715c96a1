/** Inspects both nodes for a major upgrade, without changing them. */
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import {
  type NodePair,
  onBothNodes,
  probeNode,
  type ProbeOutput,
  type RecipeNode,
} from '../../change/nodes.ts';
import { checkModules, queryDatabaseContents } from './contents.ts';
import {
  inspectDirectory,
  inspectPostgresHost,
  type PostgresHost,
  type PostgresInstance,
} from './instances.ts';
import { psqlCommand } from './source.ts';
import { formatVolumeBytes } from '../volume/text.ts';
import type { Database } from './database.ts';

export type UpgradeChoices = {
  readonly version: string;
  readonly bindir?: string | undefined;
  readonly pgdata?: string | undefined;
  readonly waldir?: string | undefined;
};

export type UpgradeNode = {
  readonly host: PostgresHost;
  readonly old: PostgresInstance;
  /** The directory for the upgraded database. */
  readonly next: PostgresInstance;
};

export type UpgradeFacts = {
  readonly database: Database;
  readonly version: string;
  readonly bindir: string;
  readonly oldBindir: string;
  readonly waldir: string | undefined;
  /** The primary comes first. */
  readonly nodes: readonly [UpgradeNode, UpgradeNode];
  /** The result of `QUERY`. */
  readonly server: ProbeOutput;
};

/** The columns of pg_database differ between versions, so they are read through JSON. */
const QUERY = `SELECT key || '=' || value FROM pg_database d, jsonb_each_text(to_jsonb(d)) WHERE datname = 'template0'
UNION ALL SELECT 'encoding_name=' || pg_encoding_to_char(encoding) FROM pg_database WHERE datname = 'template0'
UNION ALL SELECT name || '=' || setting FROM pg_settings WHERE name IN ('data_checksums', 'wal_segment_size', 'archive_mode')
UNION ALL SELECT name || '=' || setting FROM pg_config WHERE name IN ('BINDIR', 'PKGLIBDIR', 'SHAREDIR')
UNION ALL SELECT 'slot=' || slot_name FROM pg_replication_slots WHERE slot_type = 'logical'
UNION ALL SELECT 'subscription=' || subname FROM pg_subscription`;

/** Replaces the major version in a path, as in /var/lib/postgresql/15/main, /usr/share/postgresql15 or postgresql-15-main.log. */
export function withVersion(path: string, old: string, version: string): string {
  return path.replace(new RegExp(`(?<=[/-]|/postgresql)${old}(?=[/-]|$)`), version);
}

export async function inspectUpgrade(
  pair: NodePair,
  database: Database,
  choices: UpgradeChoices,
): Promise<Result<UpgradeFacts, readonly string[]>> {
  const nodes = await onBothNodes(pair, (node) => inspectNode(node, database, choices));
  if (!nodes.ok) return fail([nodes.fault]);
  const [{ host, old }] = nodes.value;
  const { version, bindir = host.binaries.get(version), waldir } = choices;
  if (Number(version) <= Number(old.version))
    return fail([`${database.id} already runs PostgreSQL ${old.version}; name a later version`]);
  if (bindir === undefined)
    return fail([`${host.node}: PostgreSQL ${version} is not installed; install it on both nodes`]);
  const oldBindir = database.parameters['bindir'] ?? host.binaries.get(old.version) ?? '';
  const psql = psqlCommand(oldBindir, old.port ?? 0, old.socketDirectory);
  const server = await probeNode(pair[0], `${psql} --command="$1" || exit`, [QUERY]);
  if (!server.ok) return fail([server.fault]);
  const found = { nodes: nodes.value, server: server.value };
  const facts = { database, version, bindir, oldBindir, waldir, ...found };
  const errors = [
    ...(await findNodeErrors(pair[0], facts, facts.nodes[0])),
    ...(await findNodeErrors(pair[1], facts, facts.nodes[1])),
  ];
  if (errors.length === 0) errors.push(...(await findMissingModules(pair, facts, psql)));
  return errors.length === 0 ? ok(facts) : fail(errors);
}

async function inspectNode(
  node: RecipeNode,
  { pgdata }: Database,
  choices: UpgradeChoices,
): Promise<Result<UpgradeNode, string>> {
  const host = await inspectPostgresHost(node);
  if (!host.ok) return host;
  const old = await inspectDirectory(node, host.value, pgdata);
  if (!old.ok) return old;
  const renamed = withVersion(pgdata, old.value.version, choices.version);
  const directory =
    choices.pgdata ?? (renamed === pgdata ? `${pgdata}-${choices.version}` : renamed);
  const next = await inspectDirectory(node, host.value, posix.resolve(directory));
  return next.ok ? ok({ host: host.value, old: old.value, next: next.value }) : next;
}

const PROBE = `[ ! -x "$1/pg_upgrade" ] || "$1/postgres" --version | emit version
readlink -- "$2/pg_wal" | emit wal
old=$(readlink -m -- "$2")/; new=$(readlink -m -- "$3")/
case $old in "$new"*) echo overlap=yes; esac
case $new in "$old"*) echo overlap=yes; esac
[ -z "$4" ] || ls -A -- "$4" 2>/dev/null | emit waldir`;

async function findNodeErrors(
  node: RecipeNode,
  { version, bindir, waldir }: UpgradeFacts,
  { old, next }: UpgradeNode,
): Promise<readonly string[]> {
  const probed = await probeNode(node, PROBE, [
    bindir,
    old.directory,
    next.directory,
    waldir ?? '',
  ]);
  if (!probed.ok) return [probed.fault];
  const { first } = probed.value;
  const checks = [
    [
      /\d+/.exec(first('version'))?.[0] !== version,
      `${bindir} does not have the programs of PostgreSQL ${version}; install them`,
    ],
    [
      first('overlap') !== '' || next.isMountPoint || next.parent === 'read-only',
      `${next.directory} must be separate from ${old.directory}, not a mount point, and in a directory that postgres can write to; choose another --pgdata`,
    ],
    [
      first('wal') !== '' && waldir === undefined,
      `the WAL is in ${first('wal')}; name a new directory on that disk with --waldir`,
    ],
    [first('waldir') !== '', `${waldir ?? ''} is not empty; choose another --waldir`],
    [
      next.freeBytes < old.sizeBytes,
      `the upgraded copy needs ${formatVolumeBytes(old.sizeBytes)} in ${next.directory}, but only ${formatVolumeBytes(next.freeBytes)} are free`,
    ],
  ] as const;
  return checks.filter(([applies]) => applies).map(([, error]) => `${node.name}: ${error}`);
}

/** pg_upgrade checks the primary's libraries. The standby needs each one that the primary has. */
async function findMissingModules(
  [primary, standby]: NodePair,
  { bindir, version, server, nodes: [{ old }] }: UpgradeFacts,
  psql: string,
): Promise<readonly string[]> {
  const libraries = posix.join(
    bindir,
    posix.relative(server.first('BINDIR'), server.first('PKGLIBDIR')),
  );
  const shared = withVersion(server.first('SHAREDIR'), old.version, version);
  const contents = await queryDatabaseContents(primary, psql, (module) =>
    module.replace(server.first('PKGLIBDIR'), libraries).replace(server.first('SHAREDIR'), shared),
  );
  return contents.ok ? checkModules(standby, contents.value) : [contents.fault];
}
