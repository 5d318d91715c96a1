/** Tests the properties of the Kubernetes hosts on which the acceptance test relies. */
import {
  bootKubernetesHosts,
  cutPower,
  drbdRefusals,
  missingKubernetesHosts,
} from '@holdfast/harness/kubernetes-hosts.js';
import { defineMockVolume } from '@holdfast/harness/mock-drbd.js';
import t from 'tap';

void t.test('the Kubernetes hosts', { skip: missingKubernetesHosts() }, async (t) => {
  const hosts = await bootKubernetesHosts();
  t.teardown(() => hosts.close());
  const { one, two } = hosts;
  const writable =
    'find /proc/sys /sys/fs/cgroup -mindepth 1 -ignore_readdir_race -writable ! -name boot_id';
  t.equal(
    await one.must(`bash /srv/share/kubernetes/isolate.sh ${writable}`),
    '',
    'a kubelet can write no sysctl or cgroup',
  );
  t.equal(await one.must('ip route show default'), '');

  await defineMockVolume(hosts, 'r0');
  await hosts.each((host) => host.must('drbdadm up r0'));
  await one.must('drbdadm primary --force r0; mkfs.ext4 -q /dev/drbd0; mount /dev/drbd0 /mnt');
  t.match(await two.run('drbdadm primary r0'), { code: 11 });
  t.match(await one.run('drbdsetup secondary r0'), { code: 11 });
  t.match(drbdRefusals(hosts), [/^hatwo: .*Multiple primaries/, /^haone: .*held open/]);

  await one.must('echo flushed >/mnt/a; sync /mnt/a /mnt; echo unflushed >/mnt/b');
  await cutPower(hosts, one);
  await two.until('drbdadm primary r0');
  t.equal(await two.must('mount /dev/drbd0 /mnt; cat /mnt/?'), 'flushed\n');
});
