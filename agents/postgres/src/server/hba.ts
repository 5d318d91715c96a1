/** Reads pg_hba.conf just far enough to find a login that is certain to be rejected. */
import { isIP } from 'node:net';
import { isInSubnet, subnetOf } from '@holdfast/base/addresses';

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
  for (const [type = '', ...fields] of splitRules(text)) {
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

function splitRules(text: string): readonly (readonly string[])[] {
  const lines = text.replaceAll(/\\\r?\n/g, '').split('\n');
  return lines.map((line) =>
    line
      .replace(/[#=].*/, '')
      .replaceAll(/,\s+/g, ',')
      .trim()
      .split(/\s+/),
  );
}

/**
 * Returns the primary's rules for clients that the standby is certain to reject, without their methods and options.
 * Rules for replication, for a node, or for the agent's user on a single host may name the respective peer, so they
 * are left out. The first of `nodes` stands for a client in the same subnet.
 */
export function findMissingHbaRules(
  primary: string,
  standby: string,
  { user: agent, nodes }: { readonly user: string; readonly nodes: readonly string[] },
): readonly string[] {
  const names = (list: string, except: string): readonly string[] =>
    list.split(',').filter((name) => /^(?!same)[\w.-]+$/.test(name) && name !== except);
  const isLockedOut = (login: HbaLogin): boolean =>
    findHbaMethod(standby, login) === 'reject' && findHbaMethod(primary, login) !== 'reject';
  const isMissing = ([, databases = '', users = '', range = '']: readonly string[]): boolean => {
    const [address = ''] = /^(all|samenet)$/.test(range) ? nodes : range.split('/');
    const isHost = [address, `${address}/32`, `${address}/128`].includes(range);
    if (isIP(address) === 0 || (isHost && nodes.includes(address))) return false;
    return names(databases, 'replication').some((database) =>
      names(users, isHost ? agent : '').some((user) => isLockedOut({ database, user, address })),
    );
  };
  const shared = new Set(splitRules(standby).map((rule) => rule.join()));
  return splitRules(primary)
    .filter((rule) => rule[0]?.startsWith('host') === true && !rule.includes('reject'))
    .filter((rule) => !shared.has(rule.join()) && isMissing(rule))
    .map((rule) => rule.slice(0, 4).join(' '));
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
  if (!/^\d+$/.test(bits) || subnetOf(network, Number(bits)) === undefined) return undefined;
  return isInSubnet(address, pattern);
}
