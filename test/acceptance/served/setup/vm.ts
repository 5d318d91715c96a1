/** A libvirt guest on a bridge to the clients' network. Before the setup, it runs on hatwo from a qcow2 file. */
import { startEngine } from '@holdfast/harness/engines.js';
import { createGuestBridge, defineGuest } from '@holdfast/harness/guests.js';
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { ADDRESS, type Application, SERVICE_URL } from './application.ts';

export const GUEST = 'till';

const PID_FILE = `/run/libvirt/qemu/${GUEST}.pid`;

/** Under User-Mode Linux, QEMU needs half a minute of CPU time to read libvirt's queries, one byte at a time. */
const SLOW_START = '280s';

export const VM: Application = {
  key: 'vm',
  name: 'virtual machine',
  packages: [],
  hasEngines: true,
  storage: { kind: 'volume' },
  signalCommand: (signal) => `xargs kill -s ${signal} <${PID_FILE}`,
  identityCommand: `cat ${PID_FILE}`,
  standaloneUrl: SERVICE_URL,
  startStandalone: async (hosts) => {
    await startEngine(hosts, 'libvirt');
    await createGuestBridge(hosts, 'eth1');
    await hosts.one.authorizeOn(hosts.two);
    await defineGuest(hosts, GUEST, { host: hosts.two, address: ADDRESS, filledMiB: 32 });
    await hosts.two.must(`virsh autostart ${GUEST}; virsh start ${GUEST}`);
  },
  configure: async (host) => {
    const output =
      await host.must(`crm setup vm ${GUEST} --yes --disk ${MOCK_DISK} --check ${SERVICE_URL}/health \
      --boot-timeout ${host.hasOwnKernel ? SLOW_START : '30s'} --shutdown-timeout 20s`);
    if (host.hasOwnKernel)
      await host.must(`crm --wait configure set ${GUEST}.migrate_to.timeout ${SLOW_START}`);
    return output;
  },
};
