/** Finds the TCP ports on which this host would accept a connection to a floating address. */
import { bracketIpv6 } from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import { isWildcardAddress, readListeningSockets } from '@holdfast/base/sockets';

/** A connection without a login may get the other node blocked. */
const SSH_PORT = 22;
/** The kernel assigns the ports from here on, so they may differ after a restart. */
const EPHEMERAL_PORT_MIN = 32_768;

export async function listeningUrls(addresses: readonly string[]): Promise<readonly string[]> {
  const sockets = await readListeningSockets('tcp');
  const urls = addresses.flatMap((address) =>
    sockets.flatMap(({ address: bound, port }) => {
      const isServed = isWildcardAddress(bound)
        ? port !== SSH_PORT && port < EPHEMERAL_PORT_MIN
        : isSameAddress(bound, address);
      return isServed ? new URL(`tcp://${bracketIpv6(address)}:${port}`).href : [];
    }),
  );
  return [...new Set(urls)].sort();
}
