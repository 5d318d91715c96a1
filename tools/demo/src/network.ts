/** Finds an unused loopback /24, so that demonstrations do not conflict with each other or with other programs. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { randomInt } from 'node:crypto';
import { HOST_NUMBERS, type DemoNetwork, RING_PORT } from './corosync-conf.ts';

const TRIES_MAX = 20;

export async function findFreeNetwork(): Promise<DemoNetwork> {
  for (let attempt = 0; attempt < TRIES_MAX; attempt += 1) {
    const [second, third] = [randomInt(16, 250), randomInt(1, 250)];
    const prefix = `127.${second}.${third}`;
    const free = await Promise.all(
      Object.values(HOST_NUMBERS).map((host) => isFree(`${prefix}.${host}`)),
    );
    if (free.every(Boolean)) return { prefix, devices: `127.${second}.${third + 1}` };
  }
  throw new Error(
    'could not find a loopback network 127.x.y.0/24 with UDP port 5405 free (this needs Linux, where all of 127.0.0.0/8 is local)',
  );
}

async function isFree(address: string): Promise<boolean> {
  const socket = createSocket('udp4');
  try {
    socket.bind({ port: RING_PORT, address, exclusive: true });
    await once(socket, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    socket.close();
  }
}
