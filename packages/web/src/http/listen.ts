/** Opens an HTTP or HTTPS port with limits on connections, headers and time. */
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer as createHttpsServer, Server as HttpsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { errorMessage } from '@holdfast/base';
import type { CertificateWithKey } from '@holdfast/certificates';
import type { ListenAddress } from '@holdfast/web-settings';

export type HttpLimits = {
  /** One address may hold half of them, so that it cannot lock out a load balancer's health checks. */
  readonly connectionsMax: number;
  /** The time for the TLS handshake, and again for the headers. */
  readonly headersMsMax: number;
};

export const HTTP_LIMITS: HttpLimits = { connectionsMax: 512, headersMsMax: 10_000 };
const HEADER_BYTES_MAX = 16 * 1024;

export type Listener = {
  readonly port: number;
  /** Uses another certificate for new connections. Does nothing without TLS. */
  setCertificate(tls: CertificateWithKey): void;
  close(): Promise<void>;
};

/** Listens with TLS if `tls` is given. Rejects if the address is not available. */
export async function listen(
  { address, port }: ListenAddress,
  tls: CertificateWithKey | undefined,
  onRequest: RequestListener,
  { connectionsMax, headersMsMax }: HttpLimits = HTTP_LIMITS,
): Promise<Listener> {
  const options = {
    maxHeaderSize: HEADER_BYTES_MAX,
    headersTimeout: headersMsMax,
    requestTimeout: 2 * headersMsMax,
    connectionsCheckingInterval: Math.ceil(headersMsMax / 4),
  };
  const minVersion = 'TLSv1.2';
  const server =
    tls === undefined
      ? process.getBuiltinModule('node:http').createServer(options, onRequest)
      : createHttpsServer(
          { ...options, ...tls, minVersion, handshakeTimeout: headersMsMax },
          onRequest,
        );
  server.maxConnections = connectionsMax;
  // `closeAllConnections` does not cover connections that are still in the TLS handshake.
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    const own = [...sockets].filter(({ remoteAddress }) => remoteAddress === socket.remoteAddress);
    if (2 * own.length >= connectionsMax) socket.destroy();
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  await once(server.listen(port, address), 'listening').catch((cause: unknown) => {
    throw new Error(`cannot listen on ${address} port ${port}: ${errorMessage(cause)}`);
  });
  return {
    port: (server.address() as AddressInfo).port,
    setCertificate: (next) => {
      if (server instanceof HttpsServer) server.setSecureContext({ ...next, minVersion });
    },
    close: async () => {
      const closed = once(server.close(), 'close');
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}
