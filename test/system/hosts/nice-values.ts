import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';

/** Returns the distinct nice values of a process and of its session. A kernel without autogroups lacks the latter. */
export async function niceValues(host: SystemdHost, pidCommand: string): Promise<number[]> {
  const out = await host.until(
    `pid=$(${pidCommand}) && ps -o ni= $pid && { grep -so '[-0-9]*$' /proc/$pid/autogroup || :; }`,
  );
  return [...new Set(out.trim().split(/\s+/).map(Number))];
}
