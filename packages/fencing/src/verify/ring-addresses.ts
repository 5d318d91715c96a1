/** Rejects a service address that is also a ring address, because stopping the resource would disconnect the node. */
import { type CibFault, type Configuration, everyResource } from '@holdfast/cib';

const ADDRESS_AGENTS = new Set(['address', 'IPaddr', 'IPaddr2']);

/** Host names in corosync.conf are not resolved here. The `address` agent checks those before it starts. */
export function ringAddressFaults(
  { resources }: Configuration,
  nodes: readonly { readonly name: string; readonly addresses: readonly string[] }[],
): readonly CibFault[] {
  return [...everyResource(resources)].flatMap((resource) => {
    if (resource.kind !== 'primitive' || !ADDRESS_AGENTS.has(resource.agent.type)) return [];
    const addresses = resource.instance
      .flatMap(({ pairs }) => pairs)
      .filter(({ name }) => name === 'ip');
    return addresses.flatMap(({ value }): readonly CibFault[] => {
      const owner = nodes.find((node) =>
        node.addresses.map(canonicalAddress).includes(canonicalAddress(value)),
      );
      if (owner === undefined) return [];
      const what = `this is the ring address of ${owner.name}, which would be fenced when the resource stops; choose an unused address`;
      return [{ severity: 'error', element: resource.id, attribute: 'ip', value, what }];
    });
  });
}

/** An IPv6 address has many spellings, which the URL parser reduces to one. */
function canonicalAddress(address: string): string {
  const [bare = address] = address.split('%');
  const url = `udp://[${bare}]`;
  return URL.canParse(url) ? new URL(url).hostname : bare;
}
