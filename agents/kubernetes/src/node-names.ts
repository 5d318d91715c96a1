/** Finds the Kubernetes Node of each cluster node. An ambiguous name matches nothing. */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/agent';

type Names = ReadonlyMap<string, string>;

/** The names in the result are in lower case. */
export function parseNodeMap(text: string): Result<Names, string> {
  const map = new Map<string, string>();
  for (const entry of text.split(/[;\s]+/).filter((each) => each !== '')) {
    const [, host, node] = /^([^:]+):([a-z0-9.-]+)$/.exec(entry.toLowerCase()) ?? [];
    if (host === undefined || node === undefined)
      return fail(
        `node_map has the invalid entry "${entry}"; use the form haone:k8s-a;hatwo:k8s-b`,
      );
    if (map.has(host) || [...map.values()].includes(node))
      return fail(`node_map repeats a name in "${entry}"; list each node once`);
    map.set(host, node);
  }
  return ok(map);
}

/** Returns the name of the Node for each of the `hosts` that has one. */
export function matchNodeNames(
  hosts: readonly string[],
  nodes: readonly string[],
  map: Names,
): Names {
  const unmapped = nodes.filter((node) => ![...map.values()].includes(node));
  const find = (host: string): string | undefined => {
    if (map.has(host)) return nodes.find((node) => node === map.get(host));
    if (unmapped.includes(host)) return host;
    const isSimilar = (name: string): boolean => shortName(name) === shortName(host);
    const similar = unmapped.filter(isSimilar);
    return similar.length === 1 && hosts.filter(isSimilar).length === 1 ? similar[0] : undefined;
  };
  return new Map(
    hosts.flatMap((host) => {
      const node = find(host.toLowerCase());
      return node === undefined ? [] : [[host, node] as const];
    }),
  );
}

function shortName(name: string): string {
  return isIP(name) === 0 ? name.toLowerCase().replace(/\..*/, '') : name;
}
