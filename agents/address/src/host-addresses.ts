/** Reads this node's interfaces and addresses with `ip`. */
import { isIPv6 } from 'node:net';
import { describeFailedCommand, type TimedAgentContext, UnknownStateError } from '@holdfast/agent';
import { parseJson } from '@holdfast/base';
import { canonicalAddress, isInSubnet } from '@holdfast/base/addresses';

type Runner = Pick<TimedAgentContext, 'run'>;

export type HostAddress = {
  readonly ip: string;
  readonly nic: string;
  readonly prefix: number;
  /** The other end of a point-to-point address. */
  readonly peer: string | undefined;
  /** Duplicate address detection is still running (IPv6). */
  readonly isTentative: boolean;
  /** Duplicate address detection has found another host using this address. */
  readonly hasConflict: boolean;
  /** The address has a limited lifetime, which means that it was assigned by DHCP or SLAAC. */
  readonly isDynamic: boolean;
  /** The kernel avoids using the address as the source of new connections. */
  readonly isDeprecated: boolean;
};

export type HostInterface = {
  readonly name: string;
  /** Does not change when the interface is renamed. */
  readonly index: number | undefined;
  readonly hardwareAddress: string;
  /** False for loopback, tunnels and other links without ARP or neighbor discovery. */
  readonly hasNeighbours: boolean;
  /** The interface is enabled, but has no carrier. */
  readonly isUnplugged: boolean;
};

export type HostNetwork = {
  readonly interfaces: readonly HostInterface[];
  readonly addresses: readonly HostAddress[];
};

type LinkJson = {
  readonly ifname?: string;
  readonly ifindex?: number;
  readonly address?: string;
  readonly flags?: readonly string[];
  readonly addr_info?: readonly {
    readonly local?: string;
    readonly address?: string;
    readonly prefixlen?: number;
    readonly tentative?: boolean;
    readonly dadfailed?: boolean;
    readonly dynamic?: boolean;
    readonly deprecated?: boolean;
  }[];
};

type RouteJson = { readonly dev?: string; readonly gateway?: string; readonly type?: string };

/**
 * Returns this node's interfaces and addresses. Rejects if `ip` fails, because an address in an unknown state must
 * not be treated as absent.
 */
export async function readHostNetwork({ run }: Runner): Promise<HostNetwork> {
  const ran = await run(['ip', '-json', 'address', 'show']);
  if (ran.code !== 0)
    throw new UnknownStateError(
      `could not read the addresses of this node: ${describeFailedCommand(ran)}`,
    );
  const parsed = parseJson(ran.stdout);
  if (!Array.isArray(parsed))
    throw new UnknownStateError(
      'could not read the addresses of this node: the output of ip is incomplete or invalid',
    );
  const links = parsed as readonly LinkJson[];
  return {
    interfaces: links.map(({ ifname = '', ifindex, address = '', flags = [] }) => ({
      name: ifname,
      index: ifindex,
      hardwareAddress: address,
      hasNeighbours: !flags.includes('NOARP') && !flags.includes('LOOPBACK'),
      isUnplugged: flags.includes('NO-CARRIER'),
    })),
    addresses: links.flatMap(({ ifname: nic = '', addr_info: entries = [] }) =>
      entries.flatMap(({ local, address: peer, prefixlen: prefix, ...flags }) =>
        local === undefined || prefix === undefined
          ? []
          : {
              ip: canonicalAddress(local),
              nic,
              prefix,
              peer,
              isTentative: flags.tentative === true,
              hasConflict: flags.dadfailed === true,
              isDynamic: flags.dynamic === true,
              isDeprecated: flags.deprecated === true,
            },
      ),
    ),
  };
}

export function findInterface({ interfaces }: HostNetwork, nic: string): HostInterface | undefined {
  return interfaces.find(({ name }) => name === nic);
}

export function hostPrefix(ip: string): number {
  return isIPv6(ip) ? 128 : 32;
}

/**
 * Returns the node's other addresses whose subnet contains `ip`. If subnets are nested, only the longest prefix
 * matches.
 */
export function addressesInSubnetOf(
  { addresses }: HostNetwork,
  ip: string,
): readonly HostAddress[] {
  const containing = addresses.filter(
    (other) => other.ip !== ip && isInSubnet(ip, `${other.ip}/${other.prefix}`),
  );
  const longest = Math.max(...containing.map(({ prefix }) => prefix));
  return containing.filter(({ prefix }) => prefix === longest);
}

/** Returns the interface through which `ip` is reached without a gateway. */
export async function findInterfaceFor(
  { run }: Runner,
  network: HostNetwork,
  ip: string,
): Promise<string | undefined> {
  const { code, stdout } = await run(['ip', '-json', 'route', 'get', ip]);
  const routes = code === 0 ? (JSON.parse(stdout || '[]') as readonly RouteJson[]) : [];
  const direct = routes.find(({ gateway, type }) => gateway === undefined && type !== 'local');
  return direct?.dev ?? addressesInSubnetOf(network, ip)[0]?.nic;
}
