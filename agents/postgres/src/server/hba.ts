/** Reads pg_hba.conf just far enough to find a login that is certain to be rejected. */
import { BlockList, isIP } from 'node:net';

export type HbaLogin = {
  /** The value `replication` denotes a physical replication connection. */
  readonly database: string;
  readonly user: string;
  readonly address: string;
};

/**
 * Returns the method of the first line that matches, `reject` if none does, and undefined if that depends on
 * something outside the file, such as an included file, a group or a host name.
 */
export function findHbaMethod(text: string, login: HbaLogin): string | undefined {
  for (const line of text.replaceAll(/\\\r?\n/g, '').split('\n')) {
    const [type = '', ...fields] = line
      .replace(/#.*/, '')
      .replaceAll(/,\s+/g, ',')
      .trim()
      .split(/\s+/);
    if (type.startsWith('include')) return undefined;
    if (!type.startsWith('host')) continue;
    const { matches, method } = matchFields(fields, login);
    if (matches.includes(false)) continue;
    // Whether a line for encrypted or unencrypted connections applies depends on the server's certificates.
    const isCertain = !matches.includes(undefined) && (type === 'host' || method !== 'reject');
    return isCertain ? method : undefined;
  }
  return 'reject';
}

function matchFields(
  [databases = '', users = '', address = '', ...rest]: readonly string[],
  login: HbaLogin,
): { readonly matches: readonly (boolean | undefined)[]; readonly method: string | undefined } {
  const hasMask = isIP(rest[0] ?? '') !== 0;
  const matches = [
    matchesList(databases, login.database, login.database !== 'replication'),
    matchesList(users, login.user, true),
    hasMask ? undefined : matchesAddress(address, login.address),
  ];
  return { matches, method: rest[hasMask ? 1 : 0] };
}

function matchesList(list: string, name: string, isInAll: boolean): boolean | undefined {
  const items = list.split(',');
  if (items.includes(name) || (isInAll && items.includes('all'))) return true;
  return items.some((item) => /^([@+/"]|same)/.test(item)) ? undefined : false;
}

function matchesAddress(pattern: string, address: string): boolean | undefined {
  if (pattern === 'all') return true;
  const [network = '', bits = ''] = pattern.split('/');
  const family = isIP(network);
  if (family === 0 || !/^\d+$/.test(bits) || Number(bits) > (family === 4 ? 32 : 128))
    return undefined;
  if (family !== isIP(address)) return false;
  const type = family === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(network, Number(bits), type);
  return list.check(address, type);
}
