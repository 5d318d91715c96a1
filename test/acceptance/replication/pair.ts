/** A pair with real DRBD from `crm setup service`, whose service flushes one line five times a second. */
import { DRBD_TUNING } from '@holdfast/drbd';
import { bootPair, type SystemdHost, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { CONSTRAINTS, IN_SYNC, untilDrbd } from '../volumes/drbd.ts';

export const RESOURCE_FILE = '/etc/drbd.d/till.res';
const ORDERS = '/srv/till/orders';
export const WRITE_INTERVAL_MS = 200;

/** Each line has its time, and the duration of the previous write, in milliseconds. */
const WRITER = `import os, time
orders = os.open('${ORDERS}', os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_DSYNC)
latency = 0
while True:
    start = time.monotonic()
    os.write(orders, b'%.0f %.2f\\n' % (time.time() * 1000, latency))
    latency = (time.monotonic() - start) * 1000
    time.sleep(${WRITE_INTERVAL_MS / 1000})
`;

export type Write = { readonly atMs: number; readonly previousLatencyMs: number };

/** The caller closes the hosts. */
export async function bootWritingPair(diskMiB: number): Promise<SystemdHosts> {
  const hosts = await bootPair({ hasOwnKernel: true, diskMiB });
  try {
    await hosts.each(async (host) => {
      await host.write('/opt/till.py', WRITER);
      await host.write(
        '/etc/systemd/system/till.service',
        '[Service]\nExecStart=/usr/bin/python3 /opt/till.py\n',
      );
    });
    await hosts.one.must(`crm setup service --yes --service till.service --address 10.78.0.100 \\
      --disk /dev/disk/by-id/test-disk --data new --mount /srv/till`);
    await hosts.each((host) => host.must('sync'));
    return hosts;
  } catch (cause) {
    await hosts.close();
    throw cause;
  }
}

/** Gives a running volume the settings that the recipe of 0.5.0 wrote. */
export async function useReleasedFile(host: SystemdHost): Promise<void> {
  const options = DRBD_TUNING.map(({ option }) => option).join('|');
  // Promoting a primary sends the ping after which DRBD uses the new interval.
  await host.must(`sed -i -E 's/ *(${options}) [^;]*;//g' ${RESOURCE_FILE}
    sync; drbdadm adjust till
    if grep -q ro:Primary/ /proc/drbd; then drbdadm primary till; fi`);
}

/** Returns the writes after the first `skipped` ones. */
export async function readWrites(host: SystemdHost, skipped = 0): Promise<readonly Write[]> {
  const text = await host.must(`tail -n +${skipped + 1} ${ORDERS}`);
  return [...text.matchAll(/^(\d+) ([\d.]+)$/gm)].map(([, at, latency]) => ({
    atMs: Number(at),
    previousLatencyMs: Number(latency),
  }));
}

export async function untilRedundant(hosts: SystemdHosts): Promise<void> {
  for (const host of hosts.all) await untilDrbd(host, IN_SYNC);
  await hosts.one.until(`! ${CONSTRAINTS} | grep drbd-fence`);
  await hosts.one.until('crm status', /Failover: ready/);
}
