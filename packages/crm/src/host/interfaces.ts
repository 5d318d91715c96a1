/** Lists this host's network interfaces, including those that are down, which Node.js omits. */
import { runHostProgram } from './run-program.ts';

export type HostInterface = {
  readonly name: string;
  readonly state: 'up' | 'down' | 'no-carrier';
  readonly addresses: readonly string[];
};

type IpInterface = {
  readonly ifname?: string;
  readonly flags?: readonly string[];
  readonly addr_info?: readonly { readonly local?: string }[];
};

const TIMEOUT_MS = 2000;

/** Returns the interfaces, or undefined if `ip` is missing or does not support JSON output. */
export async function readHostInterfaces(): Promise<readonly HostInterface[] | undefined> {
  const command = 'PATH="$PATH:/usr/sbin:/sbin" exec ip -json address show';
  return parseHostInterfaces((await runHostProgram('sh', ['-c', command], TIMEOUT_MS)).stdout);
}

export function parseHostInterfaces(json: string): readonly HostInterface[] | undefined {
  try {
    return (JSON.parse(json) as readonly IpInterface[]).map(
      ({ ifname = '', flags = [], addr_info: addresses = [] }) => ({
        name: ifname,
        state: flags.includes('UP') ? (flags.includes('NO-CARRIER') ? 'no-carrier' : 'up') : 'down',
        addresses: addresses.flatMap(({ local }) => local ?? []),
      }),
    );
  } catch {
    return undefined;
  }
}
