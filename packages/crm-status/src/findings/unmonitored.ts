/** Without a recurring monitor, a service that has exited is still shown as started. */
import { type OpEntry, operationOptionValue, type Primitive } from '@holdfast/cib';
import type { Finding } from '@holdfast/ipc';
import {
  type ClusterResource,
  isOperationDisabled,
  parseIntervalMs,
  primitivesOf,
} from '@holdfast/status';
import { newFinding } from './finding.ts';

/** Returns undefined if the primitive is monitored in this role, or is a fence device, which works without running. */
export function unmonitoredFinding(
  { id, agent, operations }: Primitive,
  isPromoted: boolean,
): Finding | undefined {
  const monitors = operations.filter((op) => op.name === 'monitor' && coversRole(op, isPromoted));
  const isRecurring = (op: OpEntry): boolean =>
    parseIntervalMs(op.interval) > 0 && !isOperationDisabled(op);
  if (agent.class === 'stonith' || monitors.some(isRecurring)) return undefined;
  const what = monitors.length === 0 ? 'monitor operation' : 'enabled monitor with an interval';
  const text = `${id} has no ${what}${isPromoted ? ' for the Promoted role' : ''}, so the cluster will not notice if it fails`;
  // Two monitors of one resource must not have the same interval.
  let seconds = 10;
  const taken = operations.map(({ interval }) => parseIntervalMs(interval) / 1000);
  while (taken.includes(seconds)) seconds += 1;
  const fix = `crm configure monitor ${id}${isPromoted ? ':Promoted' : ''} ${seconds}s`;
  return newFinding('no-monitor', text, { subject: id, fix });
}

function coversRole(op: OpEntry, isPromoted: boolean): boolean {
  const role = operationOptionValue('role', op.role);
  return role !== 'Stopped' && (role === 'Promoted') === isPromoted;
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
