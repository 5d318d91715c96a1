/** The messages exchanged between the daemon and its watchdog keeper. */
import type { Note } from '@holdfast/base';
import type { WatchdogSettings, Lease } from '@holdfast/watchdog';

export type KeeperOptions = {
  readonly settings: WatchdogSettings;
  /** Name of this node, which identifies its slot on the SBD disks. */
  readonly node: string;
  /** PID of the daemon. The stand-in watchdog kills its whole process group. */
  readonly daemon: number;
  /** Path of the keeper's own log, which is needed because the daemon may have exited. */
  readonly log: string;
  /** Path of a marker file that shows that the watchdog was armed during this boot. A reset removes it. */
  readonly marker: string;
};

export type ToKeeper =
  | { readonly kind: 'begin'; readonly options: KeeperOptions }
  /** `atMs` is the time of the daemon's health check on the host's monotonic clock. */
  | { readonly kind: 'lease'; readonly lease: Lease; readonly atMs: number }
  /** `hasActiveResources` is set if unmanaged resources keep running after the daemon exits. */
  | { readonly kind: 'goodbye'; readonly hasActiveResources: boolean };

/** Describes an armed watchdog. */
export type ArmedWatchdog = {
  /** A name such as `/dev/watchdog (iTCO_wdt)`, or a description of the stand-in. */
  readonly name: string;
  readonly isStandIn: boolean;
  readonly timeoutMs: number;
  /** Time after which a message on the disks counts as delivered, or null if there are no disks. */
  readonly msgwaitMs: number | null;
  /** The monitored disks, each with the UUID from its header if it could be read. */
  readonly disks: readonly { readonly path: string; readonly uuid: string | null }[];
};

export type FromKeeper =
  | ({ readonly kind: 'armed' } & ArmedWatchdog)
  /** The keeper cannot protect this node. `sentence` is the error message. */
  | { readonly kind: 'refused'; readonly sentence: string }
  /** A peer has requested that this node leave the cluster. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'said'; readonly note: Note };
