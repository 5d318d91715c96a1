import type { Finding } from '@holdfast/ipc';
import type { Cluster } from '@holdfast/status';
import { serviceOverview } from '#src/services/overview.js';
import { servicesTable } from '#src/services/table.js';

export { servedText, serviceVerdict } from '#src/services/verdict.js';

/** Returns the short status of a cluster that has no forecast, on a wide terminal. */
export function shortStatusOf(found: Cluster, findings: readonly Finding[]): string {
  return servicesTable(serviceOverview({ found, findings, now: new Date(0) }), 0, 200);
}
