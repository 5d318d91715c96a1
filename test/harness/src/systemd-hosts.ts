/** Debian hosts with real systemd and Holdfast's packages, in containers or with their own kernels. See docs/internals/testing.md. */
import type { Test } from 'tap';
import { bootHosts, type HostsOptions, type SystemdHosts } from './systemd-hosts/hosts.ts';
import { bootPair, type PairOptions } from './systemd-hosts/pair.ts';

export { cached } from './systemd-hosts/cache.ts';
export type { SystemdHost } from './systemd-hosts/host.ts';
export {
  bootHosts,
  type HostLink,
  type HostsOptions,
  type SystemdHosts,
  withHosts,
} from './systemd-hosts/hosts.ts';
export { KERNEL_WAIT } from './systemd-hosts/kernel-host.ts';
export { missingKernelHosts, wantsOwnKernels } from './systemd-hosts/kernel.ts';
export {
  builtPackages,
  imageDirectory,
  missingSystemdHosts,
  missingVariantHosts,
} from './systemd-hosts/layers.ts';
export {
  bootPair,
  formPair,
  type PairOptions,
  preparedDisks,
  untilPairOnline,
} from './systemd-hosts/pair.ts';
export { HOST_WAIT } from './systemd-hosts/shell.ts';
export { installWatchdog } from './systemd-hosts/watchdog.ts';
export { PDU_ADDRESS } from './systemd-hosts/site.ts';

/** Boots hosts that are not in a cluster. They are closed when the test ends. */
export async function hostsFor(t: Test, options: HostsOptions = {}): Promise<SystemdHosts> {
  const hosts = await bootHosts(options);
  t.teardown(() => hosts.close());
  return hosts;
}

/** Boots a two-node cluster with PDU fencing. It is closed when the test ends. */
export async function pairFor(t: Test, options: PairOptions = {}): Promise<SystemdHosts> {
  const hosts = await bootPair(options);
  t.teardown(() => hosts.close());
  return hosts;
}
