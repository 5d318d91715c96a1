/** The typed contents of a corosync.conf, with all defaults from corosync.conf(5) applied. */
import type { Milliseconds, NodeId, NodeName } from '@holdfast/base';
import type { ConfFault } from './fault.ts';

export type CorosyncConf = {
  readonly file: string;
  readonly totem: TotemConf;
  /** Sorted by ID, and never empty. */
  readonly nodes: readonly ConfNode[];
  readonly quorum: QuorumConf;
  /** The logging section as written. If the section is repeated, the last value of each key wins. */
  readonly logging: Readonly<Record<string, string>>;
  /**
   * The dotted names of all explicitly set keys. Keys in interface sections include the link, as in
   * `totem.interface.1.mcastport`.
   */
  readonly written: ReadonlySet<string>;
  /** Warnings in file order. They do not prevent the daemon from starting. */
  readonly warnings: readonly ConfFault[];
  /**
   * Settings that Corosync's parser accepts but that prevent the daemon from starting. They are also listed in
   * `warnings`.
   */
  readonly refusals: readonly ConfFault[];
};

export type ConfNode = {
  readonly id: NodeId;
  /** The value of `name`, or the address of link 0 if `name` is not set. */
  readonly name: NodeName;
  /** One IP address or host name per link, starting with ring0_addr. */
  readonly addresses: readonly string[];
  readonly votes: number;
  /** The line on which the node's section starts. */
  readonly line: number;
};

export type TotemConf = {
  readonly clusterName: string | undefined;
  readonly configVersion: number;
  readonly transport: 'udpu' | 'udp' | 'knet';
  readonly ipVersion: 'ipv4' | 'ipv6' | 'ipv4-6' | 'ipv6-4';
  /** The configured token timeout, before the coefficient is added (rule T3.1). */
  readonly tokenMs: Milliseconds;
  readonly tokenCoefficientMs: Milliseconds;
  /** `tokenMs` plus the token coefficient for each node beyond the second. */
  readonly effectiveTokenMs: Milliseconds;
  readonly tokenWarningPercent: number;
  readonly tokenRetransmitsBeforeLoss: number;
  readonly tokenRetransmitMs: Milliseconds;
  readonly holdMs: Milliseconds;
  /** Undefined if not set in the file. */
  readonly consensusMs: Milliseconds | undefined;
  /** `consensusMs`, or 1.2 × the effective token timeout. */
  readonly effectiveConsensusMs: Milliseconds;
  readonly joinMs: Milliseconds;
  readonly sendJoinMs: Milliseconds;
  readonly mergeMs: Milliseconds;
  readonly downcheckMs: Milliseconds;
  readonly failRecvConst: number;
  readonly seqnoUnchangedConst: number;
  readonly missCountConst: number;
  readonly windowSize: number;
  readonly maxMessages: number;
  /** Size of a datagram on the wire in bytes, or undefined if not set in the file. */
  readonly netMtu: number | undefined;
  /** UDP port of link 0 (`mcastport`). */
  readonly port: number;
  /** The UDP port of each link, one per node address. */
  readonly linkPorts: readonly number[];
  /** The links, one per node address. `links[i].link` is i. */
  readonly links: readonly LinkConf[];
  /** How traffic is distributed over several links. It has no effect with one link. */
  readonly linkMode: 'passive' | 'active' | 'rr';
  /** Interval of path MTU discovery. Used only if `mtu` is undefined. */
  readonly mtuProbeIntervalMs: Milliseconds;
  /** The maximum datagram size in bytes (`knet_mtu`), or undefined to discover it automatically. */
  readonly mtu: number | undefined;
  /** If true, datagrams from addresses that are not in nodelist are dropped. */
  readonly blocksUnlisted: boolean;
  /** True if datagrams are encrypted and authenticated, as requested by secauth or crypto_*. */
  readonly sealed: boolean;
  /** The effective result of secauth, crypto_cipher and crypto_hash. */
  readonly crypto: CryptoConf;
  /** Path of the shared key, or undefined for the default location. */
  readonly keyFile: string | undefined;
  /** The key itself, if the file contains it. This value is secret. */
  readonly key: string | undefined;
};

