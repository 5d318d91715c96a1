/** A scenario: a cluster and a list of faults and operator actions. It is plain data, which is stored as JSON. */
import type { InjectedBug } from '@holdfast/simulated-drbd';
import type { ClientLayout, Level } from '@holdfast/world';
import type { PostgresDesign } from './postgres.ts';
import type { VolumeDesign } from './volume.ts';

export const NODE_NAMES = ['haone', 'hatwo', 'hathree', 'hafour', 'hafive'] as const;

/** How the nodes are fenced. In a name with `then`, the second part is the second fencing level. */
export const FENCING_DESIGNS = [
  'shared-pdu',
  'pdu-per-node',
  'bmc',
  'dual-pdu',
  'bmc-then-pdu',
  'bmc-then-dual-pdu',
  'watchdog',
  'pdu-then-watchdog',
  'sbd',
  'bmc-then-sbd',
  'sbd-then-bmc',
] as const;

export type FencingDesign = (typeof FENCING_DESIGNS)[number];

/** Holdfast's own fence agents, external ones whose devices are queried, and external ones that it does not know. */
export const FENCE_AGENT_KINDS = ['plugin', 'program', 'unknown'] as const;

export const RESOURCE_KINDS = [
  'service',
  'group',
  'migratable',
  'clone',
  'promotable',
  'volume',
  'postgres',
] as const;

/** Whether the clients of a hot standby use the network of the ring, or one that never fails. */
export const CLIENT_NETWORKS = ['ring', 'separate'] as const;

/** The ID of the floating address or the guest of a cluster that watches its client links. */
export const LINKED_ADDRESS = 'ip';

/** The ticket of a site, and the additional service that depends on it. */
export const TICKET = { name: 'site', service: 'geo' } as const;
/** The policy `fence` has an exercise of its own. */
export const TICKET_LOSS_POLICIES = ['stop', 'demote', 'freeze'] as const;

/** The ways to write an order or a colocation with resource sets. */
export const CONSTRAINT_FORMS = ['one-set', 'two-sets'] as const;

export type ConstraintForm = (typeof CONSTRAINT_FORMS)[number];

export type ResourceDesign = {
  /** The ID of the primitive. A group has the primitives `ID-1` and `ID-2`. */
  readonly id: string;
  readonly kind: (typeof RESOURCE_KINDS)[number];
  readonly monitorS: number;
  /** An earlier resource that must be running, or promoted if it is promotable, before this one starts. */
  readonly after?: string;
  /** Whether this resource must run on the same node as the one named by `after`. */
  readonly isColocated?: boolean;
  readonly prefers?: string;
  /** Whether the operations have about as much time as the recipes give them. */
  readonly hasRecipeTimeouts?: boolean;
  /** Whether the handlers of a volume's DRBD fail, so that its agent has to do their work. */
  readonly failingHandlers?: boolean;
  /** If set, a volume has this version of DRBD, and the exercise `disk-faults` precedes the steps. */
  readonly diskFaultVersion?: 8 | 9;
  /** Whether the disks of such a volume are left to the steps, without the exercise. */
  readonly hasDiskSteps?: boolean;
  readonly volume?: VolumeDesign;
  /** Required for the kind `postgres`. */
  readonly postgres?: PostgresDesign;
  /** Whether the volume agent has `allow_migration`. The exercise is then `live-migration`. */
  readonly allowsMigration?: boolean;
  /** Whether the resource has a `service-check`. */
  readonly isChecked?: boolean;
  /** Makes a clone a hot standby, or a service or group the addresses of the clone named by `after`. */
  readonly hotStandby?: 'service' | 'address';
  /** A defect of a volume's simulated DRBD, which the checks must detect. It is never drawn. */
  readonly injectedBug?: InjectedBug;
};

export const DELAY_MISTAKES = ['none', 'equal', 'random', 'short', 'canceling'] as const;

/** The delay that protects one node of a pair in a network split. */
export type FenceDelay = {
  readonly node: string;
  readonly ms: number;
  /** `range` adds a random delay to the fixed one, and `priority` uses `priority-fencing-delay`. */
  readonly style: 'base' | 'range' | 'priority';
  /** What the user has written instead. The other fields then describe the delay that the cluster must apply. */
  readonly mistake?: (typeof DELAY_MISTAKES)[number];
};

