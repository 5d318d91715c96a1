/** The state of a complete node: its state machines and the data that connects them. */
import { type NodeId, type NodeName, nodeName } from '@holdfast/base';
import type { Configuration } from '@holdfast/cib';
import {
  controller,
  type ControllerInput,
  type ControllerState,
  type PeerAnswer,
  type QuorumReading,
} from '@holdfast/controller';
import { executor, type ExecutorState } from '@holdfast/executor';
import { fencer, type FencerState } from '@holdfast/fencer';
import { powerMonitor, type PowerMonitorState } from '@holdfast/power-monitor';
import { newQdeviceClient, type QdeviceClientState } from '@holdfast/qdevice';
import {
  configuredPartitionRules,
  currentPartitionRules,
  dependsOnQuorateMemberships,
  quorum,
  type QuorumConfig,
  type QuorumState,
  type QuorumView,
  isQuorumOnlyWaiting,
} from '@holdfast/quorum';
import { type BorrowingState, newBorrowing } from './borrowing/state.ts';
import type { NodeConfig, NodeDisk } from './protocol.ts';
import { ringTimes } from './ring-times.ts';
import type { ViewTrust } from './view-trust.ts';
import { type FenceDevice, readFencingConfig, withAgentKinds } from '@holdfast/fencing';

/** Tracks when the facts about the hot standbys are read. See borrowing/connection.ts. */
type StandbyReading = {
  configuration?: Configuration;
  /** Whether that configuration may have a hot standby. */
  isNeeded: boolean;
  /** The values from which the facts were last derived. */
  sources: readonly unknown[];
  readAt: number;
  dueAt: number;
  /** The last report of this node's loans, and the number of requests that have changed it. */
  reported: string;
  requests: number;
  /** The last error that was logged. */
  failure?: string;
};

/** See silences.ts. */
type PeerWatch = {
  /** The view in which all peers were last watched. Undefined while only the power monitor selects them. */
  view: string | undefined;
  readonly silences: Map<
    NodeId,
    { readonly name: NodeName; readonly number: number; readonly since: number }
  >;
};

export type NodeMachine = ViewTrust & {
  config: NodeConfig;
  readonly quorum: QuorumState;
  /** The quorum device client, or undefined if there is no arbitrator. */
  qdevice: QdeviceClientState | undefined;
  /** The arbitrator configuration from the file that was read for a reload. */
  stagedQdevice: NodeConfig['qdevice'];
  /** What was known about the peer's fencing of this node when both were last members. See vote-order.ts. */
  peerFencing: 'needs-vote' | 'needs-no-vote' | 'may-have-begun';
  /** Why this node lets its lost peer win, as a clause such as "is in standby". See yielding.ts. */
  yieldReason: string | undefined;
  /** True if the peer could not serve when the pair was last whole. */
  doesPeerYield: boolean;
  readonly controller: ControllerState;
  readonly executor: ExecutorState;
  readonly fencer: FencerState;
  /** The values from which the fencer's view of the cluster was last derived. */
  fencerClusterSources: readonly unknown[];
  peerAnswers: ReadonlyMap<NodeId, PeerAnswer>;
  fenceAgentKinds: ReadonlyMap<string, FenceDevice['cuts']>;
  readonly power: PowerMonitorState;
  /** The values from which the power monitor's facts about the pair were last derived. */
  pairSources: readonly unknown[];
  readonly borrowing: BorrowingState;
  readonly standbyReading: StandbyReading;
  readonly peerWatch: PeerWatch;
  /** The most recently logged list of nodes that wait_for_all is waiting for. */
  lastWaitingFor: string;
  /** The members of the transitional membership that precedes the next ring. */
  stayed: readonly NodeId[];
};

/** Returns the voting rules that the controller needs. */
export function controllerVoting(
  config: QuorumConfig,
): Omit<ControllerInput & { kind: 'nodes' }, 'kind' | 'names'> {
  const { device, votes, waitForAll, isWaitImplied } = config;
  return {
    votes,
    partitionRules: configuredPartitionRules(config),
    hasSafeOffers: dependsOnQuorateMemberships(config),
    quorumDevice: device && { letsStartAlone: !waitForAll, isWaitImplied },
  };
}

/**
 * Converts a vote count for the controller. The quorum device's votes are excluded because the device stores no data.
 */
export function controllerReading(
  state: QuorumState,
  { quorate, totalVotes, device }: QuorumView,
): QuorumReading {
  return {
    rules: currentPartitionRules(state),
    quorate,
    isOnlyWaiting: isQuorumOnlyWaiting(state),
    totalVotes: device?.isCounted === true ? totalVotes - device.votes : totalVotes,
  };
}

export function newNodeMachine(config: NodeConfig, disk: NodeDisk): NodeMachine {
  const control = controller(
    {
      self: config.self,
      names: config.names,
      clusterName: config.clusterName,
      incarnation: config.incarnation,
      watchdogMs: config.watchdogMs,
      ringTimes: ringTimes(config),
      cores: config.cores,
      bootId: config.bootId,
      sbd: config.sbd,
      ...controllerVoting(config.quorum),
    },
    disk,
  );
  const fencing = withAgentKinds(readFencingConfig(control.store.configuration), new Map());
  const self = config.names.get(config.self) ?? nodeName('');
  return {
    config,
    quorum: quorum(config.quorum, disk.quorum),
    qdevice: config.qdevice && newQdeviceClient(config.qdevice, config.seed),
    stagedQdevice: undefined,
    peerFencing: 'may-have-begun',
    yieldReason: undefined,
    doesPeerYield: false,
    controller: control,
    executor: executor(config.outputWaitMs),
    fencer: fencer(fencing, config.seed, disk.powerOn),
    fencerClusterSources: [],
    pairSources: [],
    power: powerMonitor(self, fencing, disk.powerRecords),
    borrowing: newBorrowing(self),
    standbyReading: {
      isNeeded: false,
      sources: [],
      readAt: -Infinity,
      dueAt: Infinity,
      reported: '',
      requests: 0,
    },
    peerWatch: { view: undefined, silences: new Map() },
    fenceAgentKinds: new Map(),
    peerAnswers: control.resume.answers,
    lastWaitingFor: '',
    stayed: [],
    trust: { kind: 'sure' },
    lastStepAt: undefined,
    ringSeq: 0,
  };
}
