/** The cluster-wide options. `option-table.ts` defines the others. */
import {
  withCibOptionAliases,
  type CibOption,
  defineCibOption,
  withUnreadableCibOptionValue,
  withLegacyCibOptionValues,
} from './option.ts';

/**
 * The value used for an invalid delay. It must not be zero, or both nodes would fence each other in a network split.
 */
const UNREADABLE_DELAY = '60s';

/** Cluster properties (A1.3, C0.5). */
export const CLUSTER_PROPERTIES = [
  withLegacyCibOptionValues(
    { suicide: 'fence' },
    defineCibOption(
      'no-quorum-policy',
      ['stop', 'freeze', 'ignore', 'demote', 'fence'],
      'stop',
      'what a partition without quorum does with its resources',
    ),
  ),
  defineCibOption(
    'symmetric-cluster',
    'boolean',
    'true',
    'whether resources may run on any node by default',
  ),
  defineCibOption('maintenance-mode', 'boolean', 'false', 'leave every resource alone'),
  defineCibOption(
    'start-failure-is-fatal',
    'boolean',
    'true',
    'whether one failed start bans a resource from that node',
  ),
  defineCibOption(
    'enable-startup-probes',
    'boolean',
    'true',
    'probe for active resources when a node joins',
  ),
  withCibOptionAliases(
    ['fencing-enabled'],
    defineCibOption(
      'stonith-enabled',
      'boolean',
      'true',
      'confirm that a lost node is off before recovering its resources',
    ),
  ),
  withCibOptionAliases(
    ['fencing-action'],
    withLegacyCibOptionValues(
      { poweroff: 'off' },
      defineCibOption(
        'stonith-action',
        ['reboot', 'off'],
        'reboot',
        'fencing action: reboot the node or power it off',
      ),
    ),
  ),
  withCibOptionAliases(
    ['fencing-timeout'],
    defineCibOption('stonith-timeout', 'duration', '60s', 'how long a fence device may take'),
  ),
  withCibOptionAliases(
    ['fencing-max-attempts'],
    defineCibOption(
      'stonith-max-attempts',
      'integer',
      '10',
      'consecutive fencing failures before the cluster pauses',
    ),
  ),
  withCibOptionAliases(
    ['fencing-watchdog-timeout'],
    defineCibOption(
      'stonith-watchdog-timeout',
      'duration-or-auto',
      '0',
      'time after which a lost node is assumed to have self-fenced by watchdog; -1: twice the watchdog timeout',
    ),
  ),
  defineCibOption(
    'have-watchdog',
    'boolean',
    'false',
    'set by the cluster: whether a watchdog is in use',
  ),
  defineCibOption(
    'concurrent-fencing',
    'boolean',
    'true',
    'whether several nodes may be fenced at once',
  ),
  defineCibOption('startup-fencing', 'boolean', 'true', 'fence nodes that were never seen'),
  withUnreadableCibOptionValue(
    UNREADABLE_DELAY,
    defineCibOption(
      'priority-fencing-delay',
      'duration',
      '0',
      'delay before fencing the node with the higher priority',
    ),
  ),
  defineCibOption(
    'node-pending-timeout',
    'duration',
    '0',
    'fence a node that is in the ring but has not joined the cluster after this time',
  ),
  defineCibOption(
    'fence-remote-without-quorum',
    'boolean',
    'false',
    'whether remote nodes may be fenced without quorum',
  ),
  withCibOptionAliases(
    ['fencing-reaction'],
    defineCibOption(
      'fence-reaction',
      ['stop', 'panic'],
      'stop',
      'what a node does when it learns that it was fenced',
    ),
  ),
  defineCibOption(
    'cluster-delay',
    'duration',
    '60s',
    'extra time allowed for a result to arrive over the network',
  ),
  defineCibOption(
    'dc-deadtime',
    'duration',
    '20s',
    'kept for compatibility; the DC is derived from the membership',
  ),
  defineCibOption(
    'cluster-recheck-interval',
    'duration',
    '15min',
    'maximum interval between cluster rechecks',
  ),
  defineCibOption('election-timeout', 'duration', '2min', 'kept for compatibility'),
  defineCibOption(
    'shutdown-escalation',
    'duration',
    '20min',
    'time after which a blocked shutdown is forced',
  ),
  defineCibOption('join-integration-timeout', 'duration', '3min', 'kept for compatibility'),
  defineCibOption('join-finalization-timeout', 'duration', '30min', 'kept for compatibility'),
  defineCibOption(
    'transition-delay',
    'duration',
    '0',
    'how long to wait for more events before scheduling',
  ),
  defineCibOption('load-threshold', 'text', '80%', 'kept for compatibility'),
  defineCibOption(
    'node-action-limit',
    'integer',
    '0',
    'operations a node may run at once; 0: twice its cores',
  ),
  defineCibOption(
    'batch-limit',
    'integer',
    '0',
    'concurrent actions in the whole cluster; 0: no limit',
  ),
  defineCibOption(
    'migration-limit',
    'integer',
    '-1',
    'concurrent live migrations per node; -1: no limit',
  ),
  defineCibOption('stop-all-resources', 'boolean', 'false', 'stop all resources'),
  withCibOptionAliases(
    ['stop-orphan-resources'],
    defineCibOption(
      'stop-removed-resources',
      'boolean',
      'true',
      'stop resources that are no longer configured',
    ),
  ),
  withCibOptionAliases(
    ['stop-orphan-actions'],
    defineCibOption(
      'cancel-removed-actions',
      'boolean',
      'true',
      'cancel monitors that are no longer configured',
    ),
  ),
  defineCibOption(
    'node-health-strategy',
    ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom'],
    'none',
    'how health attributes affect placement',
  ),
  defineCibOption('node-health-base', 'score', '0', 'initial health score of every node'),
  defineCibOption('node-health-green', 'score', '0', 'score of a green attribute'),
  defineCibOption('node-health-yellow', 'score', '0', 'score of a yellow attribute'),
  defineCibOption('node-health-red', 'score', '-INFINITY', 'score of a red attribute'),
  defineCibOption(
    'placement-strategy',
    ['default', 'utilization', 'minimal', 'balanced'],
    'default',
    'how utilization affects placement',
  ),
  defineCibOption(
    'shutdown-lock',
    'boolean',
    'false',
    'lock resources to a node that was shut down cleanly',
  ),
  defineCibOption(
    'shutdown-lock-limit',
    'duration',
    '0',
    'how long a shutdown lock lasts; 0: forever',
  ),
  defineCibOption('enable-acl', 'boolean', 'false', 'whether access control lists are enforced'),
  defineCibOption('cluster-name', 'text', '', 'the name of the cluster'),
  defineCibOption(
    'cluster-infrastructure',
    'text',
    'corosync',
    'set by the cluster: the membership layer in use',
  ),
  defineCibOption('dc-version', 'text', '', 'set by the cluster: version of the DC'),
  defineCibOption('last-lrm-refresh', 'integer', '0', 'set by tools to request new probes'),
  defineCibOption(
    'pe-error-series-max',
    'integer',
    '-1',
    'scheduler inputs with errors to keep; -1: all',
  ),
  defineCibOption(
    'pe-warn-series-max',
    'integer',
    '5000',
    'scheduler inputs with warnings to keep',
  ),
  defineCibOption('pe-input-series-max', 'integer', '4000', 'other scheduler inputs to keep'),
  defineCibOption('remove-after-stop', 'boolean', 'false', 'kept for compatibility'),
  defineCibOption('cluster-ipc-limit', 'integer', '500', 'kept for compatibility'),
] as const satisfies readonly CibOption[];
