/** Determines which of the listed nodes is the local host (rule T6.7). */
import { fail, ok, type Result } from '@holdfast/base';
import type { ConfFault } from './fault.ts';
import type { ConfNode, CorosyncConf } from './model.ts';

/** The local host's identity, as reported by the operating system. */
export type CorosyncConfHost = {
  readonly hostname: string;
  /** The addresses of the host's network interfaces. */
  readonly addresses: readonly string[];
};

/**
 * Returns the node that corresponds to the local host. Nodes are matched by host name first (the full name, then with
 * domain components removed from the right, then the short names), and then by address. If a link is given as a name
 * that resolves to a local address, the caller must resolve the name and include the result in `addresses`.
 */
export function findLocalConfNode(
  conf: CorosyncConf,
  host: CorosyncConfHost,
): Result<ConfNode, ConfFault> {
  const parts = host.hostname.split('.');
  const names = parts.map((_, index) => parts.slice(0, parts.length - index).join('.'));
  for (const name of names) {
    const node = conf.nodes.find((each) => each.name === name || each.addresses[0] === name);
    if (node !== undefined) return ok(node);
  }
  const local = new Set(host.addresses);
  const node =
    conf.nodes.find((each) => short(each.name) === short(host.hostname)) ??
    conf.nodes.find((each) => each.addresses.some((address) => local.has(address)));
  if (node !== undefined) return ok(node);
  const listed = conf.nodes.map(({ name }) => name).join(', ');
  return fail({
    file: conf.file,
    line: conf.nodes[0]?.line ?? 1,
    key: 'nodelist',
    value: '',
    what: `lists ${listed}, but none of them matches this host (${host.hostname}) by name or address`,
    wayOut: 'add this host, or correct its name or ring0_addr',
  });
}

/** Returns the name without its domain. An IPv4 address is returned unchanged. */
function short(name: string): string {
  return /^[\d.]+$/.test(name) ? name : (name.split('.')[0] ?? name);
}
