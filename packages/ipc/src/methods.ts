/**
 * What a client may ask of the daemon: JSON-RPC 2.0 method name → parameters and result.
 * One table; the schemas beside it check both ways.
 */
import type { DiagnosticMethods } from './diagnostic-methods.ts';
import type { FenceRace, FenceRecord, FencingStatus } from './fence-records.ts';
import type {
  AlertFailureRecord,
  DiskTroubleRecord,
  FailingResourceRecord,
  RefusalRecord,
  ResourceWarningRecord,
} from './member-reports.ts';

/** How far a change got before its asker was answered. */
export type Receipt = {
  /** `admin_epoch.epoch.num_updates` after the change. */
  readonly version: string;
  /** Nodes that have the change on stable storage. */
  readonly storedOn: readonly string[];
  /**
   * True: no failure that the cluster is built for can lose it. False: it is stored on every current
   * member, but a node that is not proven down may know nothing of it and win a later argument.
   */
  readonly durable: boolean;
  readonly warnings: readonly string[];
};

export type Methods = DiagnosticMethods & {
  /**
   * The whole CIB (configuration and status) as XML text, and its version. `withoutStatus`: with an empty status,
   * which is most of it while many resources run.
   */
  'cib.query': {
    params: { section?: string; withoutStatus?: boolean };
    result: { xml: string; version: string };
  };
  /**
   * Replace the configuration by `xml` (a whole `<cib>` or `<configuration>`), made from version `base`.
   * Refused as `stale` where somebody else changed it since, as `invalid` with every fault named,
   * as `no-quorum` where this partition may not change anything.
   */
  'cib.replace': {
    params: { base: string; xml: string; user: string } & RpcChangeNote;
    result: Receipt;
  };
  /** Whatever was changed with `confirmWithinMs` is there to stay. `storedOn` is empty: nothing waited. */
  'cib.confirm': { params: { user: string }; result: Receipt };
  /**
   * Earlier configurations on this node's disk, the newest first. `isRead`, here and below: a person looks, and
   * needs no more warnings of those that lost against another partition's.
   */
  'cib.history': {
    params: { isRead?: boolean };
    result: { versions: readonly CibVersionRecord[] };
  };
  /** One of them, whole. */
  'cib.version': {
    params: { name: string; isRead?: boolean };
    result: { name: string; xml: string };
  };
  /**
   * Change the configuration from `before` to `after`, two `<configuration>` elements; what is the same in both
   * may be left out. What others have changed meanwhile stays; refused as `stale` only where both touch the same.
   */
  'cib.change': {
    params: { before: string; after: string; user: string } & RpcChangeNote;
    result: Receipt;
  };
  /** What would be wrong after such a `cib.change`, and is not wrong already; with all that is only worth a warning. */
  'cib.verify': {
    params: { before: string; after: string };
    result: { faults: readonly RpcCibFault[] };
  };
  /** The last change that each member has refused, the newest first. */
  'cib.refusals': { params: Record<string, never>; result: { refusals: readonly RefusalRecord[] } };
  /** A client has refused a change itself and not sent it: `cib.refusals` is to have it, too. */
  'cib.refused': {
    params: { code: 'invalid' | 'stale'; reasons: readonly string[]; words: string; user: string };
    result: { outcome: string };
  };
  /** Set or remove (null) a node attribute: `forever` in the configuration, `reboot` in the status. */
  'node.attribute': {
    params: {
      node: string;
      name: string;
      value: string | null;
      lifetime: 'forever' | 'reboot';
      user: string;
    };
    result: Receipt;
  };
  /**
   * Change transient attributes, which live until their node leaves. Answered when every member has the
   * change, or after a second: it is not lost then either. A value that is there already costs nothing.
   */
  'attribute.update': { params: RpcAttributeUpdate; result: { outcome: string } };
  /** The newest values, whether they count yet or not. A name that was never set is not in the answer. */
  'attribute.query': {
    params: { name?: string };
    result: { attributes: readonly AttributeRecord[] };
  };
  /** Whatever waits for its delay counts now. */
  'attribute.refresh': { params: { user: string }; result: { outcome: string } };
  /** Forget failures and history of a resource (all where undefined) on a node (all where undefined). */
  'resource.cleanup': { params: RpcResourceCleanup; result: Receipt };
  /** Have a resource recovered as if it had failed on that node. */
  'resource.fail': {
    params: { resource: string; node: string; user: string };
    result: { outcome: string };
  };
  /**
   * Write a parameter into a file on every node, for the agent alone; null removes it. All nodes must be there,
   * unless `membersOnly`: the outcome names those that were not. Refused as `unsupported` where the ring would
   * show it to others.
   */
  'resource.secret': {
    params: {
      resource: string;
      parameter: string;
      value: string | null;
      membersOnly: boolean;
      user: string;
    };
    result: { outcome: string };
  };
  /** Call the agent of a resource on this node, beside the cluster; nothing of it is on record. */
  'resource.run': { params: RpcResourceRun; result: RpcResourceRunEnd };
  /** Ask for a node to be fenced; answered when it is proven or has failed. */
  'fence.request': {
    params: { node: string; action: 'off' | 'on' | 'reboot'; user: string };
    result: { outcome: string };
  };
  /** A human vouches that a node is off. */
  'fence.confirm': { params: { node: string; user: string }; result: { outcome: string } };
  /** Have the other nodes ask each device (or one) about a node; nothing is switched. */
  'fence.drill': {
    params: { node: string; device?: string; really: boolean; user: string };
    result: { outcome: string };
  };
  'fence.status': { params: Record<string, never>; result: FencingStatus };
  'fence.race': { params: Record<string, never>; result: FenceRace };
  'fence.history': { params: Record<string, never>; result: { entries: readonly FenceRecord[] } };
  /** Everything `crm status` needs that is not in the CIB. */
  'cluster.status': { params: Record<string, never>; result: ClusterStatus };
  /** Leave the cluster: stop everything here first, then end the daemon. */
  'cluster.stop': { params: { user: string }; result: { outcome: string } };
  /** What holds up a node that was asked to leave. */
  'cluster.stopping': { params: Record<string, never>; result: RpcStopProgress };
  /** The arbitrator as this node sees it; null: corosync.conf names none. */
  'quorum.device': { params: Record<string, never>; result: { device: QuorumDeviceRecord | null } };
  /** Wait no longer for nodes that were not seen since the start: an operator vouches for them. */
  'quorum.unblock': { params: { user: string }; result: { outcome: string } };
  /** Expect so many votes from now on, on every member. */
  'quorum.expect': { params: { votes: number; user: string }; result: { outcome: string } };
  /**
   * Read corosync.conf again on every member, and take over what a running daemon can: all members
   * or none. `dry`: only on this node, and only to tell what would change.
   */
  'corosync.reload': { params: { dry: boolean; user: string }; result: ReloadReport };
  /** Agents this node knows: all of a class, or one's metadata XML. */
  'agent.list': {
    params: { class?: string; provider?: string };
    result: { agents: readonly string[] };
  };
  /** Files and packages on this node that were to be agents and cannot be used. */
  'agent.broken': {
    params: Record<string, never>;
    result: { broken: readonly { readonly path: string; readonly reason: string }[] };
  };
  'agent.metadata': { params: { agent: string }; result: { xml: string } };
  /** Units that systemd starts at boot on this node, whatever the cluster does. */
  'agent.boot': { params: Record<string, never>; result: { units: readonly string[] } };
  /** What this node has decided as the DC, the newest first. */
  'decision.list': {
    params: Record<string, never>;
    result: { decisions: readonly DecisionRecord[] };
  };
  /** One of them, with what it was made from: a whole CIB. `actions`: what was begun, `web start on haone`. */
  'decision.query': {
    params: { number: number };
    result: { decision: DecisionRecord; actions: readonly string[]; xml: string };
  };
  /** Why the last decision was what it was, for one resource or one node. */
  explain: { params: { subject: string }; result: { lines: readonly string[] } };
};

