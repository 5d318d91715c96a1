/**
 * Upgrades pairs that were configured by hand with the unsafe defaults of 0.6.0, node by node and under a writing
 * client. The database is also downgraded once. Then causes the failures that those defaults did not survive.
 */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { installedVersion } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  formPair,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { LATEST_RELEASE, releasedPackage } from '../../compatibility/build-release.ts';
import { IN_SYNC, log, untilDrbd } from '../volumes/drbd.ts';

const ADDRESS = '10.78.0.100';
const SECOND_PDU = { name: 'right', kind: 'snmp', address: '10.78.0.253', port: 161 };
const WAIT = { intervalMs: 1000, timeoutMs: 240_000 };

/** Writes numbered orders from outside the pair, and remembers those that were acknowledged. */
class Writer {
  readonly acknowledged: number[] = [];
  #isRunning = true;
  readonly #done: Promise<void>;

  constructor(write: (order: number) => Promise<{ readonly code: number | null }>) {
    this.#done = (async () => {
      for (let order = 1; this.#isRunning; order += 1) {
        if ((await write(order)).code === 0) this.acknowledged.push(order);
        await sleep(300);
      }
    })();
  }

  async untilServed(): Promise<void> {
    const count = this.acknowledged.length + 10;
    await eventually('orders are acknowledged', () => this.acknowledged.length > count, WAIT);
  }

  stop(): Promise<void> {
    this.#isRunning = false;
    return this.#done;
  }

  assertStored(lines: string): void {
    const stored = new Set(lines.split('\n').map(Number));
    assert.deepEqual(
      this.acknowledged.filter((order) => !stored.has(order)),
      [],
      'orders were lost',
    );
    log(`all ${this.acknowledged.length} acknowledged orders can be read`);
  }
}

async function installRelease(hosts: SystemdHosts): Promise<void> {
  copyFileSync(await releasedPackage(LATEST_RELEASE), join(hosts.share, 'released.deb'));
  await hosts.each((host) =>
    host.install('/srv/share/released.deb', '/srv/holdfast/holdfast-runtime_*'),
  );
  await formPair(hosts);
}

/** `settle` waits until the pair could lose either node. */
async function upgradeInTurn(
  hosts: SystemdHosts,
  settle: () => Promise<void>,
  { version, file } = { version: installedVersion(), file: '/srv/holdfast/holdfast_*' },
): Promise<void> {
  await settle();
  for (const host of [hosts.two, hosts.one]) {
    log(`installing ${version} on ${host.name}`);
    await host.install('--allow-downgrades', file);
    await host.must('systemctl restart holdfast');
    const daemon = await host.must('ps -o args= "$(systemctl show -P MainPID holdfast)"');
    assert.match(daemon, new RegExp(`/holdfast/${version}-`));
    await untilPairOnline(hosts);
    await settle();
  }
  assert.deepEqual(await hosts.fencings(), [], 'a node was fenced');
  assert.doesNotMatch(await hosts.one.must('crm_mon -1f'), /Failed/);
}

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

const psql = (statement: string): string =>
  `PGCONNECT_TIMEOUT=3 PGPASSWORD=tiger timeout 10 psql -XAtq -h ${ADDRESS} -U postgres -c "${statement}"`;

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
    await configureDatabase(hosts);
    const writer = new Writer((order) =>
      hosts.client.run(psql(`insert into orders values (${order})`)),
    );
    await upgradeDatabase(hosts, writer).finally(() => writer.stop());
  });
}

/** DRBD's file has no fencing policy. */
const DRBD_FILE = `resource r0 {
  protocol C;
  device /dev/drbd0;
  disk /dev/disk/by-id/test-disk;
  meta-disk internal;
  on haone { address 10.78.0.1:7788; }
  on hatwo { address 10.78.0.2:7788; }
}
`;

const CLASSIC_PAIR = `op_defaults timeout=240s
primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted
clone disks disk meta promotable=true notify=true promoted-max=1 clone-max=2
primitive data ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv/data fstype=ext4 op monitor interval=60s
colocation data-with-disk inf: data disks:Promoted
order disk-before-data Mandatory: disks:promote data:start
commit
`;

async function configureClassicPair(hosts: SystemdHosts): Promise<void> {
  await hosts.each((host) =>
    host.must(
      'cat >/etc/drbd.d/r0.res; mkdir /srv/data; modprobe drbd; drbdadm create-md --force r0; drbdadm up r0',
      DRBD_FILE,
    ),
  );
  await untilDrbd(hosts.one, /cs:Connected/);
  await hosts.one.must(`drbdadm -- --clear-bitmap new-current-uuid r0; drbdadm primary r0
    mkfs.ext4 -q -E nodiscard /dev/drbd0 16M; drbdadm secondary r0`);
  await hosts.each((host) => host.must('drbdadm down r0; sync'));
  await hosts.one.must('crm configure', CLASSIC_PAIR);
}

/** The test's commands use a hidden link, so this also reaches a host whose cable is cut. */
const appendOrder = (order: number): string => `cd /srv/data && mountpoint -q . &&
  echo ${order} | timeout 20 dd of=orders oflag=append,sync conv=notrunc status=none`;

export function upgradeClassicPair(): Promise<void> {
  return withHosts({ isInstalled: false, hasOwnKernel: true, diskMiB: 256 }, async (hosts) => {
    await installRelease(hosts);
    await configureClassicPair(hosts);
    let active = hosts.one;
    const writer = new Writer(async (order) => {
      const result = await active.run(appendOrder(order));
      if (result.code !== 0) active = hosts.peerOf(active);
      return result;
    });
    try {
      await upgradeInTurn(hosts, async () => {
        await writer.untilServed();
        await hosts.each((host) => untilDrbd(host, IN_SYNC));
      });
      await hosts.each((host) => host.until('drbdsetup show r0', /resource-and-stonith/));
      await writer.untilServed();
      const survivor = hosts.peerOf(active);
      log(`cutting the cable of ${active.name}`);
      await active.cut();
      await survivor.until('mountpoint /srv/data');
      await writer.untilServed();
      await writer.stop();
      writer.assertStored(await survivor.read('/srv/data/orders'));
    } finally {
      await writer.stop();
    }
  });
}
