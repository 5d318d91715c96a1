/** Reads the cluster's information about an operation from its `CRM_meta_*` attributes (C1.3.4). */

/** A clone instance, such as `db:0`, and its node. */
export type CloneInstance = { readonly instance: string; readonly node: string };

/**
 * The instances of a clone. Only clones with `notify=true` receive this, both in notifications and in their own
 * actions.
 */
export type CloneInstances = {
  /** The instances by state before the transition. */
  readonly active: readonly CloneInstance[];
  readonly promoted: readonly CloneInstance[];
  readonly unpromoted: readonly CloneInstance[];
  /** The instances that the transition starts, stops, promotes and demotes. */
  readonly start: readonly CloneInstance[];
  readonly stop: readonly CloneInstance[];
  readonly promote: readonly CloneInstance[];
  readonly demote: readonly CloneInstance[];
  /** The nodes that may run an instance. */
  readonly nodes: readonly string[];
};

export type AgentNotification = {
  readonly type: 'pre' | 'post';
  readonly operation: 'start' | 'stop' | 'promote' | 'demote';
};

/** The source and target nodes of a live migration. */
export type AgentMigration = { readonly source: string; readonly target: string };

export type OperationFacts = {
  /** This node's name in the cluster, or undefined if the agent is run outside a cluster. */
  readonly node: string | undefined;
  /** Whether this is a probe, which checks if the resource is running here without the cluster having started it. */
  readonly isProbe: boolean;
  /** The check level configured for the monitor. Level 0 is the cheapest check; 10 and 20 are more thorough. */
  readonly checkLevel: number;
  /** For `notify`, the event that is about to happen or has happened. */
  readonly notification: AgentNotification | undefined;
  readonly instances: CloneInstances | undefined;
  /** Set for `migrate_to` and `migrate_from`. */
  readonly migration: AgentMigration | undefined;
};

type Words = Readonly<Record<string, string | undefined>>;

const TYPES = ['pre', 'post'] as const;
const OPERATIONS = ['start', 'stop', 'promote', 'demote'] as const;

export function readOperationFacts(
  task: string,
  meta: Words,
  checkLevel: string | undefined,
): OperationFacts {
  const { migrate_source: source, migrate_target: target } = meta;
  const type = TYPES.find((each) => each === meta['notify_type']);
  const operation = OPERATIONS.find((each) => each === meta['notify_operation']);
  return {
    node: meta['on_node'],
    isProbe: task === 'monitor' && Number(meta['interval'] ?? 0) === 0,
    checkLevel: Number(checkLevel ?? 0) || 0,
    notification: type && operation && { type, operation },
    instances: meta['notify_active_uname'] === undefined ? undefined : readInstances(meta),
    migration: source === undefined || target === undefined ? undefined : { source, target },
  };
}

function readInstances(meta: Words): CloneInstances {
  const list = (name: string): readonly CloneInstance[] => {
    const nodes = wordsOf(meta[`notify_${name}_uname`]);
    const instances = wordsOf(meta[`notify_${name}_resource`]);
    return instances.map((instance, index) => ({ instance, node: nodes[index] ?? '' }));
  };
  /** Falls back to the old role name, which is the only one that Pacemaker before 2.1 uses. */
  const renamed = (name: string, old: string): readonly CloneInstance[] =>
    list(meta[`notify_${name}_uname`] === undefined ? old : name);
  return {
    active: list('active'),
    promoted: renamed('promoted', 'master'),
    unpromoted: renamed('unpromoted', 'slave'),
    start: list('start'),
    stop: list('stop'),
    promote: list('promote'),
    demote: list('demote'),
    nodes: wordsOf(meta['notify_available_uname']),
  };
}

function wordsOf(text: string | undefined): readonly string[] {
  return (text ?? '').split(' ').filter((word) => word !== '');
}
