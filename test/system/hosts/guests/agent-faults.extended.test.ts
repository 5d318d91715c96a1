/** Tests ocf:holdfast:vm with real libvirt on hosts that are incomplete, firewalled or hung. */
import { bootEnginePair, missingEngines } from '@holdfast/harness/engines.js';
import t from 'tap';
import { callAgent, CONFIG, migrate, prepareGuest } from './agent-pair.ts';

const firewall = (verdict: string): string =>
  `nft 'table inet test { chain input { type filter hook input priority 0; tcp dport 49152-49215 tcp flags == syn ${verdict}; }; }'`;

void t.test('faults of a host', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two } = hosts;
  await prepareGuest(hosts);

  await t.test('preflight names what is missing', async (t) => {
    t.notMatch(await callAgent(two, 'preflight'), /warning|exit [^0]/);
    const devices = `<interface type="bridge"><source bridge="br9"/></interface><disk device="cdrom"><source file="/a.iso"/></disk>`;
    await two.must(`sed 's/q35/pc-q35-99.0/; s|<devices>|&${devices}|' ${CONFIG} >/root/other.xml`);
    await one.must('mv /etc/holdfast/ssh/id_ed25519 /root');
    t.match(
      await callAgent(two, 'preflight', 'config=/root/other.xml'),
      /machine type.*br9 does not exist.*a.iso does not exist.*migration to hatwo would fail/s,
    );
    await one.must('mv /root/id_ed25519 /etc/holdfast/ssh');
  });

  await t.test('a leftover definition does not prevent a start', async (t) => {
    await one.must(`virsh define ${CONFIG}`);
    t.equal(await callAgent(one, 'start'), 'exit 0');
  });

  await t.test('a migration whose connection breaks leaves the guest running', async (t) => {
    const migrating = callAgent(one, 'migrate_to', 'migration_speed=1');
    await one.until('virsh domjobinfo till', /Data processed/);
    await one.must(
      `nft 'table inet cut { chain output { type filter hook output priority 0; tcp dport { 22, 49152-49215 } reject with tcp reset; }; }'`,
    );
    t.match(await migrating, /exit 75/);
    await one.must('nft delete table inet cut');
    t.match(await callAgent(two, 'stop'), /exit 0/);
  });

  await t.test('a migration passes a firewall', async (t) => {
    await two.must(firewall('drop'));
    await one.must(firewall('reject'));
    t.equal(await migrate(one, two), 'exit 0,exit 0,exit 0');
    t.match(await migrate(two, one, 'migration_transport=auto'), /over SSH\nexit 0,exit 0,exit 0/);
  });

  await t.test('a target without libvirtd leaves the guest running', async (t) => {
    await two.must("systemctl stop 'libvirtd*'");
    t.match(await callAgent(one, 'migrate_to'), /exit 75/);
  });

  await t.test('a frozen QEMU fails, and is killed', async (t) => {
    await one.must('kill -STOP $(cat /run/libvirt/qemu/till.pid)');
    t.match(await callAgent(one, 'monitor'), /does not respond\nexit 1/);
    t.match(await callAgent(one, 'stop', 'shutdown_timeout=120s'), /does not respond\nexit 0/);
    t.equal(await callAgent(one, 'start'), 'exit 0');
  });

  await t.test('a hung libvirtd fails neither the monitor nor the stop', async (t) => {
    await one.must('systemctl kill --kill-whom=main --signal=STOP libvirtd');
    t.match(await callAgent(one, 'monitor'), /libvirt-unavailable.*\n.*monitor-unknown.*\nexit 0/);
    t.match(await callAgent(one, 'stop'), /libvirt is not available.*\nexit 0/);
    await one.must('systemctl kill --kill-whom=main --signal=CONT libvirtd');
  });
});
