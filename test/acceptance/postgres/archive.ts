/** The WAL archive that both machines share, and a restore test that pollutes it. */
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import type { Machines } from '@holdfast/harness/machines.js';
import { OutsideServer, type PostgresSite, sharedPath } from './outside-server.ts';

/** Like a backup tool, the script stores files atomically and refuses to replace one with different content. */
const SCRIPT = `archive=\${0%.sh}
while [ -e "$archive.silent" ]; do sleep 1; done
file=$archive/$2
if [ "$1" = get ]; then [ -e "$file" ] && exec cp "$file" "$3"; exit 1; fi
if [ -e "$file" ]; then exec cmp "$3" "$file"; fi
part=$(mktemp "$archive/part.XXXXXX") && cp "$3" "$part" && mv "$part" "$file"
`;

/** Returns the lines for postgresql.conf. */
export async function createArchive(machines: Machines): Promise<readonly string[]> {
  await machines.must('haone', 'install -d -o postgres -g postgres /media /media/archive');
  writeFileSync(sharedPath(machines, 'archive.sh'), SCRIPT);
  return [
    'archive_mode = on',
    "archive_command = 'sh /media/archive.sh put %f %p'",
    "restore_command = 'sh /media/archive.sh get %f %p'",
  ];
}

/** Makes every access to the archive hang while `act` runs. */
export async function withSilentArchive(
  machines: Machines,
  act: () => Promise<unknown>,
): Promise<void> {
  const flag = sharedPath(machines, 'archive.silent');
  writeFileSync(flag, '');
  await act();
  rmSync(flag);
}

/** Restores a base backup outside the cluster with archiving still enabled, and deletes all rows there. */
export async function addForeignTimeline(site: PostgresSite, connection: string): Promise<void> {
  const archive = sharedPath(site.machines, 'archive');
  const countTimelines = (): number =>
    readdirSync(archive).filter((name) => name.endsWith('.history')).length;
  const before = countTimelines();
  const copy = new OutsideServer(site, 'restored');
  await copy.run(
    'pg_basebackup',
    '-d',
    connection,
    '-D',
    copy.data,
    '--checkpoint=fast',
    '--no-sync',
    '--no-manifest',
  );
  writeFileSync(`${copy.data}/recovery.signal`, '');
  try {
    await copy.start([
      ...['hot_standby=off', 'recovery_target_timeline=current'],
      // A failover within the same segment would find the name of its partial segment taken, and archiving would stop.
      `archive_command=case %f in *.partial) ;; *) sh ${archive}.sh put %f %p; esac`,
      `restore_command=sh ${archive}.sh get %f %p`,
    ]);
    const segment = await copy.sql('truncate numbers', 'select pg_walfile_name(pg_switch_wal())');
    await copy.until(`select last_archived_wal >= '${segment}' from pg_stat_archiver`);
  } finally {
    await copy.stop();
  }
  copy.remove();
  if (countTimelines() === before) throw new Error('the restore test has archived no timeline');
}
