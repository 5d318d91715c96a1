/** Entry point of `npm run accept -- setup-vm`, which follows a guest's data onto real DRBD and back. */
import assert from 'node:assert/strict';
import { startEngine } from '@holdfast/harness/engines.js';
import { createGuestBridge, defineGuest } from '@holdfast/harness/guests.js';
import { drbdRefusals, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { bootCopy } from '../host-pool.ts';
import { ADDRESS, SERVICE_URL } from '../served/setup/application.ts';
import { log } from './drbd.ts';
import { runKernelRows } from './rows.ts';
import { EMPTY_PAIR } from './setup/templates.ts';

const ORIGINAL = 'sha256sum /var/lib/libvirt/images/till.qcow2';

async function keepsData(hosts: SystemdHosts): Promise<void> {
  const { one, two, client } = hosts;
  const order = (method: 'GET' | 'PUT', number: number): Promise<unknown> =>
    client.until(`curl -fsS -m 5 --noproxy '*' -X ${method} ${SERVICE_URL}/orders/${number}`);
  const capacity = async (): Promise<number> =>
    Number(/Capacity: +(\d+)/.exec(await one.must('virsh domblkinfo till vda'))?.[1]);
  await startEngine(hosts, 'libvirt');
  await createGuestBridge(hosts, 'eth1');
  await defineGuest(hosts, 'till', { address: ADDRESS });
  await one.must('virsh start till');
  await order('PUT', 1);

  log(await one.must(`crm setup vm till --disk ${MOCK_DISK} --yes`));
  const original = await one.must(ORIGINAL);
  await order('PUT', 2);
  const before = await capacity();
  log(
    await two.must(`sed 's/>65536</>131072</' /etc/holdfast/guests/till.xml >new.xml
      crm vm edit till --file new.xml; crm vm grow till`),
  );

  log(await two.must('crm setup remove till --yes'));
  await order('GET', 1);
  await order('GET', 2);
  assert.match(await one.must('virsh dominfo till'), /Max memory: +131072 KiB.*Persistent: +yes/s);
  assert.ok((await capacity()) > before, 'the disk has not grown');
  assert.equal(await one.must(ORIGINAL), original);
  assert.deepEqual(drbdRefusals(hosts), []);
}

await runKernelRows({
  name: 'setup-vm',
  boot: () => bootCopy(EMPTY_PAIR),
  rows: [
    {
      name: 'a running guest moves onto a volume, is changed, and leaves with its data',
      act: keepsData,
      spendsHosts: true,
    },
  ],
});