export type RpcChangeNote = {
  /** What was typed, or the program that makes the change: for the history. */
  words?: string;
  /** The change undoes itself then, unless `cib.confirm` has come. */
  confirmWithinMs?: number;
};

export type RpcCibFault = {
  readonly severity: 'error' | 'warning';
  /** The id of the element, the attribute and its value; empty where there is none. */
  readonly element: string;
  readonly attribute: string;
  readonly value: string;
  readonly what: string;
  /** A stable identifier, set for the diagnostics that programs need to recognize. */
  readonly code?: string;
};

export type CibVersionRecord = {
  /** What `cib.version` takes: `13`, or `13@haone` where two nodes apart have made a 13. */
  readonly name: string;
  readonly version: string;
  /** When it was written, as the node it was made on says; empty here and below: nobody knows. */
  readonly at: string;
  readonly user: string;
  readonly node: string;
  /** What was typed, or the program that made the change. */
  readonly words: string;
  readonly isCurrent: boolean;
};

export type DecisionRecord = {
  /** Counted by the node that made it. */
  readonly number: number;
  readonly node: string;
  readonly atMs: number;
  /** What had happened since the decision before it. */
  readonly why: string;
  /** A line for each resource that something was to be done with, and for each fence; also what was held up. */
  readonly summary: readonly string[];
  /** As the log of that node calls it; null: nothing could be done. */
  readonly transition: number | null;
  /** Of the configuration. */
  readonly version: string;
};

