/** Finds the resources whose default monitor is declined or not yet available. Without a monitor, a service that has exited is still shown as started. */
import type { Primitive } from '@holdfast/cib';
import type { Finding } from '@holdfast/ipc';
import {
  type ClusterResource,
  isMonitorOfRole,
  isRecurringOperation,
  primitivesOf,
  unusedIntervalS,
} from '@holdfast/status';
import { newFinding } from './finding.ts';

/** Returns undefined if the primitive is monitored in this role, or is a fence device, which works without running. */
function unmonitoredFinding(
  { id, agent, operations }: Primitive,
  isPromoted: boolean,
): Finding | undefined {
  const monitors = operations.filter((op) => isMonitorOfRole(op, isPromoted));
  if (agent.class === 'stonith' || monitors.some(isRecurringOperation)) return undefined;
  const what = monitors.length === 0 ? 'monitor operation' : 'enabled monitor with an interval';
  const text = `${id} has no ${what}${isPromoted ? ' for the Promoted role' : ''}, so the cluster will not notice if it fails`;
  const fix = `crm configure monitor ${id}${isPromoted ? ':Promoted' : ''} ${unusedIntervalS(operations)}s`;
  return newFinding('no-monitor', text, { subject: id, fix });
}

/** Returns one finding for each running primitive of which an instance is not monitored. */
export function unmonitoredFindings(resources: readonly ClusterResource[]): readonly Finding[] {
  const findings = resources
    .flatMap(primitivesOf)
    .filter(({ active, isRemoved }) => active.some(({ isUnclean }) => !isUnclean) && !isRemoved)
    .flatMap(
      ({ primitive, role }) =>
        (primitive && unmonitoredFinding(primitive, role === 'Promoted')) ?? [],
    );
  return [...new Map(findings.map((each) => [each.subject, each])).values()];
}
