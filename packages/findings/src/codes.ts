/** The one table of finding codes. A new check needs a producer and a row here; no output has conditions of its own. */
import { ownValue } from '@holdfast/base';
import type { Finding } from '@holdfast/ipc';

export type FindingImpact = Finding['impact'];

/** The most severe impact is first. */
export const FINDING_IMPACTS: Readonly<Record<FindingImpact, string>> = {
  down: 'Clients are not served.',
  unsafe: 'One failure could corrupt data or switch off both nodes.',
  'no-failover': 'The cluster would not recover from the loss of a node.',
  attention: 'An administrator must act, although clients are served.',
  minor: 'The cluster has recovered from the problem, or is expected to.',
  unproven: 'A step of the recovery has not been shown to work.',
  advice: 'No action is required.',
};

export type FindingRule = {
  readonly impact: FindingImpact;
  readonly meaning: string;
  /** Whether `harmless-warnings` can accept the finding. */
  readonly isAcceptable?: true;
  /** A weakness of the design that a planned move does not meet. It may last for years, and must hide no new cause. */
  readonly isLatent?: true;
  /** Whether a recipe prints the finding instead of waiting for it to end. */
  readonly isLasting?: true;
  /** Whether a service could be down without the cluster noticing. */
  readonly hidesOutages?: true;
  /** Whether a test has no result. The short status lists these findings, and does not say "OK". */
  readonly isUnexamined?: true;
  /** Whether the failover counts as unproven, although the finding has another impact. */
  readonly preventsProof?: true;
  /** Whether an agent reports the finding, as a warning with this code. */
  readonly isFromAgent?: true;
  /** What the finding prevents. `takeover` is the fencing of a member whose disk hangs, and `setup` is a recipe. */
  readonly blocks?: readonly ('rehearsal' | 'power-cycle' | 'takeover' | 'setup')[];
  /** The words in `crm status simple`, if they are not the code. Scripts parse them. */
  readonly label?: string;
  /** The severity in `crm cluster health`, if it exceeds that of the impact. Scripts rely on it. */
  readonly healthSeverity?: 'warning' | 'error';
  /** Whether only the affected node knows the finding. */
  readonly isLocal?: true;
  /** Whether the finding restates an explicit setting. Scripts expect "CLUSTER OK" from a cluster that has it. */
  readonly isSetting?: true;
  /** Whether the finding begins an incident, however soon the cluster recovers. */
  readonly isFailure?: true;
  /** Whether the `warnings` of the status always have the finding. Every user may read it. */
  readonly isWarning?: true;
};

type Options = Omit<FindingRule, 'impact' | 'meaning'>;

function withImpact(
  impact: FindingImpact,
  defaults: Options = {},
): (meaning: string, ...options: readonly Options[]) => FindingRule {
  return (meaning, ...options) =>
    options.reduce<FindingRule>((rule, each) => ({ ...rule, ...each }), {
      impact,
      meaning,
      ...defaults,
    });
}

const ACCEPTABLE: Options = { isAcceptable: true };
const AGENT: Options = { isFromAgent: true };
const LASTING: Options = { isLasting: true };
const HEALTH_WARNING: Options = { healthSeverity: 'warning' };
const HEALTH_ERROR: Options = { healthSeverity: 'error' };
const LOCAL: Options = { isLocal: true };
const SETTING: Options = { ...ACCEPTABLE, isSetting: true };
const UNWATCHED: Options = { hidesOutages: true };
const UNEXAMINED: Options = { isUnexamined: true };
const NOT_KNOWN: Options = { ...UNEXAMINED, ...UNWATCHED, ...AGENT, preventsProof: true };
const LATENT: Options = { ...ACCEPTABLE, ...LASTING, isLatent: true, blocks: [] };
const NO_REBOOT: Options = { blocks: ['power-cycle'] };
const NO_SETUP: Options = { blocks: ['setup'] };
const WARNING: Options = { isWarning: true };
const FAILURE: Options = { isFailure: true };
const NO_MOVE: Options = { blocks: ['rehearsal', 'takeover'] };
/** A service with a doubtful standby is still better off there, and an outage may be the result of the hanging disk. */
const DOUBTFUL: Options = { blocks: ['rehearsal'] };

const down = withImpact('down', DOUBTFUL);
const unsafe = withImpact('unsafe', LATENT);
const noFailover = withImpact('no-failover', NO_MOVE);
const attention = withImpact('attention');
const minor = withImpact('minor');
const unproven = withImpact('unproven');
const advice = withImpact('advice');

