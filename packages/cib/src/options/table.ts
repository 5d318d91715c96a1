/**
 * The table of all configuration options. Validation, defaults, completion, "did you mean" suggestions and the
 * documentation all use it. Options have their current Pacemaker names, and older and newer names are aliases.
 */
import {
  withOptionAliases,
  type CibOption,
  defineOption,
  withUnreadableOptionValue,
  withLegacyOptionValues,
} from './option.ts';
import { SERVICE_ATTRIBUTES } from './table-service.ts';

export { CLUSTER_PROPERTIES } from './table-cluster.ts';

/** Resource meta-attributes (A1.6). */
export const META_ATTRIBUTES = [
  defineOption(
    'priority',
    'score',
    '0',
    'resources with higher values are placed first and count for more when choosing a node to fence',
  ),
  withUnreadableOptionValue(
    'false',
    defineOption(
      'critical',
      'boolean',
      'true',
      'whether the resource can cause the resources it is colocated with to move',
    ),
  ),
  ...SERVICE_ATTRIBUTES,
  defineOption(
    'needs-failover',
    'boolean',
    'true',
    'whether failover readiness requires that another node can take over the resource',
  ),
  defineOption(
    'shared-files',
    'paths',
    '',
    'files and directories that must be equal on all nodes, separated by spaces or commas',
  ),
  defineOption(
    'local-files',
    'paths',
    '',
    'files and directories that are never copied to another node',
  ),
  defineOption(
    'harmless-warnings',
    'text',
    '',
    'codes of the findings, warnings and preflight problems that are accepted',
  ),
  withLegacyOptionValues(
    { default: 'Started' },
    defineOption('target-role', 'role', 'Started', 'desired state of the resource'),
  ),
  withLegacyOptionValues(
    { default: 'true' },
    withUnreadableOptionValue(
      'false',
      defineOption(
        'is-managed',
        'boolean',
        'true',
        'whether the cluster may start and stop the resource',
      ),
    ),
  ),
  defineOption(
    'maintenance',
    'boolean',
    'false',
    'whether the resource is in maintenance mode (not managed or monitored)',
  ),
  defineOption('resource-stickiness', 'score', '0', 'preference for staying on the current node'),
  defineOption(
    'requires',
    ['nothing', 'quorum', 'fencing', 'unfencing'],
    '',
    'conditions required before the resource may start',
  ),
  defineOption(
    'migration-threshold',
    'score',
    'INFINITY',
    'failures allowed on a node before the resource must move',
  ),
  defineOption('failure-timeout', 'duration', '0', 'time after which failures expire; 0: never'),
  defineOption(
    'failure-retry',
    'duration',
    '0',
    'longest delay between attempts if failures have left the resource without a node; 0: wait for a cleanup',
  ),
  defineOption(
    'multiple-active',
    ['block', 'stop_only', 'stop_start', 'stop_unexpected'],
    'stop_start',
    'what to do if the resource is active on more than one node',
  ),
  defineOption('allow-migrate', 'boolean', 'false', 'whether the resource can be live-migrated'),
  defineOption(
    'allow-unhealthy-nodes',
    'boolean',
    'false',
    'whether the resource may run on unhealthy nodes',
  ),
  defineOption(
    'container-attribute-target',
    ['host'],
    '',
    "where a bundle's promotion scores are stored",
  ),
  defineOption('remote-node', 'text', '', 'name of the guest node that the resource defines'),
  defineOption('remote-addr', 'text', '', 'address of the guest node'),
  defineOption('remote-port', 'integer', '3121', 'port of the guest node'),
  defineOption('remote-connect-timeout', 'duration', '60s', 'how long to wait for the guest node'),
  defineOption(
    'remote-allow-migrate',
    'boolean',
    'true',
    'whether the connection may be live-migrated',
  ),
  defineOption(
    'notify',
    'boolean',
    'false',
    'notify instances before and after actions on other instances',
  ),
  defineOption('ordered', 'boolean', 'true', 'start members or instances one after another'),
  defineOption('collocated', 'boolean', 'true', 'keep group members together'),
  defineOption('interleave', 'boolean', 'false', 'wait only for the instance on the same node'),
  withUnreadableOptionValue(
    '0',
    defineOption('clone-max', 'integer', '', 'total number of instances; default: one per node'),
  ),
  defineOption(
    'clone-min',
    'integer',
    '0',
    'instances that must be running before dependent resources may start',
  ),
  withUnreadableOptionValue(
    '0',
    defineOption('clone-node-max', 'integer', '1', 'maximum instances per node'),
  ),
  defineOption(
    'globally-unique',
    'boolean',
    'false',
    'whether each instance has a distinct identity',
  ),
  defineOption('promotable', 'boolean', 'false', 'whether instances can be promoted'),
  withOptionAliases(
    ['master-max'],
    withUnreadableOptionValue(
      '0',
      defineOption('promoted-max', 'integer', '1', 'total number of promoted instances'),
    ),
  ),
  withOptionAliases(
    ['master-node-max'],
    withUnreadableOptionValue(
      '0',
      defineOption('promoted-node-max', 'integer', '1', 'maximum promoted instances per node'),
    ),
  ),
  defineOption(
    'container',
    'text',
    '',
    'the resource that hosts this one and is recovered with it',
  ),
  defineOption(
    'provides',
    ['unfencing'],
    '',
    'for fence devices: the node must be unfenced before resources start',
  ),
] as const satisfies readonly CibOption[];

