import type { LinksEffect } from '@holdfast/links';
import type { UdpTransport } from '@holdfast/transport-udp';
import type { RingBufferPool } from './buffer-pool.ts';
import type { RingThreadKeys } from './keys.ts';

/** Encrypts a datagram into a pooled buffer and sends it on each route. The buffer is released after the last send. */
export function transmit(
  { plain, audience, routes }: LinksEffect & { kind: 'transmit' },
  keys: RingThreadKeys,
  pool: RingBufferPool,
  transport: UdpTransport | undefined,
): void {
  const buffer = pool.acquire();
  const bytes = keys.seal(plain, audience, buffer);
  let pending = routes.length;
  const onDone = (): void => {
    pending -= 1;
    if (pending === 0 && buffer !== undefined) pool.release(buffer);
  };
  for (const { peer, link } of routes) transport?.send(peer, link, bytes, onDone);
}