export type ClusterDesign = {
  readonly nodes: number;
  readonly tokenMs: number;
  /** The number of redundant links between the nodes. */
  readonly links: number;
  /** The options in the `quorum` section of corosync.conf, such as `wait_for_all`. */
  readonly quorum: Readonly<Record<string, string>>;
  /** The `quorum_votes` of each node, of which at least one is more than 1. By default, every node has one vote. */
  readonly votes?: readonly number[];
  /** Whether `quorum.device.master_wins` is set. */
  readonly hasMasterWins?: boolean;
  readonly arbitrator?: 'ffsplit' | 'lms' | '2nodelms';
  /** Further options in the section `quorum.device.net`, such as `tie_breaker`. */
  readonly arbitratorOptions?: Readonly<Record<string, string>>;
  readonly arbitratorTimeoutMs?: number;
  readonly heuristics?: 'on' | 'sync';
  readonly fencing: FencingDesign;
  /** The default is `plugin`. */
  readonly fenceAgents?: (typeof FENCE_AGENT_KINDS)[number];
  /** If set, no operator switches on outlets, starts daemons or clears failures. */
  readonly isUnattended?: boolean;
  readonly delay?: FenceDelay;
  /** The forms of `cluster/fence-forms.ts` in which the fencing is configured. */
  readonly fenceForms?: readonly string[];
  /** Whether the fencing levels are left to the cluster. */
  readonly hasNoTopology?: boolean;
  /** The time that a working fence device may need. The timeouts are configured accordingly. */
  readonly slowestDeviceMs: number;
  /** The timeout of the nodes' watchdogs. A cluster may have watchdogs without using them for fencing. */
  readonly watchdogMs?: number;
  /** The number of shared disks in a design with SBD. The default is 1. */
  readonly sbdDisks?: number;
  /** With `options`, the disks are given in `SBD_OPTS`. With `legacy`, the file has comments and the agent is `external/sbd`. */
  readonly sbdStyle?: 'options' | 'legacy';
  readonly properties: Readonly<Record<string, string>>;
  readonly resourceDefaults: Readonly<Record<string, string>>;
  readonly resources: readonly ResourceDesign[];
  /** By default, each constraint names a pair of resources. */
  readonly constraintForm?: ConstraintForm;
  /** Whether the last node has no configuration until it joins the cluster. */
  readonly hasBlankNode?: boolean;
  /** Whether the last node presents itself as the previous release until it is upgraded. */
  readonly hasPreviousRelease?: boolean;
  /** Whether the survivor of each cut is checked, and that fencing never switches off both nodes. */
  readonly isYieldingChecked?: boolean;
  /** Whether a drill has verified every fencing level, so that a power loss ends the membership timeouts. */
  readonly isDrilled?: boolean;
  /** Whether the devices may report a running node as off. */
  readonly hasWrongReports?: boolean;
  /** If set, both nodes are drilled with relays this slow before the steps, and get the shortest safe delay. */
  readonly rehearsedRelayMs?: number;
  /** Replaces `holdUpMs` during those drills, if it is shorter. */
  readonly rehearsedHoldUpMs?: number;
  /** Whether the nodes can probe each other with ARP on the network of the fence devices. */
  readonly hasNeighborProbes?: boolean;
  /** The node that is a virtual machine without a hardware clock. */
  readonly missesPauses?: string;
  /** If set, the outlets are metered, and a meter needs this long to show that the load is gone. */
  readonly meterLagMs?: number;
  /** The time for which a node runs without mains power. If unset, it stops at once, and `discharge_time` is 0. */
  readonly holdUpMs?: number;
  /** Whether the wall clocks of the nodes differ widely, and are set during the run. */
  readonly hasClockFaults?: boolean;
  /** Whether agents keep setting transient node attributes. */
  readonly hasAttributeAgents?: boolean;
  /** Whether the output of `crm explain` is checked. That is slow, and possible only with basic resources and steps. */
  readonly isExplained?: boolean;
  /** Matters only for a hot standby. The default is `ring`. */
  readonly clientNetwork?: (typeof CLIENT_NETWORKS)[number];
  /** If set, the nodes watch their links to this network, and the service `LINKED_ADDRESS` follows them. */
  readonly clientLinks?: ClientLayout;
  /** If set, the cluster has the service of `TICKET`. */
  readonly ticketLossPolicy?: (typeof TICKET_LOSS_POLICIES)[number];
};

/** The moments at which a step can be aimed. */
export const MOMENTS = [
  'view-change',
  'view-agreed',
  'flush',
  'commit',
  'decision',
  'transition',
  'fence',
  'fence-confirmed',
  'start',
  'stop',
  'promote',
  'demote',
  'migration',
  'boot',
  'leave',
  'reread',
] as const;

export type Moment = (typeof MOMENTS)[number];

