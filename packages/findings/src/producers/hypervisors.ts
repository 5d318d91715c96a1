/** The finding about virtual machines that depend on one hypervisor. */
import { listOf } from '@holdfast/base';
import {
  deviceHost,
  hypervisorGuests,
  isWatchdogFenceDevice,
  readFencingConfig,
} from '@holdfast/fencing';
import type { Finding } from '@holdfast/ipc';
import type { Cluster } from '@holdfast/status';
import { newFinding } from '../finding.ts';

/** The address may also be that of a manager, such as vCenter, which does not reveal where the machines run. */
export function sharedHypervisorFindings({ cib, nodes }: Cluster): readonly Finding[] {
  const fencing = readFencingConfig(cib.configuration);
  const names = nodes.map(({ name }) => name);
  const guestsByHost = new Map(
    fencing.devices
      .map((each) => [deviceHost(each) ?? '', hypervisorGuests(fencing, each, names)] as const)
      .filter(([, guests]) => guests.length > 1),
  );
  const level = fencing.devices.some(isWatchdogFenceDevice)
    ? ''
    : ', with a watchdog level: crm cluster init watchdog --qnetd-hostname HOST';
  return [...guestsByHost].map(([subject, guests]) =>
    newFinding(
      'shared-hypervisor',
      `${listOf(guests)} are virtual machines of ${subject}, which cannot fence them if their physical host fails; the failover verdict does not cover that failure`,
      {
        subject,
        fix: `run them on separate hosts${level}`,
      },
    ),
  );
}
