/**
 * The table of all configuration options. Validation, defaults, completion, "did you mean" suggestions and the
 * documentation all use it. Options have their current Pacemaker names, and older and newer names are aliases.
 */
import {
  withCibOptionAliases,
  type CibOption,
  defineCibOption,
  withUnreadableCibOptionValue,
  withLegacyCibOptionValues,
} from './option.ts';

export { CLUSTER_PROPERTIES } from './table-cluster.ts';

/** Resource meta-attributes (A1.6). */
export const META_ATTRIBUTES = [
  defineCibOption(
    'priority',
    'score',
    '0',
    'higher values are placed first and count more when choosing a node to fence',
  ),
  withUnreadableCibOptionValue(
    'false',
    defineCibOption(
      'critical',
      'boolean',
      'true',
      'whether it may cause the resources it is colocated with to move',
    ),
  ),
  withLegacyCibOptionValues(
    { default: 'Started' },
    defineCibOption('target-role', 'role', 'Started', 'desired state of the resource'),
  ),
  withLegacyCibOptionValues(
    { default: 'true' },
    withUnreadableCibOptionValue(
      'false',
      defineCibOption('is-managed', 'boolean', 'true', 'whether the cluster may start and stop it'),
    ),
  ),
  defineCibOption(
    'maintenance',
    'boolean',
    'false',
    'whether the cluster leaves the resource alone',
  ),
  defineCibOption(
    'resource-stickiness',
    'score',
    '0',
    'preference for staying on the current node',
  ),
  defineCibOption(
    'requires',
    ['nothing', 'quorum', 'fencing', 'unfencing'],
    '',
    'conditions required before it may start',
  ),
  defineCibOption(
    'migration-threshold',
    'score',
    'INFINITY',
    'failures allowed on a node before it must move',
  ),
  defineCibOption('failure-timeout', 'duration', '0', 'time after which failures expire; 0: never'),
  defineCibOption(
    'multiple-active',
    ['block', 'stop_only', 'stop_start', 'stop_unexpected'],
    'stop_start',
    'what to do if it is active on more than one node',
  ),
  defineCibOption('allow-migrate', 'boolean', 'false', 'whether it can be live-migrated'),
  defineCibOption(
    'allow-unhealthy-nodes',
    'boolean',
    'false',
    'whether it may run on unhealthy nodes',
  ),
  defineCibOption(
    'container-attribute-target',
    ['host'],
    '',
    "where a bundle's promotion scores are stored",
  ),
  defineCibOption('remote-node', 'text', '', 'name of the guest node that it defines'),
  defineCibOption('remote-addr', 'text', '', 'address of the guest node'),
  defineCibOption('remote-port', 'integer', '3121', 'port of the guest node'),
  defineCibOption(
    'remote-connect-timeout',
    'duration',
    '60s',
    'how long to wait for the guest node',
  ),
  defineCibOption(
    'remote-allow-migrate',
    'boolean',
    'true',
    'whether the connection may be live-migrated',
  ),
  defineCibOption(
    'notify',
    'boolean',
    'false',
    'notify instances before and after actions on other instances',
  ),
  defineCibOption('ordered', 'boolean', 'true', 'start members or instances one after another'),
  defineCibOption('collocated', 'boolean', 'true', 'keep group members together'),
  defineCibOption('interleave', 'boolean', 'false', 'wait only for the instance on the same node'),
  withUnreadableCibOptionValue(
    '0',
    defineCibOption('clone-max', 'integer', '', 'total number of instances; default: one per node'),
  ),
  defineCibOption(
    'clone-min',
    'integer',
    '0',
    'instances that must be running before dependent resources may start',
  ),
  withUnreadableCibOptionValue(
    '0',
    defineCibOption('clone-node-max', 'integer', '1', 'maximum instances per node'),
  ),
  defineCibOption(
    'globally-unique',
    'boolean',
    'false',
    'whether each instance has a distinct identity',
  ),
  defineCibOption('promotable', 'boolean', 'false', 'whether instances can be promoted'),
  withCibOptionAliases(
    ['master-max'],
    withUnreadableCibOptionValue(
      '0',
      defineCibOption('promoted-max', 'integer', '1', 'total number of promoted instances'),
    ),
  ),
  withCibOptionAliases(
    ['master-node-max'],
    withUnreadableCibOptionValue(
      '0',
      defineCibOption('promoted-node-max', 'integer', '1', 'maximum promoted instances per node'),
    ),
  ),
  defineCibOption('container', 'text', '', 'the resource that hosts it and is recovered with it'),
  defineCibOption(
    'provides',
    ['unfencing'],
    '',
    'for fence devices: the node must be unfenced before resources start',
  ),
] as const satisfies readonly CibOption[];

/** The node attributes that the cluster itself interprets (A1.4). */
export const NODE_ATTRIBUTES = [
  defineCibOption('standby', 'boolean', 'false', 'prevent the node from running resources'),
  defineCibOption('maintenance', 'boolean', 'false', "leave the node's resources alone"),
  withUnreadableCibOptionValue(
    'false',
    defineCibOption(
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
  defineCibOption('name', 'text', '', 'name of the action'),
  defineCibOption('interval', 'duration', '0', 'how often to run it; 0: once'),
  defineCibOption('timeout', 'duration', '20s', 'how long it may take'),
  withLegacyCibOptionValues(
    { nothing: 'ignore' },
    defineCibOption('on-fail', ON_FAIL, '', 'what to do if it fails'),
  ),
  defineCibOption('role', 'role', '', 'run it only in this role'),
  defineCibOption('enabled', 'boolean', 'true', 'whether the operation is enabled'),
  defineCibOption('start-delay', 'duration', '0', 'delay before the first run'),
  defineCibOption('interval-origin', 'text', '', 'time from which the interval is counted'),
  defineCibOption(
    'record-pending',
    'boolean',
    'true',
    'whether to record the operation while it is pending',
  ),
  defineCibOption(
    'requires',
    ['nothing', 'quorum', 'fencing', 'unfencing'],
    '',
    'conditions required before a start',
  ),
  defineCibOption('trace_ra', 'integer', '', 'write a trace of the agent'),
  defineCibOption('depth', 'integer', '', 'check level of a monitor (OCF_CHECK_LEVEL)'),
  defineCibOption('description', 'text', '', 'free-form description'),
] as const satisfies readonly CibOption[];

/** Meta-attributes of alerts and their recipients (C7.1). */
export const ALERT_ATTRIBUTES = [
  defineCibOption('enabled', 'boolean', 'true', 'whether the alert is enabled'),
  defineCibOption('timeout', 'duration', '30s', 'timeout for the alert program'),
  defineCibOption(
    'timestamp-format',
    'text',
    '%H:%M:%S.%06N',
    'format of the timestamp passed to the program',
  ),
] as const satisfies readonly CibOption[];
