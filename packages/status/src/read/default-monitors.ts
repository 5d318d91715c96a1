/**
 * Adds a monitor to each role for which the configuration has none, because a service that has exited would otherwise
 * be shown as started forever. The stored CIB is unchanged. The status of a live cluster carries a mark instead, so that
 * every reader agrees with the DC, and a CIB from Pacemaker is scheduled as Pacemaker does.
 */
import {
  type Cib,
  type Configuration,
  everyResource,
  metaOption,
  type OpEntry,
  operationOptionValue,
  type Primitive,
} from '@holdfast/cib';
import { isOperationDisabled, parseIntervalMs } from './intervals.ts';
import type { ResourceMeta } from './meta-attributes.ts';

/** The node attribute that enables default monitors. */
export const DEFAULT_MONITORS_MARK = '#default-monitors';

/** The option that identifies a default monitor. The executor receives it as `CRM_meta_default_monitor`. */
const DEFAULT_MONITOR = 'default-monitor';

const INTERVAL_S = 10;

export function hasDefaultMonitors({ status }: Cib): boolean {
  return status.nodes.some(
    ({ transientAttributes }) => DEFAULT_MONITORS_MARK in transientAttributes,
  );
}

export function isDefaultMonitor({ options }: OpEntry): boolean {
  return DEFAULT_MONITOR in options;
}

/** Returns true if the operation is a monitor for the Promoted role, or else for the ordinary one. */
export function isMonitorOfRole(op: OpEntry, isPromoted: boolean): boolean {
  const role = operationOptionValue('role', op.role);
  return op.name === 'monitor' && role !== 'Stopped' && (role === 'Promoted') === isPromoted;
}

export function isRecurringOperation(op: OpEntry): boolean {
  return parseIntervalMs(op.interval) > 0 && !isOperationDisabled(op);
}

/** Returns the roles that get a default monitor, as values of `isPromoted`. */
function unmonitoredRoles(
  { agent, operations }: Primitive,
  isPromotable: boolean,
): readonly boolean[] {
  // A fence device works without running.
  if (agent.class === 'stonith') return [];
  const ordinary = operations.filter((op) => isMonitorOfRole(op, false));
  // A disabled monitor without a role is the user's choice for both roles.
  const isDeclined =
    ordinary.some((op) => op.role === undefined) && !ordinary.some(isRecurringOperation);
  const needsPromoted =
    isPromotable && !isDeclined && !operations.some((op) => isMonitorOfRole(op, true));
  return [...(ordinary.length === 0 ? [false] : []), ...(needsPromoted ? [true] : [])];
}

/** Returns true if any resource may get a default monitor. */
export function needsDefaultMonitors({ resources }: Configuration): boolean {
  return resources.some((top) =>
    [...everyResource([top])].some(
      (each) =>
        each.kind === 'primitive' &&
        unmonitoredRoles(each, top.kind === 'clone' && top.promotable).length > 0,
    ),
  );
}

export function withDefaultMonitors(
  primitive: Primitive,
  meta: ResourceMeta,
  isPromotable: boolean,
): Primitive {
  const roles = unmonitoredRoles(primitive, isPromotable);
  if (roles.length === 0) return primitive;
  if (
    metaOption(meta, 'harmless-warnings')
      ?.split(/[\s,]+/)
      .includes('no-monitor') === true
  )
    return primitive;
  const operations = [...primitive.operations];
  for (const isPromoted of roles) {
    // Two monitors of one resource must not have the same interval.
    const interval = `${unusedIntervalS(operations)}s`;
    operations.push({
      id: `${primitive.id}-default-monitor-${interval}`,
      name: 'monitor',
      interval,
      role: isPromoted ? 'Promoted' : undefined,
      options: { [DEFAULT_MONITOR]: 'true' },
      instance: [],
      meta: [],
    });
  }
  return { ...primitive, operations };
}

export function unusedIntervalS(operations: readonly OpEntry[]): number {
  const taken = operations.map(({ interval }) => parseIntervalMs(interval) / 1000);
  let seconds = INTERVAL_S;
  while (taken.includes(seconds)) seconds += 1;
  return seconds;
}
