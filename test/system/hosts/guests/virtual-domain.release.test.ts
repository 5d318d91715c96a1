/** Tests a guest that is configured by hand, with Debian's VirtualDomain agent and a shared disk. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { defineGuest, guestBoots } from '@holdfast/harness/guests.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const LIMIT = { timeout: 300_000 };

const BRIDGE = `ip link add br0 up type bridge; ip link add eth9 type veth peer name cable
  ip link set eth9 up master br0; ip link set cable up`;

/** libvirt creates no scopes on a test host, so this one has the ordering that libvirt would request. */
const SCOPE = `busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager \\
  StartTransientUnit 'ssa(sv)a(sa(sv))' machine-vm.scope fail 3 PIDs au 1 "$(cat /run/libvirt/qemu/vm.pid)" \\
  After as 1 libvirtd.service Before as 1 virt-guest-shutdown.target 0`;

async function commit(t: Test, hosts: SystemdHosts): Promise<void> {
  const { one } = hosts;
  await hosts.each((host) => host.must(BRIDGE));
  await defineGuest(hosts, 'vm', { isShared: true, address: '192.0.2.10' });
  const xml = await one.must('virsh dumpxml vm');
  await hosts.each((host) => host.write('/etc/guests/vm.xml', xml));
  const output = await one.must(`virsh autostart vm; virsh start vm
    crm --wait configure primitive vm ocf:heartbeat:VirtualDomain params config=/etc/guests/vm.xml \
      hypervisor=qemu:///system migration_transport=ssh migrate_options=--unsafe meta allow-migrate=true \
      op start timeout=90s op stop timeout=90s op monitor interval=10s timeout=60s 2>&1`);
  t.match(output, /migrate_to \(20s\).*set op migrate_to timeout=120s/);
  const info = 'virsh dominfo vm; ls /etc/libvirt/qemu/autostart';
  t.match(await one.must(info), /Autostart: +disable(?!.*vm.xml)/s);
  await one.must('crm --wait resource unmanage vm');
  await one.until(info, /Autostart: +enable.*vm.xml/s);
  await one.must('crm --wait resource manage vm; crm --wait configure default-timeouts vm');
  await one.until(info, /Autostart: +disable(?!.*vm.xml)/s);
  t.notMatch((await one.crm('verify 2>&1')).out, /WARNING: vm[: ]/, 'the advice works');
  await one.until('grep B /var/log/guests/vm');
}

async function standby(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await two.must('ip link delete br0; ip link delete eth9');
  t.match((await one.crm('resource preflight vm 2>&1')).out, /br0/);
  await two.must(`${BRIDGE}; virsh create --paused /etc/guests/vm.xml`);
  t.match((await one.crm('verify 2>&1')).out, /vm on hatwo: vm was started outside the cluster/);
  await two.must('virsh destroy vm; crm verify; crm resource preflight vm');
}

async function boot(t: Test, { two }: SystemdHosts): Promise<void> {
  const list = '/var/lib/libvirt/libvirt-guests';
  const output = await two.must(`virsh -q define /etc/guests/vm.xml >&2
    echo "default 1234 $(virsh -q domuuid vm)" >${list}; virsh -q autostart vm >&2
    systemctl restart libvirtd; ls /etc/libvirt/qemu/autostart; cat ${list}; rm ${list}`);
  t.equal(output.trim(), 'default 1234');
}

async function cable(t: Test, hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  await one.must('ip link set cable down');
  await two.until('crm_mon -1', /vm\s.*Started hatwo/);
  await two.until('crm status', /haone has no link for vm/);
  await one.must('ip link set cable up');
  await two.until('! crm status | grep "no link"');
  t.equal(guestBoots(hosts, 'vm'), 1);
}

async function reboot(t: Test, hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  await two.must(`systemctl is-active libvirt-guests; ${SCOPE}`);
  await two.reboot();
  await one.until('crm_mon -1', /vm\s.*Started haone/);
  t.match(await one.must('virsh domstate --reason vm'), /running \(migrated\)/);
  t.same([guestBoots(hosts, 'vm'), await hosts.fencings()], [1, []]);
}

void t.test('a VirtualDomain guest', { skip: missingEngines(), timeout: 900_000 }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await startEngine(hosts, 'libvirt');
  await t.test('the commit warns of short timeouts, and suspends autostart', LIMIT, (t) =>
    commit(t, hosts),
  );
  await t.test('the standby is examined', LIMIT, (t) => standby(t, hosts));
  await t.test('libvirt starts without the guest', LIMIT, (t) => boot(t, hosts));
  await t.test('a pulled cable migrates the guest', LIMIT, (t) => cable(t, hosts));
  await t.test("the host's reboot migrates the guest", LIMIT, (t) => reboot(t, hosts));
});
