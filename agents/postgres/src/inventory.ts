/** Looks at this node's data directory, and publishes the result for the other nodes. */
import { publishPostgresReport } from './cluster.ts';
import { type PostgresControl, readPostgresControl } from './control.ts';
import type { PostgresView } from './election.ts';
import type { PostgresFacts } from './facts.ts';
import { markPostgresAlone, postgresMarks, readPostgresAlone } from './marks.ts';
import type { PostgresReport } from './report.ts';
import { formatMegabytes, type PostgresWorld, runAsPostgres } from './world.ts';

const SIZE_TIMEOUT_MS = 5000;
const STOPPED_FIELDS = { checkpoint: undefined, isShutDown: undefined } as const;

/** Returns the major version of the data, or undefined if the data is missing or incomplete. */
export async function readPostgresDataVersion(world: PostgresWorld): Promise<string | undefined> {
  if ((await world.files.read(postgresMarks(world).incomplete)) !== undefined) return undefined;
  return (await world.files.read(`${world.settings.data}/PG_VERSION`))?.trim();
}

export async function publishNoPostgresData(world: PostgresWorld): Promise<void> {
  const fields = { system: undefined, alone: undefined, description: undefined };
  await publishPostgresReport(world, { ...STOPPED_FIELDS, ...fields, slots: undefined });
}

export async function publishStoppedPostgres(world: PostgresWorld): Promise<void> {
  const version = await readPostgresDataVersion(world);
  if (version === undefined) return publishNoPostgresData(world);
  const { system, checkpoint, state } = await readPostgresControl(world);
  await publishPostgresReport(world, {
    ...{ system, version, checkpoint, isShutDown: state === 'shut down' },
    ...{ slots: undefined, description: undefined },
    alone: await readPostgresAlone(world),
  });
}

/** Returns the view with this node's new report. `isDescribed` adds what an operator needs to choose a database. */
export async function publishRunningPostgres(
  world: PostgresWorld,
  view: PostgresView,
  { system }: PostgresFacts,
  isDescribed = false,
): Promise<PostgresView> {
  const known = view.reports.get(view.self)?.description;
  const report: PostgresReport = await publishPostgresReport(world, {
    ...{ ...STOPPED_FIELDS, system },
    version: await readPostgresDataVersion(world),
    alone: await readPostgresAlone(world),
    description: isDescribed ? (known ?? (await describeDatabase(world))) : undefined,
  });
  return { ...view, reports: new Map([...view.reports, [view.self, report]]) };
}

async function describeDatabase(world: PostgresWorld): Promise<string> {
  const { checkpointTime } = await readPostgresControl(world);
  const sizeBytes = await measureSize(world);
  const size = sizeBytes === undefined ? 'size unknown' : formatMegabytes(sizeBytes);
  return `${size}, last write ${checkpointTime}`;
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
 * A database that was a primary before the cluster began managing it has acknowledged commits without waiting for any
 * other node. The control file shows this only until the server is started as a standby.
 */
export async function markAdoptedPostgres(
  world: PostgresWorld,
  { state, checkpoint }: PostgresControl,
): Promise<void> {
  if (/archive recovery|in recovery/.test(state)) return;
  const { data } = world.settings;
  for (const path of [`${data}/standby.signal`, `${data}/backup_label`, postgresMarks(world).alone])
    if ((await world.files.read(path)) !== undefined) return;
  await markPostgresAlone(world, { timeline: checkpoint.timeline, covered: [] });
}
