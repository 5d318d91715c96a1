/** Selects the addresses of a dedicated replication network. */
import { BlockList, isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/base';
import type { SetupQuestion } from '@holdfast/bootstrap';
import { everyElement, type XmlElement } from '@holdfast/cib';
import { LIST_ADDRESSES, type NodePair, onBothNodes, probeNode } from '../../../change/nodes.ts';

export const NETWORK_OPTION = 'replication-network';

export function networkQuestion(nodes: readonly string[]): SetupQuestion {
  return {
    option: NETWORK_OPTION,
    text: 'Replication network',
    check: (answer) => (parseNetwork(nodes, answer) === undefined ? expectation(nodes) : undefined),
  };
}

function expectation(nodes: readonly string[]): string {
  return `expected a subnet such as 198.51.100.0/24, or ${byNode(nodes)}`;
}

function byNode(nodes: readonly string[]): string {
  return nodes.map((node) => `${node}=ADDRESS`).join(',');
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 4 ? 'ipv4' : 'ipv6';
}

/** Returns the addresses that each node may use, or undefined if the answer is invalid. */
function parseNetwork(
  nodes: readonly string[],
  answer: string,
): ReadonlyMap<string, BlockList> | undefined {
  const entries = answer.includes('=')
    ? answer.split(',').map((entry) => /^([^=]+)=([\da-f.:]+)$/i.exec(entry.trim())?.slice(1) ?? [])
    : nodes.map((node) => [node, ...(/^([\da-f.:]+)\/(\d+)$/i.exec(answer)?.slice(1) ?? [])]);
  const lists = new Map<string, BlockList>();
  for (const [node = '', address = '', prefix] of entries) {
    const list = subnetOf(address, prefix);
    if (list === undefined || !nodes.includes(node) || lists.has(node)) return undefined;
    lists.set(node, list);
  }
  return lists.size === nodes.length ? lists : undefined;
}

function subnetOf(address: string, prefix: string | undefined): BlockList | undefined {
  const bits = isIP(address) === 4 ? 32 : 128;
  if (isIP(address) === 0 || Number(prefix) > bits) return undefined;
  const list = new BlockList();
  list.addSubnet(address, Number(prefix ?? bits), familyOf(address));
  return list;
}

/** Returns true if the answer allows all of the addresses. */
export function isOnNetwork(
  nodes: readonly string[],
  answer: string,
  addresses: readonly string[],
): boolean {
  const lists = [...(parseNetwork(nodes, answer)?.values() ?? [])];
  return (
    addresses.length > 0 &&
    addresses.every((each) => lists.some((list) => list.check(each, familyOf(each))))
  );
}

export function listFloatingAddresses(cib: XmlElement): readonly string[] {
  return [...everyElement(cib)]
    .filter(({ name, attributes }) => name === 'primitive' && attributes['class'] === 'ocf')
    .flatMap((primitive) => [...everyElement(primitive)])
    .flatMap(({ attributes: { name, value = '' } }) =>
      name === 'ip' || name === 'ipv6addr' ? [value.toLowerCase()] : [],
    );
}

/** Returns each node's address in the network. A floating address does not count, because it can move away. */
export async function findNetworkAddresses(
  nodes: NodePair,
  cib: XmlElement,
  answer: string,
): Promise<Result<readonly [string, string], string>> {
  const names = nodes.map(({ name }) => name);
  const place = `--${NETWORK_OPTION} ${answer}`;
  const lists = parseNetwork(names, answer);
  if (lists === undefined) return fail(`${place}: ${expectation(names)}`);
  const floating = listFloatingAddresses(cib);
  const found = await onBothNodes(nodes, async (node) => {
    const output = await probeNode(node, `require ip\n${LIST_ADDRESSES}`);
    if (!output.ok) return output;
    const fixed = output.value
      .all('address')
      .filter((each) => !/^(127\.|::1$|fe80:)/.test(each) && !floating.includes(each));
    const [only, ...more] = fixed.filter(
      (each) => lists.get(node.name)?.check(each, familyOf(each)) === true,
    );
    if (only === undefined)
      return fail(
        `${place}: ${node.name} has no such fixed address (it has ${fixed.join(', ') || 'none'}); configure one first`,
      );
    return more.length === 0
      ? ok(only)
      : fail(
          `${place}: ${node.name} has ${[only, ...more].join(' and ')}; choose with ${byNode(names)}`,
        );
  });
  if (!found.ok) return found;
  const [one, other] = found.value;
  return one === other || isIP(one) !== isIP(other)
    ? fail(
        `${place}: ${one} cannot connect to ${other}; use two different addresses of the same family`,
      )
    : found;
}
