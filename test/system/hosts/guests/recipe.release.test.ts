/** Follows docs/guide/vm.md, from a running libvirt guest to a rehearsed pair and back. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { createGuestBridge, defineGuest, guestBoots } from '@holdfast/harness/guests.js';
import { drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import t from 'tap';
import { provideGuideDisk } from '../../../acceptance/guide/disk.ts';
import { readGuide, stepsOf } from '../../../acceptance/guide/transcript.ts';
import { missingLines } from '../../../acceptance/install/pages.ts';

const ADDRESS = '10.78.0.110';
const ORIGINAL = 'sha256sum /var/lib/libvirt/images/till.qcow2';

void t.test('the commands of the guide work', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two, client } = hosts;
  const follow = async (heading: string): Promise<void> => {
    for (const { host, command, expected } of stepsOf(readGuide('vm', heading))) {
      const confirmed = command
        .replace(/^crm setup .*/, '$& --yes')
        .replace('crm cluster', 'crm --force cluster');
      const output = await hosts.host(host).must(confirmed);
      t.same(missingLines(expected, output), [], command, { output });
    }
  };
  const order = (method: 'GET' | 'PUT', number: number): Promise<unknown> =>
    client.until(
      `curl -sS -m 2 --noproxy '*' -w '%{http_code}' -X ${method} ${ADDRESS}/orders/${number}`,
      /200$/,
    );
  await installMockDrbd(hosts);
  await provideGuideDisk(hosts, 'vm');
  await startEngine(hosts, 'libvirt');
  await createGuestBridge(hosts, 'eth0');
  await defineGuest(hosts, 'till', { address: ADDRESS });
  await one.must('virsh autostart till && virsh start till');
  await order('PUT', 1);

  await hosts.each((host) =>
    host.must(
      "nft 'add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in tcp dport 7788 reject'",
    ),
  );
  t.match(
    await one.must(`! crm setup vm till --disk ${MOCK_DISK} --yes 2>&1`),
    /haone: cannot connect from \S+ to TCP port 7788 of hatwo/,
  );
  await one.must('test ! -e /etc/drbd.d/till.res');
  await hosts.each((host) => host.must('nft delete table inet test'));

  await follow('Set up the guest');
  const original = await one.must(ORIGINAL);
  t.notMatch(await one.must('virsh list --all --persistent'), /till/);
  await follow('Rehearse');
  await order('PUT', 2);
  t.equal(guestBoots(hosts, 'till'), 3, 'only the setup and the restart have rebooted the guest');

  await follow('Change the definition');
  await follow('Take the guest out of the cluster');
  await order('GET', 1);
  await order('GET', 2);
  t.match(await two.must('virsh dominfo till'), /Max memory: +131072 KiB.*Persistent: +yes/s);
  t.equal(await one.must(ORIGINAL), original);
  t.same(drbdRefusals(hosts), []);
});
