/** The commands through which a host is queried. */
import type { Result } from '@holdfast/base';

/** Runs a command as root on one host, and returns its standard output or the reason for its failure. */
export type GuestRunner = (words: readonly string[]) => Promise<Result<string, string>>;

/** The message includes the fix. */
export type GuestProblem = { readonly code: string; readonly message: string };

export const LIBVIRT_URI = 'qemu:///system';
export const VIRTUAL_DOMAIN_AGENT = '/usr/lib/ocf/resource.d/heartbeat/VirtualDomain';

export function virshCommand(...words: readonly string[]): string[] {
  return virshCommandAt(LIBVIRT_URI, ...words);
}

export function virshCommandAt(uri: string, ...words: readonly string[]): string[] {
  return ['env', 'LC_ALL=C.UTF-8', 'LANGUAGE=', 'virsh', '--quiet', '--connect', uri, ...words];
}

export function scriptCommand(script: string, ...words: readonly string[]): string[] {
  return ['sh', '-c', script, 'sh', ...words];
}

export function outputLines(output: Result<string, string>): readonly string[] {
  return output.ok ? output.value.split('\n').flatMap((line) => line.trim() || []) : [];
}
