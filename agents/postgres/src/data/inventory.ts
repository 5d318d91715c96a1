/** Looks at this node's data directory, and publishes the result for the other nodes. */
import { readlink } from 'node:fs/promises';
import {
  describePostgresLineage,
  parsePostgresLineage,
  READ_POSTGRES_LINEAGE,
} from '@holdfast/base/postgres-lineage';
import { publishPostgresReport, readPostgresView } from '../election/cluster.ts';
import { type PostgresControl, readPostgresControl } from '../server/control.ts';
import { listDirectory } from './disk.ts';
import type { PostgresView } from '../election/election.ts';
import type { PostgresFacts } from '../server/facts.ts';
import { hasPostgresFile, markPostgresAlone, postgresMarks, readPostgresAlone } from './marks.ts';
import { rememberPostgres } from '../memory.ts';
import type { PostgresReport } from '../election/report.ts';
import { isOwnPostgresShutdown } from '../shutdown.ts';
import {
  formatMegabytes,
  postgresConfigFile,
  type PostgresWorld,
  runAsPostgres,
} from '../world.ts';

const SIZE_TIMEOUT_MS = 5000;
const LINEAGE_TIMEOUT_MS = 8000;
const STANDBY_STATE = /archive recovery|in recovery/;
const STOPPED_FIELDS = {
  checkpoint: undefined,
  isShutDown: undefined,
  origin: undefined,
  isScored: undefined,
} as const;
const NO_DESCRIPTION = { description: undefined, lineage: undefined } as const;
const NO_DATA = {
  ...STOPPED_FIELDS,
  ...{ system: undefined, alone: undefined, slots: undefined },
  ...NO_DESCRIPTION,
} as const;

/** Returns the major version of the data, or undefined if the data is missing or incomplete. */
export async function readPostgresDataVersion(world: PostgresWorld): Promise<string | undefined> {
  const isIncomplete = (await world.files.read(postgresMarks(world).incomplete)) !== undefined;
  // A backup may have been restored over an interrupted copy.
  if (isIncomplete && !(await hasPostgresFile(world, 'recovery.signal'))) return undefined;
  return (await world.files.read(`${world.settings.data}/PG_VERSION`))?.trim();
}

/** Returns a file that a new copy would destroy in a data directory that has no database. */
export async function findStrayPostgresFile(world: PostgresWorld): Promise<string | undefined> {
  const { data } = world.settings;
  if ((await world.files.read(postgresMarks(world).incomplete)) !== undefined) return undefined;
  const isLinked = (await readlink(`${data}/pg_wal`).catch(() => undefined)) !== undefined;
  const wal = isLinked ? [] : await listDirectory(`${data}/pg_wal`);
  return [...(await listDirectory(data)), ...wal.map((name) => `pg_wal/${name}`)].find(
    (name) => !/(^|\/)(lost\+found|pg_wal|holdfast-copy)$/.test(name),
  );
}

export async function publishNoPostgresData(world: PostgresWorld): Promise<void> {
  await publishPostgresReport(world, NO_DATA);
}

export async function publishStoppedPostgres(world: PostgresWorld): Promise<void> {
  await publishPostgresReport(world, { ...NO_DATA, ...(await inspectStoppedData(world)) });
}

/** Publishes the report of a stopped server, and returns a view with it. `isNew` clears the other fields. */
export async function readStoppedPostgresView(
  world: PostgresWorld,
  isNew = false,
): Promise<PostgresView> {
  const [view, report] = await Promise.all([readPostgresView(world), inspectStoppedData(world)]);
  return publishInView(world, view, isNew ? { ...NO_DATA, ...report } : report);
}

async function inspectStoppedData(world: PostgresWorld): Promise<PostgresReport> {
  const version = await readPostgresDataVersion(world);
  if (version === undefined) return NO_DATA;
  const control = await readPostgresControl(world);
  const { system, checkpoint, state } = control;
  const origin = await findOrigin(world, control);
  const isShutDown = state === 'shut down' && origin !== 'restore';
  return { system, version, checkpoint, isShutDown, origin, alone: await readPostgresAlone(world) };
}

async function findOrigin(
  world: PostgresWorld,
  { state, isBlank }: PostgresControl,
): Promise<PostgresReport['origin']> {
  if (await isRestore(world)) return 'restore';
  if (isBlank) return 'blank';
  if (state !== 'shut down' || (await isOwnPostgresShutdown(world))) return undefined;
  return (await wasStartedOutside(world)) ? 'outside' : undefined;
}

