/** Adds, changes and removes links in the text of a corosync.conf. */
import { fail, ok, type Result } from '@holdfast/base';
import { parseTree, removeKeyFromSection, sectionsAt, setKeyInSection } from './edit.ts';
import type { ConfSection } from '../syntax.ts';

/** Maximum number of links per node. */
const LINKS_MAX = 8;
/** Per-link options, as named in the interface section. */
export const CONF_LINK_OPTIONS = [
  'mcastport',
  'knet_link_priority',
  'knet_ping_interval',
  'knet_ping_timeout',
  'knet_ping_precision',
  'knet_pong_count',
] as const;
export type ConfLinkOption = (typeof CONF_LINK_OPTIONS)[number];

/** Adds a link. `addresses` maps node names to their new addresses and must include every node. */
export function addConfLink(
  text: string,
  addresses: ReadonlyMap<string, string>,
  options: ReadonlyMap<ConfLinkOption, string>,
): Result<{ readonly text: string; readonly link: number }, string> {
  const nodes = nodesOf(text);
  if (!nodes.ok) return nodes;
  const names = nodes.value.map(({ name }) => name);
  const missing = names.filter((name) => !addresses.has(name));
  if (missing.length > 0)
    return fail(`no address on the new link for ${missing.join(', ')}; specify one for every node`);
  const strange = [...addresses.keys()].filter((name) => !names.includes(name));
  if (strange.length > 0)
    return fail(`unknown node ${strange.join(', ')}; known nodes: ${names.join(', ')}`);
  const link = linkCount(nodes.value);
  if (link >= LINKS_MAX)
    return fail(`cannot add a link: the maximum of ${LINKS_MAX} links is already configured`);
  let edited = text;
  for (const name of names) {
    const place = placeOf(edited, name);
    if (place !== undefined)
      edited = setKeyInSection(edited, place, `ring${link}_addr`, addresses.get(name) ?? '').text;
  }
  const optioned = setOptions(edited, link, options);
  return optioned.ok ? ok({ text: optioned.value, link }) : optioned;
}

/** Changes the options of an existing link, or the addresses of some of its nodes. */
export function updateConfLink(
  text: string,
  link: number,
  addresses: ReadonlyMap<string, string>,
  options: ReadonlyMap<ConfLinkOption, string>,
): Result<string, string> {
  const nodes = nodesOf(text);
  if (!nodes.ok) return nodes;
  if (link >= linkCount(nodes.value)) return fail(noLink(link, nodes.value));
  let edited = text;
  for (const [name, address] of addresses) {
    const place = placeOf(edited, name);
    if (place === undefined) {
      const names = nodes.value.map((node) => node.name);
      return fail(`unknown node ${name}; known nodes: ${names.join(', ')}`);
    }
    edited = setKeyInSection(edited, place, `ring${link}_addr`, address).text;
  }
  return setOptions(edited, link, options);
}

/**
 * Removes a link. Only the last link can be removed, because any later ones would be renumbered and would change
 * ports.
 */
export function removeConfLink(text: string, link: number): Result<string, string> {
  const nodes = nodesOf(text);
  if (!nodes.ok) return nodes;
  const count = linkCount(nodes.value);
  if (link >= count) return fail(noLink(link, nodes.value));
  if (count === 1)
    return fail('cannot remove the only link: the nodes would be unable to communicate');
  if (link !== count - 1)
    return fail(`links must be numbered consecutively: remove link ${count - 1} first`);
  let edited = text;
  for (const { name } of nodes.value) {
    const place = placeOf(edited, name);
    if (place !== undefined) edited = removeKeyFromSection(edited, place, `ring${link}_addr`);
  }
  const section = interfaceOf(edited, link);
  if (section === undefined) return ok(edited);
  const lines = edited.split('\n');
  return ok(lines.toSpliced(section.line - 1, section.end - section.line + 1).join('\n'));
}

type NodePlace = { readonly name: string; readonly place: ConfSection };

function nodesOf(text: string): Result<readonly NodePlace[], string> {
  const root = parseTree(text);
  if (!root.ok) return root;
  const nodes = sectionsAt(root.value, ['nodelist', 'node']).map((place) => ({
    name: valueIn(place, 'name') ?? valueIn(place, 'ring0_addr') ?? '',
    place,
  }));
  return nodes.length > 0 ? ok(nodes) : fail('nodelist contains no nodes');
}

/** Returns the node's section. It must be looked up again after every edit, because line numbers shift. */
function placeOf(text: string, name: string): ConfSection | undefined {
  const nodes = nodesOf(text);
  return nodes.ok ? nodes.value.find((node) => node.name === name)?.place : undefined;
}

function linkCount(nodes: readonly NodePlace[]): number {
  const counts = nodes.map(
    ({ place }) => place.entries.filter(({ key }) => /^ring[0-7]_addr$/.test(key)).length,
  );
  return Math.max(0, ...counts);
}

function noLink(link: number, nodes: readonly NodePlace[]): string {
  const count = linkCount(nodes);
  return `link ${link} does not exist; ${count === 1 ? 'the only link is 0' : `the links are 0 to ${count - 1}`}`;
}

function setOptions(
  text: string,
  link: number,
  options: ReadonlyMap<ConfLinkOption, string>,
): Result<string, string> {
  let edited = text;
  for (const [key, value] of options) {
    const section = interfaceOf(edited, link);
    if (section === undefined) {
      const added = addInterface(edited, link);
      if (!added.ok) return added;
      edited = added.value;
    }
    const place = interfaceOf(edited, link);
    if (place !== undefined) edited = setKeyInSection(edited, place, key, value).text;
  }
  return ok(edited);
}

function interfaceOf(text: string, link: number): ConfSection | undefined {
  const root = parseTree(text);
  if (!root.ok) return undefined;
  return sectionsAt(root.value, ['totem', 'interface']).findLast(
    (section) => Number(valueIn(section, 'linknumber') ?? '0') === link,
  );
}

function addInterface(text: string, link: number): Result<string, string> {
  const root = parseTree(text);
  if (!root.ok) return root;
  const totem = sectionsAt(root.value, ['totem']).at(-1);
  if (totem === undefined) return fail('the totem section is missing');
  const lines = text.split('\n');
  const added = ['  interface {', `    linknumber: ${link}`, '  }'];
  return ok(lines.toSpliced(totem.end - 1, 0, ...added).join('\n'));
}

function valueIn(place: ConfSection, key: string): string | undefined {
  return place.entries.findLast((entry) => entry.key === key)?.value;
}
