/** Checks a configuration against the names and addresses that this host actually has. */
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { addressKind } from '../address.ts';
import { type ConfFault, type ConfFindings, newConfFindings, addWarning } from '../fault.ts';
import { findLocalConfNode, type CorosyncConfHost } from '../local-node.ts';
import type { ConfNode, CorosyncConf } from '../model.ts';

export type CorosyncConfHostView = CorosyncConfHost & {
  /** The addresses to which this host resolves the names in nodelist. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
};

/** Returns one warning per problem. The check for swapped nodes is skipped if the file does not list this host. */
export function corosyncConfFaultsOnHost(
  conf: CorosyncConf,
  host: CorosyncConfHostView,
): readonly ConfFault[] {
  const found = newConfFindings(conf.file);
  checkNames(conf, host, found);
  const local = findLocalConfNode(conf, host);
  if (local.ok) checkSwapped(conf, local.value, host, found);
  return found.warnings;
}

/**
 * Warns about names that resolve to a loopback address, which other nodes cannot use. A typical cause is `127.0.1.1
 * haone` in /etc/hosts.
 */
function checkNames(
  { nodes }: CorosyncConf,
  { resolved }: CorosyncConfHostView,
  found: ConfFindings,
): void {
  const of = (name: string): readonly string[] =>
    addressKind(name) === 'name' ? (resolved.get(name) ?? []) : [name];
  const links = nodes[0]?.addresses.length ?? 0;
  for (let link = 0; link < links; link += 1) {
    const isOwn = ({ addresses }: ConfNode): boolean => {
      const all = of(addresses[link] ?? '');
      return all.length > 0 && all.every(isLoopbackAddress);
    };
    if (nodes.every(isOwn)) continue;
    for (const node of nodes.filter(isOwn)) {
      const value = node.addresses[link] ?? '';
      if (addressKind(value) !== 'name') continue;
      const place = { line: node.line, key: `nodelist.node.ring${link}_addr`, value };
      const what = `resolves to the loopback address ${of(value).join(', ')} on this host, which the other nodes cannot reach`;
      addWarning(found, place, what, "use the node's IP address, or correct /etc/hosts");
    }
  }
}

/** Warns if this host matches one node by name and another by address. */
function checkSwapped(
  { nodes }: CorosyncConf,
  self: ConfNode,
  { addresses, resolved }: CorosyncConfHostView,
  found: ConfFindings,
): void {
  const local = new Set(addresses.filter((address) => !isLoopbackAddress(address)));
  const isHere = ({ addresses: all }: ConfNode): boolean =>
    all.some((each) => local.has(each) || (resolved.get(each) ?? []).some((one) => local.has(one)));
  const other = nodes.find((node) => node !== self && isHere(node));
  if (other === undefined || isHere(self)) return;
  const place = { line: self.line, key: 'nodelist.node', value: self.name };
  const what = `matches this host by name, but this host has the address of ${other.name}`;
  addWarning(found, place, what, 'are the two nodes swapped?');
}
