/** Interrupts the setup, update, repair, replacement and rebuild of a unit and a database. */
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { compareWithControl, type Stage } from './interrupt.ts';
import {
  CREATE_ORDERS,
  installSoftware,
  PASSWORD,
  prepareShop,
  PSQL,
  readDatabase,
  readShop,
  SETUP_DATABASE,
  SETUP_SHOP,
} from './shop.ts';

const MOVED = '10.78.0.102';
const ARCHIVE = '/srv/share/cluster.tar.gz';

async function readBoth(hosts: SystemdHosts): Promise<void> {
  await readShop(hosts, `${MOVED}:8081`);
  await readDatabase(hosts);
}

async function replaceMachine(hosts: SystemdHosts, host: SystemdHost): Promise<void> {
  await host.wipe();
  await installSoftware(host);
  await hosts.client.must(`blkdiscard --force /run/site/share/drbd/0/${host.name}`);
  await host.must(`bash /srv/share/drbd/install.sh ${MOCK_DISK}`);
}

const REPLACEMENT: Stage = {
  line: 'setup node hatwo',
  before: async (hosts) => {
    const { one, two } = hosts;
    await two.must('crm --wait node standby hatwo; crm cluster stop');
    await replaceMachine(hosts, two);
    await two.authorizeOn(one);
    await two.must('crm cluster join haone --replace hatwo');
    await one.until('crm setup node hatwo --dry-run');
  },
  after: async (hosts) => {
    await hosts.one.must('crm node online hatwo');
    await hosts.one.until('crm status', /Failover: ready/);
    await hosts.one.must('crm --wait node standby haone');
    await readBoth(hosts);
    await hosts.one.must('crm node online haone');
  },
};

const REBUILD: Stage = {
  line: 'setup rebuild',
  before: async (hosts) => {
    await hosts.two.must(`crm cluster backup ${ARCHIVE}`);
    await hosts.each((host) => host.powerOff());
    await hosts.each((host) => replaceMachine(hosts, host));
    await hosts.client.must('cd /run/site/share/drbd/0; rm has-data; blkdiscard --force device');
    await hosts.each((host) => host.must(`crm cluster restore ${ARCHIVE}`));
    await untilPairOnline(hosts);
    await hosts.one.authorizeOn(hosts.two);
    await hosts.one.must('crm cluster trust');
  },
  after: async (hosts) => {
    await hosts.each((host) =>
      host.must(`if mountpoint /srv/shop; then echo 'order 1' >/srv/shop/orders; fi
        ! systemctl is-active shop cache`),
    );
    await hosts.one.must(`${PSQL} ${CREATE_ORDERS}; crm resource start shop-shop shop-service`);
    await readBoth(hosts);
  },
};

const STAGES: readonly Stage[] = [
  { line: SETUP_SHOP, after: readShop },
  { line: SETUP_DATABASE, secrets: PASSWORD, after: readDatabase },
  {
    line: `setup service --name shop --update --service shop.service --service cache.service --address ${MOVED} --check 8081`,
    after: readBoth,
  },
  { line: 'setup postgres --name db --update --synchronous no', after: readDatabase },
  {
    line: 'setup service --name shop',
    before: (hosts) => hosts.each((host) => host.must('systemctl enable shop cache')),
    after: readBoth,
  },
  REPLACEMENT,
  REBUILD,
];

void t.test('a unit and a database', { skip: missingSystemdHosts(['postgresql']) }, (t) =>
  compareWithControl(t, async (t) => prepareShop(await pairFor(t)), STAGES),
);
