/** Checks the floating address, and finds the addresses that the nodes use for replication. */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/base';
import { isSameAddress, isInSubnet, reservedRole } from '@holdfast/base/addresses';
import { type NodePair, onBothNodes, probeNode, type RecipeNode } from '../../change/nodes.ts';
import type { Question } from './answers.ts';

const LIST_ADDRESSES = `require ip
ip -oneline address show | sed -n 's/.* inet6\\{0,1\\} \\([^ ]*\\) .*/address=\\1/p'`;

/**
 * Sends one packet to the address, so that the kernel resolves it with ARP or neighbor discovery. This also finds a
 * host whose firewall drops the packet. The kernel takes a few seconds to confirm a cached entry.
 */
const FIND_NEIGHBOR = `if has ping; then ping -c 1 -W 1 "$1"; else bash -c 'echo >"/dev/udp/$0/9"' "$1"; sleep 1; fi >/dev/null 2>&1
for attempt in 1 2 3 4 5 6 7 8 9; do
  ip neighbor show to "$1" | grep -qE 'DELAY|PROBE' || break
  sleep 1
done
ip neighbor show to "$1" | sed -n 's/.* lladdr \\([^ ]*\\) .*REACHABLE.*/owner=\\1/p'`;

const FIND_KEEPALIVED = `if systemctl -q is-active keepalived || systemctl -q is-enabled keepalived; then echo found=yes; fi`;

export const ADDRESS_QUESTION: Question<{ readonly address: string }> = {
  option: 'address',
  text: 'Unused IP address that clients will connect to',
  check: (answer) => {
    if (isIP(answer.replace(/\/\d+$/, '')) === 0 || answer.includes('%'))
      return 'this is not an IPv4 or IPv6 address';
    return answer.includes('/') ? 'omit the prefix length' : undefined;
  },
};

export const ADDRESSES_QUESTION: Question<{ readonly address: readonly string[] }> = {
  option: 'address',
  text: ADDRESS_QUESTION.text,
  check: (list) => {
    const invalid = list.map((each) => ADDRESS_QUESTION.check?.(each)).find(Boolean);
    const twice = list.find((each, index) =>
      list.slice(0, index).some((before) => isSameAddress(before, each)),
    );
    return invalid ?? (twice && `${twice} is listed twice; remove one --address`);
  },
};

export async function checkFloatingAddresses(
  nodes: NodePair,
  addresses: readonly string[],
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const address of addresses) errors.push(...(await checkFloatingAddress(nodes, address)));
  return errors;
}

/** Returns the reasons why the address cannot move between the nodes. */
export async function checkFloatingAddress(
  nodes: NodePair,
  address: string,
): Promise<readonly string[]> {
  const listed = await onBothNodes(nodes, async (node) => {
    const output = await probeNode(node, LIST_ADDRESSES);
    return output.ok
      ? ok(findSubnetErrors(node.name, output.value.all('address'), address))
      : output;
  });
  if (!listed.ok) return [listed.fault];
  const errors = [...new Set(listed.value.flat())];
  if (errors.length > 0) return [...errors, ...(await findKeepalivedWarnings(nodes, address))];
  const neighbor = await probeNode(nodes[0], FIND_NEIGHBOR, [address]);
  if (!neighbor.ok) return [neighbor.fault];
  const owner = neighbor.value.first('owner');
  return owner === ''
    ? []
    : [`${address} is in use by the host with the MAC address ${owner}; choose an unused address`];
}

export async function findKeepalivedWarnings(
  nodes: NodePair,
  address: string,
): Promise<readonly string[]> {
  const found = await onBothNodes(nodes, (node) => probeNode(node, FIND_KEEPALIVED));
  const names = nodes
    .filter((_, index) => found.ok && found.value[index]?.first('found') === 'yes')
    .map(({ name }) => name);
  return names.length === 0
    ? []
    : [
        `keepalived is enabled or running on ${names.join(' and ')}; if it manages ${address}, run systemctl disable --now keepalived there`,
      ];
}

/** `own` lists the node's addresses, each with its prefix length. */
export function findSubnetErrors(
  node: string,
  own: readonly string[],
  address: string,
): readonly string[] {
  const subnets = own
    .map((entry) => entry.split('/'))
    .map(([ip = '', prefix]) => ({ ip, prefix: Number(prefix) }))
    .filter(({ ip }) => isIP(ip) === isIP(address) && !/^(127\.|::1$|fe80:)/.test(ip));
  if (subnets.some(({ ip }) => isSameAddress(ip, address)))
    return [`${address} is already configured on ${node}; choose an unused address`];
  const subnet = subnets.find(({ ip, prefix }) => isInSubnet(address, `${ip}/${prefix}`));
  if (subnet === undefined) {
    const known = subnets.map(({ ip, prefix }) => `${ip}/${prefix}`).join(', ') || 'none';
    return [`${address} is not in a subnet of ${node} (${known}); choose an address that is`];
  }
  return reservedRole(address, subnet.prefix) !== undefined
    ? [`${address} is the network or broadcast address of its subnet; choose another address`]
    : [];
}

/**
 * Returns the IP address of each node on a link, by default the first. A host name is resolved on the other node,
 * because Debian maps a host's own name to a loopback address.
 */
export function findReplicationAddresses(
  nodes: NodePair,
  hosts?: ReadonlyMap<string, string>,
): Promise<Result<readonly [string, string], string>> {
  const [one, other] = nodes;
  return onBothNodes(nodes, (node) =>
    resolveOn(node === one ? other : one, hosts?.get(node.name) ?? node.address),
  );
}

async function resolveOn(node: RecipeNode, host: string): Promise<Result<string, string>> {
  if (isIP(host) !== 0) return ok(host);
  const script = `getent ahosts "$1" | cut -d ' ' -f 1 | emit address`;
  const output = await probeNode(node, script, [host]);
  if (!output.ok) return output;
  const address = output.value.first('address');
  return address === ''
    ? fail(`${node.name} cannot resolve ${host}; add it to /etc/hosts`)
    : ok(address);
}
