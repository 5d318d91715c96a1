/** Reads a host's network interfaces, including those that are down, which Node.js omits. */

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

export const LIST_INTERFACES = ['ip', '-json', 'address', 'show'] as const;

/** Parses the output of `LIST_INTERFACES`. */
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
