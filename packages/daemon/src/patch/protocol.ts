/** The inputs and effects of the patch's state machine. */
import type { PatchState } from '@holdfast/ipc';
import type { Ban } from '../rehearsal/bans.ts';

export type PatchNode = {
  readonly name: string;
  /** False for a node that is absent, leaving or to be fenced. */
  readonly isPresent: boolean;
  /** Who has put the node in standby. */
  readonly standby: 'off' | 'patch' | 'administrator';
  /** The roles that this node alone provides. */
  readonly roles: PatchState['moved'];
  /** Whether any resource, such as a replica, is active on it. */
  readonly isActive: boolean;
  /** The reason why the other node could not take over this one's data now. */
  readonly dataObstacle: string | undefined;
};

/** A service that is meant to run, and to fail over. */
export type PatchService = {
  readonly name: string;
  readonly nodes: readonly string[];
  /** Whether all its resources have been started. */
  readonly isPlaced: boolean;
  /** The result of its checks since that start. That of a clone is also pending when another instance starts or stops. */
  readonly checks: 'passed' | 'pending' | 'failed';
  /** The reason why clients may not be served. */
  readonly problem: string | undefined;
  /** Whether the application answers its check with an error. */
  readonly isDefinite: boolean;
  readonly checkTimeoutMs: number;
};

export type CommandRun = {
  readonly attempt: number;
  readonly outcome: 'running' | 'succeeded' | 'failed' | 'interrupted';
  readonly code: number | undefined;
  readonly output: string;
};

export type PatchHost = {
  readonly boot: string;
  readonly daemon: string;
  /** The last run of this patch's command on this host. */
  readonly run: CommandRun | undefined;
  /** Whether a package manager or the command of any patch is running. */
  readonly isBusy: boolean;
  readonly needsReboot: boolean;
  /** Whether the daemon's own package has been replaced. */
  readonly needsRestart: boolean;
  /** The reason why the node would not work after a reboot. */
  readonly bootProblem: string | undefined;
  /** The result of this daemon's request for a reboot or restart. */
  readonly departure: { readonly error: string | undefined } | undefined;
};

export type ClusterFacts = {
  readonly self: PatchNode;
  readonly peer: PatchNode;
  readonly isIdle: boolean;
  /** The node that the patch's bans exclude. */
  readonly banned: string | undefined;
  readonly services: readonly PatchService[];
  /** Top-level resources that must move together share one set. Those without a constraint are absent. */
  readonly connected: ReadonlyMap<string, ReadonlySet<string>>;
  /** The failed operations, by a key that differs for each occurrence. */
  readonly failures: ReadonlyMap<string, { readonly node: string; readonly text: string }>;
  /** The reasons why no node may be vacated now. */
  readonly obstacles: readonly { readonly code: string; readonly text: string }[];
  /** Describes a maintenance mode, in which nothing would move. */
  readonly maintenance: string | undefined;
  /** The reason why the peer might not keep serving if this node left. */
  readonly departureObstacle: string | undefined;
};

/** Exists only while this node is a quorate member. */
export type PatchFacts = ClusterFacts & {
  readonly host: PatchHost;
  /** False while the peer is a member, but may have another state of the patch. */
  readonly isShared: boolean;
};

/** The effects are performed in order, until one fails. The next step then finds what is left to do. */
export type PatchEffect =
  | { readonly kind: 'save'; readonly patch: PatchState }
  /** Replaces the patch's bans. */
  | { readonly kind: 'ban'; readonly bans: readonly Ban[] }
  /** Puts a node in standby, and removes the bans in the same change. */
  | { readonly kind: 'hold'; readonly node: string }
  /** Ends the patch's own standby of a node. */
  | { readonly kind: 'release'; readonly node: string }
  /** Forgets this node's failed operations, and repeats its preflight. */
  | { readonly kind: 'examine' }
  | { readonly kind: 'command' | 'reboot' | 'restart' };
