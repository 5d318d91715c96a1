// The entry of the manual that helps with each finding.

/** Each row has the text of the link, its target below docs/, and the codes. */
const ENTRIES = [
  [
    'NOT ready',
    'guide/troubleshoot.md#failover-is-not-ready',
    [
      'node-offline',
      'member-offline',
      'quorum',
      'fencing',
      'power-loss',
      'standby',
      'member-standby',
      'constraint',
      'fail-count',
      'agent-warning',
      'standby-warning',
      'not-promotable',
      'preflight',
      'start-failed',
      'start-unproven',
      'files-differ',
      'not-enabled',
      'fence-device-down',
      'fence-path-failed',
    ],
  ],
  [
    'stopped resource',
    'guide/troubleshoot.md#a-resource-is-stopped',
    [
      'resource-down',
      'resource-failed',
      'resource-probing',
      'retry-pending',
      'unmanaged',
      'agent-missing',
      'secret-missing',
    ],
  ],
  [
    'UNCLEAN',
    'guide/troubleshoot.md#a-node-is-unclean',
    ['node-unclean', 'member-unclean', 'fencing-running', 'fencing-failed'],
  ],
  [
    'rehearsing',
    'guide/rehearse.md',
    ['not-drilled', 'not-started', 'changed', 'check-not-rehearsed', 'rehearsing'],
  ],
  ['changes', 'operate/recipes.md#changes-to-a-pair', ['change-running', 'change-unfinished']],
  ['failed rehearsal', 'guide/rehearse.md#if-the-rehearsal-fails', ['rehearsal-failed']],
  [
    'drills',
    'operate/fencing.md#commands',
    ['path-untested', 'fencing-untested', 'fencing-test-old', 'fencing-untestable'],
  ],
  ['replacing', 'guide/replace.md#replace-a-disk', ['disk-lost']],
  ['migrating', 'guide/migrate.md#switch-over', ['conflicting-unit']],
  ['upgrading', 'guide/maintenance.md#upgrade-holdfast', ['versions-differ']],
  [
    'quorum',
    'operate/troubleshooting.md#the-cluster-has-no-quorum',
    ['no-quorum', 'quorum-ignored'],
  ],
  [
    'failures',
    'operate/troubleshooting.md#a-resource-keeps-failing',
    ['resource-failing', 'instance-failing'],
  ],
  ['placement', 'operate/troubleshooting.md#a-resource-does-not-move', ['placement']],
  ['stops', 'operate/troubleshooting.md#a-stop-or-shutdown-hangs', ['resource-blocked']],
  ['connecting', 'operate/troubleshooting.md#crm-cannot-connect', ['daemon-unreachable']],
  [
    'links',
    'operate/troubleshooting.md#nodes-do-not-see-each-other',
    ['no-dc', 'member-silent', 'link-down', 'link-mtu', 'rejected-datagrams', 'conf-differs'],
  ],
  ['hot standby', 'guide/keepalived.md#when-the-address-moves', ['address-borrowed']],
  ['startup', 'operate/troubleshooting.md#the-daemon-does-not-start', ['conf-unreadable']],
  ['waiting', 'operate/troubleshooting.md#a-node-waits-for-its-peer-after-boot', ['running-alone']],
  [
    'arbitrator',
    'operate/troubleshooting.md#the-arbitrator-does-not-vote',
    ['arbitrator-unavailable'],
  ],
  ['safe mode', 'operate/troubleshooting.md#a-node-is-in-safe-mode', ['safe-mode']],
  [
    'full disk',
    'operate/troubleshooting.md#a-disk-is-full',
    ['disk', 'state-unwritable', 'log-unwritable', 'low-disk-space'],
  ],
  ['divergence', 'operate/troubleshooting.md#configurations-have-diverged', ['discarded-changes']],
  ['repeated fencing', 'operate/troubleshooting.md#a-node-is-fenced-repeatedly', ['fencing-limit']],
  ['reporting', 'operate/routine.md#collecting-a-report', ['scheduler', 'forecast-failed']],
  ['maintenance', 'operate/routine.md#maintenance-mode', ['maintenance', 'maintenance-mode']],
  ['cleanup', 'operate/routine.md#clearing-failures', ['past-failure', 'standby-on-fail']],
  [
    'fencing',
    'operate/fencing.md#setup',
    ['fencing-disabled', 'no-fencing', 'no-fence-device', 'fencing-advice'],
  ],
  [
    'parameters',
    'operate/fencing.md#common-device-parameters',
    ['fencing-invalid', 'shared-power-switch'],
  ],
  [
    'delays',
    'operate/fast-failover.md#choosing-a-fencing-delay',
    ['fence-race', 'fence-delay-short', 'fence-delay-long', 'fence-delay-tight'],
  ],
  ['supplies', 'operate/fencing.md#two-power-supplies', ['partial-fencing-level']],
  ['power', 'operate/fencing.md#restoring-power', ['power-on-failed']],
  ['distrust', 'operate/fencing.md#distrusted-paths', ['power-misreported']],
  ['leaving', 'operate/fencing.md#nodes-that-leave-with-active-resources', ['left-active']],
  ['hypervisors', 'guide/design.md#virtual-machines', ['shared-hypervisor']],
  ['watchdogs', 'operate/watchdog.md#configuration', ['watchdog', 'no-watchdog']],
  ['timeouts', 'operate/watchdog.md#timeouts', ['watchdog-timeouts']],
  ['SBD', 'operate/watchdog.md#every-node-must-watch-the-disks', ['sbd']],
  ['arbitrator', 'operate/arbiter.md', ['arbitrator-placement']],
  [
    'client link',
    'operate/client-link.md',
    ['client-link-down', 'standby-link-down', 'nodes-separated', 'link-not-followed'],
  ],
  [
    'checks',
    'operate/service-checks.md',
    [
      'check-failed',
      'service-unreachable',
      'no-service-check',
      'check-only-rehearsed',
      'check-refused',
      'check-unknown',
      'clients-waiting',
      'check-postponed',
      'monitor-unknown',
      'service-certificate',
      'check-failed-there',
      'recipe-outdated',
    ],
  ],
  ['units', 'operate/systemd.md#a-unit-that-is-stopped-through-systemd', ['unit-stopped']],
  ['PostgreSQL', 'operate/postgres.md', ['commits-blocked', 'replication-lag']],
  ['volumes', 'operate/volumes.md', ['suspended', 'untied-volume']],
  ['services', 'operate/readiness.md#services', ['address-misplaced']],
  ['local data', 'operate/recipes.md#a-database-without-a-disk', ['local-data']],
  ['disks', 'operate/volume-maintenance.md#disk-failures', ['disk-stalled', 'peer-stalled']],
  ['repairing', 'operate/volume-maintenance.md', ['copies-differ']],
  [
    'DRBD',
    'operate/volumes.md#the-replication-link-and-the-kernel-module',
    ['kernel-module', 'volume-link'],
  ],
  ['cables', 'operate/readiness.md#cables-and-switches', ['single-link', 'single-switch']],
  ['replication', 'operate/volumes.md#moving-the-replication', ['replication-shares-cable']],
  ['corosync.conf', 'operate/quorum.md#changing-corosyncconf', ['conf-changed']],
  ['shutdown', 'operate/routine.md#shutting-down-on-battery', ['cluster-shutdown']],
  ['replaced nodes', 'operate/nodes.md#replacing-a-node', ['unlisted-daemon']],
  ['SSH', 'operate/nodes.md#ssh-access-between-the-nodes', ['ssh-failed']],
  ['encryption', 'operate/network.md#encryption', ['unencrypted', 'weak-cipher']],
  ['clocks', 'operate/daemon.md#clocks-and-time-zones', ['clock-skew', 'time-zone']],
  ['certificates', 'operate/daemon.md#certificates', ['certificate']],
  ['configuration', 'operate/configuration.md', ['invalid-value', 'unconfirmed-commit']],
  ['warnings', 'operate/logs.md#warnings', ['resource-warning']],
  ['monitors', 'operate/readiness.md#findings', ['no-monitor']],
  ['alerts', 'operate/alerts.md', ['alert-failed']],
  ['readiness', 'operate/readiness.md#failover-readiness', ['not-examined', 'forecast-pending']],
];

/**
 * Returns a link for a page in docs/reference. Throws if the code has no entry.
 * @param {string} code
 */
export function findingEntryLink(code) {
  const entry = ENTRIES.find(([, , codes]) => codes.includes(code));
  if (entry === undefined)
    throw new Error(
      `the finding ${code} has no entry; add it to tools/build/manual/finding-entries.mjs`,
    );
  const [text, target] = entry;
  return `[${text}](../${target})`;
}
