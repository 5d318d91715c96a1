/** Reads and writes OpenSSH's known_hosts file (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"). */
import { createHmac, randomBytes } from 'node:crypto';
import { hostKeyKind } from './host-key.ts';

export type KnownHost = {
  readonly marker: 'revoked' | 'cert-authority' | undefined;
  /** Names and patterns, or one hashed name. */
  readonly names: readonly string[];
  readonly kind: string;
  readonly key: Buffer;
};

export type HostKeyVerdict = 'known' | 'unknown' | 'changed' | 'revoked';

/** Parses a known_hosts file. Like ssh, it skips invalid lines. */
export function parseKnownHosts(text: string): readonly KnownHost[] {
  return text.split('\n').flatMap((line) => {
    const words = line.trim().split(/\s+/);
    const marker = words[0]?.startsWith('@') === true ? words.shift()?.slice(1) : undefined;
    const [names, kind, key] = words;
    if (names === undefined || names.startsWith('#') || kind === undefined || key === undefined) {
      return [];
    }
    if (marker !== undefined && marker !== 'revoked' && marker !== 'cert-authority') return [];
    return [{ marker, names: names.split(','), kind, key: Buffer.from(key, 'base64') }];
  });
}

/** Returns the host's name in known_hosts, which includes the port if it is not 22. */
export function knownHostName(host: string, port: number): string {
  return port === 22 ? host.toLowerCase() : `[${host.toLowerCase()}]:${port}`;
}

export function compareHostKey(
  hosts: readonly KnownHost[],
  name: string,
  key: Buffer,
): HostKeyVerdict {
  const entries = hosts.filter((one) => one.marker !== 'cert-authority' && isNamed(one, name));
  const same = entries.filter((one) => one.key.equals(key));
  if (same.some(({ marker }) => marker === 'revoked')) return 'revoked';
  if (same.length > 0) return 'known';
  return entries.some(({ marker }) => marker === undefined) ? 'changed' : 'unknown';
}

/** Returns the types of the keys that are known for this host. */
export function knownKeyKinds(hosts: readonly KnownHost[], name: string): ReadonlySet<string> {
  const entries = hosts.filter((one) => one.marker === undefined && isNamed(one, name));
  return new Set(entries.map(({ kind }) => kind));
}

function isNamed({ names }: KnownHost, name: string): boolean {
  if (names.some((one) => one.startsWith('!') && isPatternOf(one.slice(1), name))) return false;
  return names.some((one) => (one.startsWith('|') ? isHashOf(one, name) : isPatternOf(one, name)));
}

function isPatternOf(pattern: string, name: string): boolean {
  const source = pattern
    .toLowerCase()
    .replace(/[.+^${}()|[\]\\]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.');
  return new RegExp(`^${source}$`).test(name);
}

function isHashOf(hashed: string, name: string): boolean {
  const [, version, salt, hash] = hashed.split('|');
  return (
    version === '1' && salt !== undefined && hashOf(name, Buffer.from(salt, 'base64')) === hash
  );
}

function hashOf(name: string, salt: Buffer): string {
  return createHmac('sha1', salt).update(name).digest('base64');
}

/**
 * Returns a line to append to known_hosts. The name is hashed, as Debian's ssh does, unless the file contains
 * unhashed names.
 */
export function knownHostLine(name: string, key: Buffer, hosts: readonly KnownHost[]): string {
  const isOpen = hosts.some(({ names }) => names.every((one) => !one.startsWith('|')));
  const salt = randomBytes(20);
  const written = isOpen ? name : `|1|${salt.toString('base64')}|${hashOf(name, salt)}`;
  return `${written} ${hostKeyKind(key) ?? ''} ${key.toString('base64')}\n`;
}
