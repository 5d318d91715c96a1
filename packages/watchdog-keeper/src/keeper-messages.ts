/** What passes between a daemon and the keeper of its watchdog. */
import type { Note } from '@holdfast/base';
import type { WatchdogSettings, Lease } from '@holdfast/watchdog';

export type KeeperOptions = {
  readonly settings: WatchdogSettings;
  /** This node's name: its slot on the disks. */
  readonly node: string;
  /** The daemon's process: with a stand-in its whole group is ended. */
  readonly daemon: number;
  /** The keeper's own log: the daemon may be gone when it has something to say. */
  readonly log: string;
  /** Says that the watchdog is armed in this boot; a reset takes it away. */
  readonly marker: string;
};

export type ToKeeper =
  | { readonly kind: 'begin'; readonly options: KeeperOptions }
  /** `atMs`: when the daemon looked, on the host's monotonic clock. */
  | { readonly kind: 'lease'; readonly lease: Lease; readonly atMs: number }
  /** `hasActiveResources`: unmanaged resources keep running after the daemon has gone. */
  | { readonly kind: 'goodbye'; readonly hasActiveResources: boolean };

/** What is known of an armed watchdog. */
export type ArmedWatchdog = {
  /** `/dev/watchdog (iTCO_wdt)`, or what the stand-in is. */
  readonly name: string;
  readonly isStandIn: boolean;
  readonly timeoutMs: number;
  /** After it a message on the disks counts as delivered; null: there are no disks. */
  readonly msgwaitMs: number | null;
  /** The disks that are watched, with the UUID in their header if it could be read. */
  readonly disks: readonly { readonly path: string; readonly uuid: string | null }[];
};

export type FromKeeper =
  | ({ readonly kind: 'armed' } & ArmedWatchdog)
  /** It cannot guard this node; one sentence. */
  | { readonly kind: 'refused'; readonly sentence: string }
  /** A peer tells this node to leave the cluster. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'said'; readonly note: Note };
