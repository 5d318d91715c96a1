/** Compares the operations that the cluster would run for a primitive with the advice of its agent. */
import {
  formatAgentName,
  formatDuration,
  listOf,
  milliseconds,
  parseDurationLeniently,
} from '@holdfast/base';
import { mergeNvSets, parseRole, writtenMetaOption } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  isOperationDisabled,
  operationOptionsOf,
  operationTimeoutMs,
  parseIntervalMs,
  topAncestorOf,
} from '@holdfast/status';
import { crmshDefaultNote } from './crmsh-defaults.ts';

type Action = Readonly<Record<string, string>>;

type Run = {
  readonly task: string;
  readonly intervalMs: number;
  readonly role?: string | undefined;
  readonly depth?: string | undefined;
};

export type TimedResource = {
  readonly id: string;
  readonly agent: string;
  /** The operations whose failure interrupts the service, whether or not they are configured. */
  readonly operations: readonly (Run & { readonly timeoutMs: number })[];
  /** The operations to which crmsh would have added the advised timeout. */
  readonly untimedTasks: readonly string[];
  /** The ID of the enclosing clone, if that does not specify whether it is promotable. */
  readonly plainClone: string | undefined;
};

export function timedResource(cluster: Cluster, resource: ClusterResource): TimedResource {
  const top = topAncestorOf(resource);
  const isPlainClone =
    top.variant === 'clone' &&
    !top.isPromotable &&
    writtenMetaOption(top.meta, 'promotable') === undefined;
  const configured = resource.primitive?.operations ?? [];
  return {
    id: resource.xmlId,
    agent: resource.agent === undefined ? '' : formatAgentName(resource.agent),
    operations: runsOf(resource)
      .filter(({ task, intervalMs }) =>
        interrupts(task, operationOptionsOf(cluster, resource, task, intervalMs)),
      )
      .map((run) => ({
        ...run,
        timeoutMs: operationTimeoutMs(cluster, resource, run.task, run.intervalMs),
      })),
    untimedTasks: ['start', 'stop', 'monitor', 'promote', 'demote'].filter((task) =>
      configured.every(({ name, options }) => name !== task || options['timeout'] === undefined),
    ),
    plainClone: isPlainClone ? top.xmlId : undefined,
  };
}

/** Returns at most one warning for all timeouts, one if the agent cannot migrate, and one if it could promote. */
export function adviceWarnings(
  resource: TimedResource,
  actions: readonly Action[],
): readonly string[] {
  const { id, agent, operations } = resource;
  const cannotMigrate =
    operations.some(({ task }) => task === 'migrate_to') &&
    actions.length > 0 &&
    actions.every(({ name }) => name !== 'migrate_to');
  const text = `${id}: allow-migrate is set, but ${agent} has no action migrate_to, so a move would fail; set allow-migrate=false`;
  return [
    ...timeoutWarnings(resource, actions),
    ...(cannotMigrate ? [text] : []),
    ...promotionWarnings(resource, actions),
  ];
}

function promotionWarnings(
  { id, agent, plainClone }: TimedResource,
  actions: readonly Action[],
): readonly string[] {
  const canPromote = ['promote', 'demote'].every((task) =>
    actions.some(({ name }) => name === task),
  );
  // The stand-in supports every action, whichever agent it replaces.
  if (plainClone === undefined || !canPromote || agent === 'ocf:playground:stand-in') return [];
  return [
    `${plainClone}: ${agent} supports promotion, but ${id} will never be promoted (${crmshDefaultNote('promotable=true')}); set promotable to true or false`,
  ];
}

function timeoutWarnings(
  { id, agent, operations, untimedTasks }: TimedResource,
  actions: readonly Action[],
): readonly string[] {
  const short = operations
    .map((each) => ({ ...each, advisedMs: advisedTimeoutMs(each, actions) }))
    .filter(({ timeoutMs, advisedMs }) => timeoutMs < advisedMs);
  if (short.length === 0) return [];
  const names = new Set(
    short.map(({ task, timeoutMs }) => `${task} (${formatDuration(milliseconds(timeoutMs))})`),
  );
  const fixes = new Set(
    short.map(({ task, advisedMs }) => `op ${task} timeout=${Math.ceil(advisedMs / 1000)}s`),
  );
  const effect = short.some(({ task }) => task === 'stop')
    ? 'a stop that times out gets the node fenced'
    : 'a timeout interrupts the service';
  const note = short.some(({ task }) => untimedTasks.includes(task))
    ? ` (${crmshDefaultNote('the advised timeouts')})`
    : '';
  return [
    `${id}: the timeout of ${listOf([...names])} is shorter than ${agent} advises, and ${effect}${note}; set ${[...fixes].join(' ')}`,
  ];
}

function runsOf(resource: ClusterResource): readonly Run[] {
  const { agent, primitive, isMigratable } = resource;
  const once = (...tasks: string[]): Run[] => tasks.map((task) => ({ task, intervalMs: 0 }));
  // Stopping a fence device runs no agent, and each node checks the timeouts of its own units.
  if (agent === undefined || /^(stonith|systemd)$/.test(agent.class)) return [];
  // The metadata of the other classes is generic.
  if (agent.class !== 'ocf') return once('stop');
  const { variant, isPromotable } = topAncestorOf(resource);
  const monitors = (primitive?.operations ?? [])
    .filter((op) => op.name === 'monitor' && !isOperationDisabled(op))
    .map((op) => ({
      task: op.name,
      intervalMs: parseIntervalMs(op.interval),
      role: parseRole(op.role),
      depth: mergeNvSets(op.instance).get('OCF_CHECK_LEVEL'),
    }));
  return [
    ...once('start', 'stop'),
    // A probe takes the timeout of a recurring monitor, if there is one.
    ...(monitors.length > 0 ? monitors : once('monitor')),
    ...(isPromotable ? once('promote', 'demote') : []),
    ...(isMigratable && variant !== 'clone' ? once('migrate_to', 'migrate_from') : []),
    ...once('reload-agent', 'reload'),
  ];
}

function interrupts(task: string, options: ReadonlyMap<string, string>): boolean {
  const onFail = options.get('on-fail');
  if (onFail === 'ignore') return false;
  return (
    task !== 'monitor' || (onFail !== 'block' && Number(options.get('failure-threshold') ?? 1) <= 1)
  );
}

/** Returns 0 if the agent gives no advice. The cluster prefers `reload-agent` to `reload`. */
function advisedTimeoutMs({ task, role, depth = '0' }: Run, actions: readonly Action[]): number {
  if (task === 'reload' && actions.some(({ name }) => name === 'reload-agent')) return 0;
  const fit = (action: Action): number =>
    2 * Number((parseRole(action['role']) === 'Promoted') === (role === 'Promoted')) +
    Number((action['depth'] ?? '0') === depth);
  const [best] = actions.filter(({ name }) => name === task).sort((a, b) => fit(b) - fit(a));
  return parseDurationLeniently(best?.['timeout']) ?? 0;
}
