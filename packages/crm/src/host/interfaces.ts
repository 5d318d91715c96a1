/** Lists this host's network interfaces. */
import { type HostInterface, LIST_INTERFACES, parseHostInterfaces } from '@holdfast/crm-status';
import { runHostProgram } from './run-program.ts';

const TIMEOUT_MS = 2000;

/** Returns the interfaces, or undefined if `ip` is missing or does not support JSON output. */
export async function readHostInterfaces(): Promise<readonly HostInterface[] | undefined> {
  const command = `PATH="$PATH:/usr/sbin:/sbin" exec ${LIST_INTERFACES.join(' ')}`;
  return parseHostInterfaces((await runHostProgram('sh', ['-c', command], TIMEOUT_MS)).stdout);
}
