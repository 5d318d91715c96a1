/** Checks the prerequisites of the emulated machines other than Node.js. */
import { existsSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';

/** Debian packages that the regular test suite does not use, each mapped to one of its files. */
const PACKAGES = {
  cpio: '/usr/bin/cpio',
  e2fsprogs: '/usr/sbin/mkfs.ext4',
  mmdebstrap: '/usr/bin/mmdebstrap',
  nftables: '/usr/sbin/nft',
  python3: '/usr/bin/python3',
  'qemu-system-x86': '/usr/bin/qemu-system-x86_64',
  'qemu-utils': '/usr/bin/qemu-img',
} as const;

/** Returns a message that names what is missing and how to fix it, or undefined if all prerequisites are met. */
export function missingForMachines(): string | undefined {
  const others = missing({
    root: true,
    packages: ['curl', 'iproute2', 'kmod', 'openipmi', 'openssh-client', 'systemd'],
  });
  if (others !== false) return others;
  const names = Object.entries(PACKAGES)
    .filter(([, file]) => !existsSync(file))
    .map(([name]) => name);
  return names.length === 0
    ? undefined
    : `needs Debian packages (npm run setup:peers -- --nightly): ${names.join(', ')}`;
}