// prettier-ignore
export const FINDING_CODES = {
  'no-quorum': down('This partition has no quorum.', NO_SETUP, { label: 'no quorum' }),
  'resource-down': down('A service is wanted but is not running, has failed, or has no promoted instance.', { label: 'resource down' }),
  'resource-failing': down('The only instance of a service fails again soon after each start.'),
  'client-link-down': down('The node that has a floating address has no link for it, or is cut off from the gateway.'),
  'address-misplaced': down('A floating address is on another node than the programs or the promoted instance that constraints tie it to.', ACCEPTABLE),
  'check-failed': down('A service check has failed and has not passed on any node since, or the service is still starting.'),
  'check-postponed': down('A health check of `ocf:holdfast:service` gets the HTTP status 503 with a `Retry-After` that postpones the recovery.', AGENT),
  'service-unreachable': down('A service check fails when another node runs it over the client network.', ACCEPTABLE),
  'clients-waiting': down('A service without a check has not taken any of the clients that wait at one of its ports for 20 s.', AGENT, ACCEPTABLE),
  'unit-stopped': down('A unit without a service check was stopped or is being restarted through systemd, and the cluster waits for it.', AGENT),
  'commits-blocked': down('The primary database cannot complete commits.', AGENT),
  suspended: down('The I/O of the promoted volume is suspended.', AGENT),
  'disk-stalled': down('The disk under the promoted volume neither completes nor fails requests.', AGENT),
  'peer-stalled': down('The promoted volume waits for a peer that acknowledges no writes.', AGENT),

  'fence-race': unsafe('The fencing delays of a pair let both nodes fence each other, and the cluster adds none while one node runs 0.6.0.', WARNING),
  'partial-fencing-level': unsafe('A configured fencing level leaves a power supply or storage path of its target connected.', WARNING),
  'shared-power-switch': unsafe('Two nodes are assigned to the same outlet or BMC.', NO_REBOOT, WARNING),
  'watchdog-timeouts': unsafe('The timeouts of a watchdog conflict with those of fencing or of the arbitrator.', WARNING),

  'node-offline': noFailover('The node that would take over is absent.'),
  'node-unclean': noFailover('A lost node has not been confirmed off.'),
  quorum: noFailover('The remaining nodes would have no quorum, for example because the arbitrator is unreachable.', LASTING),
  fencing: noFailover('No fencing level would work unattended: a device is disabled or has failed its monitor, its last use or its periodic queries, or only manual fencing is configured.', LASTING),
  'power-loss': noFailover("Every working fencing level of a node depends on that node's power, as a BMC does, a hypervisor that hosts no other node, or a PDU or smart plug that is the only supply of that node alone. A hang would be recovered, but a power loss would wait for an operator.", LATENT),
  standby: noFailover('The node that would take over is in standby.'),
  maintenance: noFailover('The cluster, a node or the resource is in maintenance mode.', UNWATCHED),
  unmanaged: noFailover('The resource is unmanaged.'),
  constraint: noFailover('A ban or another constraint excludes the other nodes.'),
  'fail-count': noFailover('The resource has reached its `migration-threshold` on the other nodes, or has failed to start there. This counts even if `failure-retry` would try again.'),
  'agent-missing': noFailover('The agent is not installed on the other node, or a probe found that its software is not.'),
  'secret-missing': noFailover('The other node lacks the file of a secret parameter of the resource or of the fence device.'),
  'agent-warning': noFailover('An agent reports that its instance could not be promoted, such as an outdated disk or a PostgreSQL standby that is not replicating.'),
  'standby-warning': noFailover("The instance that would take over, or the remaining instance of a clone, reports another warning that is not harmless. To accept it, list the agent's code.", DOUBTFUL),
  preflight: noFailover("A check of the node that would take over has found a problem, such as a missing program or a port in use. To accept it, list the check's code.", LASTING),
  'start-failed': noFailover('The last start on that node failed for a reason that no check can see, and its parameters and files have not changed since. Only a successful start, as in a rehearsal, shows the repair; a cleanup does not.', ACCEPTABLE, LASTING, { blocks: [] }),
  'files-differ': noFailover('A file that must be equal differs between the active node and the one that would take over.', ACCEPTABLE, LASTING, DOUBTFUL),
  'copies-differ': noFailover('The copies of a volume have blocks that differ. The cluster would still fail over, but possibly to damaged data. `crm volume verify --repair-from` repairs them.', AGENT, ACCEPTABLE, LASTING, DOUBTFUL),
  'untied-volume': noFailover('A resource uses a DRBD device, but is not colocated with and ordered after the promotion of that volume.', ACCEPTABLE),
  'local-data': noFailover('A known database depends on no filesystem or volume of the cluster, so another node would start it without its data. A planned move needs `--force`.', ACCEPTABLE),
  'not-enabled': noFailover('systemd runs Holdfast on a node, but would not start it at boot, so the node would not return after it is fenced.', LATENT, NO_REBOOT),
  'conf-changed': noFailover("A node's `corosync.conf` or key on disk is unusable, or is not the one in use. Comments and logging settings do not count.", LATENT, NO_REBOOT),
  'standby-link-down': noFailover('Another node has no link for a floating address, is cut off from the gateway, or keeps losing that link.', ACCEPTABLE),
  'nodes-separated': noFailover('The nodes cannot reach each other on the network of a floating address, and no gateway shows which of them the clients can reach. The service may be unreachable.', ACCEPTABLE),
  'not-promotable': noFailover('The other instance has no promotion score.'),
  'safe-mode': noFailover('A member is in safe mode.', WARNING),
  scheduler: noFailover("The DC's last calculation has failed.", WARNING),
  disk: noFailover('The node that would take over cannot write its state.'),
  placement: noFailover('Anything else prevents the scheduler from placing the resource, such as a lack of capacity.'),

  'daemon-unreachable': attention('The daemon is not responding.', UNWATCHED, HEALTH_ERROR),
  'no-dc': attention('The members have not agreed on a membership.', { label: 'no DC' }),
  'quorum-ignored': attention('This partition has no quorum, and `no-quorum-policy` is `ignore`.', NO_SETUP, { label: 'no quorum' }),
  'member-offline': attention('A node is offline.', FAILURE, NO_SETUP, { label: 'offline node' }),
  'member-unclean': attention('A node must be fenced, and is still online.', FAILURE, NO_SETUP),
  'member-silent': attention('No link reaches a member.', { label: 'silent node' }),
  'address-borrowed': attention('The address of a hot standby is served by a node that has borrowed it, until its silent owner returns or is fenced.', DOUBTFUL, NO_SETUP),
  'member-standby': attention('A node is in standby.', ACCEPTABLE, NO_SETUP, { label: 'standby node' }),
  'standby-on-fail': attention('A node is in standby because an operation with `on-fail=standby` has failed.', NO_SETUP, { label: 'standby node' }),
  'maintenance-mode': attention('The cluster or a node is in maintenance mode.', UNWATCHED, NO_SETUP),
  'cluster-shutdown': attention('The cluster is shutting down.', WARNING),
  'left-active': attention('A node has left the cluster with active resources.', WARNING),
  'running-alone': attention('This node has not seen its peer, is waiting for it, or could not resume without it.', WARNING),
  'unlisted-daemon': attention('A daemon that is not in the node list is contacting the cluster.', WARNING),
  'link-down': attention('One of the links to a member is down.', WARNING),
  'link-mtu': attention('A link drops large packets.', ACCEPTABLE, LOCAL, WARNING),
  'replication-shares-cable': attention("A volume or database replicates over the cable of its clients, although the ring has another link. If that cable is pulled, the standby becomes outdated and cannot take over. `crm setup update --replication-network` moves the replication.", ACCEPTABLE, LOCAL),
  'arbitrator-unavailable': attention("This node would not get the arbitrator's vote.", LOCAL, WARNING),
  'arbitrator-placement': attention('The arbitrator is not independent of the nodes.', ACCEPTABLE, WARNING),
  unencrypted: attention('Cluster traffic is not encrypted.', SETTING, WARNING),
  'weak-cipher': attention('`corosync.conf` selects a weak algorithm, which is ignored.', SETTING, WARNING),
  'conf-differs': attention('The nodes have different `corosync.conf` files or keys.', HEALTH_ERROR, WARNING),
  'conf-unreadable': attention('`crm cluster health` cannot read the list of nodes.', HEALTH_ERROR),
  'versions-differ': attention('The nodes run different releases.', WARNING),
  'ssh-failed': attention('`crm cluster health` cannot query a node through the daemons or over SSH.'),
  'clock-skew': attention('The clocks of the nodes differ.', ACCEPTABLE, WARNING),
  'time-zone': attention('Date rules may be evaluated in an unintended time zone.', ACCEPTABLE, WARNING),
  certificate: attention('A certificate of the dashboard or the arbitrator expires soon, or has expired.', ACCEPTABLE, WARNING),
  'invalid-value': attention('An option has an invalid value.', ACCEPTABLE, WARNING),
  'unconfirmed-commit': attention('A change will be rolled back unless it is confirmed.', WARNING),
  'discarded-changes': attention("One partition's changes were discarded, and no administrator has viewed them.", LOCAL, WARNING),
  'state-unwritable': attention('A member cannot write its state.', WARNING),
  'log-unwritable': attention('This node cannot write its log.', LOCAL, WARNING),
  'low-disk-space': attention("The file system of a node's state or log has less than 5% or 100 MiB free, or will be full within 70 days at its rate of growth.", ACCEPTABLE, LOCAL),
  'conflicting-unit': attention('Pacemaker or Corosync starts at boot.', ACCEPTABLE, HEALTH_ERROR, LOCAL),
  'fencing-disabled': attention('`stonith-enabled` is false.', SETTING, WARNING),
  'no-fence-device': attention('No device can fence a node.', NO_SETUP, HEALTH_ERROR, WARNING),
  'fencing-invalid': attention('A fence device or fencing level has an invalid setting.', WARNING),
  'fence-device-down': attention('A fence device is not running.', { label: 'resource down' }, HEALTH_ERROR),
  'fence-path-failed': attention('The last use of a fencing path has failed.', NO_SETUP, HEALTH_ERROR),
  'fencing-failed': attention('The attempts to fence a node have failed.'),
  'fencing-limit': attention('A node has been fenced too often, and a limit applies.', WARNING),
  'power-on-failed': attention('A fenced node has not been switched on again.', LOCAL, WARNING),
  'power-misreported': attention('A fence device reports the wrong power state.', WARNING),
  watchdog: attention('A watchdog is missing, unusable or only simulated, or one of its settings is ignored.', ACCEPTABLE, LOCAL, WARNING),
  sbd: attention('A node does not watch the shared disks through which it is fenced.', WARNING),
  'resource-failed': attention('An operation has failed, and the resource has not recovered.', FAILURE, { label: 'failed resource' }),
  'resource-blocked': attention('The cluster can take no further action on a resource.'),
  'instance-failing': attention('An instance fails again soon after each start, but another one provides the service.', HEALTH_ERROR),
  'disk-lost': attention('The disk under one copy of a volume has failed or was detached. `crm volume replace-disk` replaces it.', AGENT, HEALTH_ERROR),
  'resource-warning': attention("An agent reports a warning, such as a full disk or a failing archive. To accept it, list the agent's code.", ACCEPTABLE),
  'check-refused': attention('A service answers its check with a refusal, such as the HTTP status 401, 403 or 429. It is not restarted.', ACCEPTABLE, AGENT, UNWATCHED),
  'check-unknown': attention('A service check neither passes nor fails, for example because it is redirected to another host. The service is not restarted.', NOT_KNOWN),
  'monitor-unknown': attention('A monitor cannot tell whether its resource works, and reports the role that it last knew.', NOT_KNOWN),
  'service-certificate': attention('The certificate that a service presents to its HTTPS check expires soon, or has expired.', ACCEPTABLE, AGENT),
  'kernel-module': attention("A node's newest installed kernel has no DRBD module, or another major version than the one in use, so a volume would not start after a reboot.", ACCEPTABLE, AGENT, NO_REBOOT),
  'no-monitor': attention('A running resource has no recurring monitor for its role. Fence devices need none.', ACCEPTABLE, UNWATCHED),
  'alert-failed': attention('The last call of an alert program has failed.', { label: 'failed alert' }),
  'rehearsal-failed': attention('The last rehearsal has failed.'),
  'change-unfinished': attention('A command that changes the hosts, such as a setup, has failed or was interrupted. Other changes of that service wait for it.', { preventsProof: true, label: 'unfinished change' }, WARNING),
  'forecast-failed': attention('Failover readiness could not be calculated.', { label: 'failover readiness unknown' }),

  'past-failure': minor('An operation has failed, and the resource has recovered.', FAILURE, ACCEPTABLE, { label: 'failed resource' }),
  'change-running': minor('A command is changing the hosts. Other changes and rehearsals are refused until it has finished.', { preventsProof: true }, WARNING),
  'replication-lag': minor('A standby database has the commits but has not replayed them, which delays a failover.', HEALTH_WARNING, ACCEPTABLE, AGENT),

  'not-drilled': unproven("No real drill has switched the node off with the device's current address, agent and outlet. A watchdog must have reset the node with its current timeout."),
  'path-untested': unproven('A fencing path has never passed a test.'),
  'fencing-untested': unproven('No fence device of a node has been used or tested.', NO_SETUP, HEALTH_ERROR),
  'fence-delay-short': unproven('Since its drill, a fence device has become too slow for the fencing delay of a pair.', ACCEPTABLE, WARNING),
  'no-fencing': unproven('No drill is possible, because fencing is disabled.'),
  'not-examined': unproven('A node has no preflight result for the current parameters, or one of its tests has none.', UNEXAMINED),
  'not-started': unproven('The resource has never been started or promoted on the standby.'),
  changed: unproven('The parameters or files of the resource have changed since that start, on the standby or on the active node.'),
  'start-unproven': unproven('That start failed, or a monitor failed within a minute of it. A cleanup does not erase this. In `failover.unproven`, the code is `start-failed`.'),
  'link-not-followed': unproven('`follow-link` is not set for a floating address or a bridged guest.', ACCEPTABLE),
  'no-service-check': unproven('A program behind a floating address has no service check, so a rehearsal tries only its ports.', ACCEPTABLE),
  'check-failed-there': unproven('A service has left a node because its check failed there. The node is still used if no other is left.', ACCEPTABLE),
  'check-not-rehearsed': unproven('The last successful rehearsal did not run the service check.', ACCEPTABLE),
  'resource-probing': unproven('A cleanup or a refresh has erased the state of a resource that was running, and its probe has not ended yet.', UNEXAMINED, UNWATCHED),
  rehearsing: unproven('A rehearsal is in progress.'),
  'forecast-pending': unproven('Failover readiness is being recalculated.'),

  'recipe-outdated': advice('A service from an earlier `crm setup` lacks settings that shorten its outages. `crm setup update` adds them.', ACCEPTABLE),
  'check-only-rehearsed': advice('A program has passed the `--check` of a rehearsal, but has no service check.'),
  'fence-delay-long': advice('The drills allow a shorter fencing delay, and thus a faster recovery from a hang.', ACCEPTABLE),
  'fence-delay-tight': advice('The fencing delay suffices for the measured devices, but not for slower ones or for a failed first level.'),
  'fencing-advice': advice('`crm verify` has a suggestion, such as a second fencing method.'),
  'fencing-test-old': advice('The fence devices of a node were last used or tested more than 30 days ago.', HEALTH_WARNING),
  'shared-hypervisor': advice('Several nodes are fenced through one hypervisor or vCenter. The failover verdict does not cover the loss of a physical host.'),
  'fencing-untestable': advice('A node has only manual fencing or an inactive watchdog, which a drill cannot test.'),
  'volume-link': advice('A volume does not authenticate its peer, or has no `verify-alg`. `crm volume secure` adds both. Or it has the default timers and copy rates of DRBD, which `crm setup update` replaces.', ACCEPTABLE, AGENT),
  'single-link': advice('The ring of a pair depends on one cable: it has one link that is not a bond, or all links use one port. If the fence devices are behind the same switch, replicated writes wait while it is down.'),
  'single-switch': advice('Clients reach a floating address or a guest through an interface that is not a bond, so one switch can cut off both nodes.'),
  'no-watchdog': advice('`crm cluster health` has found no watchdog on a node.'),
  'fencing-running': advice('This node is fencing another one.', WARNING),
  'retry-pending': advice('A resource has failed repeatedly on a node, and its next attempt there is delayed.', WARNING),
  'rejected-datagrams': advice('Datagrams with another key or encryption setting have arrived since the daemon started.', HEALTH_WARNING, WARNING),
} satisfies Readonly<Record<string, FindingRule>>;

export type FindingCode = keyof typeof FINDING_CODES;

/** A member with a later release may report a cause that this table lacks. */
const UNKNOWN = noFailover('');

export function findingRule(code: string): FindingRule {
  return ownValue<FindingRule>(FINDING_CODES, code) ?? UNKNOWN;
}
