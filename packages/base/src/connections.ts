/** `@holdfast/base/connections` has the settings that all outgoing TCP connections share. */
import net from 'node:net';

/** Covers a satellite link, including one retransmission of the first packet. */
const ADDRESS_ATTEMPT_MS = 2000;

/**
 * Node.js tries the addresses of a name in turn, and abandons each but the last after 250 ms. Over a link with a longer
 * round trip, it therefore abandons the address that works. This raises the limit for the whole thread, because `fetch`
 * and the libraries for SSH and SMTP have no option for it. An address without a route still fails at once.
 */
export function allowSlowConnections(): void {
  if (net.getDefaultAutoSelectFamilyAttemptTimeout() < ADDRESS_ATTEMPT_MS)
    net.setDefaultAutoSelectFamilyAttemptTimeout(ADDRESS_ATTEMPT_MS);
}

/** Returns the options for a connection with a short time limit, in which a silent address must leave time for the next. */
export function connectionOptionsWithin(limitMs: number): {
  autoSelectFamilyAttemptTimeout: number;
} {
  return {
    autoSelectFamilyAttemptTimeout: Math.min(ADDRESS_ATTEMPT_MS, Math.floor(limitMs / 2) + 1),
  };
}

/**
 * Returns true for a loopback address, and for the names that distributions give to one in /etc/hosts. A name that
 * merely begins with `localhost` or `127.` may belong to anyone.
 */
export function isLoopbackHost(host: string): boolean {
  return /^((::ffff:)?127(\.\d{1,3}){3}|::1|localhost[46]?(\.localdomain[46]?)?)$/i.test(host);
}

const BLOCKED: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'connection refused'],
  ['EHOSTUNREACH', 'no route to host'],
  ['ENETUNREACH', 'network unreachable'],
  ['EACCES', 'prohibited'],
  ['EPERM', 'prohibited'],
]);

/**
 * Describes the error code of a test connection if it shows that the port is blocked, and returns undefined otherwise.
 * Without a listener, a refusal can come from the closed port as well as from a firewall.
 */
export function describeBlockedPort(
  code: string,
  { hasListener, timeoutMs }: { readonly hasListener: boolean; readonly timeoutMs: number },
): string | undefined {
  if (code === 'ETIMEDOUT') return `no response within ${timeoutMs / 1000} s`;
  return code === 'ECONNREFUSED' && !hasListener ? undefined : BLOCKED.get(code);
}
