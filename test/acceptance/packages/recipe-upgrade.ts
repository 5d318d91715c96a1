/** Upgrades pairs whose services `crm setup service --yes` of 0.6.0 has accepted, although they have local data. */
import assert from 'node:assert/strict';
import { startEngine } from '@holdfast/harness/engines.js';
import {
  formPair,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { log } from '../volumes/drbd.ts';
import { ADDRESS, installRelease, upgradeInTurn, Writer } from './upgrade-steps.ts';

/** No cord is in its outlets. */
const EMPTY_PDU = { name: 'empty', kind: 'snmp', address: '10.78.0.253', port: 161, metered: true };

/** Corosync 2 encrypts this ring, because the file has no `secauth`. */
const COROSYNC_2 = `totem {
  version: 2
  cluster_name: pair
  transport: udpu
  rrp_mode: none
  token: 8000
  interface {
    ringnumber: 0
    bindnetaddr: 10.78.0.0
  }
}
nodelist {
  node {
    ring0_addr: 10.78.0.1
    nodeid: 1
  }
  node {
    ring0_addr: 10.78.0.2
    nodeid: 2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
`;

const PACEMAKER_CIB = `<cib validate-with="pacemaker-2.10" epoch="5" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes><resources/><constraints/>
</configuration></cib>`;

const FENCING = `primitive pdu stonith:fence-pdu params ip=10.78.0.254 community=private \\
  pcmk_host_map="haone:1;hatwo:2" pcmk_delay_base=haone:10s op monitor interval=60s
commit
`;

async function findActive({ one, two }: SystemdHosts): Promise<SystemdHost> {
  return (await one.must('ip -o address')).includes(` ${ADDRESS}/`) ? one : two;
}

async function migrateFromCorosync2(hosts: SystemdHosts): Promise<void> {
  await hosts.one.must('head -c 128 /dev/urandom >/srv/share/authkey');
  await hosts.each(async (host) => {
    await host.write('/etc/corosync/corosync.conf', COROSYNC_2);
    await host.write('/var/lib/pacemaker/cib/cib.xml', PACEMAKER_CIB);
    await host.must(`install -m 400 /srv/share/authkey /etc/corosync
      crm --force cluster init --from-pacemaker; crm cluster enable; crm cluster start`);
  });
  await hosts.one.authorizeOn(hosts.two);
  await hosts.two.authorizeOn(hosts.one);
  await untilPairOnline(hosts);
  await hosts.one.must('crm --wait configure', FENCING);
  await hosts.each((host) => host.must(`crm fence drill ${hosts.peerOf(host).name}`));
}

async function configureRedis(hosts: SystemdHosts): Promise<void> {
  await hosts.each(async (host) => {
    await host.install('redis-server');
    const settings = 'bind 0.0.0.0\nprotected-mode no\nappendonly yes\nappendfsync always\n';
    await host.must('cat >>/etc/redis/redis.conf', settings);
  });
  await hosts.one.must(
    `crm setup service --yes --name shop --service redis-server.service --address ${ADDRESS} --check ${ADDRESS}:6379`,
  );
}

/** Waits for a finding, and returns the command that it names. */
async function fixOf(host: SystemdHost, code: string): Promise<string> {
  const json = await host.until('crm status --json', new RegExp(`"code": "${code}"`));
  const [, fix = ''] =
    new RegExp(`"code": "${code}"[^}]*"fix": "[^"]*?(crm [^"]*)"`).exec(json) ?? [];
  assert.notEqual(fix, '', `${code} names no command`);
  log(`${code}: ${fix}`);
  return fix;
}

async function assertRedisStays(active: SystemdHost, standby: SystemdHost): Promise<void> {
  const accept = await fixOf(active, 'local-data');
  for (const move of ['node standby', `resource move shop ${standby.name}`, 'resource ban shop']) {
    const { code, err } = await active.crm(move);
    assert.ok(code === 107 && err.includes(accept), `${move}: ${err}`);
  }
  await active.must(accept);
  await active.until(`! crm status --json | grep '"code": "local-data"'`);
}

async function assertOutletConfirmsNothing(
  active: SystemdHost,
  standby: SystemdHost,
): Promise<void> {
  const drill = `crm fence drill ${active.name} --really`;
  await standby.until('crm status', new RegExp(`Failover: NOT ready[^]*${drill}`));
  await active.cut();
  await standby.until('crm status --json', /"code": "fencing-failed"/);
  assert.match(await standby.must(`crm explain fence ${active.name}`), /has shown no power/);
  assert.match(await standby.must('crm_mon -1'), new RegExp(`${active.name}: UNCLEAN`));
  assert.notEqual((await standby.run('systemctl is-active redis-server')).code, 0, 'two owners');
}

/** The ring has lost its encryption in the migration, Redis has no replicated disk, and the outlets show 0 W. */
export function upgradeMigratedPair(): Promise<void> {
  const devices = [{ ...EMPTY_PDU, feeds: [null, null] }];
  return withHosts({ isInstalled: false, devices }, async (hosts) => {
    await installRelease(hosts);
    await migrateFromCorosync2(hosts);
    await configureRedis(hosts);
    const active = await findActive(hosts);
    const standby = hosts.peerOf(active);
    await active.must(`crm --wait resource param pdu set ip ${EMPTY_PDU.address}`);
    await active.until('crm status', /neither encrypted[^]* 0 W| 0 W[^]*neither encrypted/);
    const showPid = (): Promise<string> => active.must('systemctl show -P MainPID redis-server');
    const pid = await showPid();
    const redis = `timeout 5 redis-cli -e -h ${ADDRESS}`;
    const writer = new Writer((order) => standby.run(`${redis} rpush orders ${order}`));
    try {
      await upgradeInTurn(hosts, () => writer.untilServed(), { isInMaintenance: true });
      await active.must(await fixOf(active, 'unencrypted'));
      await untilPairOnline(hosts);
      for (const host of hosts.all)
        assert.doesNotMatch(await host.must('crm status'), /neither encrypted|maintenance/);
      await assertRedisStays(active, standby);
      await writer.untilServed();
    } finally {
      await writer.stop();
    }
    writer.assertStored(await standby.must(`${redis} lrange orders 0 -1`));
    assert.deepEqual(await hosts.fencings(), [], 'a node was fenced');
    await assertOutletConfirmsNothing(active, standby);
    assert.equal(await showPid(), pid, 'Redis was restarted');
  });
}

const PROJECT = '/opt/shop/compose.yaml';
const WEB = 'services:\n  web: { image: localhost/shop:1, restart: always, network_mode: host }\n';
const SAVED = 'cat /var/lib/holdfast-containers/shop/shop-web-1/*/orders.sqlite';

/** Every start creates a new container, so each order must be in a container or in a saved copy. */
export function upgradeProject(): Promise<void> {
  return withHosts({ isInstalled: false, hasEngines: true }, async (hosts) => {
    const { one, two } = hosts;
    await installRelease(hosts);
    await formPair(hosts);
    await one.authorizeOn(two);
    await startEngine(hosts, 'docker');
    await one.write(PROJECT, WEB);
    await one.must(`crm setup service --yes --compose ${PROJECT} --address ${ADDRESS} --check http://${ADDRESS}:8080/log
      crm --wait resource move shop haone; crm --wait resource clear shop`);
    const writer = new Writer(async (order) =>
      (await findActive(hosts)).run(
        `docker exec shop-web-1 sh -c 'echo ${order} >>/orders.sqlite'`,
      ),
    );
    try {
      await upgradeInTurn(hosts, () => writer.untilServed());
      // 0.6.0 has stopped this container, without saving it.
      assert.match(await one.must('docker diff shop-web-1'), /orders\.sqlite/);
      await two.must('crm --wait node standby; crm --wait node online');
      await writer.untilServed();
    } finally {
      await writer.stop();
    }
    await one.must('docker exec shop-web-1 sh -c "! grep -x 1 /orders.sqlite"');
    const saved = await hosts.each((host) => host.until(SAVED));
    const running = await one.must('docker exec shop-web-1 cat /orders.sqlite');
    writer.assertStored([...saved, running].join(''));
  });
}
