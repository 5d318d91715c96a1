/** The interfaces of typical hosts, as `ip -json -details address show` prints them. `n` is the node's number. */
import type { IpInterface } from '@holdfast/base';

export function nic(ifname: string, addresses = '', more: Partial<IpInterface> = {}): IpInterface {
  const entries = [...addresses.matchAll(/(\S+)\/(\d+)/g)];
  const info = entries.map(([, local = '', prefix]) => ({ local, prefixlen: Number(prefix) }));
  return { ifname, addr_info: info, ...more };
}

function above(link: string, kind: string): Partial<IpInterface> {
  return { link, linkinfo: { info_kind: kind } };
}

function portOf(master: string, kind: string, own = ''): Partial<IpInterface> {
  return { master, linkinfo: { info_slave_kind: kind, info_kind: own } };
}

const lan = (n: number): string => `192.0.2.${n}/24 2001:db8::${n}/64`;
const direct = (n: number): string => `198.51.100.${n}/24 fd00::${n}/64`;

export const WIRINGS = {
  twoCards: (n: number) => [nic('eth0', lan(n)), nic('eth1', direct(n))],
  oneInterface: (n: number) => [nic('eth0', `${lan(n)} ${direct(n)}`)],
  oneCard: (n: number) => [
    nic('eth0'),
    nic('lan', lan(n), above('eth0', 'macvlan')),
    nic('direct', direct(n), above('eth0', 'vlan')),
  ],
  bond: (n: number) => [
    ...['eth0', 'eth1'].map((name) => nic(name, '', portOf('bond0', 'bond'))),
    nic('bond0', direct(n)),
    nic('bond0.10', lan(n), above('bond0', 'vlan')),
  ],
  /** The second network is a VLAN of the bridge's uplink, and the third has its own card. */
  bridge: (n: number) => [
    nic('eth0', '', portOf('br0', 'bridge')),
    nic('vnet0', '', portOf('br0', 'bridge', 'tun')),
    nic('br0', lan(n)),
    nic('eth0.5', direct(n), above('eth0', 'vlan')),
    nic('eth1', `203.0.113.${n}/24`),
  ],
} satisfies Record<string, (n: number) => readonly IpInterface[]>;
