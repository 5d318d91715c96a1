/** Everything that goes into the arbitrator's machine and comes out of it. */
import type { Note } from '@holdfast/base';
import type { QdeviceDecodeFault } from '../wire/codec.ts';
import type { QdeviceMessage } from '../wire/messages.ts';
import type { QdeviceTlsSupport } from '../wire/values.ts';

export type QnetdConfig = {
  readonly tls: QdeviceTlsSupport;
  /** Over TLS, a node must prove with a certificate which cluster it belongs to. */
  readonly isClientCertRequired: boolean;
};

export type QnetdClusterIdentity = {
  /** The identity that the last admitted node sent. */
  readonly members: string;
  /** The nodes that sent an identity when they last connected. */
  readonly nodeIds: readonly number[];
};

/** What is kept on disk of a cluster: who may believe in a vote, should this process end now. */
export type QnetdClusterRecord = {
  readonly name: string;
  /** The nodes of the partition that was given the vote. */
  readonly partition: readonly number[];
  readonly heartbeatMs: number;
  readonly identity?: QnetdClusterIdentity;
};

export type QnetdInput =
  /** `client` is any number that no other open connection has. */
  | { readonly kind: 'connected'; readonly client: number }
  | { readonly kind: 'message'; readonly client: number; readonly message: QdeviceMessage }
  | { readonly kind: 'bad-message'; readonly client: number; readonly fault: QdeviceDecodeFault }
  /** The TLS handshake is done; `commonName` is that of a certificate that was checked. */
  | {
      readonly kind: 'secured';
      readonly client: number;
      readonly commonName: string | undefined;
    }
  /** `isClean`: the node itself ended the connection, so it believes in no vote any more. */
  | { readonly kind: 'closed'; readonly client: number; readonly isClean: boolean }
  /** The records are on disk as they were at `version`. */
  | { readonly kind: 'stored'; readonly version: number }
  | { readonly kind: 'tick' };

export type QnetdEffect =
  | {
      readonly kind: 'send';
      readonly client: number;
      readonly message: QdeviceMessage;
      /** Hold this, and what follows it on the same connection, until that version is on disk. */
      readonly afterVersion?: number;
    }
  /** The next byte of that connection belongs to a TLS handshake. */
  | { readonly kind: 'start-tls'; readonly client: number }
  /** End the connection; no `closed` is expected for it. */
  | { readonly kind: 'close'; readonly client: number }
  /** `qnetdRecords` has changed: write it, and answer with `stored`. */
  | { readonly kind: 'store'; readonly version: number }
  | Note;
