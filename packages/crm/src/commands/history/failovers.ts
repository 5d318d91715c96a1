/** Extracts failovers from the log of a node that may run an earlier release. */
import { type Failover, type FailoverResourceKinds, failoversInLog } from '@holdfast/crm-status';
import { logFieldsOf } from '../../host/daemon-log.ts';
import type { NodeHistory } from './node-history.ts';

/** Returns the failovers in a node's log, oldest first. */
export function findFailovers(
  { node, events }: Pick<NodeHistory, 'node' | 'events'>,
  kinds: FailoverResourceKinds,
): readonly Failover[] {
  const lines = events.map((line) => ({ ...line, fields: logFieldsOf(line) }));
  return failoversInLog({ node, events: lines }, kinds);
}
