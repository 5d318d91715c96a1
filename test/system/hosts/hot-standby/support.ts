/** What the tests of `crm setup service --hot-standby` share. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

/** Waits until the client gets this text, such as the name of a node, at each place. */
export async function untilServedBy(
  { client }: SystemdHosts,
  text: string,
  ...places: readonly string[]
): Promise<void> {
  for (const place of places)
    await client.until(`curl -gsm 1 --noproxy '*' http://${place}/`, new RegExp(`^${text}`));
}

/** Returns the node on which `crm status services` shows the service, and the other one. */
export async function rolesOf(
  { one, two }: SystemdHosts,
  name: string,
): Promise<Record<'active' | 'standby', SystemdHost>> {
  const row = await one.until(
    'crm status services',
    new RegExp(`^${name} +serving .* hot standby$`, 'm'),
  );
  return new RegExp(`^${name} +serving +haone`, 'm').test(row)
    ? { active: one, standby: two }
    : { active: two, standby: one };
}
