/** Warns about addresses and names that are well formed but unlikely to reach the node. */
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { addressKind, ipv4Number } from '../address.ts';
import { addWarning, type ConfFindings } from '../fault.ts';
import type { ConfNode } from '../model.ts';

/** Returns the reason why the address cannot be used to reach a host, or undefined if it can. */
function unreachable(address: string): string | undefined {
  const kind = addressKind(address);
  if (kind === 'ipv4') {
    const first = Math.floor((ipv4Number(address) ?? 0) / 2 ** 24);
    if (first === 0) return 'is not a host address';
    if (first >= 224) return 'is a multicast or broadcast address, not a host address';
    if (address.startsWith('169.254.'))
      return 'is a self-assigned link-local address and may change after a restart';
  }
  if (kind !== 'ipv6') return undefined;
  if (/^[0:]+$/.test(address)) return 'is not a host address';
  if (/^ff/i.test(address)) return 'is a multicast address, not a host address';
  const needsZone = /^fe[89ab]/i.test(address) && !address.includes('%');
  return needsZone ? 'is a link-local address and needs an interface suffix (%eth0)' : undefined;
}

/**
 * Returns the address's probable network, assuming that hosts differ in the last octet (IPv4) or the last 64 bits
 * (IPv6).
 */
function networkOf(address: string): string | undefined {
  if (isLoopbackAddress(address)) return undefined;
  switch (addressKind(address)) {
    case 'ipv4':
      return address.slice(0, address.lastIndexOf('.'));
    case 'ipv6':
      return address.includes('::') && address.indexOf('::') < address.length - 2
        ? address.slice(0, address.indexOf('::')).toLowerCase()
        : undefined;
    case 'name':
    case 'malformed':
      return undefined;
  }
}

export function adviseAddresses(nodes: readonly ConfNode[], found: ConfFindings): void {
  for (const { addresses, line } of nodes) {
    for (const [link, value] of addresses.entries()) {
      const why = unreachable(value);
      const place = { line, key: `nodelist.node.ring${link}_addr`, value };
      if (why !== undefined)
        addWarning(found, place, why, "use the address of the node's network interface");
    }
  }
  const links = nodes[0]?.addresses.length ?? 0;
  for (let link = 0; link < links; link += 1) adviseLink(nodes, link, found);
  adviseNames(nodes, found);
}

function adviseLink(nodes: readonly ConfNode[], link: number, found: ConfFindings): void {
  const key = `nodelist.node.ring${link}_addr`;
  const own = nodes.filter(({ addresses }) => isLoopbackAddress(addresses[link] ?? ''));
  if (own.length < nodes.length) {
    for (const { addresses, line } of own) {
      const what = 'is a loopback address, which the other nodes cannot reach';
      const place = { line, key, value: addresses[link] ?? '' };
      addWarning(found, place, what, "use the address of the node's network interface");
    }
  }
  const before = Array.from({ length: link }, (_, index) => index).find((other) =>
    nodes.every(({ addresses }) => {
      const network = networkOf(addresses[link] ?? '');
      return network !== undefined && network === networkOf(addresses[other] ?? '');
    }),
  );
  if (before === undefined) return;
  const what = `appears to be on the same network as ring${before}_addr: one failed switch or wrong route breaks both links`;
  const place = { line: nodes[0]?.line ?? 1, key, value: nodes[0]?.addresses[link] ?? '' };
  addWarning(found, place, what, 'use a separate network for each link');
}

function adviseNames(nodes: readonly ConfNode[], found: ConfFindings): void {
  for (const { name, line, addresses } of nodes) {
    const twin = nodes.find(
      (other) => other.name !== name && other.name.toLowerCase() === name.toLowerCase(),
    );
    if (twin !== undefined && twin.line < line) {
      const what = `differs from ${twin.name} only in case, and fence devices ignore case`;
      const place = { line, key: 'nodelist.node.name', value: name };
      addWarning(found, place, what, 'choose a different name');
    }
    for (const [link, value] of addresses.entries()) {
      const owner = nodes.find((other) => other.name === value && other.name !== name);
      if (owner === undefined) continue;
      const place = { line, key: `nodelist.node.ring${link}_addr`, value };
      addWarning(
        found,
        place,
        `is the name of another node, not of ${name}`,
        'are two nodes swapped?',
      );
    }
  }
}