export type RpcResourceRun = {
  resource: string;
  /** `start`, `monitor` … */
  task: string;
  /** How deep a monitor looks. */
  level?: number;
  user: string;
};

export type RpcResourceRunEnd = {
  /** The agent's exit code. */
  readonly rc: number;
  /** Why it failed, as far as anybody says; else empty. */
  readonly reason: string;
  readonly output: string;
  /** The messages of the agent's warnings; absent if there are none, and from daemons before 0.3.0. */
  readonly warnings?: readonly string[];
};

export type RpcResourceCleanup = {
  resource?: string;
  node?: string;
  /** Only the failures of this operation, as `monitor`. */
  operation?: string;
  /** Of that operation; default 0. */
  intervalMs?: number;
  /** Where nothing has failed, history stays, and nothing is looked for anew. */
  onlyFailed?: boolean;
  user: string;
};

/** Of `name` and `pattern` exactly one. */
export type RpcAttributeUpdate = {
  readonly name?: string;
  /** All known names in which this extended regular expression is found. */
  readonly pattern?: string;
  /** Absent: every node. */
  readonly node?: string;
  /** `value++` and `value+=10` count from the value before; null: none any more; absent: only the delay changes. */
  readonly value?: string | null;
  /** How long a new value waits for others before it counts. */
  readonly delayMs?: number;
  /** True: only where the name is new (`-U … -d`); otherwise its delay changes, and everything counts at once. */
  readonly delaysNewOnly?: boolean;
  /** Never in the CIB. The first value of a name decides, here and below. */
  readonly isPrivate?: boolean;
  readonly isUtilization?: boolean;
  readonly user: string;
};

export type AttributeRecord = {
  readonly name: string;
  readonly delayMs: number;
  readonly isPrivate: boolean;
  readonly isUtilization: boolean;
  /** By node; one without a value is missing. */
  readonly values: Readonly<Record<string, string>>;
};

export type RpcStopProgress = {
  /** `what`: a clause. How long it has taken, and may take; null: nobody can tell. */
  readonly waitsFor: readonly {
    readonly what: string;
    readonly ageMs: number | null;
    readonly limitMs: number | null;
  }[];
  /** When the node leaves whatever still runs there (`shutdown-escalation`); null: it was not asked to leave. */
  readonly escalatesInMs: number | null;
};

