/** The types and initial state of the hosts in a test cluster. */
import type { AlertEvent } from '@holdfast/alerts';
import {
  milliseconds,
  type NodeId,
  nodeId,
  type NodeName,
  nodeName,
  type Note,
} from '@holdfast/base';
import { emptyCib, type XmlElement } from '@holdfast/cib';
import type {
  ActiveResource,
  RejoinAttributes,
  OperatorAnswer,
  StoppedNodes,
} from '@holdfast/controller';
import { newNodeMachine, type NodeInput, type NodeMachine } from '@holdfast/node';
import type { QuorumRecord } from '@holdfast/quorum';

export type Host = {
  readonly id: NodeId;
  readonly name: NodeName;
  machine: NodeMachine;
  isUp: boolean;
  life: number;
  /** Sequence number of the host's last ring, or 0 after a start. */
  ringSeq: number;
  /** Contents of the disk. If `fails` is set, writes fail with that error. */
  disk: {
    text: string | undefined;
    prepared: string | undefined;
    /** Whether the next daemon recovers the prepared CIB. */
    isPreparedKept: boolean;
    root: XmlElement;
    term: number;
    fails: string | undefined;
    /** Configurations that were superseded by another node's. */
    replaced: readonly string[];
    /** Whether an operator has reviewed the superseded configurations. */
    isReplacedSeen?: boolean | undefined;
    fences?: string | undefined;
    attributes?: RejoinAttributes | undefined;
    active?: readonly ActiveResource[] | undefined;
    /** State that a daemon saved on a clean exit, for use by `restart`. */
    stopped?: StoppedNodes | undefined;
  };
  quorum: QuorumRecord | undefined;
  /** Resources that run on this host. */
  readonly runs: Set<string>;
  /** The running resources that are promoted. */
  readonly promoted: Set<string>;
  /** The parameters last passed to each agent operation, by a key such as `web start`. */
  readonly told: Map<string, Readonly<Record<string, string>>>;
  /** Secret files by a path such as `pdu/community`. Null means that the file was removed. */
  readonly secrets: Map<string, string | null>;
  readonly said: string[];
  readonly notes: Note[];
  /** Events that would be passed to alert agents on this host. */
  readonly alerts: AlertEvent[];
  /** Inputs queued while the host is frozen, or undefined if it is running. */
  held: NodeInput[] | undefined;
  /** The highest ring sequence number that the host's ring would report as ended. */
  voidUpTo: number;
  answers: Map<string, OperatorAnswer>;
  /** The result of rereading the host's corosync.conf. */
  file: (NodeInput & { kind: 'reread' })['reading'] | undefined;
};

type StreamMessage = {
  readonly from: NodeId;
  readonly payload: Uint8Array;
  readonly isSafe: boolean;
  readonly view: number;
};

export type Cluster = {
  readonly hosts: readonly Host[];
  time: number;
  ringSeq: number;
  /** The hosts in the current view. */
  view: readonly Host[];
  readonly stream: StreamMessage[];
  /** Exit codes that fence devices return for off and status. */
  device: { off: number; status: number };
  /** Hosts that cannot reach any fence device, so that all their device calls fail. */
  readonly cutOff: Set<string>;
  /** Operations that fail on every host, such as `web stop`. */
  readonly broken: Set<string>;
  /** Operations that keep running until `endSlow` is called. */
  readonly slow: Set<string>;
  readonly running: { readonly host: Host; readonly what: string; readonly end: () => void }[];
  /** If true, fence device calls stay in `unanswered` until `answerDevices` is called. */
  isSlow: boolean;
  readonly unanswered: (() => void)[];
  /** Hosts whose disk writes are queued in `writes` and complete only when no message is pending. */
  readonly slowDisks: Set<Host>;
  readonly writes: (() => void)[];
  /** Pending queries from nodes to their ring about whether the view is still current. */
  readonly questions: (() => void)[];
  /** Timeout of the watchdog that every host reports as armed, or undefined if there are no watchdogs. */
  readonly watchdogMs: number | undefined;
  /** Notable events in order, such as `web start on a`. */
  readonly log: string[];
  requests: number;
};

export function cluster(names: readonly string[], twoNode: boolean, watchdogMs?: number): Cluster {
  const hosts = names.map((name, index): Host => {
    const id = nodeId(index + 1);
    const host = {
      id,
      name: nodeName(name),
      isUp: false,
      life: 0,
      ringSeq: 0,
      quorum: undefined,
      runs: new Set<string>(),
      promoted: new Set<string>(),
      told: new Map(),
      secrets: new Map(),
      said: [],
      notes: [],
      alerts: [],
      held: undefined,
      voidUpTo: 0,
      answers: new Map<string, OperatorAnswer>(),
      file: undefined,
    };
    const root = emptyCib();
    return {
      ...host,
      disk: {
        text: undefined,
        prepared: undefined,
        isPreparedKept: false,
        root,
        term: 0,
        fails: undefined,
        replaced: [],
      },
      machine: machineOf({ self: id, names, twoNode, life: 0, watchdogMs }, { root, term: 0 }),
    };
  });
  return {
    hosts,
    time: 1000,
    ringSeq: 0,
    view: [],
    stream: [],
    device: { off: 0, status: 2 },
    cutOff: new Set(),
    broken: new Set(),
    slow: new Set(),
    running: [],
    isSlow: false,
    unanswered: [],
    slowDisks: new Set(),
    writes: [],
    questions: [],
    watchdogMs,
    log: [],
    requests: 0,
  };
}

type Birth = {
  readonly self: NodeId;
  readonly names: readonly string[];
  readonly twoNode: boolean;
  readonly life: number;
  readonly watchdogMs: number | undefined;
};

export function machineOf(
  { self, names, twoNode, life, watchdogMs }: Birth,
  disk: Host['disk'] | { root: XmlElement; term: number },
): NodeMachine {
  const ids = names.map((name, index) => [nodeId(index + 1), nodeName(name)] as const);
  return newNodeMachine(
    {
      self,
      clusterName: 'test',
      names: new Map(ids),
      quorum: {
        self,
        names: new Map(ids),
        votes: new Map(ids.map(([id]) => [id, 1])),
        expectedVotes: names.length,
        twoNode,
        waitForAll: twoNode,
        lastManStanding: undefined,
        autoTieBreaker: undefined,
        downscale: undefined,
        tracksExpectedVotes: false,
        device: undefined,
        digests: {},
      },
      incarnation: `${self}#${life}`,
      frozenAfterMs: milliseconds(1000),
      seed: 1,
      watchdogMs: watchdogMs === undefined ? undefined : milliseconds(watchdogMs),
    },
    { ...disk, quorum: undefined },
  );
}
