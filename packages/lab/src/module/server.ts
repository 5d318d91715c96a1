/** The sockets of a device module: HTTP, lines over TCP, or UDP datagrams. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type * as http from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { isRecord } from '@holdfast/base';
import type { OutletBank } from '../bank.ts';
import { basicLoginOf } from '../redfish/server.ts';
import { type DeviceAccess, type DeviceModule, loadDeviceModule } from './definition.ts';
import { exchangeWithModule, type ModuleExchange, type ModuleService } from './exchange.ts';

type ModuleServer = { close(): Promise<void> };

/** Rejects if the module is invalid or the port cannot be bound. */
export async function startDeviceModule(
  file: string,
  access: DeviceAccess,
  bank: OutletBank,
): Promise<ModuleServer> {
  const loaded = await loadDeviceModule(file);
  if (!loaded.ok) throw new Error(loaded.fault);
  return serveDeviceModule(loaded.value, access, bank);
}

export function serveDeviceModule(
  device: DeviceModule,
  access: DeviceAccess,
  bank: OutletBank,
): Promise<ModuleServer> {
  const service: ModuleService = { device, access, bank, memory: {} };
  if (service.device.datagram !== undefined) return serveDatagrams(service);
  const server =
    service.device.line === undefined
      ? process.getBuiltinModule('node:http').createServer((request, response) => {
          serveHttp(service, request, response).catch(() => response.destroy());
        })
      : createServer({ allowHalfOpen: true }, (socket) => {
          serveLines(service, socket).catch(() => socket.destroy());
        });
  return listen(service, server);
}

async function listen({ access, bank }: ModuleService, server: Server): Promise<ModuleServer> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    if (!bank.isAlive) socket.destroy();
  });
  await once(server.listen(access.port, access.address), 'listening');
  return {
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

function connectionOf(socket: Socket): Pick<ModuleExchange, 'peer' | 'drop'> {
  return {
    peer: { address: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 },
    drop: () => socket.destroy(),
  };
}

async function serveHttp(
  service: ModuleService,
  request: http.IncomingMessage,
  response: http.ServerResponse,
): Promise<void> {
  const { method = 'GET', url = '/', headers, socket } = request;
  const { pathname: path, searchParams } = new URL(url, 'http://device');
  const login = basicLoginOf(headers.authorization ?? '');
  const parsed = {
    ...{ method, path, headers, query: Object.fromEntries(searchParams) },
    ...{ body: await text(request), username: login?.name, password: login?.password },
  };
  await exchangeWithModule(service, {
    ...connectionOf(socket),
    handle: (lab) => service.device.http?.(parsed, lab),
    send: (result) => {
      if (!isRecord(result) || !('status' in result || 'body' in result))
        throw new Error('http must return an object with status or body');
      const { status = 200, body = '' } = result;
      const isText = typeof body === 'string';
      response.setHeader('Content-Type', isText ? 'text/plain' : 'application/json');
      response.writeHead(Number(status), result['headers'] as http.OutgoingHttpHeaders | undefined);
      response.end(isText ? body : JSON.stringify(body));
    },
  });
}

async function serveLines(service: ModuleService, socket: Socket): Promise<void> {
  const { device, bank } = service;
  const session: Record<string, unknown> = {};
  if (device.greeting !== undefined && bank.hearing() !== undefined) socket.write(device.greeting);
  for await (const line of createInterface({ input: socket, crlfDelay: Infinity })) {
    if (!socket.writable) return;
    await exchangeWithModule(service, {
      ...connectionOf(socket),
      handle: (lab) => device.line?.(line, lab, session),
      send: (result) => {
        if (result === null) socket.end();
        else if (result !== undefined) socket.write(payloadOf(result, 'line'));
      },
    });
  }
  socket.end();
}

async function serveDatagrams(service: ModuleService): Promise<ModuleServer> {
  const socket = createSocket('udp4');
  let isClosed = false;
  socket.on('message', (bytes, peer) => {
    void exchangeWithModule(service, {
      peer,
      handle: (lab) => service.device.datagram?.(bytes, lab),
      send: (result, copies) => {
        if (result === undefined || isClosed) return;
        for (let sent = 0; sent < copies; sent += 1)
          socket.send(payloadOf(result, 'datagram'), peer.port, peer.address, () => undefined);
      },
      drop: () => undefined,
    });
  });
  await once(socket.bind(service.access.port, service.access.address), 'listening');
  return {
    close: async () => {
      if (isClosed) return;
      isClosed = true;
      await once(socket.close(), 'close');
    },
  };
}

function payloadOf(result: unknown, handler: string): string | Uint8Array {
  if (typeof result === 'string' || result instanceof Uint8Array) return result;
  throw new Error(`${handler} must return a string or a Buffer`);
}
