/** Compares the operations that the cluster would run for a primitive with the advice of its agent. */
import {
  formatAgentName,
  formatDuration,
  listOf,
  milliseconds,
  parseDurationLeniently,
} from '@holdfast/base';
import { mergeNvSets, parseRole } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  isOperationDisabled,
  operationOptionsOf,
  operationTimeoutMs,
  parseIntervalMs,
  topAncestorOf,
} from '@holdfast/status';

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
};

export function timedResource(cluster: Cluster, resource: ClusterResource): TimedResource {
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
  };
}

/** Returns at most one warning for all timeouts, and one if the agent cannot migrate. */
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
  return [...timeoutWarnings(resource, actions), ...(cannotMigrate ? [text] : [])];
}

function timeoutWarnings(
  { id, agent, operations }: TimedResource,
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
  return [
    `${id}: the timeout of ${listOf([...names])} is shorter than ${agent} advises, and ${effect}; set ${[...fixes].join(' ')}`,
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
