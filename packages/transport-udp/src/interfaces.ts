/** Finds the local interface that has a given address, and determines the MTU of that interface. */
import { readFileSync } from 'node:fs';
import { BlockList, isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';

const MTU_USUAL = 1500;
/** Combined size of the IP and UDP headers. */
const HEADER_BYTES = { 4: 28, 6: 48 } as const;
const UDP_PAYLOAD_MAX = 65_507;

/**
 * Returns the largest UDP payload that can be sent from `address` without fragmentation, or undefined if no running
 * interface has the address. A loopback interface matches its whole network (127.0.0.0/8).
 */
export function maxUdpPayload(address: string): number | undefined {
  const family = isIP(address) === 6 ? 6 : 4;
  for (const [name, list] of Object.entries(networkInterfaces())) {
    for (const each of list ?? []) {
      const isHere = normalizeUdpAddress(each.address) === normalizeUdpAddress(address);
      if (!isHere && !(each.internal && contains(each.cidr, address))) continue;
      return Math.min(mtuOf(name) - HEADER_BYTES[family], UDP_PAYLOAD_MAX);
    }
  }
  return undefined;
}

/** Returns the canonical form of an address without its zone. Host names are returned unchanged. */
export function normalizeUdpAddress(address: string): string {
  const [bare = address] = address.split('%');
  if (isIP(bare) !== 6) return bare;
  return new SocketAddress({ address: bare, family: 'ipv6' }).address;
}

function contains(cidr: string | null, address: string): boolean {
  const [net = '', bits = ''] = (cidr ?? '').split('/');
  if (isIP(net) !== 4 || isIP(address) !== 4) return false;
  const list = new BlockList();
  list.addSubnet(net, Number(bits));
  return list.check(address);
}

/**
 * Reads the MTU. /proc is tried first because it always shows the current network namespace, whereas /sys may show a
 * different one.
 */
function mtuOf(name: string): number {
  // An alias (eth0:1) has the MTU of its interface.
  const [device = name] = name.split(':');
  for (const path of [`/proc/sys/net/ipv6/conf/${device}/mtu`, `/sys/class/net/${device}/mtu`]) {
    try {
      const mtu = Number(readFileSync(path, 'utf8'));
      if (mtu > 0) return mtu;
    } catch {
      // Try the next path, or fall back to the default MTU.
    }
  }
  return MTU_USUAL;
}
