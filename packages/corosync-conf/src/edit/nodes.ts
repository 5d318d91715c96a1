/** Adds and removes nodes in the text of a corosync.conf, and adjusts the vote settings to match. */
import { fail, ok, type Result } from '@holdfast/base';
import { parseTree, sectionsAt, setKeyInSection } from './edit.ts';
import type { ConfSection } from '../syntax.ts';

export type NewConfNode = {
  /** One address per link, starting with link 0. */
  readonly addresses: readonly string[];
  /** If undefined, the node is named after its first address. */
  readonly name: string | undefined;
};

/** Appends a node with the next free nodeid. */
export function addConfNode(
  text: string,
  { addresses, name }: NewConfNode,
): Result<string, string> {
  const nodes = nodesOf(text);
  if (!nodes.ok) return nodes;
  const last = nodes.value.at(-1);
  if (last === undefined) return fail('nodelist contains no node to use as a template');
  const links = addressesOf(last).length;
  if (addresses.length !== links)
    return fail(`every node has ${links} links: specify ${links} comma-separated addresses`);
  const known = nodes.value.find((node) =>
    addressesOf(node).some((each) => addresses.includes(each)),
  );
  if (known !== undefined) return fail(`${nameOf(known)} already uses one of these addresses`);
  if (nodes.value.some((node) => nameOf(node) === name)) return fail(`node ${name} already exists`);
  const ids = nodes.value.flatMap((node) => Number(valueIn(node, 'nodeid') ?? []));
  const lines = text.split('\n');
  const indent = /^\s*/.exec(lines[last.line - 1] ?? '')?.[0] ?? '';
  const added = [
    `${indent}node {`,
    ...addresses.map((address, link) => `${indent}  ring${link}_addr: ${address}`),
    ...(name === undefined ? [] : [`${indent}  name: ${name}`]),
    ...(ids.length === 0 ? [] : [`${indent}  nodeid: ${Math.max(...ids) + 1}`]),
    `${indent}}`,
  ];
  return ok(followVotes(lines.toSpliced(last.end, 0, ...added).join('\n'), 1));
}

/** Removes the node with the given name or address. */
export function removeConfNode(text: string, wanted: string): Result<string, string> {
  const nodes = nodesOf(text);
  if (!nodes.ok) return nodes;
  const gone = nodes.value.find(
    (node) => nameOf(node) === wanted || addressesOf(node).includes(wanted),
  );
  const names = nodes.value.map(nameOf).join(', ');
  if (gone === undefined) return fail(`unknown node ${wanted}; known nodes: ${names}`);
  if (nodes.value.length === 1) return fail(`cannot remove ${wanted}: it is the only node`);
  const rest = text.split('\n').toSpliced(gone.line - 1, gone.end - gone.line + 1);
  return ok(followVotes(rest.join('\n'), -votesOf(gone)));
}

/**
 * Adjusts two_node and expected_votes after a node has been added or removed. A cluster of two nodes with one vote
 * each needs two_node, or the survivor would stop when its peer fails. No other cluster may set two_node. An explicit
 * expected_votes is raised or lowered by the node's votes.
 */
function followVotes(text: string, votes: number): string {
  const nodes = nodesOf(text);
  const quorum = (from: string): ConfSection | undefined => {
    const root = parseTree(from);
    return root.ok ? sectionsAt(root.value, ['quorum']).at(-1) : undefined;
  };
  let edited = text;
  const before = quorum(edited);
  const voters = nodes.ok ? nodes.value.map(votesOf).filter((each) => each > 0) : [];
  const isPair = voters.join(' ') === '1 1' && before !== undefined && !hasTieBreaker(before);
  if (before !== undefined && (isPair || valueIn(before, 'two_node') !== undefined))
    edited = setKeyInSection(edited, before, 'two_node', isPair ? '1' : '0').text;
  const place = quorum(edited);
  const expected = place && valueIn(place, 'expected_votes');
  if (place === undefined || expected === undefined) return edited;
  return setKeyInSection(edited, place, 'expected_votes', `${Number(expected) + votes}`).text;
}

/**
 * Returns true if a quorum device or auto_tie_breaker decides between equal partitions. Either one rules out
 * two_node.
 */
function hasTieBreaker(quorum: ConfSection): boolean {
  const hasDevice = quorum.sections.some(({ name }) => name === 'device');
  return hasDevice || valueIn(quorum, 'auto_tie_breaker') === '1';
}

function nodesOf(text: string): Result<readonly ConfSection[], string> {
  const root = parseTree(text);
  return root.ok ? ok(sectionsAt(root.value, ['nodelist', 'node'])) : root;
}

function addressesOf({ entries }: ConfSection): readonly string[] {
  return entries.filter(({ key }) => /^ring[0-7]_addr$/.test(key)).map(({ value }) => value);
}

function nameOf(node: ConfSection): string {
  return valueIn(node, 'name') ?? valueIn(node, 'ring0_addr') ?? '';
}

function votesOf(node: ConfSection): number {
  return Number(valueIn(node, 'quorum_votes') ?? '1');
}

function valueIn({ entries }: ConfSection, key: string): string | undefined {
  return entries.findLast((entry) => entry.key === key)?.value;
}
