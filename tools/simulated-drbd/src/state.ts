/** The state of one node, and the operations on it that all parts of the state machine use. */
import { assert, type Instant, type Prng } from '@holdfast/base';
import {
  BLOCK_BYTES,
  type ConnectionState,
  DISK_BYTES_MAX,
  type DiskCondition,
  type DiskState,
  type DrbdConfig,
  type DrbdEffect,
  type FencingPolicy,
  type Metadata,
  type Packet,
  type Role,
} from './types.ts';
import type { Command } from './command.ts';

/** The generation of a disk that has never had data. */
export const JUST_CREATED = '0000000000000004';

export const NEW_METADATA: Metadata = {
  current: JUST_CREATED,
  base: '',
  history: [],
  isConsistent: false,
  wasUpToDate: false,
  isPrimary: false,
  isCrashedPrimary: false,
  isPeerOutdated: false,
  isCurrentShared: false,
  marked: [],
  active: [],
};

export type Session = {
  readonly peerNonce: string;
  sent: number;
  received: number;
  lastReceivedAt: number;
  /** The time at which the connection counts as lost, if a ping is unanswered. */
  pingDeadline: number | undefined;
};

export type PendingWrite = {
  readonly id: number;
  readonly offset: number;
  readonly data: Uint8Array;
  /** A `replicated` write waits only for the local disk. */
  phase: 'queued' | 'delayed' | 'sent' | 'replicated';
  /** Used only by the injected bug `acknowledge-early`. */
  isAcknowledged: boolean;
  sendAt: number;
};

export type DiskRequest = {
  readonly bytes: number;
  /** The local write that waits for this request. */
  readonly write?: PendingWrite;
  /** The packet that is sent on completion, if `session` still exists. */
  readonly reply?: Packet;
  readonly session: Session | undefined;
};

type BackingDisk = {
  condition: DiskCondition;
  readonly requests: DiskRequest[];
  /** The time at which the disk started its first pending request. */
  busySince: number;
  writtenBytes: number;
  /** The IDs of the commands that wait for a hanging disk outside the kernel. They do not block other commands. */
  readonly blockedCommands: number[];
};

export type PendingCommand = {
  readonly id: number;
  readonly command: Command;
  /** Progress of a command that has to wait for the peer or for the fence-peer handler. */
  request: 'none' | 'sent' | 'granted' | 'refused';
  hasCalledHandler: boolean;
};

export type DrbdState = {
  config: DrbdConfig;
  readonly random: Prng;
  /** The content of the disk. The driver's copy is kept equal to it through `write-disk` effects. */
  readonly image: Uint8Array;
  metadata: Metadata | undefined;
  readonly backing: BackingDisk;
  /** True if this node has sent writes to its peer since it detached its disk. */
  hasMissedWrites: boolean;
  /** The generation of the detached disk, if the peer did not have its data at that time. */
  lostGeneration: string | undefined;
  /** The IDs of the reads that wait for the peer's disk. */
  readonly remoteReads: Set<number>;
  /** The roles, disk states and connection state are meaningful only while the resource is up. */
  isUp: boolean;
  fencing: FencingPolicy;
  role: Role;
  peerRole: Role | 'Unknown';
  disk: DiskState;
  peerDisk: DiskState | 'DUnknown';
  connection: ConnectionState;
  discardsData: boolean;
  /** The network option `allow-two-primaries`, which is never in drbd.conf. */
  allowsTwoPrimaries: boolean;
  /** True if both nodes were primary when the last connection ended. */
  hasLostSecondPrimary: boolean;
  /** True if the last comparison has found a split brain or unrelated copies. */
  hasDiverged: boolean;
  nonce: string;
  nextHelloAt: number;
  session: Session | undefined;
  /** The blocks that the source has not sent yet, and the number that the target has not received yet. */
  unsentBlocks: number[];
  missingBlocks: number;
  resyncedBlocks: number;
  isSuspended: boolean;
  /** The ID of the fence-peer call whose result is still relevant. */
  fenceCall: number | undefined;
  fenceCalls: number;
  readonly holders: Set<string>;
  writes: PendingWrite[];
  readonly commands: PendingCommand[];
};

/** The context of one step. */
export type Step = {
  readonly state: DrbdState;
  readonly now: Instant;
  readonly effects: DrbdEffect[];
};

export type BootOptions = {
  readonly config: DrbdConfig;
  /** The content of the disk, which the state takes over. Its size is a multiple of 4096 bytes and at most 4 MiB. */
  readonly image: Uint8Array;
  /** The last stored metadata, or undefined for a disk on which `create-md` has not been run. */
  readonly metadata: Metadata | undefined;
  /** The source of generation identifiers. Its sequence must differ for each node and for each boot. */
  readonly random: Prng;
};

