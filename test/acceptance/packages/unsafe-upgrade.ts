/**
 * Upgrades a database that was configured by hand with the unsafe defaults of 0.6.0, node by node and under a writing
 * client, and also downgrades it once. Then causes the failures that those defaults did not survive.
 */
import assert from 'node:assert/strict';
import {
  formPair,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { LATEST_RELEASE } from '../../compatibility/build-release.ts';
import { log } from '../volumes/drbd.ts';
import { ADDRESS, installRelease, psql, upgradeInTurn, Writer } from './upgrade-steps.ts';

const SECOND_PDU = { name: 'right', kind: 'snmp', address: '10.78.0.253', port: 161 };

const WORKER = `[Service]
ExecStart=/bin/sh -c 'while :; do hostname >>/srv/share/work; sleep 0.2; done'
[Install]
WantedBy=multi-user.target
`;

/** No delay, no common level, no `synchronous`, an enabled unit, and a password in a command line. */
const DATABASE = `primitive right stonith:fence-pdu params ip=${SECOND_PDU.address} community=private pcmk_host_map="haone:1;hatwo:2"
primitive db ocf:holdfast:postgres \\
  params pgdata=/var/lib/postgresql/main create_on=haone password=tiger addresses="haone:10.78.0.1 hatwo:10.78.0.2" \\
  op start timeout=120s op stop timeout=60s op promote timeout=120s op demote timeout=120s op notify timeout=60s \\
  op monitor interval=2s timeout=30s role=Promoted op monitor interval=3s timeout=30s role=Unpromoted
clone databases db meta promotable=true notify=true
primitive address ocf:holdfast:address params ip=${ADDRESS} op monitor interval=5s
primitive worker systemd:worker op monitor interval=5s
primitive report ocf:holdfast:service params command="/usr/bin/env -u -pSWORDFISH sleep infinity" op monitor interval=5s
group site address worker
colocation site-with-db inf: site databases:Promoted
order db-before-site Mandatory: databases:promote site:start
commit
`;

async function configureDatabase(hosts: SystemdHosts): Promise<void> {
  const { one, client } = hosts;
  await hosts.each(async (host) => {
    await host.must(`mkdir -p /etc/postgresql-common
      echo create_main_cluster = false >/etc/postgresql-common/createcluster.conf`);
    await host.install('-o Dpkg::Options::=--force-confold', 'postgresql');
    await host.must('cat >/etc/systemd/system/worker.service; systemctl enable worker', WORKER);
  });
  await one.must(`for id in $(crm configure show | awk '/stonith:/ { print $2 }'); do
    crm resource param $id delete pcmk_delay_base || true; done`);
  await one.must('crm --force configure', DATABASE);
  await client.until(psql('create table if not exists orders (n int)'));
  assert.match((await one.run('crm verify')).err, /power supplies[^]*no fence device has a delay/);
}

async function assertUnitStaysOff(hosts: SystemdHosts, standby: SystemdHost): Promise<void> {
  await standby.must(': >/srv/share/work');
  await standby.reboot();
  await untilPairOnline(hosts);
  const workers = new Set((await standby.read('/srv/share/work')).trim().split('\n'));
  assert.deepEqual([...workers], [hosts.peerOf(standby).name], 'the unit ran on the standby');
}

async function upgradeDatabase(hosts: SystemdHosts, writer: Writer): Promise<void> {
  const { one, two, client } = hosts;
  const untilReplicating = async (state = /streaming/): Promise<void> => {
    await writer.untilServed();
    await client.until(psql("select state || ' ' || sync_state from pg_stat_replication"), state);
  };
  await untilReplicating(/streaming async/);
  await upgradeInTurn(hosts, untilReplicating);
  await upgradeInTurn(hosts, untilReplicating, {
    version: LATEST_RELEASE.version,
    file: '/srv/share/released.deb',
  });
  await upgradeInTurn(hosts, untilReplicating);
  const status = await one.must('crm fence status');
  log(status);
  assert.match(status, /form one level[^]*hatwo waits 15s longer than configured/);
  const report = await one.must('crm report /tmp/report.tar.gz >&2; tar -xzOf /tmp/report.tar.gz');
  assert.ok(report.includes('/usr/bin/env') && !report.includes('SWORDFISH'), 'the report leaks');

  // The upgrade has moved the services to hatwo, which loses a split.
  await untilReplicating(/streaming (sync|quorum)/);
  await assertUnitStaysOff(hosts, one);
  await untilReplicating(/streaming (sync|quorum)/);
  await two.must('systemctl is-active worker');
  log('splitting the pair');
  await hosts.partition(['haone', 'hatwo']);
  await one.until('systemctl is-active worker');
  await writer.untilServed();
  await writer.stop();
  writer.assertStored(await client.must(psql('select n from orders')));
  const orders = (await hosts.fencings()).map(
    (each) => `${each.device ?? ''} ${'outlet' in each ? each.outlet : ''}`,
  );
  assert.deepEqual([...new Set(orders)].sort(), ['pdu 2', 'right 2']);
}

export function upgradeUnsafeDatabase(): Promise<void> {
  const devices = [{ ...SECOND_PDU, feeds: ['haone', 'hatwo'] }];
  return withHosts({ isInstalled: false, devices }, async (hosts) => {
    await installRelease(hosts);
    await formPair(hosts);
    await configureDatabase(hosts);
    const writer = new Writer((order) =>
      hosts.client.run(psql(`insert into orders values (${order})`)),
    );
    await upgradeDatabase(hosts, writer).finally(() => writer.stop());
  });
}
