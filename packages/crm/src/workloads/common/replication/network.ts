/** Selects the addresses of a dedicated replication network. */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/base';
import { isInSubnet, subnetOf } from '@holdfast/base/addresses';
import { everyElement, type XmlElement } from '@holdfast/cib';
import { LIST_ADDRESSES, type NodePair, onBothNodes, probeNode } from '../../../change/nodes.ts';
import { ifGiven, type Questions } from '../answers.ts';

export const NETWORK_OPTION = 'replication-network';

export type NetworkAnswers = { readonly replicationNetwork?: string | undefined };

export function networkQuestions(
  nodes: readonly string[],
  answers: NetworkAnswers,
): Questions<NetworkAnswers> {
  const check = (answer: string): string | undefined =>
    parseNetwork(nodes, answer) === undefined ? expectation(nodes) : undefined;
  return ifGiven(answers, [{ option: 'replicationNetwork', text: 'Replication network', check }]);
}

function expectation(nodes: readonly string[]): string {
  return `expected a subnet such as 198.51.100.0/24, or ${byNode(nodes)}`;
}

function byNode(nodes: readonly string[]): string {
  return nodes.map((node) => `${node}=ADDRESS`).join(',');
}

/** Returns the subnet of each node, or undefined if the answer is invalid. */
function parseNetwork(
  nodes: readonly string[],
  answer: string,
): ReadonlyMap<string, string> | undefined {
  const entries = answer.includes('=')
    ? answer.split(',').map((entry) => /^([^=]+)=([\da-f.:]+)$/i.exec(entry.trim())?.slice(1) ?? [])
    : nodes.map((node) => [node, ...(/^([\da-f.:]+)\/(\d+)$/i.exec(answer)?.slice(1) ?? [])]);
  const subnets = new Map<string, string>();
  for (const [node = '', address = '', prefix] of entries) {
    const subnet = subnetOf(address, Number(prefix ?? (isIP(address) === 4 ? 32 : 128)));
    if (subnet === undefined || !nodes.includes(node) || subnets.has(node)) return undefined;
    subnets.set(node, subnet);
  }
  return subnets.size === nodes.length ? subnets : undefined;
}

/** Returns true if the answer allows all of the addresses. */
export function isOnNetwork(
  nodes: readonly string[],
  answer: string,
  addresses: readonly string[],
): boolean {
  const subnets = [...(parseNetwork(nodes, answer)?.values() ?? [])];
  return (
    addresses.length > 0 &&
    addresses.every((each) => subnets.some((subnet) => isInSubnet(each, subnet)))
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
  const subnets = parseNetwork(names, answer);
  if (subnets === undefined) return fail(`${place}: ${expectation(names)}`);
  const floating = listFloatingAddresses(cib);
  const found = await onBothNodes(nodes, async (node) => {
    const output = await probeNode(node, `require ip\n${LIST_ADDRESSES}`);
    if (!output.ok) return output;
    const fixed = output.value
      .all('address')
      .filter((each) => !/^(127\.|::1$|fe80:)/.test(each) && !floating.includes(each));
    const [only, ...more] = fixed.filter((each) => isInSubnet(each, subnets.get(node.name) ?? ''));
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
