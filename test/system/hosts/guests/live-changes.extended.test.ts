/** Changes a running guest behind the cluster's back, and follows the advice of each finding. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { createGuestBridge, defineGuest } from '@holdfast/harness/guests.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import t from 'tap';

const IMAGES = '/var/lib/libvirt/images';
const SETUP = `crm setup vm till --disk ${MOCK_DISK} --local-network accept`;
const CHECK = "--check 'http://10.78.0.110/?token=Zeh9'";
const NETWORK = `<network><name>inner</name><forward mode='bridge'/><bridge name='br0'/></network>`;
const DEVICES = `<disk type='file' device='cdrom'><target dev='hdc'/></disk><controller type='scsi' model='virtio-scsi'/>
  <interface type='network'><source network='inner'/><rom enabled='no'/></interface>`;
const CLEAN = /^(?!.*next start).*Failover: ready/s;

void t.test('state that stays on one host is reported', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one } = hosts;
  await installMockDrbd(hosts);
  await startEngine(hosts, 'libvirt');
  await createGuestBridge(hosts, 'eth0');
  await hosts.each((host) =>
    host.must(
      'virsh net-define <(cat) && virsh net-start inner && virsh net-autostart inner',
      NETWORK,
    ),
  );
  // These hosts cannot start a NAT network, so only its stored definition has NAT.
  await one.must(
    `virsh net-define <(virsh net-dumpxml inner | sed "s/'bridge'/'nat'/; s|<bridge .*|<ip address='192.0.2.1'/>|")`,
  );
  await defineGuest(hosts, 'till', { devices: DEVICES });
  const expectMasked = async (options: string): Promise<void> => {
    const { out, err } = await one.run(`${SETUP} ${CHECK} ${options}`);
    t.match(out + err, /^(?!.*Zeh9).*token=\*{6}/s, `the token is masked with ${options}`);
  };
  const refused = await one.run(`${SETUP.replace(' --local-network accept', '')} --yes`);
  t.match(refused, { code: 1, err: /add --local-network accept/ });
  await expectMasked('--dry-run --json');
  t.match(await one.must(`${SETUP} --yes 2>&1`), /network inner \(NAT\) is local/);
  await expectMasked('--yes --json');
  await one.until('crm status', CLEAN);

  const rows = [
    [`attach-disk till ${IMAGES}/extra sda`, /virsh detach-disk till sda/],
    [`blockcopy till vda ${IMAGES}/copy --wait --pivot`, /xmllint .*?--pivot/],
  ] as const;
  await one.must(`truncate -s 1M ${IMAGES}/extra`);
  for (const [change, advice] of rows) {
    await one.must(`virsh ${change}`);
    const status = await one.until('crm status', /Failover: not ready.*without replication/is);
    t.match(status, advice);
    await one.must(advice.exec(status)?.[0] ?? 'false');
    await one.until('crm status', CLEAN);
  }
  await one.must(`virsh change-media till hdc ${IMAGES}/extra --insert`);
  await one.until('crm status', /lacks: medium \S+extra;/);
});
