/** Gives the blank disk of the test hosts the name that a page of the guide uses. */
import assert from 'node:assert/strict';
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { readGuide } from './transcript.ts';

/** The name is a link to the device, as that of a logical volume is, and survives a reboot. */
export async function provideGuideDisk(hosts: SystemdHosts, page: string): Promise<void> {
  const [, path] = /--disk (\/dev\/\S+)/.exec(readGuide(page)) ?? [];
  assert.ok(path !== undefined, `${page}.md names no disk`);
  await hosts.each((host) =>
    host.must(`echo 'L ${path} - - - - ${MOCK_DISK}' >/etc/tmpfiles.d/guide-disk.conf
      systemd-tmpfiles --create guide-disk.conf`),
  );
}
