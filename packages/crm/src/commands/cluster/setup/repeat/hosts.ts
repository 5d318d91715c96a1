/** Normalizes host names and addresses for comparison. */
import { isIPv6, SocketAddress } from 'node:net';

/** Returns a text that is equal for all spellings of a comma-separated list of hosts. Names are not resolved. */
export function comparableHosts(list: string): string {
  return list
    .split(',')
    .map((host) => host.trim().replace(/^\[(.*)\]$/, '$1'))
    .map((address) =>
      isIPv6(address)
        ? new SocketAddress({ address, family: 'ipv6' }).address
        : address.toLowerCase(),
    )
    .join();
}
