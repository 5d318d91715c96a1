/** The inputs and effects of a complete node, shared by the daemon and the simulator. */
import type { AlertEvent } from '@holdfast/alerts';
import type { CallId, EpochMs, Milliseconds, NodeId, NodeName, Note } from '@holdfast/base';
import type { Cib, XmlElement } from '@holdfast/cib';
import type {
  AgentSecretFile,
  ActiveResource,
  ControllerEffect,
  ControllerInput,
  PeerAnswer,
  StoppedNodes,
  ReplicatedCibDiskEffect,
  RejoinAttributes,
  OperatorAnswer,
  OperatorRequest,
  SafeModeStart,
  StoredResumeRecord,
} from '@holdfast/controller';
import type {
  ExecutorInput,
  InterruptedOperation,
  Operation,
  OperationResult,
} from '@holdfast/executor';
import type { FenceAgentRun } from '@holdfast/fencing';
import type { FencerEffect, FencerInput } from '@holdfast/fencer';
import type { PowerMonitorEffect, PowerMonitorInput } from '@holdfast/power-monitor';
import type {
  QuorumAsk,
  QuorumConfig,
  QuorumEffect,
  QuorumInput,
  QuorumRecord,
} from '@holdfast/quorum';
import type {
  QdeviceClientConfig,
  QdeviceClientEffect,
  QdeviceClientInput,
} from '@holdfast/qdevice';
import type { RingEvent } from '@holdfast/totem';
import type { TransitionGraph } from '@holdfast/transition';
import type { SbdAnnouncement } from '@holdfast/fencing';
import type { BorrowingEffect, BorrowingInput } from './borrowing/protocol.ts';

export type NodeConfig = {
  readonly self: NodeId;
  readonly clusterName: string;
  /** Every configured node. */
  readonly names: ReadonlyMap<NodeId, NodeName>;
  readonly quorum: QuorumConfig;
  /** The quorum device's arbitrator, or undefined if none is configured. */
  readonly qdevice?: QdeviceClientConfig | undefined;
  /** A unique identifier for this run of the daemon. */
  readonly incarnation: string;
  /** Seed for the fencer's random delays. */
  readonly seed: number;
  /**
   * The token timeout. A node that was stalled for longer asks the ring whether its view is still valid
   * (`check-view`) before it acts. If undefined, the check is disabled.
   */
  readonly frozenAfterMs?: Milliseconds | undefined;
  /** How long to wait for the output of a killed agent before reporting the timeout. Defaults to 0. */
  readonly outputWaitMs?: Milliseconds;
  /** Whether the driver performs `neighbor-task` effects. */
  readonly canProbeNeighbors?: boolean | undefined;
  /** Whether the driver performs `loan-task` effects. */
  readonly canBorrowAddresses?: boolean | undefined;
  /** Set for a virtual machine without a hardware clock, which cannot notice that it was paused. */
  readonly canMissPauses?: boolean | undefined;
  /** Number of CPU cores available to this node. */
  readonly cores?: number | undefined;
  /** Changes whenever this machine boots. */
  readonly bootId?: string | undefined;
  /** The timeout of this node's armed watchdog, or undefined if it has none. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** The shared disks that this node monitors. */
  readonly sbd?: SbdAnnouncement | undefined;
};

/** The persistent state that this node read from disk at startup. */
export type NodeDisk = {
  readonly root: XmlElement;
  readonly term: number;
  readonly quorum: QuorumRecord | undefined;
  /** Set if the daemon has crashed repeatedly on this configuration. */
  readonly safeMode?: SafeModeStart | undefined;
  /** The text written by the last `persist-fences` effect, or undefined if there was none. */
  readonly fences?: string | undefined;
  /** The text written by the last `persist-power-records` effect, or undefined if there was none. */
  readonly powerRecords?: string | undefined;
  /** The text written by the last `persist-power-on` effect, or undefined if there was none. */
  readonly powerOn?: string | undefined;
  /** Resource operations that the previous daemon on this node started but did not finish. */
  readonly interrupted?: readonly InterruptedOperation[] | undefined;
  /** The attributes written by the last `persist-attributes` effect, unless the host has rebooted since. */
  readonly attributes?: RejoinAttributes | undefined;
  /** The resources written by the last `persist-active` effect, unless the host has rebooted since. */
  readonly active?: readonly ActiveResource[] | undefined;
  /**
   * The stopped nodes recorded by the previous daemon's `leave` effect, provided that no other daemon has run since.
   */
  readonly stopped?: StoppedNodes | undefined;
  /** The same, but from the state directory, so it may be from an earlier boot. */
  readonly remembered?: StoppedNodes | undefined;
  /** The record written by the last `persist-resume` effect. */
  readonly resume?: StoredResumeRecord;
};

type QdeviceConnectionInput = Extract<
  QdeviceClientInput,
  { kind: 'connected' | 'secured' | 'received' | 'closed' | 'heuristics' }
>;

