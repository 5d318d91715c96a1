/** The NFS example: Debian's kernel NFS server on two hosts with their own kernels, and a client outside the cluster. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  bootPair,
  KERNEL_WAIT,
  missingKernelHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import type { Example } from './example-program.ts';
import { type ExampleResult, startMeasuredWrites } from './measured-writes.ts';

const SERVER_PACKAGE = 'nfs-kernel-server';
const SHARED_DISK = '/dev/disk/by-id/shared-disk';
const URL_OF_FILES = 'nfs://10.78.0.100/srv/files';

/**
 * Writes and closes one file per number. NFS acknowledges the close once the file is on the server's disk. A
 * partially written file is not retried.
 */
const CLIENT = `n=1; while :; do
  if timeout 5 nfs-cp /etc/hostname "${URL_OF_FILES}/$n?version=4" >/dev/null 2>&1; then echo $n; fi
  n=$((n + 1))
  sleep 0.1
done`;

const readExample = (name: string): string =>
  readFileSync(join(CHECKOUT, 'examples/nfs', name), 'utf8');

export const NFS: Example = {
  name: 'nfs',
  about: 'Files over NFS, from two hosts with their own kernels and a disk that both reach',
  missing:
    missingKernelHosts([SERVER_PACKAGE]) ||
    (!existsSync('/usr/bin/nfs-cp') &&
      'needs Debian packages (npm run setup:peers -- --nightly): libnfs-utils'),
  run: async (tell) => {
    tell('boots two hosts, and installs the NFS server');
    const hosts = await bootPair({ hasOwnKernel: true });
    try {
      await hosts.one.must(`mkfs.ext4 -q ${SHARED_DISK}`);
      await hosts.each(async (host) => {
        await host.install(SERVER_PACKAGE);
        await host.must('sh; sync', readExample('prepare.sh'));
      });
      await hosts.one.must('crm configure', readExample('cluster.crm'));
      return await throughFaults(hosts, tell);
    } finally {
      await hosts.close();
    }
  },
};

async function throughFaults(
  hosts: SystemdHosts,
  tell: (progress: string) => void,
): Promise<ExampleResult> {
  const first = await untilSettled(hosts);
  const second = hosts.peerOf(first);
  const writes = startMeasuredWrites([...hosts.client.enter, 'sh', '-c', CLIENT], KERNEL_WAIT);
  try {
    tell(`${first.name} serves; moves the service to ${second.name}`);
    await writes.measure('it is moved to the other node', () =>
      first.must(`crm --wait resource move files ${second.name}; crm resource clear files`),
    );
    tell(`cuts the power of ${second.name}`);
    await writes.measure("its node's power is cut", async () => {
      await second.reboot(() => second.powerOff());
      await untilSettled(hosts);
    });
    const result = await writes.compare(() => readNumbers(hosts));
    tell('moves the service while a client has a file open');
    await reclaimAfterMove(hosts);
    return result;
  } finally {
    await writes.stop();
  }
}

async function reclaimAfterMove(hosts: SystemdHosts): Promise<void> {
  const active = await untilSettled(hosts);
  const client = readFileSync(join(CHECKOUT, 'test/acceptance/examples/nfs-open.py'), 'utf8');
  const command = '/usr/bin/python3 - 10.78.0.100 /srv/files/open';
  await active.must('touch /srv/files/open');
  await hosts.client.must(`${command} open`, client);
  await active.must(`crm --wait resource move files ${hosts.peerOf(active).name}`);
  await hosts.client.must(`${command} reclaim`, client);
}

/** Returns the host that runs the service. */
async function untilSettled(hosts: SystemdHosts): Promise<SystemdHost> {
  await untilPairOnline(hosts);
  const location = await hosts.one.until(
    'crm_resource --wait; crm_resource --locate --resource address',
    /running on/,
  );
  return location.includes('haone') ? hosts.one : hosts.two;
}

/** Returns the names of the non-empty files as numbers. */
async function readNumbers({ client }: SystemdHosts): Promise<readonly number[]> {
  const list = await client.must(`nfs-ls '${URL_OF_FILES}?version=4'`);
  const files = list.matchAll(/^-\S+ +\d+ +\d+ +\d+ +(\d+) +(\d+)$/gm);
  return [...files].filter(([, bytes]) => bytes !== '0').map(([, , name]) => Number(name));
}
