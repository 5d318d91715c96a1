/** The parameter `addresses` of ocf:holdfast:postgres. */

/** Parses a list such as `haone:192.0.2.1 hatwo:2001:db8::2`. Only the first colon of each entry is a separator. */
export function readPostgresAddresses(text: string): ReadonlyMap<string, string> {
  const pairs = text.split(/\s+/).filter((word) => word !== '');
  return new Map(
    pairs.map((pair) => {
      const at = pair.indexOf(':');
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}

export function formatPostgresAddresses(addresses: Iterable<readonly [string, string]>): string {
  return [...addresses].map(([node, address]) => `${node}:${address}`).join(' ');
}
