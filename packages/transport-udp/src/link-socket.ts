/** The socket of one link. It stays bound for as long as an interface has the link's address. */
import { createSocket, type Socket, type SocketOptions } from 'node:dgram';
import { isIP } from 'node:net';
import { fail, type NodeId, ok, type Result } from '@holdfast/base';
import { bindFault, describeUdpFault, type UdpAddress, type UdpFault } from './fault.ts';
import { maxUdpPayload, normalizeUdpAddress } from './interfaces.ts';

/**
 * Requested socket buffer size, which the kernel caps at `net.core.rmem_max`. With a smaller buffer, half of the
 * datagrams in a burst are lost.
 */
const BUFFER_BYTES = 4 * 1024 * 1024;

export type UdpLinkAddresses = {
  readonly link: number;
  /** Local address, used for both receiving and sending. */
  readonly bind: UdpAddress;
  /** Addresses of the peers. */
  readonly peers: ReadonlyMap<NodeId, UdpAddress>;
};

type LinkOptions = {
  readonly addresses: UdpLinkAddresses;
  /** Whether to drop datagrams from addresses that do not belong to any peer on this link. */
  readonly blocksUnlisted: boolean;
  readonly intercept: (bytes: Buffer, source: UdpAddress) => boolean;
  readonly onDatagram: (bytes: Buffer) => void;
  readonly onInterface: (payloadBytes: number | undefined) => void;
  readonly onTrouble: (what: string) => void;
};

/** Addresses are already numeric. The default lookup would delay every datagram by one event loop iteration. */
const lookup: SocketOptions['lookup'] = (address, _options, callback) => {
  callback(null, address, isIP(address));
};

/** Keeps a socket open, or waits for its interface, until `close` is called. */
export class LinkSocket {
  readonly addresses: UdpLinkAddresses;
  readonly #options: LinkOptions;
  readonly #listed: ReadonlySet<string>;
  #socket: Socket | undefined;
  #payloadBytes: number | undefined;
  /** Number of datagrams dropped because their source address does not belong to any peer. */
  strangers = 0;
  #isBinding = false;
  #isClosed = false;

  constructor(options: LinkOptions) {
    this.addresses = options.addresses;
    this.#options = options;
    this.#listed = new Set(
      [...options.addresses.peers.values()].map((peer) => normalizeUdpAddress(peer.address)),
    );
  }

  get isOpen(): boolean {
    return this.#socket !== undefined;
  }

  /** Binds the socket if the link's address is assigned to a local interface. */
  async open(): Promise<Result<undefined, UdpFault>> {
    const { bind } = this.addresses;
    const payloadBytes = maxUdpPayload(bind.address);
    if (payloadBytes === undefined)
      return fail({ kind: 'address-not-here', address: bind.address });
    this.#isBinding = true;
    const bound = await bindTo(bind);
    this.#isBinding = false;
    if (!bound.ok) return bound;
    if (this.#isClosed) bound.value.close();
    else this.#serve(bound.value, payloadBytes);
    return ok(undefined);
  }

  /**
   * Checks the interface. Reports the link as down if the interface has disappeared, and rebinds the socket when the
   * interface reappears. Call this periodically.
   */
  check(): void {
    const { bind } = this.addresses;
    if (this.#isClosed || this.#isBinding) return;
    const payloadBytes = maxUdpPayload(bind.address);
    if (this.#socket === undefined) {
      if (payloadBytes !== undefined) void this.#reopen();
    } else if (payloadBytes !== this.#payloadBytes) {
      this.#payloadBytes = payloadBytes;
      if (payloadBytes === undefined) this.#drop();
      this.#options.onInterface(payloadBytes);
    }
  }

  send(to: NodeId | UdpAddress, bytes: Uint8Array, onDone?: () => void): void {
    if (typeof to === 'number') this.#sendToPeer(to, bytes, onDone);
    // The address is the source of a datagram, so it may be unusable, and a failure is not worth a warning.
    else if (to.port === 0 || this.#socket === undefined) onDone?.();
    else this.#socket.send(bytes, to.port, to.address, () => onDone?.());
  }

  #sendToPeer(to: NodeId, bytes: Uint8Array, onDone?: () => void): void {
    const peer = this.addresses.peers.get(to);
    const { link } = this.addresses;
    if (peer === undefined || this.#socket === undefined) {
      if (peer === undefined) this.#options.onTrouble(`node ${to} has no address on link ${link}`);
      onDone?.();
      return;
    }
    this.#socket.send(bytes, peer.port, peer.address, (cause) => {
      onDone?.();
      if (cause === null || this.#isClosed) return;
      const where = `node ${to} at ${peer.address}:${peer.port}`;
      this.#options.onTrouble(`sending to ${where} failed: ${cause.message}`);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#drop();
  }

  async #reopen(): Promise<void> {
    const opened = await this.open();
    if (!opened.ok) this.#options.onTrouble(describeUdpFault(opened.fault));
  }

  #drop(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  #serve(socket: Socket, payloadBytes: number): void {
    const { blocksUnlisted, intercept, onDatagram, onTrouble, onInterface } = this.#options;
    this.#socket = socket;
    this.#payloadBytes = payloadBytes;
    socket.on('message', (bytes, source) => {
      if (this.#socket !== socket || intercept(bytes, source)) return;
      const { address } = source;
      if (
        blocksUnlisted &&
        !this.#listed.has(address) &&
        !this.#listed.has(normalizeUdpAddress(address))
      ) {
        this.strangers += 1;
        return;
      }
      onDatagram(bytes);
    });
    socket.on('error', (cause) => {
      onTrouble(`the UDP socket of link ${this.addresses.link} failed: ${cause.message}`);
    });
    onInterface(payloadBytes);
  }
}

function bindTo(bind: UdpAddress): Promise<Result<Socket, UdpFault>> {
  const socket = createSocket({
    type: isIP(bind.address) === 6 ? 'udp6' : 'udp4',
    recvBufferSize: BUFFER_BYTES,
    sendBufferSize: BUFFER_BYTES,
    lookup,
  });
  return new Promise((resolve) => {
    const onFailure = (cause: Error): void => {
      socket.close();
      resolve(fail(bindFault(cause, bind)));
    };
    socket.once('error', onFailure);
    socket.bind({ address: bind.address, port: bind.port, exclusive: true }, () => {
      socket.off('error', onFailure);
      resolve(ok(socket));
    });
  });
}
