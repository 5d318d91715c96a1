/** Returns a host as it is written in a URL or before a port. */
export function bracketIpv6(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}
