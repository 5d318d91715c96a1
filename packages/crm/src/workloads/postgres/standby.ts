/** Reports the progress of a new standby. */
import { formatVolumeBytes } from '../volume/text.ts';
import { type NodePair, runScript } from '../../change/nodes.ts';
import type { CopyMeter, Progress } from '../../change/progress.ts';

/** The agent gives each standby the name of its node. */
const QUERY = `SELECT 'streaming ' || application_name FROM pg_stat_replication WHERE state = 'streaming';
SELECT 'copied ' || backup_streamed || coalesce(' ' || backup_total, '') FROM pg_stat_progress_basebackup;
SELECT 'sent ' || (sent_lsn - '0/0') FROM pg_stat_replication WHERE state = 'catchup';\n`;

/** Returns `done` if the standby streams from the primary, which is the first node. */
export async function standbyProgress(
  [primary, standby]: NodePair,
  psql: string,
  meter: CopyMeter,
): Promise<Progress<undefined>> {
  const output = await runScript(primary, psql, { input: QUERY });
  if (!output.ok) return { kind: 'pending', text: output.fault.replace(/\s+/g, ' ') };
  if (output.value.split('\n').includes(`streaming ${standby.name}`))
    return { kind: 'done', value: undefined };
  const [, phase, bytes = '0', total] = /^(copied|sent) (\d+)( \d+)?$/m.exec(output.value) ?? [];
  const text =
    phase === 'copied'
      ? `copying the database to ${standby.name}: ${formatVolumeBytes(Number(bytes))}`
      : `waiting for the standby on ${standby.name} to stream`;
  const estimate =
    total === undefined ? '' : meter({ bytes: Number(bytes), totalBytes: Number(total) });
  return { kind: 'pending', text, position: Number(bytes), estimate };
}
