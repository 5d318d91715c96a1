/** The datagram transport interface. It has several links, each with one local address and one address per peer. */
import type { NodeId } from '@holdfast/base';
import type { UdpAddress } from './fault.ts';

export type TransportEvents = {
  /** Sees each datagram before its source address is checked. Returns true if it has handled the datagram. */
  readonly intercept?: (bytes: Buffer, link: number, source: UdpAddress) => boolean;
  /**
   * Called for each received datagram. The sender must be authenticated from the content, not from the source
   * address.
   */
  readonly onDatagram: (bytes: Buffer, link: number) => void;
  /**
   * Called at startup and whenever a link's local interface changes. `payloadBytes` is the largest unfragmented UDP
   * payload, or undefined if the interface is down.
   */
  readonly onInterface: (link: number, payloadBytes: number | undefined) => void;
  /** Reports a problem to the operator, such as a failed send or a port that is in use. */
  readonly onTrouble: (what: string) => void;
};

export type Transport = {
  /**
   * Sends a datagram on a link. Never throws or blocks, because the ring handles packet loss. The transport owns the
   * bytes until it calls `onDone`, which it does exactly once.
   */
  readonly send: (
    to: NodeId | UdpAddress,
    link: number,
    bytes: Uint8Array,
    onDone?: () => void,
  ) => void;
  readonly close: () => Promise<void>;
};
