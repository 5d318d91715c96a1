/** Reads the daemon's list of findings. */
import { newFinding } from '@holdfast/crm-status';
import type { Client, Finding } from '@holdfast/ipc';
import { readSnapshot } from './snapshot.ts';

export const UNREACHABLE: readonly Finding[] = [
  newFinding('daemon-unreachable', 'holdfastd is not responding'),
];

/** Starts no forecast. During an upgrade, the daemon may be too old to collect the findings itself. */
export async function readFindings(client: Client): Promise<readonly Finding[]> {
  const answer = await client.call('cluster.findings', { waitMs: 0 });
  if (answer.ok) return answer.value.findings;
  if (answer.fault.code !== 'unknown-method') return UNREACHABLE;
  const failover = await client.call('cluster.readiness', {});
  const snapshot = await readSnapshot(client, '', undefined);
  if (!snapshot.ok) return UNREACHABLE;
  const { collectFindings } = await import('@holdfast/readiness');
  return collectFindings({ ...snapshot.value, failover: failover.ok ? failover.value : undefined });
}