export type LinkRecord = {
  readonly link: number;
  readonly node: string;
  readonly state: 'up' | 'down' | 'no-interface';
  /** A mean round trip; null before the first. */
  readonly rttMs: number | null;
  /** How often it went down since the start. */
  readonly downs: number;
  /** Of the other node, and of this one. Absent, here and below: an older daemon. */
  readonly address?: string;
  readonly localAddress?: string;
  /** When it last went up or down; else when the daemon started. */
  readonly sinceMs?: number;
};

export type ReloadReport = {
  readonly outcome: string;
  readonly changes: readonly ConfChangeRecord[];
  /** What the file says that is worth knowing, one sentence each. */
  readonly warnings: readonly string[];
};

export type ConfChangeRecord = {
  /** As in the file, dotted: `totem.token`. */
  readonly key: string;
  /** Empty: there was none. */
  readonly from: string;
  readonly to: string;
  /** `now`: in force with the reload; `restart`: when holdfastd is started again. */
  readonly effect: 'now' | 'restart';
};

export type QuorumDeviceRecord = {
  readonly host: string;
  readonly port: number;
  readonly algorithm: string;
  readonly isConnected: boolean;
  /** Why it is not connected, as the log has it; null: there was no trouble yet, or it is over. */
  readonly trouble: string | null;
  /** What it says to this node's partition: `yes`, `no`, `waiting` (it has not decided), `none`. */
  readonly word: string;
  readonly votes: number;
  readonly counted: boolean;
  /** Null: they are off. Older daemons do not tell. */
  readonly heuristics?: {
    readonly mode: string;
    readonly commands: readonly { readonly name: string; readonly command: string }[];
    /** Of the last run, `pass` or `fail`; null: there was none yet. */
    readonly result: string | null;
    /** Which command has failed, and how. */
    readonly failure: string | null;
  } | null;
};

export type ClusterStatus = {
  readonly cluster: string;
  readonly node: string;
  readonly nodeId: number;
  readonly version: string;
  readonly dc: string | null;
  readonly ring: {
    readonly id: string;
    readonly state: string;
    readonly members: readonly string[];
    /** Every address the ring runs on. */
    readonly addresses: readonly string[];
    /** Each link to each other node, as this node sees it. */
    readonly links: readonly LinkRecord[];
  };
  readonly quorum: {
    readonly quorate: boolean;
    readonly totalVotes: number;
    readonly expectedVotes: number;
    readonly needed: number;
    readonly flags: readonly string[];
    readonly waitingFor: readonly string[];
    /** Members with another corosync.conf, and the sections in which it differs. */
    readonly strangers: readonly { readonly node: string; readonly sections: readonly string[] }[];
    /** Votes of a quorum device, and whether they are counted here; null: there is none. */
    readonly device: { readonly votes: number; readonly counted: boolean } | null;
  };
  /** Nodes that are gone, since when; those alone that the daemon has seen go. Absent: an older daemon. */
  readonly lost?: readonly { readonly node: string; readonly sinceMs: number }[];
  /** When quorum was last gained or lost; else when the daemon started. Absent, here and below: an older daemon. */
  readonly quorumSinceMs?: number;
  /** Members that cannot write their state. */
  readonly disks?: readonly DiskTroubleRecord[];
  readonly resourceWarnings?: readonly ResourceWarningRecord[];
  readonly failingResources?: readonly FailingResourceRecord[];
  readonly alertFailures?: readonly AlertFailureRecord[];
  /** `idle`, `scheduling`, `transition`, `joining`, `waiting`. */
  readonly controller: string;
  /** Sentences an operator must see: plain datagrams, fencing disabled, a fence that keeps failing. */
  readonly warnings: readonly string[];
  readonly counters: Readonly<Record<string, number>>;
};