/** One fault or operator action. Each kind uses only some of the fields. */
export type Step = {
  /** The time since the cluster first settled. */
  readonly atMs: number;
  readonly kind: string;
  /** If set, the step waits from `atMs` on for this moment, and then for `delayMs`. */
  readonly when?: Moment;
  readonly delayMs?: number;
  /**
   * The affected node: a name, `@dc`, `@owner` or `@unpromoted` (for the first resource), `@actor` (the node on which the awaited moment
   * occurs) or `@other` (the node after the actor).
   */
  readonly node?: string;
  /** A second node, such as the one on which the operator enters the command. */
  readonly peer?: string;
  readonly groups?: readonly (readonly string[])[];
  /** The resource or the hardware element that the step applies to. */
  readonly target?: string;
  readonly value?: string;
  /** The time after which the fault is repaired or the action is undone. */
  readonly forMs?: number;
};

/** One action or fault in a technician's history. The next move begins `pauseMs` after this one has ended. */
export type Move = { readonly kind: string; readonly node: string; readonly pauseMs: number };

export type Scenario = {
  /** The seed of the timing: the delays of networks, disks, devices and agents. */
  readonly seed: number;
  readonly level: Level;
  readonly cluster: ClusterDesign;
  /** The names of the exercises that run before the steps. They add their own resources. */
  readonly exercises?: readonly string[];
  /** A further exercise, which is abandoned after this time. The steps then act on the state that it has reached. */
  readonly interruption?: { readonly exercise: string; readonly afterMs: number };
  /** The history of a technician, which runs before the steps. */
  readonly moves?: readonly Move[];
  readonly steps: readonly Step[];
  /** The time from the first settled state until all faults are repaired. */
  readonly lengthMs: number;
};

export function nodeNames({ nodes }: Pick<ClusterDesign, 'nodes'>): readonly string[] {
  return NODE_NAMES.slice(0, nodes);
}

/** Returns the votes of the nodes, which are given by ID or by name. The default is all nodes. */
export function votesOf(
  cluster: Pick<ClusterDesign, 'nodes' | 'votes'>,
  nodes: readonly (number | string)[] = nodeNames(cluster),
): number {
  const indexOf = (node: number | string): number =>
    typeof node === 'number' ? node - 1 : nodeNames(cluster).indexOf(node);
  return nodes.reduce<number>((sum, node) => sum + (cluster.votes?.[indexOf(node)] ?? 1), 0);
}

/** Returns true if the nodes have more than half of the votes of all nodes. */
export function isMajority(cluster: ClusterDesign, nodes: readonly (number | string)[]): boolean {
  return 2 * votesOf(cluster, nodes) > votesOf(cluster);
}

/** `last_man_standing` is disabled if the votes are unequal. */
export function hasLastManStanding({ quorum, votes }: ClusterDesign): boolean {
  return 'last_man_standing' in quorum && votes === undefined;
}

export function primitivesOf({ id, kind }: ResourceDesign): readonly string[] {
  return kind === 'group' ? [`${id}-1`, `${id}-2`] : [id];
}

export function isPromotable({ kind }: Pick<ResourceDesign, 'kind'>): boolean {
  return kind === 'promotable' || kind === 'volume' || kind === 'postgres';
}

export function isCloned(resource: ResourceDesign): boolean {
  return resource.kind === 'clone' || isPromotable(resource);
}

/** Returns the ID of the outermost element of the resource, which constraints refer to. */
export function topIdOf(resource: ResourceDesign): string {
  return isCloned(resource) ? `${resource.id}-clone` : resource.id;
}

export function isFencedByWatchdog({ fencing }: Pick<ClusterDesign, 'fencing'>): boolean {
  return fencing.endsWith('watchdog');
}

export function hasArbitrator({ arbitrator }: ClusterDesign): boolean {
  return arbitrator !== undefined;
}

export function isPlainPair({
  nodes,
  arbitrator,
}: Pick<ClusterDesign, 'nodes' | 'arbitrator'>): boolean {
  return nodes === 2 && arbitrator === undefined;
}

/** Returns true if `wait_for_all` is in effect. It is the default of every pair, and of the options that lower the votes. */
export function waitsForAll(cluster: ClusterDesign): boolean {
  const written = cluster.quorum['wait_for_all'];
  const isImplied = cluster.nodes === 2 || lowersExpectedVotes(cluster);
  return written === undefined ? isImplied : written === '1';
}

/** Returns true if the quorum options let less than half of the configured nodes continue. */
export function lowersExpectedVotes(cluster: ClusterDesign): boolean {
  return hasLastManStanding(cluster) || 'allow_downscale' in cluster.quorum;
}
