/** Generates the nodes' corosync.conf from the example file by filling in the two addresses. */
import type { LoopbackNetwork } from '@holdfast/playground';

export type DemoNetwork = LoopbackNetwork;

/** The host numbers in the /24. Each node reaches its peer through the relay. */
export const HOST_NUMBERS = {
  /** The address on which each node listens. */
  haone: 1,
  hatwo: 2,
  /** The relay's address for each node, which is the one in corosync.conf. */
  haoneByRelay: 11,
  hatwoByRelay: 12,
  service: 100,
} as const;

export const RING_PORT = 5405;
export const SERVICE_PORT = 8080;
export const TOKEN_MS = 1000;

/**
 * Returns `seed` with `${HAONE_ADDR}`, `${HATWO_ADDR}` and `${netaddr}` filled in, and with encryption as after
 * `crm cluster init`. The token timeout is shorter than the default, which shortens every failover.
 */
export function corosyncConf(seed: string, { prefix }: DemoNetwork, tokenMs = TOKEN_MS): string {
  const filled = seed
    .replace('secauth: off', 'secauth: on')
    .replaceAll('${HAONE_ADDR}', `${prefix}.${HOST_NUMBERS.haoneByRelay}`)
    .replaceAll('${HATWO_ADDR}', `${prefix}.${HOST_NUMBERS.hatwoByRelay}`)
    .replaceAll('${netaddr}', `${prefix}.0`);
  return filled.replace(/^( *)version: 2$/m, `$1version: 2\n$1token: ${tokenMs}`);
}