/** The meta-attributes with which new clusters and recipes move and retry a failing resource. */
export const RECOMMENDED_FAILURE_POLICY = {
  'migration-threshold': '3',
  'failure-retry': '5m',
} as const;

/** The node attributes that the cluster itself interprets (A1.4). */
export const NODE_ATTRIBUTES = [
  defineOption('standby', 'boolean', 'false', 'prevent the node from running resources'),
  defineOption(
    'maintenance',
    'boolean',
    'false',
    "stop managing and monitoring the node's resources",
  ),
  withUnreadableOptionValue(
    'false',
    defineOption(
      'resource-discovery-enabled',
      'boolean',
      'true',
      'probe the node for active resources',
    ),
  ),
] as const satisfies readonly CibOption[];

const ON_FAIL = [
  'ignore',
  'block',
  'stop',
  'restart',
  'fence',
  'standby',
  'demote',
  'migrate',
  'restart-container',
] as const;

/** Attributes of an `<op>` (B2). */
export const OP_ATTRIBUTES = [
  defineOption('name', 'text', '', 'name of the action'),
  defineOption('interval', 'duration', '0', 'how often to run the operation; 0: once'),
  defineOption('timeout', 'duration', '20s', 'how long the operation may take'),
  withLegacyOptionValues(
    { nothing: 'ignore' },
    defineOption('on-fail', ON_FAIL, '', 'what to do if the operation fails'),
  ),
  defineOption(
    'failure-threshold',
    'positive-integer',
    '1',
    'consecutive errors or timeouts of a recurring monitor that count as a failure',
  ),
  defineOption('role', 'role', '', 'run the operation only in this role'),
  defineOption('enabled', 'boolean', 'true', 'whether the operation is enabled'),
  defineOption('start-delay', 'duration', '0', 'delay before the first run'),
  defineOption('interval-origin', 'text', '', 'time from which the interval is counted'),
  defineOption(
    'record-pending',
    'boolean',
    'true',
    'whether to record the operation while it is pending',
  ),
  defineOption(
    'requires',
    ['nothing', 'quorum', 'fencing', 'unfencing'],
    '',
    'conditions required before a start',
  ),
  defineOption('trace_ra', 'integer', '', 'write a trace of the agent'),
  defineOption('depth', 'integer', '', 'check level of a monitor (OCF_CHECK_LEVEL)'),
  defineOption('description', 'text', '', 'free-form description'),
] as const satisfies readonly CibOption[];

/** Meta-attributes of alerts and their recipients (C7.1). */
export const ALERT_ATTRIBUTES = [
  defineOption('enabled', 'boolean', 'true', 'whether the alert is enabled'),
  defineOption(
    'incidents',
    'boolean',
    'false',
    'send incidents in place of all other events; not for recipients',
  ),
  defineOption('site', 'text', '', 'name of the site in incidents, if not the cluster name'),
  defineOption('timeout', 'duration', '30s', 'timeout for the alert program'),
  defineOption(
    'timestamp-format',
    'text',
    '%H:%M:%S.%06N',
    'format of the timestamp passed to the program',
  ),
] as const satisfies readonly CibOption[];
