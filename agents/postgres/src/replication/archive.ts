/**
 * The WAL archive is shared with every server that was ever restored from it, and its host may be unreachable.
 * Standbys therefore run without restore_command, and get their timelines only from other nodes.
 */
import { errorMessage } from '@holdfast/agent';
import { shellLine } from '@holdfast/base';
import { writePostgresFile } from '../data/disk.ts';
import type { PostgresFacts, PostgresUpstream } from '../server/facts.ts';
import { executePostgres, type PostgresProcess } from '../server/query.ts';
import { walHistoryName } from '@holdfast/base/postgres-wal';
import { type PostgresWorld, runAsPostgres } from '../world.ts';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';

const LOOKUP_MS = 5000;
const SURVEY_INTERVAL_MS = 300_000;
/** The history names no parent timeline, so no standby switches to it. */
const RESERVED_HISTORY = '# This timeline was created outside the cluster.\n';

/** Returns the command in the configuration files, or an empty string if there is none. */
export function readPostgresRestoreCommand(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<string> {
  const sql = `select setting from pg_file_settings where lower(name) = 'restore_command'
    order by seqno desc limit 1`;
  return executePostgres(world, server, sql);
}

/**
 * A promotion takes the first number that has no history file in pg_wal. If the archive already had that timeline, it
 * would reject all further WAL, so each such number gets a placeholder.
 */
export async function reserveArchivedPostgresTimelines(
  world: PostgresWorld,
  server: PostgresProcess,
  { system, position }: PostgresFacts,
): Promise<void> {
  const template = await readPostgresRestoreCommand(world, server);
  if (template === '') return;
  const { data } = world.settings;
  const { archive } = await readPostgresMemory(world);
  const known = archive?.system === system ? archive.timeline : 0;
  for (let timeline = position.timeline + 1; ; timeline += 1) {
    const name = walHistoryName(timeline);
    const path = `${data}/pg_wal/${name}`;
    if ((await world.files.read(path)) !== undefined) continue;
    if (timeline > known && !(await isArchived(world, template, name))) return;
    await writePostgresFile(world, path, RESERVED_HISTORY);
    world.log('notice', `skipping timeline ${timeline}, which is already in the WAL archive`);
  }
}

/**
 * Remembers the archive's newest timeline, because the archive may be unreachable at the next promotion. Skipping
 * numbers on suspicion would leave a gap, at which a restore stops looking for the latest timeline.
 */
export async function surveyPostgresArchive(
  world: PostgresWorld,
  server: PostgresProcess,
  { system, position }: PostgresFacts,
  hasPrimary: boolean,
): Promise<void> {
  const { archive: last } = await readPostgresMemory(world);
  const at = world.monotonicNow();
  // A periodic lookup must not delay a failover.
  if (last?.pid === server.pid && (!hasPrimary || at - last.at < SURVEY_INTERVAL_MS)) return;
  let timeline = Math.max(position.timeline, last?.system === system ? last.timeline : 0);
  try {
    const template = await readPostgresRestoreCommand(world, server);
    while (template !== '' && (await isArchived(world, template, walHistoryName(timeline + 1))))
      timeline += 1;
  } catch (cause) {
    world.log('notice', `cannot look for other timelines in the archive: ${errorMessage(cause)}`);
  }
  await rememberPostgres(world, { archive: { system, timeline, pid: server.pid, at } });
}

async function isArchived(world: PostgresWorld, template: string, name: string): Promise<boolean> {
  const { data } = world.settings;
  const target = 'pg_wal/holdfast-lookup';
  const values = new Map(Object.entries({ f: name, p: target, r: '0'.repeat(24), '%': '%' }));
  const command = template.replaceAll(/%(.)/g, (all, key: string) => values.get(key) ?? all);
  const seconds = Math.max(0.1, Math.min(LOOKUP_MS, world.remainingMs() / 4) / 1000).toFixed(1);
  const fetch = shellLine('sh', '-c', command);
  const remove = `rm -f ${target}`;
  const script = `${remove}; trap '${remove}' EXIT; ${fetch} >/dev/null 2>&1 && test -s ${target}`;
  const { code } = await runAsPostgres(world, ['sh', '-c', script], {
    directory: data,
    timeoutMs: Number(seconds) * 1000,
    killsChildren: true,
  });
  if (code === undefined) throw new Error(`restore_command did not finish within ${seconds} s`);
  return code === 0;
}

export async function warnOfPostgresArchiver(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<void> {
  const sql = `select last_failed_wal from pg_stat_archiver where current_setting('archive_mode') <> 'off'
    and last_failed_time > greatest(last_archived_time, pg_postmaster_start_time())`;
  const name = await executePostgres(world, server, sql);
  if (name !== '')
    world.warn(
      'archive',
      `${name} cannot be archived, so WAL is accumulating and backups lack recent commits; see ${world.settings.logFile}`,
    );
}

/** Start script lines for a standby. Histories beyond its own WAL are set aside; the primary sends those that apply. */
export const WITHOUT_ARCHIVE_LINES = [
  'options="$options -c restore_command= -c recovery_target_timeline=latest"',
  String.raw`newest=$({ ls "$data/pg_wal" | sed -nE 's/^([0-9A-F]{8})[0-9A-F]{16}$/\1/p'`,
  String.raw`printf '%08X\n' $(control | sed -nE 's/.* (TimeLineID|timeline): *//p'); } | LC_ALL=C sort | tail -n 1)`,
  String.raw`for name in $(ls "$data/pg_wal" | grep -E '^[0-9A-F]{8}\.history$'); do`,
  '[ $((0x${name%.*})) -le $((0x$newest)) ] || mv "$data/pg_wal/$name" "$data/pg_wal/$name.ignored"',
  'done',
];

/** Start script lines for a standby that needs older WAL than the primary has. It is pinned to a single timeline. */
export function withArchiveLines(upstream: PostgresUpstream | undefined): readonly string[] {
  const timeline = upstream?.history.at(-1)?.timeline;
  const text = upstream?.historyText;
  const file = `"$data/pg_wal/${walHistoryName(timeline ?? 1)}"`;
  return [
    'if [ -z "$(setting restore_command)" ]; then',
    ...WITHOUT_ARCHIVE_LINES,
    'else',
    ...(text === undefined ? [] : [`${shellLine('printf', '%s', text)} >${file}; sync ${file}`]),
    `options="$options -c recovery_target_timeline=${timeline ?? 'current'}"`,
    'fi',
  ];
}
