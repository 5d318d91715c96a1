/** Tests hosts that differ in ways that the test hosts cannot. See also test/system/hosts/guests. */
import { ok } from '@holdfast/base';
import t from 'tap';
import {
  checkGuestMemory,
  checkGuestMigration,
  connectGuestPeer,
  examineGuestHost,
  findGuestManagers,
  type GuestRunner,
  localNetworkWarnings,
} from '#src/index.js';
import { guest } from './support.ts';

function hostWith(outputs: Readonly<Record<string, string>>): GuestRunner {
  return (words) =>
    Promise.resolve(
      ok(Object.entries(outputs).find(([key]) => words.join(' ').includes(key))?.[1] ?? ''),
    );
}

void t.test("unequal CPUs matter only if the guest sees the host's", async (t) => {
  const identities = async (mode: string, feature: string): Promise<unknown> => {
    const domcapabilities = `<a><cpu><mode name='host-model'><feature name='${feature}'/></mode></cpu></a>`;
    return (
      await examineGuestHost(hostWith({ domcapabilities }), guest('', `<cpu mode='${mode}'/>`))
    ).migrationIdentities;
  };
  for (const mode of ['host-passthrough', 'host-model'])
    t.notSame(await identities(mode, 'avx'), await identities(mode, 'avx2'));
  t.same(await identities('custom', 'avx'), await identities('custom', 'avx2'));
});

void t.test('a pinned CPU must exist', async (t) => {
  const host = hostWith({ domcapabilities: '<a/>', online: '0-7' });
  const { problems } = await examineGuestHost(host, guest('', "<vcpu cpuset='2-11,^20'>1</vcpu>"));
  t.match(problems, [{ message: /CPU 11, but the host has only 0-7/ }]);
});

void t.test('all guests must fit together', async (t) => {
  const host = hostWith({
    meminfo: `MemTotal: ${8 * 2 ** 20} kB`,
    domstats: `Domain: 'till'\n  balloon.current=1\n  balloon.maximum=${4 * 2 ** 20}\n`,
  });
  const other = guest('', '', 'plant');
  t.same(await checkGuestMemory(host, [guest()]), []);
  t.match(await checkGuestMemory(host, [guest(), other]), [
    { message: /8192 MiB for till, plant/ },
  ]);
  t.match(await checkGuestMemory(host, [other]), [{ message: /8192 MiB for plant, till/ }]);
  t.match(
    await checkGuestMemory(host, [guest('', '<memoryBacking><hugepages/></memoryBacking>')]),
    [{ message: /0 MiB of huge pages/ }],
  );
});

void t.test('only jobs that control this guest are managers', async (t) => {
  const rows = [
    ['job:/etc/crontab:@reboot root virsh -c qemu:///system start "till"', 1],
    ['job:/a/vm@till.service:ExecStart=virsh start %i', 1],
    ['job:/etc/crontab:virsh start till-test; echo till', 0],
    ['job:/etc/crontab:virsh dumpxml till', 0],
    ['disk:/etc/libvirt/qemu/till.xml\ndisk:/etc/libvirt/qemu/copy.xml', 1],
    ['defined:', 1],
  ] as const;
  for (const [sh, count] of rows)
    t.equal((await findGuestManagers(hostWith({ sh }), guest())).length, count, sh);
});

void t.test('a migration uses the recorded login', async (t) => {
  const peer = { node: 'hatwo', address: '10.0.0.2' };
  const publicKey = 'ssh-ed25519 AAAA';
  const host = hostWith({
    'peers.json': JSON.stringify([
      { node: 'hatwo', user: 'admin', port: 2222, hostKeys: [publicKey], publicKey },
    ]),
    capabilities: '<capabilities><host><uuid>1</uuid></host></capabilities>',
  });
  const login = await connectGuestPeer(host, peer);
  t.match(
    login.ok && login.value.libvirtCommand.join(' '),
    /admin -p 2222 -- 10.0.0.2 sudo -n virt/,
  );
  t.match(await checkGuestMigration(host, peer), [{ message: /same UUID/ }]);
  t.match(await checkGuestMigration(hostWith({}), peer), [{ message: /crm cluster trust/ }]);
});

void t.test('a network that is local to each host gets a warning', async (t) => {
  const domain = guest("<interface type='network'><source network='default'/></interface>");
  const warnings = (forward: string): Promise<unknown> =>
    localNetworkWarnings(hostWith({ 'default.xml': `<network>${forward}</network>` }), domain);
  for (const forward of ["<forward mode='nat'/>", '<forward/>'])
    t.match(await warnings(forward), [{ message: /default \(NAT\)/ }]);
  t.same(await warnings("<forward mode='bridge'/>"), []);
});

void t.test('the devices that a guest opens must exist', async (t) => {
  const domain = guest('<rng><backend>/dev/hwrng</backend></rng>');
  t.same((await examineGuestHost(hostWith({}), domain)).files, ['/dev/hwrng']);
});
