/** Falls back to the first link if a firewall closes the replication port on the preferred one, as on a heartbeat network. */
import type { Result } from '@holdfast/base';
import type { PortFindings } from '../port-test.ts';
import {
  chooseReplication,
  type Replication,
  type ReplicationContext,
  type Replicator,
} from './choice.ts';

/** Returns the result of `inspect` for the preferred link, unless only the first link passes its port test. */
export async function inspectReachableLink<Facts extends { readonly port?: PortFindings }>(
  context: ReplicationContext,
  replicator: Replicator,
  inspect: (replication: Replication) => Promise<Result<Facts, string>>,
): Promise<Result<Facts, string>> {
  const chosen = await chooseReplication(context, replicator);
  if (!chosen.ok) return chosen;
  const preferred = await inspect(chosen.value);
  const error = portErrorOf(preferred);
  if (error === undefined || context.answers.replicationNetwork !== undefined) return preferred;
  const links = context.links?.slice(0, 1) ?? [];
  const first = await chooseReplication({ ...context, links }, replicator);
  if (!first.ok || first.value.addresses.join() === chosen.value.addresses.join()) return preferred;
  const { addresses, warnings } = first.value;
  const fallback = await inspect({
    addresses,
    notes: [
      `${replicator} replicates over link 0 (${addresses.join(' and ')}): its port is closed on the preferred link.`,
    ],
    warnings: [...warnings, `${error}, so that the replication can avoid the clients' cable`],
  });
  return fallback.ok && portErrorOf(fallback) === undefined ? fallback : preferred;
}

function portErrorOf(facts: Result<{ readonly port?: PortFindings }, string>): string | undefined {
  return facts.ok ? facts.value.port?.errors[0] : undefined;
}
