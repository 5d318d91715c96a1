/**
 * Implements the datagram transport with `node:dgram`. Each link has one socket, which is bound again when its
 * interface comes back up.
 */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/base';
import type { Transport, TransportEvents } from './transport.ts';
import { describeUdpFault, type UdpFault } from './fault.ts';
import { type UdpLinkAddresses, LinkSocket } from './link-socket.ts';
import { throttleWarnings } from './throttle-warnings.ts';

/** Default interval between interface checks, in ms. */
const CHECK_EVERY_MS = 1000;

export type UdpOptions = {
  readonly links: readonly UdpLinkAddresses[];
  /** Whether to drop datagrams from addresses that do not belong to any peer. */
  readonly blocksUnlisted?: boolean;
  /** Interval between interface checks, in ms (`downcheck`). */
  readonly checkEveryMs?: number;
  readonly events: TransportEvents;
};

export type UdpTransport = Transport & {
  /** Applies a new set of links. New and changed links are opened, and removed links are closed. */
  readonly configure: (links: readonly UdpLinkAddresses[]) => Promise<Result<undefined, UdpFault>>;
  /** Returns the number of datagrams dropped because their source address does not belong to any peer. */
  readonly strangers: () => number;
};

/**
 * Opens all links. A link whose address is not on any interface is retried later, provided that another link opens.
 * Any other error is returned. The transport stays open until `close` is called.
 */
export async function openUdp(options: UdpOptions): Promise<Result<UdpTransport, UdpFault>> {
  const checked = checkAddresses(options.links);
  if (!checked.ok) return checked;
  const transport = new Links(options);
  const opened = await transport.configure(options.links);
  if (!opened.ok) {
    await transport.close();
    return opened;
  }
  return ok(transport);
}

/**
 * Rejects host names, which would be resolved for every datagram, and peers of a different address family, which are
 * unreachable.
 */
function checkAddresses(links: readonly UdpLinkAddresses[]): Result<undefined, UdpFault> {
  for (const { bind, peers } of links) {
    const family = isIP(bind.address);
    for (const { address } of [bind, ...peers.values()]) {
      if (isIP(address) === 0) return fail({ kind: 'not-an-address', address });
      if (isIP(address) !== family)
        return fail({ kind: 'other-family', address, bind: bind.address });
    }
  }
  return ok(undefined);
}

class Links implements UdpTransport {
  readonly #options: UdpOptions;
  readonly #trouble: (what: string) => void;
  readonly #timer: NodeJS.Timeout;
  readonly #sockets = new Map<number, LinkSocket>();
  /** Dropped datagrams counted by links that have since been closed. */
  #strangersBefore = 0;
  #isClosed = false;

  constructor(options: UdpOptions) {
    this.#options = options;
    this.#trouble = throttleWarnings(options.events.onTrouble);
    this.#timer = setInterval(() => {
      for (const socket of this.#sockets.values()) socket.check();
    }, options.checkEveryMs ?? CHECK_EVERY_MS);
  }

  send: Transport['send'] = (to, link, bytes, onDone) => {
    const socket = this.#isClosed ? undefined : this.#sockets.get(link);
    if (socket === undefined) onDone?.();
    else socket.send(to, bytes, onDone);
  };

  configure: UdpTransport['configure'] = async (links) => {
    const checked = checkAddresses(links);
    if (!checked.ok) return checked;
    const wanted = new Map(links.map((each) => [each.link, each]));
    for (const [link, socket] of this.#sockets) {
      const next = wanted.get(link);
      if (next !== undefined && isSame(next, socket.addresses)) wanted.delete(link);
      else this.#end(link, socket);
    }
    const faults: UdpFault[] = [];
    for (const addresses of wanted.values()) {
      const fault = await this.#begin(addresses);
      if (fault !== undefined) faults.push(fault);
    }
    return this.#verdict(faults);
  };

  strangers: UdpTransport['strangers'] = () =>
    [...this.#sockets.values()].reduce(
      (sum, socket) => sum + socket.strangers,
      this.#strangersBefore,
    );

  close: Transport['close'] = () => {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const socket of this.#sockets.values()) socket.close();
    // Node.js closes datagram sockets in the next event loop iteration.
    return new Promise((resolve) => setImmediate(resolve));
  };

  /** Links may wait for their interface as long as at least one link is open. */
  #verdict(faults: readonly UdpFault[]): Result<undefined, UdpFault> {
    const isAnyOpen = [...this.#sockets.values()].some(({ isOpen }) => isOpen);
    const [first] = faults;
    const worst = faults.find(({ kind }) => kind !== 'address-not-here') ?? first;
    const isBearable = worst === undefined || (isAnyOpen && worst.kind === 'address-not-here');
    if (!isBearable) return fail(worst);
    for (const fault of faults) this.#options.events.onTrouble(`${describeUdpFault(fault)} yet`);
    return ok(undefined);
  }

  async #begin(addresses: UdpLinkAddresses): Promise<UdpFault | undefined> {
    const { blocksUnlisted = false, events } = this.#options;
    const { link } = addresses;
    const socket = new LinkSocket({
      addresses,
      blocksUnlisted,
      intercept: (bytes, source) => events.intercept?.(bytes, link, source) === true,
      onDatagram: (bytes) => {
        events.onDatagram(bytes, link);
      },
      onInterface: (payloadBytes) => {
        events.onInterface(link, payloadBytes);
      },
      onTrouble: this.#trouble,
    });
    this.#sockets.set(link, socket);
    const opened = await socket.open();
    return opened.ok ? undefined : opened.fault;
  }

  #end(link: number, socket: LinkSocket): void {
    this.#sockets.delete(link);
    this.#strangersBefore += socket.strangers;
    if (socket.isOpen) this.#options.events.onInterface(link, undefined);
    socket.close();
  }
}

function isSame(a: UdpLinkAddresses, b: UdpLinkAddresses): boolean {
  const words = ({ bind, peers }: UdpLinkAddresses): string => JSON.stringify([bind, ...peers]);
  return words(a) === words(b);
}
