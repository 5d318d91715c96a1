/** The finding about virtual machines that depend on one hypervisor. */
import { listOf } from '@holdfast/base';
import { newFinding } from '@holdfast/crm-status';
import { deviceHost, hypervisorGuests, readFencingConfig } from '@holdfast/fencing';
import type { Finding } from '@holdfast/ipc';
import type { Cluster } from '@holdfast/status';

/** The address may also be that of a manager, such as vCenter, which does not reveal where the machines run. */
export function sharedHypervisorFindings({ cib, nodes }: Cluster): readonly Finding[] {
  const fencing = readFencingConfig(cib.configuration);
  const names = nodes.map(({ name }) => name);
  const guestsByHost = new Map(
    fencing.devices.map((each) => [deviceHost(each) ?? '', hypervisorGuests(fencing, each, names)]),
  );
  return [...guestsByHost]
    .filter(([, guests]) => guests.length > 1)
    .map(([subject, guests]) =>
      newFinding(
        'shared-hypervisor',
        `${listOf(guests)} are virtual machines of ${subject}, so the failover verdict covers the loss of a machine, but not of a physical host`,
        { subject, fix: 'see docs/operate/fence-vm.md' },
      ),
    );
}
