/** Adds and removes addresses with `ip`. The functions return an error message, or undefined on success. */
import { isIPv6 } from 'node:net';
import { describeFailedCommand, type TimedAgentContext } from '@holdfast/agent';
import type { HostAddress } from './host-addresses.ts';

type Context = Pick<TimedAgentContext, 'run' | 'files'>;

/** With `skipsDetection`, an IPv6 address is usable at once, even if another host has it. */
export async function setAddress(
  { run }: Context,
  { ip, isSource }: { readonly ip: string; readonly isSource: boolean },
  { nic, prefix }: Pick<HostAddress, 'nic' | 'prefix'>,
  skipsDetection = false,
): Promise<string | undefined> {
  // The kernel does not choose a deprecated address as a source. Otherwise, outgoing connections could use this
  // address and would break when it moves.
  const lifetime = isIPv6(ip) && !isSource ? ['preferred_lft', '0'] : [];
  const options = [...lifetime, ...(isIPv6(ip) && skipsDetection ? ['nodad'] : [])];
  const ran = await run(['ip', 'address', 'replace', `${ip}/${prefix}`, 'dev', nic, ...options]);
  return ran.code === 0
    ? undefined
    : `could not add ${ip} to ${nic}: ${describeFailedCommand(ran)}`;
}

/** Without `promote_secondaries`, removing the primary address also removes the other addresses in the subnet. */
export async function protectOtherAddresses(
  { run, files }: Context,
  { ip, nic, prefix }: Pick<HostAddress, 'ip' | 'nic' | 'prefix'>,
): Promise<void> {
  const setting = `/proc/sys/net/ipv4/conf/${nic}/promote_secondaries`;
  if (!isIPv6(ip) && prefix < 32 && (await files.read(setting))?.trim() !== '1')
    await run(['sh', '-c', 'echo 1 > "$0"', setting]);
}

export async function removeAddress(
  context: Context,
  { ip, nic, prefix, peer }: Pick<HostAddress, 'ip' | 'nic' | 'prefix' | 'peer'>,
): Promise<string | undefined> {
  await protectOtherAddresses(context, { ip, nic, prefix });
  const address = peer === undefined ? [`${ip}/${prefix}`] : [ip, 'peer', `${peer}/${prefix}`];
  const removed = await context.run(['ip', 'address', 'delete', ...address, 'dev', nic]);
  return removed.code === 0 ? undefined : describeFailedCommand(removed);
}
