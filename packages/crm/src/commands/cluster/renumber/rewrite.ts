/** Replaces the addresses in configuration files and in the CIB, but not in secrets, comments, paths or IDs. */
import { isIP } from 'node:net';
import { secretsInValue } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { parseCorosyncConf, setConfValue } from '@holdfast/corosync-conf';
import { type AddressMapping, mapAddress, parsePrefix } from './mapping.ts';

/** A stored address. `requested` equals `current` if it does not change. */
export type StoredAddress = {
  readonly setting: string;
  readonly current: string;
  readonly requested: string;
  /** Set for a subnet if a rule moves addresses out of it. */
  readonly abandonedSubnet?: string;
};

/** The functions of this module add each address that they see to `found`. */
export type Rewriter = { readonly mapping: AddressMapping; readonly found: StoredAddress[] };

const IPV4 = /(?<![\w.]|[a-z]-|(?<!\/)\/)\d+\.\d+\.\d+\.\d+(?!\w|\.\w|-[a-z])/gi;
/** The match may begin with a node name, as in `haone:2001:db8::1`. */
const IPV6 = /(?<![\w:.-])[\w.-]*:[\da-f]*:[\da-f:]*(?![\w:.])/gi;
const SUBNET_SIZE = /^(?:\/(\d+)(?![\w.])|[\s/]+(255\.[\d.]+))/;

export function rewriteValue(
  rewriter: Rewriter,
  setting: string,
  name: string,
  value: string,
): string {
  const secrets = secretsInValue(name, value);
  const replace = (match: string, index: number, text: string): string => {
    const isSecret = secrets.some((secret) => {
      const start = text.lastIndexOf(secret, index);
      return start >= 0 && start + secret.length >= index + match.length;
    });
    const isWhole = isIP(match) !== 0 && !/^[a-f]\w{0,2}:/i.test(match);
    const current = isWhole ? match : match.slice(match.indexOf(':') + 1);
    if (isSecret || isIP(current) === 0) return match;
    const stored = translate(rewriter.mapping, current, text.slice(index + match.length));
    rewriter.found.push({ setting, current, ...stored });
    return match.slice(0, -current.length) + stored.requested;
  };
  return value.replace(IPV4, replace).replace(IPV6, replace);
}

/** A subnet moves only as a whole. Otherwise, an access rule would admit hosts that nobody has named. */
function translate(
  mapping: AddressMapping,
  address: string,
  rest: string,
): Pick<StoredAddress, 'requested' | 'abandonedSubnet'> {
  const [, length, mask = ''] = SUBNET_SIZE.exec(rest) ?? [];
  const text = `${address}/${length ?? parsePrefix(mask)?.lastIndexOf('1') ?? ''}`;
  const subnet = parsePrefix(text);
  if (subnet === undefined) return { requested: mapAddress(mapping, address) };
  const covering = mapping.filter(({ from }) => subnet.startsWith(from));
  const requested = mapAddress(covering, address);
  const moved = text.replace(address, requested);
  const isAbandoned = mapping.some(
    ({ from, to }) =>
      from !== to && from.startsWith(subnet) && !to.startsWith(parsePrefix(moved) ?? ''),
  );
  return { requested, ...(isAbandoned && { abandonedSubnet: moved }) };
}

export function rewriteFile(rewriter: Rewriter, path: string, text: string): string {
  if (path.endsWith('.pgpass'))
    return text.replace(/^(?:[\w.]|\\:)+(?=:)/gm, (host) =>
      rewriteValue(rewriter, path, '', host.replaceAll('\\', '')).replaceAll(':', '\\:'),
    );
  // Unlike a line on its own, an assignment is searched for secrets.
  const rewritten = text.replace(/^[ \t]*[^#\s].*/gm, (line) =>
    rewriteValue(rewriter, path, '', `=${line}`).slice(1),
  );
  return path.endsWith('/corosync.conf') ? keepNodeIds(text, rewritten) : rewritten;
}

/** A node without `nodeid` derives its ID from its address, and the CIB refers to that ID. */
function keepNodeIds(before: string, after: string): string {
  const idsOf = (text: string): readonly number[] => {
    const conf = parseCorosyncConf(text, 'corosync.conf');
    return conf.ok ? [...conf.value.nodes].sort((a, b) => a.line - b.line).map(({ id }) => id) : [];
  };
  const ids = idsOf(before);
  if (ids.join() === idsOf(after).join()) return after;
  return ids.reduce((text, id, index) => {
    const edited = setConfValue(text, 'nodelist.node.nodeid', String(id), index);
    return edited.ok ? edited.value.text : text;
  }, after);
}

export function rewriteCib(rewriter: Rewriter, element: XmlElement, parent = ''): XmlElement {
  if (element.name === 'status') return element;
  const { id = parent, name = element.name, value } = element.attributes;
  const owner = /^nvpair$|_attributes$/.test(element.name) ? parent : id;
  return {
    ...element,
    attributes: {
      ...element.attributes,
      ...(value !== undefined && {
        value: rewriteValue(rewriter, `${owner}.${name}`, name, value),
      }),
    },
    children: element.children.map((child) =>
      child.kind === 'element' ? rewriteCib(rewriter, child, owner) : child,
    ),
  };
}
