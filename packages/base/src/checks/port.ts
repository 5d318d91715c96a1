/**
 * The check of a TCP port. The kernel completes connections for a frozen server too, so a connection alone shows nothing.
 * The server must also react to it, or be seen to take connections from its accept queue.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLoopbackHost } from '../connections.ts';
import { hasErrorCode } from '../errors/text.ts';
import {
  type AcceptQueue,
  acceptQueueOf,
  hasQueueMoved,
  isWildcardAddress,
  readPortSockets,
} from '../sockets.ts';
import type { CheckAnswer } from '../values/check-answer.ts';
import type { NetworkCheckTarget } from '../values/check-target.ts';
import { answerToError, type CheckAttempt, inconclusive, readExpected } from './attempt.ts';

type PortTarget = NetworkCheckTarget & { kind: 'tcp' };

type Probe = {
  readonly socket: Socket;
  readonly port: number;
  /** The addresses that have been tried. */
  readonly addresses: string[];
  isConnected: boolean;
  /** The queue of a server in a container or on another host stays `unseen`. */
  queue: 'unseen' | 'stalled' | 'moving' | 'taken';
};

const PASSED: CheckAnswer = { result: 'passed' };
/** Most servers react sooner, so that the socket tables need not be read. */
const FIRST_SAMPLE_MS = 100;
const SAMPLE_MS_MAX = 1000;

export async function checkPort(target: PortTarget, attempt: CheckAttempt): Promise<CheckAnswer> {
  const { host, port, expected, isConnectionEnough = false } = target;
  const socket = connect({ host, port, signal: attempt.signal, lookup: attempt.lookup });
  const probe: Probe = { socket, port, addresses: [], isConnected: false, queue: 'unseen' };
  socket.on('connectionAttempt', (address) => probe.addresses.push(address));
  const reaction = converse(probe, target, attempt);
  const done = new AbortController();
  const signal = AbortSignal.any([attempt.signal, done.signal]);
  try {
    if (isConnectionEnough) return await reaction;
    // Progress decides only a check without an expected text. Otherwise, it explains a timeout.
    const watch = watchQueue(probe, expected === undefined ? /moving|taken/ : /taken/, signal).then(
      () => (expected === undefined ? PASSED : reaction),
    );
    const answer = await Promise.race([
      watch,
      reaction.catch((cause: unknown) => {
        if (!mayBeFull(cause)) throw cause;
        return watch;
      }),
    ]);
    return (attempt.signal.aborted ? timeoutAnswer(probe, target, attempt) : undefined) ?? answer;
  } catch (cause) {
    const timeout = attempt.signal.aborted ? timeoutAnswer(probe, target, attempt) : undefined;
    return timeout ?? answerToError(cause, attempt);
  } finally {
    done.abort();
    socket.destroy();
  }
}

/** Closing our side makes a server react, and also wakes one that defers its accept until data arrives. */
async function converse(
  probe: Probe,
  { expected, isConnectionEnough }: PortTarget,
  attempt: CheckAttempt,
): Promise<CheckAnswer> {
  const { socket } = probe;
  await once(socket, 'connect');
  probe.isConnected = true;
  if (expected !== undefined) return readExpected(socket, expected, attempt);
  if (isConnectionEnough === true) return PASSED;
  await new Promise((resolve) => socket.on('readable', resolve).on('error', resolve).end());
  attempt.signal.throwIfAborted();
  return PASSED;
}

/** A full queue drops new connections, and Node.js gives up on each address of a name but the last. */
function mayBeFull(cause: unknown): boolean {
  return (
    cause instanceof AggregateError && cause.errors.some((each) => hasErrorCode(each, 'ETIMEDOUT'))
  );
}

/** Updates `probe.queue` until it has a wanted state. */
async function watchQueue(probe: Probe, wanted: RegExp, signal: AbortSignal): Promise<void> {
  let before: AcceptQueue | undefined;
  for (let ms = FIRST_SAMPLE_MS; !wanted.test(probe.queue); ms = Math.min(2 * ms, SAMPLE_MS_MAX)) {
    await sleep(ms, undefined, { signal });
    const { socket, port, isConnected } = probe;
    const addresses = probe.addresses.slice(isConnected ? -1 : 0).filter(isOwnAddress);
    if (addresses.length === 0) continue;
    const table = await readPortSockets(port);
    const own = table.sockets.find(({ peerPort }) => isConnected && peerPort === socket.localPort);
    const queue = addresses
      .map((address) => acceptQueueOf(table, address))
      .find(({ length }) => length > 0);
    if (own?.state === 'taken') probe.queue = 'taken';
    else if (before && queue && hasQueueMoved(before, queue)) probe.queue = 'moving';
    else if (queue && probe.queue === 'unseen') probe.queue = 'stalled';
    before = queue;
  }
}

function isOwnAddress(address: string): boolean {
  const own = Object.values(networkInterfaces()).flat();
  return (
    isLoopbackHost(address) ||
    isWildcardAddress(address) ||
    own.some((each) => each?.address === address)
  );
}

/** Returns undefined if the queue does not explain the timeout. */
function timeoutAnswer(
  { queue, isConnected }: Probe,
  { expected }: PortTarget,
  { within }: CheckAttempt,
): CheckAnswer | undefined {
  if (queue === 'stalled')
    return { result: 'failed', reason: `the server accepted no waiting connection ${within}` };
  if (queue === 'moving')
    return inconclusive(`the server is working, but did not reach a new connection ${within}`);
  return queue === 'unseen' && isConnected && expected === undefined
    ? { result: 'unknown', reason: `the port is open, but the server did not react ${within}` }
    : undefined;
}
