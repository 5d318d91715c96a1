/**
 * The two ends of a firewall test: a listener on the port of a stopped service, and the other node's connection to it.
 *
 * No listener may exist while an operation runs that could bind the port or look for it. A start would fail, and a
 * probe could take the listener for the service. Each such operation therefore closes the listeners synchronously before
 * its agent starts, and prevents new ones until it has ended. A listener resets every connection, so that it leaves no
 * socket in TIME_WAIT, and a stray client gets an error.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, isIPv6 } from 'node:net';
import { hasErrorCode } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import { ownAddressNear } from './network.ts';
import type { PortProbeRequest, PortProbeResult } from './request.ts';
import type { Endpoint } from './sockets.ts';

export const CONNECTED = 'connected';
/** Allows the kernel to repeat the first packet once. */
export const PROBE_MS = 2000;
const RESEND_MS = 500;

export class PortListeners {
  #operations = 0;
  #untilOperation = new AbortController();

  /** Is aborted as soon as an operation needs the ports. */
  get signal(): AbortSignal {
    return this.#untilOperation.signal;
  }

  /** Call this before the agent starts, and the returned function once after it has ended. */
  giveWayTo({ task, intervalMs, parameters }: Operation): () => void {
    // A recurring monitor of a running resource finds its own server on its port.
    if (task === 'monitor' && intervalMs > 0 && parameters['CRM_meta_role'] !== 'Stopped')
      return () => undefined;
    this.#operations += 1;
    this.#untilOperation.abort();
    return () => {
      this.#operations -= 1;
      if (this.#operations === 0) this.#untilOperation = new AbortController();
    };
  }
}

/** Listens until the signal is aborted. Returns an error code, or undefined on success. */
export async function listenOnPort(
  { protocol, address, port }: Endpoint,
  token: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (signal.aborted) return 'ABORT_ERR';
  const listener =
    protocol === 'tcp'
      ? createServer({ pauseOnConnect: true }, (client) => client.resetAndDestroy()).listen({
          host: address,
          port,
          signal,
        })
      : echoToken(address, token, signal).bind(port, address);
  listener.on('error', () => undefined);
  return once(listener, 'listening', { signal }).then(() => undefined, codeOf);
}

function echoToken(
  address: string,
  token: string,
  signal: AbortSignal,
): ReturnType<typeof createSocket> {
  const socket = createSocket({ type: isIPv6(address) ? 'udp6' : 'udp4', signal }, (text, from) => {
    if (text.toString() === token) socket.send(text, from.port, from.address, () => undefined);
  });
  return socket;
}

export function probePorts({
  targets,
  token,
  floating,
}: PortProbeRequest): Promise<readonly PortProbeResult[]> {
  return Promise.all(
    targets.map(async (target) => {
      const source = ownAddressNear(target.address, floating);
      return { code: await probePort(target, token), ...(source !== undefined && { source }) };
    }),
  );
}

/** A TCP connection carries no data, because its other end may be a real server. */
export async function probePort(
  { protocol, address, port }: Endpoint,
  token = '',
): Promise<string> {
  const signal = AbortSignal.timeout(PROBE_MS);
  try {
    await (protocol === 'tcp'
      ? connectOnce(address, port, signal)
      : requestEcho(address, port, token, signal));
    return CONNECTED;
  } catch (cause) {
    // Only an established connection can be reset.
    if (hasErrorCode(cause, 'ECONNRESET')) return CONNECTED;
    return signal.aborted ? 'ETIMEDOUT' : codeOf(cause);
  }
}

async function connectOnce(host: string, port: number, signal: AbortSignal): Promise<void> {
  const socket = connect({ host, port }).on('error', () => undefined);
  await once(socket, 'connect', { signal }).finally(() => socket.destroy());
}

async function requestEcho(
  address: string,
  port: number,
  token: string,
  signal: AbortSignal,
): Promise<void> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4').on('error', () => undefined);
  let timer: NodeJS.Timeout | undefined;
  const send = (): void => {
    socket.send(token);
    timer = setTimeout(send, RESEND_MS);
  };
  socket.once('connect', send).connect(port, address);
  await once(socket, 'message', { signal }).finally(() => {
    clearTimeout(timer);
    socket.close();
  });
}

function codeOf(cause: unknown): string {
  return (cause as NodeJS.ErrnoException).code ?? 'UNKNOWN';
}