/** The agent's own copies can inherit a target from an earlier restore, which means nothing. */
async function isRestore(world: PostgresWorld): Promise<boolean> {
  if (await hasPostgresFile(world, 'recovery.signal')) return true;
  const { files, settings } = world;
  const label = await files.read(`${settings.data}/backup_label`);
  if (label === undefined || /^(LABEL: holdfast|BACKUP METHOD: pg_rewind)$/m.test(label))
    return false;
  const paths = [postgresConfigFile(settings), `${settings.data}/postgresql.auto.conf`];
  const texts = await Promise.all(paths.map((path) => files.read(path)));
  return /^\s*recovery_target(_lsn|_name|_time|_xid)?[ \t=]+'?[^'\s=]/im.test(texts.join('\n'));
}

async function wasStartedOutside({ files, settings, node }: PostgresWorld): Promise<boolean> {
  const options = await files.read(`${settings.data}/postmaster.opts`);
  return options?.includes(`"cluster_name=${node}"`) === false;
}

async function publishInView(
  world: PostgresWorld,
  view: PostgresView,
  changes: PostgresReport,
): Promise<PostgresView> {
  const report = await publishPostgresReport(world, changes);
  return { ...view, reports: new Map([...view.reports, [view.self, report]]) };
}

/** Adds what an operator needs to choose a database. */
export async function publishPostgresDescription(
  world: PostgresWorld,
  view: PostgresView,
): Promise<PostgresView> {
  return publishInView(world, view, await describeDatabase(world, view));
}

/** Returns the view with this node's new report. `isDescribed` adds what an operator needs to choose a database. */
export async function publishRunningPostgres(
  world: PostgresWorld,
  view: PostgresView,
  { system }: PostgresFacts,
  isDescribed = false,
): Promise<PostgresView> {
  return publishInView(world, view, {
    ...{ ...STOPPED_FIELDS, system },
    version: await readPostgresDataVersion(world),
    alone: await readPostgresAlone(world),
    ...(isDescribed ? await describeDatabase(world, view) : NO_DESCRIPTION),
  });
}

/** Returns no changes if the description is already published. */
async function describeDatabase(
  world: PostgresWorld,
  { self, reports }: PostgresView,
): Promise<PostgresReport> {
  if (reports.get(self)?.description !== undefined) return {};
  const { data, binaries } = world.settings;
  const command = ['sh', '-c', READ_POSTGRES_LINEAGE, 'lineage', data, binaries];
  const [sizeBytes, { stdout }] = await Promise.all([
    measureSize(world),
    runAsPostgres(world, command, { timeoutMs: LINEAGE_TIMEOUT_MS }),
  ]);
  const lineage = parsePostgresLineage(stdout);
  const size = sizeBytes === undefined ? 'size unknown' : formatMegabytes(sizeBytes);
  const description = lineage ? `${size}, ${describePostgresLineage(lineage)}` : size;
  return { description, lineage: stdout };
}

async function measureSize(world: PostgresWorld): Promise<number | undefined> {
  const paths = ['base', 'pg_tblspc'].map((name) => `${world.settings.data}/${name}`);
  const { stdout } = await runAsPostgres(world, ['du', '-cskL', ...paths], {
    timeoutMs: SIZE_TIMEOUT_MS,
    env: { LC_ALL: 'C' },
  });
  const kilobytes = /^(\d+)\s+total$/m.exec(stdout)?.[1];
  return kilobytes === undefined ? undefined : Number(kilobytes) * 1024;
}

/**
 * A database that was a primary outside the cluster has acknowledged commits without waiting for any other node. The
 * control file shows this only until the server is started as a standby.
 */
export async function markUnmanagedPostgres(
  world: PostgresWorld,
  isRecorded: boolean,
): Promise<void> {
  if ((await readPostgresAlone(world)) !== undefined) return;
  if ((await hasPostgresFile(world, 'backup_label')) || !(await wasUnmanaged(world, isRecorded)))
    return;
  const { state, checkpoint } = await readPostgresControl(world);
  if (!STANDBY_STATE.test(state))
    await markPostgresAlone(world, { timeline: checkpoint.timeline, covered: [] });
}

/** The agent's next start would hide that this standby last ran without a connection to the primary. */
export async function noteDetachedPostgres(world: PostgresWorld): Promise<void> {
  if (!(await wasStartedOutside(world))) return;
  const altered = await world.files.read(`${world.settings.data}/postgresql.auto.conf`);
  if (/^primary_conninfo = '[^']/m.test(altered ?? '')) return;
  if (STANDBY_STATE.test((await readPostgresControl(world)).state))
    await rememberPostgres(world, { isDetached: true });
}

async function wasUnmanaged(world: PostgresWorld, isRecorded: boolean): Promise<boolean> {
  if (!isRecorded)
    return !(await hasPostgresFile(world, 'standby.signal')) || isOwnPostgresShutdown(world);
  // The agent manages a server that was started by hand through this file.
  const altered = await world.files.read(`${world.settings.data}/postgresql.auto.conf`);
  return !/^synchronous_standby_names = 'FIRST/m.test(altered ?? '') && wasStartedOutside(world);
}
