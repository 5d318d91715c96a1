/** Finds the TCP ports on which this host would accept a connection to a floating address. */
import { readFile } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { endianness } from 'node:os';
import { addressOfBytes, unmappedAddress, isSameAddress } from '@holdfast/base/addresses';

/** A connection without a login may get the other node blocked. */
const SSH_PORT = 22;
/** The kernel assigns the ports from here on, so they may differ after a restart. */
const EPHEMERAL_PORT_MIN = 32_768;

export async function listeningUrls(addresses: readonly string[]): Promise<readonly string[]> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')),
  );
  const sockets = [...tables.join('').matchAll(/^ *\d+: (\w+):(\w+) \S+ 0A /gm)];
  const urls = addresses.flatMap((address) =>
    sockets.flatMap(([, bound = '', hexPort = '']) => {
      const port = parseInt(hexPort, 16);
      const isServed = /^0+$/.test(bound)
        ? port !== SSH_PORT && port < EPHEMERAL_PORT_MIN
        : isAddress(bound, address);
      return isServed
        ? new URL(`tcp://${isIPv6(address) ? `[${address}]` : address}:${port}`).href
        : [];
    }),
  );
  return [...new Set(urls)].sort();
}

/** The kernel prints an address as 32-bit words in the host's byte order. */
function isAddress(hex: string, address: string): boolean {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  return isSameAddress(unmappedAddress(addressOfBytes(bytes)), address);
}
