/** Simulates the network on which the nodes watch their client links: their interfaces, the switch and a gateway. */
import type { HostInterface, HostRoute } from '@holdfast/recovery';
import type { Context } from '../core/context.ts';

/** What lies below the interface that has the addresses. */
export const CLIENT_STACKS = ['plain', 'bond', 'bridge', 'vlan'] as const;
/** `arp-only` drops ICMP, and `proxy` also responds to ARP in the wrong VLAN. */
export const CLIENT_GATEWAYS = ['echo', 'arp-only', 'proxy', 'none'] as const;

export type ClientLayout = {
  readonly stack: (typeof CLIENT_STACKS)[number];
  readonly gateway: (typeof CLIENT_GATEWAYS)[number];
  /** Whether the clients use a guest instead of a floating address. A guest does not need the node's own address. */
  readonly isGuest?: boolean;
  /** Whether the nodes have further networks, which must not affect the link. */
  readonly hasOtherNetworks?: boolean;
};

/**
 * - `no-address`: the node has lost its own address.
 * - `blocked`: the switch forwards nothing, although the carrier is up.
 * - `no-queries`: the node cannot send requests, but responds to them.
 * - `isolated`: the node reaches only the gateway.
 * - `no-gateway`: the node reaches only the other nodes.
 */
export type PortFault =
  | 'no-carrier'
  | 'no-address'
  | 'wrong-vlan'
  | 'blocked'
  | 'no-queries'
  | 'isolated'
  | 'no-gateway';

export const CLIENT_GATEWAY = { ip: '192.168.1.254', mac: '02:00:00:00:01:fe' } as const;

export const CLIENT_NIC = 'clients';

/** A bridge for guests behind NAT, which has no carrier while none is attached. */
const PRIVATE_BRIDGE: HostInterface = {
  ...{ ifname: 'virbr0', address: '52:54:00:00:00:01', flags: ['NO-CARRIER'] },
  linkinfo: { info_kind: 'bridge' },
  addr_info: [{ local: '192.168.122.1', prefixlen: 24 }],
};

/** The gateways of these routes never respond to the requests of the nodes. */
const OTHER_ROUTES: readonly HostRoute[] = [
  { dst: '10.1.0.0/16', gateway: '192.168.1.253', dev: CLIENT_NIC },
  { dst: '10.2.0.0/16', nexthops: [{ gateway: '192.168.122.2', dev: PRIVATE_BRIDGE.ifname }] },
  { dst: 'default', gateway: 'fe80::1', dev: CLIENT_NIC, protocol: 'ra' },
  { dst: '192.168.1.0/24', dev: CLIENT_NIC },
];

type Node = { readonly id: number; readonly name: string };

export class ClientNetwork {
  /** Without a layout, the daemons do not watch their links. */
  layout: ClientLayout | undefined;
  readonly #context: Context;
  readonly #faults = new Set<{ readonly node: string; readonly kind: PortFault }>();
  readonly #listeners: (() => void)[] = [];

  constructor(context: Context) {
    this.#context = context;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  add(node: string, kind: PortFault, forMs: number): void {
    const fault = { node, kind };
    this.#context.log('clients', `the port of ${node} has the fault ${kind} for ${forMs} ms`);
    this.#faults.add(fault);
    this.#changed();
    this.#context.queue.after(forMs, () => {
      if (this.#faults.delete(fault)) this.#changed();
    });
  }

  heal(): void {
    this.#faults.clear();
    this.#changed();
  }

  isFlawless(): boolean {
    return this.#faults.size === 0;
  }

  has(node: string, ...kinds: readonly PortFault[]): boolean {
    return this.#faults.values().some((each) => each.node === node && kinds.includes(each.kind));
  }

  areConnected(...nodes: readonly string[]): boolean {
    return !nodes.some((node) => this.#isDead(node) || this.has(node, 'wrong-vlan', 'isolated'));
  }

  gatewayResponse(node: string): 'none' | 'arp' | 'echo' {
    const gateway = this.layout?.gateway;
    if (gateway === 'none' || this.#isDead(node) || this.has(node, 'no-gateway')) return 'none';
    if (this.has(node, 'wrong-vlan')) return gateway === 'proxy' ? 'arp' : 'none';
    return gateway === 'arp-only' ? 'arp' : 'echo';
  }

  routes(): readonly HostRoute[] {
    const main = { dst: 'default', gateway: CLIENT_GATEWAY.ip, dev: CLIENT_NIC };
    const others = this.layout?.hasOtherNetworks === true ? OTHER_ROUTES : [];
    return this.layout?.gateway === 'none' ? others : [...others, main];
  }

  /** Returns the interfaces to which a guest is attached. */
  guestNics(): readonly string[] {
    return [...this.#otherInterfaces().map(({ ifname }) => ifname), CLIENT_NIC];
  }

  /** Returns what `ip` would print. A bond without monitoring and a bridge with a guest keep their carrier. */
  interfaces(node: Node, floating: readonly string[]): readonly HostInterface[] {
    return [...this.#otherInterfaces(), ...this.#clientStack(node, floating)];
  }

  #otherInterfaces(): readonly HostInterface[] {
    return this.layout?.hasOtherNetworks === true ? [PRIVATE_BRIDGE] : [];
  }

  #clientStack({ id, name }: Node, floating: readonly string[]): readonly HostInterface[] {
    const flags = [this.has(name, 'no-carrier') ? 'NO-CARRIER' : 'LOWER_UP'];
    const own = this.has(name, 'no-address') ? [] : [`192.168.1.${id}`];
    const address = `02:00:00:00:01:0${id}`;
    const nic = {
      ...{ ifname: CLIENT_NIC, ifindex: 2, address, flags: ['LOWER_UP'] },
      addr_info: [...own, ...floating].map((local) => ({ local, prefixlen: 24 })),
    };
    const { stack = 'plain' } = this.layout ?? {};
    if (stack === 'plain') return [{ ...nic, flags }];
    const port = { ifname: 'eth1', address, flags };
    const top = { ...nic, linkinfo: { info_kind: stack } };
    if (stack === 'vlan') return [port, { ...top, link: port.ifname }];
    const linkinfo = { info_slave_kind: stack, info_slave_data: { state: 'forwarding' } };
    const guest = { ifname: 'vnet0', master: CLIENT_NIC, flags: ['LOWER_UP'] };
    return [
      { ...port, master: CLIENT_NIC, linkinfo },
      ...(stack === 'bridge' ? [{ ...guest, linkinfo: { ...linkinfo, info_kind: 'tun' } }] : []),
      top,
    ];
  }

  #isDead(node: string): boolean {
    return this.has(node, 'no-carrier', 'no-address', 'blocked');
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }
}
