/** Sets up a guest with an awkward name, storage and state, and interrupts, resumes and rolls back the setup. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';

const GUEST = shellLine("7 Büro's PC");
const SCRIPT = join(CHECKOUT, 'test/system/hosts/guests/existing-guest.sh');
const SETUP = `setup vm ${GUEST} --name office --disk ${MOCK_DISK} --shutdown-timeout 2s --yes`;

void t.test('an existing guest loses nothing', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two } = hosts;
  await installMockDrbd(hosts);
  await startEngine(hosts, 'libvirt');
  await two.must(`bash -s ${GUEST}`, readFileSync(SCRIPT, 'utf8'));
  await one.must('virsh define <(cat)', await two.must(`virsh dumpxml --inactive ${GUEST}`));

  t.match(await one.crm(`${SETUP} --check /bin/false`), { code: 1, err: /was left running/ });
  t.match(await two.must(`virsh domstate ${GUEST}`), /running/);
  await two.must(`virsh destroy ${GUEST}; qemu-io -c 'write -P 9 4M 4k' /srv/pool/data`);

  // The check never passes, so the setup is still waiting when it is interrupted.
  const pid = await two.must('crm setup vm --yes >/root/setup.log 2>&1 & echo $!');
  await two.until(
    'cat /root/setup.log',
    /add the resources to the cluster configuration\n {2}waiting/,
  );
  await two.until('crm status', /office\s.*Started hatwo/);
  await two.must(`kill ${pid}`);
  t.notMatch(await two.read('/root/setup.log'), /copying vdb/, 'only the changes are copied');
  t.equal(await one.must('stat -c %a /etc/holdfast/guests/office.xml'), '600\n');
  await two.must(
    `virsh qemu-monitor-command office --hmp 'qemu-io -d virtio-disk1/virtio-backend "write -P 5 6M 4k"'`,
  );

  t.match(await one.crm('setup vm --undo --yes --to /srv'), { code: 0, err: /out of date/ });
  t.match(await two.must('virsh dominfo office'), /running.*Persistent: +yes\nAutostart: +enable/s);
  t.match(await two.must('virsh dumpxml --security-info office'), /sesame/);
  await two.must(`set -e; virsh destroy office
    qemu-img compare /srv/old*/base.img /srv/office-*-sda.qcow2
    qemu-io -c 'read -P 7 1M 1M' -c 'read -P 9 4M 4k' -c 'read -P 5 6M 4k' /srv/office-*-vdb.qcow2`);
  t.match(await one.must(`virsh domstate ${GUEST}`), /shut off/, 'the unused definition is back');
});
