/** The power monitor's state, and the context of one step. */
import type { CallId, Instant, NodeId, NodeName } from '@holdfast/base';
import type { FenceAgentRun, FenceDevice, FencingConfig, PowerQueryKind } from '@holdfast/fencing';
import type { NeighborState, Pairing } from './neighbor/state.ts';
import type { PowerMember, PowerMonitorEffect } from './protocol.ts';
import type { PowerReading } from './reading.ts';
import type { PowerRecords } from './records.ts';

/** The queries of one device about the plugs of one node. */
export type PowerPath = {
  readonly device: FenceDevice;
  readonly target: NodeName;
  readonly kind: PowerQueryKind;
  /** The plug and the parameters for the agent. */
  readonly input: Pick<FenceAgentRun, 'plug' | 'parameters'>;
  /** Identifies the device and the plugs in the stored records. */
  readonly key: string;
  /** The last response while the node was responding, provided that it said "on". */
  baseline: PowerReading | undefined;
  /** The arrival of a response that showed no power, while it is unknown whether the node was still running. */
  doubtedAt: Instant | undefined;
  /** What the device reports although the node is running, if that is wrong. */
  misreport: 'off' | 'no-load' | undefined;
  /** Whether the meter has gone from a load to 0 W since the baseline. */
  hasLoadVanished: boolean;
  /** If the current wrong reports end by this time, they are attributed to a restart of the device. */
  excusedUntil: number;
  /** The last response to a query that was sent during the node's current silence. */
  latest: PowerReading | undefined;
  /** The number of failed queries since the baseline, and the reason for the last failure. */
  failures: number;
  failure: string | undefined;
  query: { readonly call: CallId; readonly sentAt: Instant } | undefined;
  lastSentAt: Instant | undefined;
};

export type PowerLevel = {
  /** The IDs of all devices of the fencing level. */
  readonly devices: readonly string[];
  /** One path for each device that switches power. */
  readonly paths: readonly PowerPath[];
  readonly key: string;
};

export type Silence = {
  readonly number: number;
  /** The arrival of the peer's last datagram. */
  readonly since: Instant;
  isLogged: boolean;
  /** The verified level whose evidence has removed the peer from the ring, if any. */
  excludedBy: PowerLevel | undefined;
};

/** One incarnation of another node. */
export type PowerPeer = PowerMember & {
  /** False once the node has been lost. It is monitored until it is known to be down. */
  isMember: boolean;
  /** Whether this node is one of those that query the peer's devices. */
  isQueried: boolean;
  /** The fencing levels all of whose devices can be queried. */
  levels: readonly PowerLevel[];
  paths: readonly PowerPath[];
  /** This node's own plugs on the devices of `paths`. They are queried only while the peer is silent. */
  ownPaths: readonly PowerPath[];
  /** Whether one of the fencing levels waits for the peer's watchdog. */
  hasWatchdogLevel: boolean;
  readonly pairing: Pairing;
};

/** A drill after which the target stopped responding, and that is verified if the target reboots. */
export type PendingVerification = { readonly level: PowerLevel; readonly bootId: string };

export type PowerMonitorState = {
  readonly self: NodeName;
  config: FencingConfig;
  members: readonly PowerMember[];
  detectMs: number | undefined;
  readonly peers: Map<NodeName, PowerPeer>;
  readonly silences: Map<NodeId, Silence>;
  watched: readonly NodeId[];
  records: PowerRecords;
  readonly pending: Map<NodeName, PendingVerification>;
  /** The devices that have rejected the login. They are queried rarely, because devices lock out users. */
  readonly denied: Map<string, { readonly count: number; readonly retryAt: number }>;
  busyDevices: readonly string[];
  fenceTargets: readonly NodeName[];
  queries: number;
  readonly neighbor: NeighborState;
  dueAt: Instant | undefined;
  /** Increases with every input that may change the result of `powerMonitorStatus`. */
  revision: number;
};

export type StepContext = {
  readonly state: PowerMonitorState;
  readonly now: Instant;
  readonly effects: PowerMonitorEffect[];
};
