/** The cluster-wide options. `table.ts` defines the others. */
import {
  withOptionAliases,
  type CibOption,
  defineOption,
  withUnreadableOptionValue,
  withLegacyOptionValues,
} from './option.ts';
import { RECOVERY_PROPERTIES } from './table-recovery.ts';

/**
 * The value used for an invalid delay. It must not be zero, or the two nodes would fence each other during a network
 * split.
 */
const UNREADABLE_DELAY = '60s';

/** Cluster properties (A1.3, C0.5). */
export const CLUSTER_PROPERTIES = [
  withLegacyOptionValues(
    { suicide: 'fence' },
    defineOption(
      'no-quorum-policy',
      ['stop', 'freeze', 'ignore', 'demote', 'fence'],
      'stop',
      'what a partition without quorum does with its resources',
    ),
  ),
  defineOption(
    'symmetric-cluster',
    'boolean',
    'true',
    'whether resources may run on any node by default',
  ),
  defineOption(
    'maintenance-mode',
    'boolean',
    'false',
    'stop managing and monitoring all resources',
  ),
  defineOption(
    'start-failure-is-fatal',
    'boolean',
    'true',
    'whether one failed start bans a resource from that node',
  ),
  defineOption(
    'enable-startup-probes',
    'boolean',
    'true',
    'probe for active resources when a node joins',
  ),
  withOptionAliases(
    ['fencing-enabled'],
    defineOption(
      'stonith-enabled',
      'boolean',
      'true',
      'confirm that a lost node is off before recovering its resources',
    ),
  ),
  withOptionAliases(
    ['fencing-action'],
    withLegacyOptionValues(
      { poweroff: 'off' },
      defineOption(
        'stonith-action',
        ['reboot', 'off'],
        'reboot',
        'fencing action: reboot the node or power it off',
      ),
    ),
  ),
  withOptionAliases(
    ['fencing-timeout'],
    defineOption('stonith-timeout', 'duration', '60s', 'how long a fence device may take'),
  ),
  withOptionAliases(
    ['fencing-max-attempts'],
    defineOption(
      'stonith-max-attempts',
      'score',
      '10',
      'consecutive fencing failures before the cluster pauses its attempts',
    ),
  ),
  withOptionAliases(
    ['fencing-watchdog-timeout'],
    defineOption(
      'stonith-watchdog-timeout',
      'duration-or-auto',
      '0',
      'time after which a lost node is assumed to have self-fenced by watchdog; -1: the shortest safe time',
    ),
  ),
  defineOption(
    'have-watchdog',
    'boolean',
    'false',
    'set by the cluster: whether a watchdog is in use',
  ),
  defineOption(
    'concurrent-fencing',
    'boolean',
    'true',
    'whether several nodes may be fenced at once',
  ),
  defineOption('startup-fencing', 'boolean', 'true', 'fence nodes that have never been seen'),
  withUnreadableOptionValue(
    UNREADABLE_DELAY,
    defineOption(
      'priority-fencing-delay',
      'duration',
      '0',
      'delay before fencing the node with the higher priority',
    ),
  ),
  defineOption(
    'node-pending-timeout',
    'duration',
    '0',
    'fence a node that is in the ring but has not joined the cluster after this time',
  ),
  defineOption(
    'fence-remote-without-quorum',
    'boolean',
    'false',
    'whether remote nodes may be fenced without quorum',
  ),
  withOptionAliases(
    ['fencing-reaction'],
    defineOption(
      'fence-reaction',
      ['stop', 'panic'],
      'stop',
      'what a node does when it learns that it was fenced',
    ),
  ),
  ...RECOVERY_PROPERTIES,
  defineOption(
    'cluster-time-zone',
    'time-zone',
    'UTC',
    'time zone of date rules, such as Europe/Berlin or +09:00',
  ),
  defineOption(
    'cluster-delay',
    'duration',
    '60s',
    'extra time allowed for a result to arrive over the network',
  ),
  defineOption(
    'dc-deadtime',
    'duration',
    '20s',
    'kept for compatibility; the DC is derived from the membership',
  ),
  defineOption(
    'cluster-recheck-interval',
    'duration',
    '15min',
    'maximum interval between cluster rechecks',
  ),
  defineOption('election-timeout', 'duration', '2min', 'kept for compatibility'),
  defineOption(
    'shutdown-escalation',
    'duration',
    '20min',
    'time after which a blocked shutdown is forced',
  ),
  defineOption('join-integration-timeout', 'duration', '3min', 'kept for compatibility'),
  defineOption('join-finalization-timeout', 'duration', '30min', 'kept for compatibility'),
  defineOption(
    'transition-delay',
    'duration',
    '0',
    'how long to wait for more events before scheduling',
  ),
  defineOption('load-threshold', 'text', '80%', 'kept for compatibility'),
  defineOption(
    'node-action-limit',
    'integer',
    '0',
    'maximum concurrent operations per node; 0: twice the number of CPU cores',
  ),
  defineOption(
    'batch-limit',
    'integer',
    '0',
    'concurrent actions in the whole cluster; 0: no limit',
  ),
  defineOption(
    'migration-limit',
    'integer',
    '-1',
    'concurrent live migrations per node; -1: no limit',
  ),
  defineOption('stop-all-resources', 'boolean', 'false', 'stop all resources'),
  withOptionAliases(
    ['stop-orphan-resources'],
    defineOption(
      'stop-removed-resources',
      'boolean',
      'true',
      'stop resources that are no longer configured',
    ),
  ),
  withOptionAliases(
    ['stop-orphan-actions'],
    defineOption(
      'cancel-removed-actions',
      'boolean',
      'true',
      'cancel monitors that are no longer configured',
    ),
  ),
  defineOption(
    'node-health-strategy',
    ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom'],
    'none',
    'how health attributes affect placement',
  ),
  defineOption('node-health-base', 'score', '0', 'initial health score of every node'),
  defineOption(
    'node-health-green',
    'score',
    '0',
    'score of a health attribute whose value is green',
  ),
  defineOption(
    'node-health-yellow',
    'score',
    '0',
    'score of a health attribute whose value is yellow',
  ),
  defineOption(
    'node-health-red',
    'score',
    '-INFINITY',
    'score of a health attribute whose value is red',
  ),
  defineOption(
    'placement-strategy',
    ['default', 'utilization', 'minimal', 'balanced'],
    'default',
    'how utilization affects placement',
  ),
  defineOption(
    'shutdown-lock',
    'boolean',
    'false',
    'lock resources to a node that was shut down cleanly',
  ),
  defineOption(
    'shutdown-lock-limit',
    'duration',
    '0',
    'how long a shutdown lock lasts; 0: forever',
  ),
  defineOption('enable-acl', 'boolean', 'false', 'whether access control lists are enforced'),
  defineOption('cluster-name', 'text', '', 'the name of the cluster'),
  defineOption(
    'cluster-infrastructure',
    'text',
    'corosync',
    'set by the cluster: the membership layer in use',
  ),
  defineOption('dc-version', 'text', '', 'set by the cluster: version of the DC'),
  defineOption('last-lrm-refresh', 'integer', '0', 'set by tools to request new probes'),
  defineOption(
    'restored-from-backup',
    'text',
    '',
    'set by crm cluster restore until crm setup rebuild has run: the time of the backup',
  ),
  defineOption(
    'pe-error-series-max',
    'integer',
    '-1',
    'number of scheduler inputs with errors to keep; -1: all',
  ),
  defineOption(
    'pe-warn-series-max',
    'integer',
    '5000',
    'number of scheduler inputs with warnings to keep',
  ),
  defineOption(
    'pe-input-series-max',
    'integer',
    '4000',
    'number of other scheduler inputs to keep',
  ),
  defineOption('remove-after-stop', 'boolean', 'false', 'kept for compatibility'),
  defineOption('cluster-ipc-limit', 'integer', '500', 'kept for compatibility'),
] as const satisfies readonly CibOption[];
