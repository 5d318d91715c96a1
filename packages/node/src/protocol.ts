/** Everything that goes into a whole node and comes out of it, in the daemon and in the simulator. */
import type { AlertEvent } from '@holdfast/alerts';
import type { CallId, EpochMs, Milliseconds, NodeId, NodeName, Note } from '@holdfast/base';
import type { Cib, XmlElement } from '@holdfast/cib';
import type {
  AgentSecretFile,
  ControllerEffect,
  ControllerInput,
  StoppedNodes,
  ReplicatedCibDiskEffect,
  RejoinAttributes,
  OperatorAnswer,
  OperatorRequest,
} from '@holdfast/controller';
import type {
  ExecutorEffect,
  ExecutorInput,
  InterruptedOperation,
  Operation,
  OperationResult,
} from '@holdfast/executor';
import type { FenceAgentRun } from '@holdfast/fencing';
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

export type NodeConfig = {
  readonly self: NodeId;
  readonly clusterName: string;
  /** Every configured node. */
  readonly names: ReadonlyMap<NodeId, NodeName>;
  readonly quorum: QuorumConfig;
  /** The arbitrator that is asked for the device's vote; undefined: there is none. */
  readonly qdevice?: QdeviceClientConfig | undefined;
  /** One run of one daemon: never the same twice. */
  readonly incarnation: string;
  /** For the fencer's random delays. */
  readonly seed: number;
  /**
   * The token time: a node that was not run for longer asks the ring whether its view still stands
   * (`check-view`) before it acts. Undefined: it never does.
   */
  readonly frozenAfterMs?: Milliseconds | undefined;
  /** How long the report of a timeout waits for the output of the killed agent; default 0. */
  readonly outputWaitMs?: Milliseconds;
  /** Processors that this node may use. */
  readonly cores?: number | undefined;
  /** The time of this node's own armed watchdog; undefined: nobody keeps one. */
  readonly watchdogMs?: Milliseconds | undefined;
  /** The shared disks that this node watches. */
  readonly sbd?: SbdAnnouncement | undefined;
};

/** What the disk of this node held when it started. */
export type NodeDisk = {
  readonly root: XmlElement;
  readonly term: number;
  readonly quorum: QuorumRecord | undefined;
  /** What the last `persist-fences` wrote; undefined: nothing yet. */
  readonly fences?: string | undefined;
  /** What the last daemon here began to do to resources, and did not end. */
  readonly interrupted?: readonly InterruptedOperation[] | undefined;
  /** What the last `persist-attributes` wrote, if the host has not been started since. */
  readonly attributes?: RejoinAttributes | undefined;
  /** From the `leave` effect of the previous daemon, if no other daemon has run since. */
  readonly stopped?: StoppedNodes | undefined;
};

type QdeviceConnectionInput = Extract<
  QdeviceClientInput,
  { kind: 'connected' | 'secured' | 'received' | 'closed' | 'heuristics' }
>;

export type NodeInput =
  /** Once, first: the wall clock at `now`; again whenever it has moved by more than a second. */
  | { readonly kind: 'clock'; readonly wall: EpochMs }
  | { readonly kind: 'ring'; readonly event: RingEvent }
  | { readonly kind: 'exited'; readonly call: CallId; readonly result: OperationResult }
  /** This node is not ready to run that agent yet. */
  | { readonly kind: 'postponed'; readonly call: CallId }
  | Extract<ExecutorInput, { kind: 'repeat-ended' | 'process-exited' }>
  | {
      readonly kind: 'device-result';
      readonly call: CallId;
      readonly code: number;
      readonly output: string;
      readonly timedOut: boolean;
    }
  | { readonly kind: 'disk'; readonly token: number; readonly failure: string | undefined }
  | Extract<ControllerInput, { kind: 'member-message' }>
  /** The answer to `secret-file`: null, or the system's own words. */
  | { readonly kind: 'secret-file-end'; readonly id: string; readonly fault: string | null }
  | {
      readonly kind: 'scheduled';
      readonly seq: number;
      readonly graph: TransitionGraph;
      readonly recheckInMs: Milliseconds | undefined;
      readonly notes: readonly Note[];
    }
  | { readonly kind: 'request'; readonly id: string; readonly request: OperatorRequest }
  /** An operator's ask about votes; answered as a request is. */
  | { readonly kind: 'quorum-ask'; readonly id: string; readonly ask: QuorumAsk }
  /** From the connection to the arbitrator, and from its heuristics. */
  | { readonly kind: 'qdevice'; readonly input: QdeviceConnectionInput }
  /** The answer to `reread`; `qdevice`: the arbitrator in that file. */
  | (Extract<QuorumInput, { kind: 'reread' }> & Pick<NodeConfig, 'qdevice'>)
  /** The answer to `check-view`: rings up to this sequence are over, for this node was frozen in them. */
  | { readonly kind: 'view-checked'; readonly voidUpTo: number }
  /** The token time is another one now; see `frozenAfterMs`. */
  | { readonly kind: 'token-time'; readonly tokenMs: Milliseconds }
  | { readonly kind: 'tick' };

export type NodeEffect =
  | { readonly kind: 'multicast'; readonly payload: Uint8Array; readonly isSafe: boolean }
  /** Each is answered by `disk` with its token, in the order they were asked. */
  | ReplicatedCibDiskEffect
  /** Write and flush before anything later in the list is done. */
  | { readonly kind: 'persist-quorum'; readonly record: QuorumRecord }
  /** For the connection to the arbitrator, and for its heuristics. */
  | {
      readonly kind: 'qdevice';
      readonly effect: Exclude<QdeviceClientEffect, { kind: 'vote' | 'note' }>;
    }
  /** For whoever reads corosync.conf. */
  | Extract<QuorumEffect, { kind: 'reread' | 'take-over' }>
  /** Write it when there is time, the newest only: what it tells is for people. */
  | { readonly kind: 'persist-fences'; readonly text: string }
  /** What an agent reads from a file: write it, or remove it where it is null. */
  | ({ readonly kind: 'secret-file'; readonly id: string } & AgentSecretFile)
  /** Keep it as long as the host is up, before anything later in the list is done. */
  | { readonly kind: 'persist-attributes'; readonly attributes: RejoinAttributes }
  /** The cluster has proof that this node is off: end now, and at `panic` reset the machine. */
  | { readonly kind: 'fenced-alive'; readonly reaction: 'stop' | 'panic' }
  /** Something that alerts tell of: call their programs, and do not wait for them. */
  | { readonly kind: 'alert'; readonly event: AlertEvent }
  /** `why`: what has happened since the last time. */
  | {
      readonly kind: 'schedule';
      readonly seq: number;
      readonly why: string;
      readonly cib: Cib;
    }
  | { readonly kind: 'run'; readonly call: CallId; readonly op: Operation }
  | { readonly kind: 'kill'; readonly call: CallId; readonly isAlone?: boolean }
  /** Only for results that were `isRepeatable`. */
  | Extract<ExecutorEffect, { kind: 'repeat' | 'end-repeat' }>
  | { readonly kind: 'run-device'; readonly call: CallId; readonly run: FenceAgentRun }
  | { readonly kind: 'kill-device'; readonly call: CallId }
  | { readonly kind: 'answer'; readonly id: string; readonly answer: OperatorAnswer }
  /** Ask the ring, which sees for itself whether it was frozen; answer with `view-checked`. */
  | { readonly kind: 'check-view' }
  | Extract<ControllerEffect, { kind: 'engage-watchdog' | 'leave' | 'member-message' }>
  | Note;
