/** Follows the standby of a setup that is unfinished. */
import type { Cluster } from '@holdfast/status';
import { formatVolumeBytes } from '../volume/text.ts';
import { type NodePair, runScript } from '../../change/nodes.ts';
import type { CopyMeter, Progress } from '../../change/progress.ts';
import type { RecipePlan } from '../common/plan.ts';
import { nodeWithRole } from '../common/readiness.ts';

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

/** Returns an error if a rollback would restart the original database although the other node has newer commits. */
export function findStaleOriginal(cluster: Cluster, plan: RecipePlan): string | undefined {
  const { originalNode, goal } = plan;
  const original = cluster.nodes.find(({ name }) => name === originalNode);
  if (original === undefined || goal === undefined) return undefined;
  const primary = nodeWithRole(cluster, goal.replicated, 'Promoted') ?? original;
  const isOutdated = original.attributes.get(`postgres-${goal.replicated}-data`) === 'outdated';
  return primary === original && !isOutdated
    ? undefined
    : `the database has failed over, so ${original.name} may lack commits; when both nodes run it, move it back with crm resource move ${goal.clone} ${original.name}`;
}