/** One link, built from its addresses in nodelist and its `interface` section (rules T4.2 to T4.5). */
export type LinkConf = {
  /** The N of ringN_addr, from 0 to 7. */
  readonly link: number;
  /** UDP port, the same on every node. */
  readonly port: number;
  /**
   * Priority from 0 to 255. Passive mode uses the link with the highest priority, and the lowest link number breaks a
   * tie.
   */
  readonly priority: number;
  readonly pingIntervalMs: Milliseconds;
  /** The link is marked down if no response arrives within this time. */
  readonly pingTimeoutMs: Milliseconds;
  /** Number of round trips used to compute the average latency. */
  readonly pingPrecision: number;
  /** Number of responses required before the link is marked up. */
  readonly pongCount: number;
};

export type CryptoConf = {
  readonly cipher:
    | 'none'
    | 'aes128'
    | 'aes192'
    | 'aes256'
    | 'aes128-ctr'
    | 'aes192-ctr'
    | 'aes256-ctr'
    | '3des';
  readonly hash: 'none' | 'md5' | 'sha1' | 'sha256' | 'sha384' | 'sha512';
  /**
   * True if the configured algorithms are weaker than the daemon's own. Such algorithms produce a warning and are
   * never used.
   */
  readonly isWeak: boolean;
};

/** The quorum section as written. `effectiveQuorumConf` returns the settings that are actually used. */
export type QuorumConf = {
  /** The line on which the section starts, or undefined if there is no such section. */
  readonly line: number | undefined;
  readonly provider: string | undefined;
  readonly expectedVotes: number | undefined;
  readonly twoNode: boolean;
  /** Undefined if not set in the file, in which case it defaults to two_node. */
  readonly waitForAll: boolean | undefined;
  readonly lastManStanding: boolean;
  readonly lastManStandingWindowMs: Milliseconds;
  readonly autoTieBreaker: boolean;
  readonly autoTieBreakerNode: TieBreakerConf | undefined;
  /** If true, a clean shutdown lowers the expected votes, but never below `expected_votes`. */
  readonly allowDownscale: boolean;
  /** If true, the highest value of expected votes seen so far persists across restarts. */
  readonly expectedVotesTracking: boolean;
  /** Undefined if no quorum device is configured. */
  readonly device: QuorumDeviceConf | undefined;
};

/** The quorum.device section. */
export type QuorumDeviceConf = {
  readonly line: number;
  readonly model: string | undefined;
  /** Undefined if not set in the file. The default is the total node votes minus one. */
  readonly votes: number | undefined;
  /** A response from the device expires after this time. */
  readonly timeoutMs: Milliseconds;
  /** How long a new membership waits for the device's response. */
  readonly syncTimeoutMs: Milliseconds;
  readonly masterWins: boolean;
  /** The net section, which is used by the `net` device model. Undefined if the section is absent. */
  readonly net: QuorumDeviceNetConf | undefined;
  /** Undefined if heuristics are off or have no command. */
  readonly heuristics: QuorumDeviceHeuristicsConf | undefined;
};

/** Commands whose result helps the arbitrator choose between two equal partitions. */
export type QuorumDeviceHeuristicsConf = {
  /**
   * With `sync`, the commands run only on a new membership or connection. With `on`, they also run every
   * `intervalMs`.
   */
  readonly mode: 'on' | 'sync';
  readonly timeoutMs: Milliseconds;
  readonly syncTimeoutMs: Milliseconds;
  /** True if sync_timeout is set explicitly. Otherwise `syncTimeoutMs` is half of the device's sync_timeout. */
  readonly isSyncTimeoutWritten: boolean;
  readonly intervalMs: Milliseconds;
  readonly commands: readonly HeuristicsCommandConf[];
};

export type HeuristicsCommandConf = {
  /** The command's key, `exec_NAME`. */
  readonly name: string;
  /** The command line as written. */
  readonly text: string;
  readonly words: readonly string[];
};

export type QuorumDeviceNetConf = {
  readonly host: string | undefined;
  readonly port: number;
  readonly tls: 'on' | 'off' | 'required';
  readonly algorithm: 'ffsplit' | 'lms' | '2nodelms' | 'test';
  /** `lowest`, `highest` or a node ID. */
  readonly tieBreaker: string;
  readonly connectTimeoutMs: Milliseconds | undefined;
  readonly forceIpVersion: 0 | 4 | 6;
  readonly keepActivePartition: boolean;
};

export type TieBreakerConf =
  | { readonly kind: 'lowest' }
  | { readonly kind: 'highest' }
  | { readonly kind: 'list'; readonly nodes: readonly NodeId[] };
