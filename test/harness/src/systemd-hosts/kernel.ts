/** The kernel and the root disk of hosts that run User-Mode Linux. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CACHE, cached, shortHash } from './cache.ts';
import { ENGINE_PACKAGES, ENGINE_SUITE, missingSystemdHosts, SCRIPTS } from './layers.ts';
import { outputOf } from './shell.ts';

export const KERNEL_PACKAGES: readonly string[] = [
  ...ENGINE_PACKAGES,
  ...['udev', 'kmod', 'apparmor', 'drbd-utils', 'dmsetup', 'iptables', 'iputils-ping'],
];

/** For a test that runs on either kind of host, HOLDFAST_TEST_KERNELS=1 selects own kernels, and 0 containers. */
export function wantsOwnKernels(byDefault: boolean): boolean {
  return (process.env['HOLDFAST_TEST_KERNELS'] ?? String(Number(byDefault))) === '1';
}

const scriptPath = (name: string): string => join(SCRIPTS, '../kernel', name);

/** Returns the directory in which compile.sh has left the kernel and its modules. */
function kernelDirectory(): string {
  return join(CACHE, 'images', `kernel-${shortHash(readFileSync(scriptPath('config')))}`);
}

/** Returns the reason to skip a test whose hosts have their own kernels and install these packages, or false. */
export function missingKernelHosts(packages: readonly string[] = []): string | false {
  return (
    missingSystemdHosts([...KERNEL_PACKAGES, ...packages], ENGINE_SUITE) ||
    (!existsSync(kernelDirectory()) &&
      'needs User-Mode Linux for x86-64 (npm run setup:peers -- --nightly)')
  );
}

/** Returns the variables of boot.sh for a host whose root disk has the files of `layers`. */
export async function kernelVariables(layers: string): Promise<Record<string, string>> {
  const kernel = kernelDirectory();
  const scripts = ['disk.sh', 'init.sh', '../systemd/first-boot.sh'].map(scriptPath);
  const hash = shortHash(layers, kernel, ...scripts.map((path) => readFileSync(path)));
  const entry = await cached(`root-disk-${hash}`, async (directory) =>
    outputOf(
      'disk.sh',
      await runProgram(['bash', scriptPath('disk.sh'), layers, kernel, directory]),
    ),
  );
  return { KERNEL: join(kernel, 'linux'), ROOT_DISK: join(entry, 'root.ext4') };
}
