/** The configuration, inputs and effects of the arbitrator state machine. */
import type { Note } from '@holdfast/base';
import type { QdeviceDecodeFault } from '../wire/codec.ts';
import type { QdeviceMessage } from '../wire/messages.ts';
import type { QdeviceTlsSupport } from '../wire/values.ts';

export type QnetdConfig = {
  readonly tls: QdeviceTlsSupport;
  /** Whether a node that uses TLS must present a certificate for its cluster. */
  readonly isClientCertRequired: boolean;
};

export type QnetdClusterIdentity = {
  /** The identity that the last admitted node sent. */
  readonly members: string;
  /** The nodes that sent an identity when they last connected. */
  readonly nodeIds: readonly number[];
};

export type QnetdLastQuorate = { readonly identity: string; readonly nodeIds: readonly number[] };

/** The on-disk record of a cluster, which lists the nodes that may still rely on a vote if this process exits now. */
export type QnetdClusterRecord = {
  readonly name: string;
  /** The nodes of the partition that was given the vote. */
  readonly partition: readonly number[];
  readonly heartbeatMs: number;
  readonly identity?: QnetdClusterIdentity;
  /** The nodes that have a reservation. See reservations.ts. */
  readonly reserved?: readonly number[];
  /** See last-quorate.ts. This part of the record remains after `partition` has become empty. */
  readonly lastQuorate?: QnetdLastQuorate;
};

export type QnetdInput =
  /** A new connection. `client` is any number that is unique among the open connections. */
  | { readonly kind: 'connected'; readonly client: number }
  /** `requiresTls` accompanies a PREINIT if its cluster must use TLS, although other clusters need not. */
  | {
      readonly kind: 'message';
      readonly client: number;
      readonly message: QdeviceMessage;
      readonly requiresTls?: boolean;
    }
  | { readonly kind: 'bad-message'; readonly client: number; readonly fault: QdeviceDecodeFault }
  /** The TLS handshake is complete. `commonName` is from the verified client certificate, if there is one. */
  | {
      readonly kind: 'secured';
      readonly client: number;
      readonly commonName: string | undefined;
    }
  /**
   * A connection was closed. `isClean` means that the node itself closed the connection and is therefore no longer
   * counting any vote.
   */
  | { readonly kind: 'closed'; readonly client: number; readonly isClean: boolean }
  /** The records as of `version` are on disk. */
  | { readonly kind: 'stored'; readonly version: number }
  | { readonly kind: 'tick' };

export type QnetdEffect =
  | {
      readonly kind: 'send';
      readonly client: number;
      readonly message: QdeviceMessage;
      /** Delay this message, and later ones on the same connection, until this version of the records is on disk. */
      readonly afterVersion?: number;
    }
  /** The next byte on this connection starts a TLS handshake. */
  | { readonly kind: 'start-tls'; readonly client: number }
  /** Close the connection. No `closed` input is expected for it. */
  | { readonly kind: 'close'; readonly client: number }
  /** `qnetdRecords` has changed. Write the records and respond with `stored`. */
  | { readonly kind: 'store'; readonly version: number }
  | Note;