/** Returns the state of a node that has just booted. Its resource is down. */
export function bootDrbd(options: BootOptions): DrbdState {
  assert(isValidDiskSize(options.image.length), 'the size of the disk is not supported');
  return {
    ...options,
    backing: {
      condition: 'healthy',
      requests: [],
      busySince: 0,
      writtenBytes: 0,
      blockedCommands: [],
    },
    hasMissedWrites: false,
    lostGeneration: undefined,
    remoteReads: new Set(),
    isUp: false,
    fencing: options.config.fencing,
    role: 'Secondary',
    peerRole: 'Unknown',
    disk: 'Diskless',
    peerDisk: 'DUnknown',
    connection: 'StandAlone',
    discardsData: false,
    allowsTwoPrimaries: false,
    hasLostSecondPrimary: false,
    hasDiverged: false,
    nonce: '',
    nextHelloAt: 0,
    session: undefined,
    unsentBlocks: [],
    missingBlocks: 0,
    resyncedBlocks: 0,
    isSuspended: false,
    fenceCall: undefined,
    fenceCalls: 0,
    holders: new Set(),
    writes: [],
    commands: [],
  };
}

export function isValidDiskSize(bytes: number): boolean {
  return bytes > 0 && bytes <= DISK_BYTES_MAX && bytes % BLOCK_BYTES === 0;
}

/** Returns true if the nodes have compared their generations and replicate writes. */
export function isReplicating({ session, connection }: DrbdState): boolean {
  return session !== undefined && connection !== 'WFReportParams';
}

export function hasTwoPrimaries({ role, peerRole }: DrbdState): boolean {
  return role === 'Primary' && peerRole === 'Primary';
}

/** DRBD 8.4 discards the network options together with the connection. DRBD 9 keeps them until it is down. */
export function becomeStandAlone(state: DrbdState): void {
  state.connection = 'StandAlone';
  state.discardsData = false;
  if (state.config.version !== 9) state.allowsTwoPrimaries = false;
}

export function hasCurrentPeer(state: DrbdState): boolean {
  return isReplicating(state) && state.peerDisk === 'UpToDate';
}

export function metadataOf({ metadata, disk }: DrbdState): Metadata {
  if (disk === 'Diskless') return NEW_METADATA;
  assert(metadata !== undefined, 'an attached disk has metadata');
  return metadata;
}

/** Changes the metadata if the disk is attached. The change is stored before any other effect of the same step. */
export function updateMetadata(state: DrbdState, change: Partial<Metadata>): void {
  if (state.disk !== 'Diskless') state.metadata = { ...metadataOf(state), ...change };
}

/** Changes the state of the disk if it is attached. */
export function setDisk(state: DrbdState, disk: Exclude<DiskState, 'Diskless'>): void {
  if (state.disk === 'Diskless') return;
  state.disk = disk;
  const isConsistent = disk !== 'Inconsistent';
  updateMetadata(state, { isConsistent, wasUpToDate: isConsistent && disk !== 'Outdated' });
}

export function setPeerDisk(state: DrbdState, peerDisk: DrbdState['peerDisk']): void {
  state.peerDisk = peerDisk;
  updateMetadata(state, { isPeerOutdated: peerDisk === 'Outdated' || peerDisk === 'Inconsistent' });
}

export function allBlocks({ image }: DrbdState): number[] {
  return Array.from({ length: image.length / BLOCK_BYTES }, (_, block) => block);
}

export function unionOfBlocks(one: readonly number[], other: readonly number[]): number[] {
  return [...new Set([...one, ...other])].sort((a, b) => a - b);
}

/** Writes to the local disk, with one effect for each block, because only the write of one block is atomic. */
export function writeDisk({ state, effects }: Step, offset: number, data: Uint8Array): void {
  state.image.set(data, offset);
  for (let done = 0; done < data.length;) {
    const length = BLOCK_BYTES - ((offset + done) % BLOCK_BYTES);
    const part = data.subarray(done, done + length);
    effects.push({ kind: 'write-disk', offset: offset + done, data: part });
    done += length;
  }
}

export function sendPacket({ state, effects }: Step, packet: Packet): void {
  const { session, nonce } = state;
  assert(session !== undefined, 'packets are sent only within a connection');
  session.sent += 1;
  effects.push({
    kind: 'send',
    message: { kind: 'packet', from: nonce, to: session.peerNonce, sequence: session.sent, packet },
  });
}

export function log({ effects }: Step, text: string): void {
  effects.push({ kind: 'log', text });
}