export type NodeInput =
  /** The daemon has armed its watchdog, or has drilled that of another member. */
  | Extract<ControllerInput, { kind: 'watchdog-armed' | 'drilled' }>
  /**
   * The wall clock time at `now`. Must be the first input, and is sent again whenever the clock shifts by more than a
   * second.
   */
  | { readonly kind: 'clock'; readonly wall: EpochMs }
  | { readonly kind: 'ring'; readonly event: RingEvent }
  | { readonly kind: 'exited'; readonly call: CallId; readonly result: OperationResult }
  /** This node is not ready to run the call's agent yet. */
  | { readonly kind: 'postponed'; readonly call: CallId }
  | { readonly kind: 'own-timeout'; readonly call: CallId; readonly timeoutMs: Milliseconds }
  | Extract<ExecutorInput, { kind: 'process-exited' | 'monitor-due' }>
  | {
      readonly kind: 'device-result';
      readonly call: CallId;
      readonly code: number;
      readonly output: string;
      readonly timedOut: boolean;
    }
  | Extract<FencerInput, { kind: 'power-on-stored' }>
  /** The configured fence agents that are not known to switch power. */
  | { readonly kind: 'fence-agent-kinds'; readonly cuts: ReadonlyMap<string, 'access' | 'unknown'> }
  /** The daemon of a node outside the ring has begun or ceased to answer. */
  | { readonly kind: 'presence'; readonly peer: NodeId; readonly answer: PeerAnswer }
  /** A peer that was named in `watch-peers` has stopped or resumed sending. */
  | Extract<PowerMonitorInput, { kind: 'silent' | 'heard' }>
  | Extract<PowerMonitorInput, { kind: 'neighbor-result' | 'paused' }>
  | Extract<BorrowingInput, { kind: 'loan-result' }>
  | { readonly kind: 'disk'; readonly token: number; readonly failure: string | undefined }
  | Extract<ControllerInput, { kind: 'member-message' | 'unfencing-agents' | 'resume-stored' }>
  /** The result of `secret-file`. `fault` is null on success, otherwise the system's error message. */
  | { readonly kind: 'secret-file-end'; readonly id: string; readonly fault: string | null }
  | {
      readonly kind: 'scheduled';
      readonly seq: number;
      /** Set if the graph is empty because the calculation has failed. */
      readonly hasFailed?: boolean;
      readonly graph: TransitionGraph;
      readonly recheckInMs: Milliseconds | undefined;
      readonly notes: readonly Note[];
    }
  | { readonly kind: 'request'; readonly id: string; readonly request: OperatorRequest }
  /** An operator's request about votes. The response is an `answer` effect, as for `request`. */
  | { readonly kind: 'quorum-ask'; readonly id: string; readonly ask: QuorumAsk }
  /** An event from the arbitrator connection or the heuristics. */
  | { readonly kind: 'qdevice'; readonly input: QdeviceConnectionInput }
  /** The result of `reread`. `qdevice` is the arbitrator configured in that file. */
  | (Extract<QuorumInput, { kind: 'reread' }> & Pick<NodeConfig, 'qdevice'>)
  /**
   * The result of `check-view`. Rings up to this sequence number are invalid because this node was frozen while they
   * were active.
   */
  | { readonly kind: 'view-checked'; readonly voidUpTo: number }
  /** The token timeout has changed. See `frozenAfterMs`. */
  | { readonly kind: 'token-time'; readonly tokenMs: Milliseconds }
  | { readonly kind: 'tick' };

export type NodeEffect =
  | { readonly kind: 'multicast'; readonly payload: Uint8Array; readonly isSafe: boolean }
  /**
   * The driver responds to each of these effects, in request order, with a `disk` input that carries the effect's
   * token.
   */
  | ReplicatedCibDiskEffect
  /** Write and flush the record before performing any later effect. */
  | { readonly kind: 'persist-quorum'; readonly record: QuorumRecord }
  /** An effect for the arbitrator connection or the heuristics. */
  | {
      readonly kind: 'qdevice';
      readonly effect: Exclude<QdeviceClientEffect, { kind: 'vote' | 'note' }>;
    }
  /** Effects for the component that reads corosync.conf. */
  | Extract<QuorumEffect, { kind: 'reread' | 'take-over' }>
  /**
   * Write the fencing history when convenient. Only the newest text needs to be written.
   */
  | { readonly kind: 'persist-fences'; readonly text: string }
  /** Write a secret file for an agent, or remove the file if the value is null. */
  | ({ readonly kind: 'secret-file'; readonly id: string } & AgentSecretFile)
  /** Store the attributes until the host reboots. Do this before performing any later effect. */
  | { readonly kind: 'persist-attributes'; readonly attributes: RejoinAttributes }
  | Extract<ControllerEffect, { kind: 'persist-active' }>
  /** This node is fenced. Exit immediately, and reset the machine if `reaction` is `panic`. */
  | Extract<ControllerEffect, { kind: 'fenced-alive' }>
  /** Run the alert agents for this event without waiting for them. */
  | { readonly kind: 'alert'; readonly event: AlertEvent }
  /** Run the scheduler. `why` describes what has happened since its last run. */
  | {
      readonly kind: 'schedule';
      readonly seq: number;
      readonly why: string;
      readonly cib: Cib;
    }
  | { readonly kind: 'run'; readonly call: CallId; readonly op: Operation }
  | { readonly kind: 'kill'; readonly call: CallId; readonly isAlone?: boolean }
  | { readonly kind: 'run-device'; readonly call: CallId; readonly run: FenceAgentRun }
  | { readonly kind: 'kill-device'; readonly call: CallId }
  | Extract<FencerEffect, { kind: 'persist-power-on' }>
  | Extract<PowerMonitorEffect, { kind: 'watch-peers' | 'exclude-peer' | 'persist-power-records' }>
  | Extract<PowerMonitorEffect, { kind: 'neighbor-task' }>
  | Extract<BorrowingEffect, { kind: 'loan-task' }>
  | { readonly kind: 'answer'; readonly id: string; readonly answer: OperatorAnswer }
  /**
   * Ask the ring, which detects freezes independently, whether the view is still valid. Respond with `view-checked`.
   */
  | { readonly kind: 'check-view' }
  | Extract<
      ControllerEffect,
      { kind: 'engage-watchdog' | 'leave' | 'member-message' | 'persist-resume' }
    >
  | Note;
