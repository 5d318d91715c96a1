/** The HTTPS server of a simulated Redfish BMC. It applies the faults that affect connections and response times. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseJson } from '@holdfast/base';
import type { OutletBank } from '../bank.ts';
import { loadRedfishCertificate, type RedfishConfig } from './config.ts';
import { type RedfishRequest, RedfishService } from './redfish.ts';

const BODY_BYTES_MAX = 65_536;
const IDLE_CONNECTION_MS = 60_000;

type RedfishServer = { close(): Promise<void>; readonly sessions: number };

/** Starts the Redfish server. Rejects if the port cannot be bound or the certificate is invalid. */
export async function startRedfish(
  config: RedfishConfig,
  bank: OutletBank,
): Promise<RedfishServer> {
  const service = new RedfishService(config, bank);
  const server = createServer(loadRedfishCertificate(config), (request, response) => {
    void respond(service, bank, request, response).catch(() => {
      response.destroy();
    });
  });
  server.keepAliveTimeout = IDLE_CONNECTION_MS;
  // A BMC without power is unreachable. Dropping the connection is the closest approximation on a loopback interface.
  server.on('connection', (socket) => {
    if (!bank.isAlive) socket.destroy();
  });
  const listening = once(server, 'listening');
  server.listen(config.port, config.address);
  await listening;
  return {
    get sessions() {
      return service.sessions;
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => {
          resolve();
        });
        server.closeAllConnections();
      }),
  };
}

async function respond(
  service: RedfishService,
  bank: OutletBank,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const parsed = await readRequest(request);
  const reception = bank.hearing();
  // A silent BMC leaves the connection open without responding, so that the client times out.
  if (reception === undefined && bank.isAlive) return;
  if (reception !== undefined && reception.delayMs > 0) await sleep(reception.delayMs);
  const result = bank.isAlive ? service.respond(parsed) : undefined;
  if (result === undefined || bank.copies(result.isPowerCommand === true) === 0) {
    response.destroy();
    return;
  }
  const { status, headers, body } = result;
  response.writeHead(status, {
    'OData-Version': '4.0',
    'Cache-Control': 'no-cache',
    ...headers,
    ...typeOf(body),
  });
  response.end(body === undefined ? undefined : JSON.stringify(body));
}

async function readRequest(request: IncomingMessage): Promise<RedfishRequest> {
  const { headers, socket, method = 'GET', url = '/' } = request;
  const token = headers['x-auth-token'];
  return {
    method,
    path: url.replace(/\?.*/s, ''),
    login: basicLoginOf(headers.authorization ?? ''),
    token: typeof token === 'string' ? token : undefined,
    peer: { address: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 },
    body: await bodyOf(request),
  };
}

export function basicLoginOf(authorization: string): RedfishRequest['login'] {
  const encoded = /^Basic (.+)$/.exec(authorization)?.[1];
  if (encoded === undefined) return undefined;
  const [, name = '', password = ''] =
    /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
  return { name, password };
}

/** Returns the request body parsed as JSON, or undefined if it is empty or invalid. */
async function bodyOf(request: IncomingMessage): Promise<unknown> {
  let text = '';
  for await (const chunk of request as AsyncIterable<Buffer>) {
    text += chunk.toString();
    if (text.length > BODY_BYTES_MAX) throw new Error('the request is too long');
  }
  return parseJson(text);
}

function typeOf(body: object | undefined): Record<string, string> {
  return body === undefined ? {} : { 'Content-Type': 'application/json; charset=utf-8' };
}
