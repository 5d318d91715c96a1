/** Tests the properties of hosts with their own kernels on which other tests rely. */
import { hostsFor, missingKernelHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

void t.test('hosts with their own kernels', { skip: missingKernelHosts() }, async (t) => {
  const hosts = await hostsFor(t, { hasOwnKernel: true, hasClientNetwork: true });
  const { one, two } = hosts;

  await t.test('a command has its input, its outputs and its exit code', async (t) => {
    const script = 'cat; echo "${!SSH_@}$PWD" >&2; exit 3';
    t.match(await one.run(script, "it's\n"), { code: 3, out: "it's\n", err: '/root\n' });
  });
  await t.test('the kernel has what real hosts have', async (t) => {
    await one.must(`modprobe -a drbd softdog bonding; aa-enabled; test -b /dev/disk/by-id/test-disk
      ip link add link eth1 name eth1.7 type vlan id 7`);
    t.match(await one.read('/sys/class/watchdog/watchdog0/identity'), /Software Watchdog/);
  });
  await t.test('the two networks fail separately, and commands still arrive', async (t) => {
    const reach = async (): Promise<string> =>
      (await one.run('for net in 78 79; do ping -c 1 -W 3 10.$net.0.2 >&2 && echo $net; done')).out;
    await one.cut();
    t.equal(await reach(), '79\n');
    await one.mend();
    await one.setClientLink('down');
    t.equal(await reach(), '78\n');
    t.match(await one.must('ip link show eth1'), /NO-CARRIER/);
  });
  await t.test('a power cut loses only unflushed writes', async (t) => {
    await two.must('echo 1 >flushed; sync; echo 1 >cached');
    await two.powerOff();
    t.equal((await two.run('true')).code, 255);
    await two.powerOn();
    t.equal((await two.run('cat flushed cached')).out, '1\n');
  });
  await t.test('a host reboots and powers itself off', async (t) => {
    await Promise.all([one.reboot(), two.shutDown()]);
    t.same(await hosts.each((host) => host.isOn()), [true, false]);
  });
});
