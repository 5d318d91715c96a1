/** The options of a ring. All values can be passed to its thread. */
import type { LinksSettings } from '@holdfast/links';
import type { RingConfig } from '@holdfast/totem';
import type { UdpLinkAddresses } from '@holdfast/transport-udp';

export type RingThreadOptions = {
  readonly ring: RingConfig;
  /** The highest ring number that an earlier run may have used. */
  readonly ringSeq: number;
  /** The file that stores the ring number. */
  readonly ringSeqPath: string;
  /** A backup file, used while `ringSeqPath` cannot be written. */
  readonly ringSeqCopy?: string;
  /**
   * This node's incarnation number (see `beginRingIncarnation`). It is used by the ring and as the encryption epoch.
   */
  readonly incarnation: number;
  readonly clusterName: string;
  readonly links: LinksSettings;
  readonly addresses: readonly UdpLinkAddresses[];
  readonly blocksUnlisted: boolean;
  /** Interval between checks of the network interfaces, in milliseconds. */
  readonly checkEveryMs: number;
  /** The shared key, or undefined to send datagrams unencrypted. */
  readonly key: Uint8Array | undefined;
  /** Whether to request real-time scheduling. */
  readonly wantsPriority: boolean;
  /** How long the parent thread may stall before the ring is suspended. Default: `MAIN_THREAD_STALL_MS_MAX`. */
  readonly stallMsMax?: number;
};

/** The options that a reload can change. */
export type RingReload = Pick<RingThreadOptions, 'ring' | 'links' | 'addresses'> & {
  /** The new key, or undefined to keep the current one. */
  readonly key: Uint8Array | undefined;
};
