/** Normalizes host names and addresses for comparison. */
import { canonicalAddress } from '@holdfast/base/addresses';

/** Returns a text that is equal for all spellings of a comma-separated list of hosts. Names are not resolved. */
export function comparableHosts(list: string): string {
  return list
    .split(',')
    .map((host) => host.trim().replace(/^\[(.*)\]$/, '$1'))
    .map((address) => canonicalAddress(address).toLowerCase())
    .join();
}
