/** Follows the connection of a check through the accept queue of a server on this host. */
import { isIP, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isLoopbackHost } from '../connections.ts';
import {
  type AcceptQueue,
  acceptQueueOf,
  hasQueueMoved,
  isWildcardAddress,
  type PortSockets,
  readPortSockets,
} from '../sockets.ts';
import type { CheckAnswer } from '../values/check-answer.ts';
import { inconclusive } from './attempt.ts';

export type Probe = {
  readonly socket: Socket;
  readonly port: number;
  /** The addresses that have been tried. */
  readonly addresses: string[];
  isConnected: boolean;
  /** The queue of a server in a container or on another host stays `unseen`. */
  queue: 'unseen' | 'stalled' | 'moving' | 'taken';
};

/** Most servers react sooner, so that the socket tables need not be read. */
const FIRST_SAMPLE_MS = 100;
const SAMPLE_MS_MAX = 1000;

/** The socket may already have begun to connect if `host` is an address. */
export function probeOf(socket: Socket, host: string, port: number): Probe {
  const addresses = isIP(host) === 0 ? [] : [host];
  const probe: Probe = { socket, port, addresses, isConnected: false, queue: 'unseen' };
  socket.on('connectionAttempt', (address) => addresses.push(address));
  socket.once('connect', () => (probe.isConnected = true));
  return probe;
}

/** The answer after a timeout during which the queue has moved. */
export function overloadAnswer(within: string): CheckAnswer {
  return inconclusive(`the server is working, but did not reach a new connection ${within}`);
}

/**
 * Updates `probe.queue` until it has a wanted state. After `stop`, `reached` may never settle. An abort signal would
 * create two errors for every check that passes, which is a quarter of its CPU time.
 */
export function watchQueue(
  probe: Probe,
  wanted: RegExp,
): { readonly reached: Promise<void>; readonly stop: () => void } {
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const pause = (ms: number): Promise<void> =>
    new Promise((resolve) => {
      if (!isStopped) timer = setTimeout(resolve, ms);
    });
  const stop = (): void => {
    isStopped = true;
    clearTimeout(timer);
  };
  return { reached: sampleQueue(probe, wanted, pause), stop };
}

async function sampleQueue(
  probe: Probe,
  wanted: RegExp,
  pause: (ms: number) => Promise<void>,
): Promise<void> {
  let before: AcceptQueue | undefined;
  for (let ms = FIRST_SAMPLE_MS; !wanted.test(probe.queue); ms = Math.min(2 * ms, SAMPLE_MS_MAX)) {
    await pause(ms);
    const { socket, port, isConnected } = probe;
    const addresses = probe.addresses.slice(isConnected ? -1 : 0).filter(isOwnAddress);
    if (addresses.length === 0) continue;
    const table = await readPortSockets(port);
    const own = table.sockets.find(({ peerPort }) => isConnected && peerPort === socket.localPort);
    const queue = addresses
      .map((address) => acceptQueueOf(table, address))
      .find(({ length }) => length > 0);
    if (own?.state === 'taken') probe.queue = 'taken';
    else if (before && hasProgressed(before, queue, table)) probe.queue = 'moving';
    else if (queue && probe.queue === 'unseen') probe.queue = 'stalled';
    before = queue;
  }
}

/** A server can empty a full queue long before the kernel repeats the connection attempt that it has dropped. */
function hasProgressed(
  before: AcceptQueue,
  after: AcceptQueue | undefined,
  { finalListeners }: PortSockets,
): boolean {
  return after === undefined ? finalListeners.length > 0 : hasQueueMoved(before, after);
}

function isOwnAddress(address: string): boolean {
  const own = Object.values(networkInterfaces()).flat();
  return (
    isLoopbackHost(address) ||
    isWildcardAddress(address) ||
    own.some((each) => each?.address === address)
  );
}
