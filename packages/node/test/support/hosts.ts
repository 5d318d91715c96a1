/** Hosts of a test cluster: what they are made of, before anything happens. */
import { RING_PROTOCOL_VERSIONS } from '@holdfast/totem';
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
import type { RejoinAttributes, OperatorAnswer, StoppedNodes } from '@holdfast/controller';
import { newNodeMachine, type NodeInput, type NodeMachine } from '@holdfast/node';
import type { QuorumRecord } from '@holdfast/quorum';

export type Host = {
  readonly id: NodeId;
  readonly name: NodeName;
  machine: NodeMachine;
  isUp: boolean;
  life: number;
  /** The sequence number of its last ring; 0 after a start. */
  ringSeq: number;
  /** What the disk holds; `fails` makes it refuse. */
  disk: {
    text: string | undefined;
    prepared: string | undefined;
    /** The next daemon looks for it. */
    isPreparedKept: boolean;
    root: XmlElement;
    term: number;
    fails: string | undefined;
    /** Configurations that others' took the place of. */
    replaced: readonly string[];
    /** Somebody has looked at them. */
    isReplacedSeen?: boolean | undefined;
    fences?: string | undefined;
    attributes?: RejoinAttributes | undefined;
    /** What a daemon that left cleanly has kept for `restart`. */
    stopped?: StoppedNodes | undefined;
  };
  quorum: QuorumRecord | undefined;
  /** Resources that run here. */
  readonly runs: Set<string>;
  /** Of them those that are promoted. */
  readonly promoted: Set<string>;
  /** What agents here were told last, by operation: `web start`. */
  readonly told: Map<string, Readonly<Record<string, string>>>;
  /** Files with secrets: `pdu/community`; null: removed. */
  readonly secrets: Map<string, string | null>;
  readonly said: string[];
  readonly notes: Note[];
  /** What alert programs would be told here. */
  readonly alerts: AlertEvent[];
  /** What came in while it was frozen; undefined: it runs. */
  held: NodeInput[] | undefined;
  /** Rings up to this sequence are over for it, as its ring would say. */
  voidUpTo: number;
  answers: Map<string, OperatorAnswer>;
  /** What it finds when it reads its corosync.conf again. */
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
  /** The version of the protocol that the ring speaks. */
  protocol: number;
  /** Which hosts hear each other now. */
  view: readonly Host[];
  readonly stream: StreamMessage[];
  /** What fence devices answer: exit codes for off and status. */
  device: { off: number; status: number };
  /** Hosts that reach no device: whatever they ask fails. */
  readonly cutOff: Set<string>;
  /** Operations that fail everywhere: `web stop`. */
  readonly broken: Set<string>;
  /** Operations that take their time: they end with `endSlow`. */
  readonly slow: Set<string>;
  readonly running: { readonly host: Host; readonly what: string; readonly end: () => void }[];
  /** Devices take their time: answers wait here until `answerDevices`. */
  isSlow: boolean;
  readonly unanswered: (() => void)[];
  /** Hosts whose disks write only while nobody says anything; the writes wait here. */
  readonly slowDisks: Set<Host>;
  readonly writes: (() => void)[];
  /** Nodes that asked their ring whether the view still stands. */
  readonly questions: (() => void)[];
  /** The watchdog every host says it has armed; undefined: none has. */
  readonly watchdogMs: number | undefined;
  /** Everything worth telling, in order: `web start on a`, `fence b`. */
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
    protocol: RING_PROTOCOL_VERSIONS.newest,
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
