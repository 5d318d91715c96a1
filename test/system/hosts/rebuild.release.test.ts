/** A repeated recipe repairs its hosts, and only `crm setup rebuild` creates empty storage. */
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import {
  expectData,
  findFileServer,
  loseAndRebuild,
  openShop,
  PACKAGES,
  rebuildWithOneCopy,
  SETUP_DATABASE,
  SETUP_FILES,
  SETUP_SHOP,
} from '../../acceptance/volumes/rebuild.ts';

const RECIPES = [SETUP_DATABASE, SETUP_SHOP, SETUP_FILES];
const DROP_IN = '/etc/systemd/system/postgresql.service.d/holdfast-db.conf';
const SECRET = '/var/lib/pacemaker/lrm/secrets/db/password';
const RESOURCE = '/etc/drbd.d/files.res';
const PROCESSES =
  'systemctl show --property InvocationID shop smbd; head -n 1 /var/lib/postgresql/db/postmaster.pid';

const skip = missingSystemdHosts(PACKAGES);

void t.test('a database, an application and a share', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await installMockDrbd(hosts);
  await openShop(hosts);
  const active = await findFileServer(hosts);
  const standby = hosts.peerOf(active);

  await t.test('a repair restores what is missing, and restarts nothing', async (t) => {
    const processes = await hosts.each((host) => host.must(PROCESSES));
    await active.must(`echo '# edited' | tee -a ${DROP_IN} >>${RESOURCE}`);
    for (const recipe of RECIPES) t.match(await two.must(`${recipe} --json`), '"changed": false');
    await hosts.each((host) => host.must('systemctl enable shop smbd'));
    await standby.must(`chattr -i /srv/files || true; rm -r /srv/files ${DROP_IN} ${RESOURCE}
      echo auto >$(echo /etc/postgresql/*/main/start.conf)`);
    t.equal((await two.run(SETUP_FILES.replace('--yes', ''))).code, 107);
    for (const recipe of RECIPES) t.match(await two.must(`${recipe} --json`), '"changed": true');
    for (const recipe of RECIPES) t.match(await two.must(`${recipe} --json`), '"changed": false');
    await standby.must(`ls /srv/files ${DROP_IN}; grep ^manual /etc/postgresql/*/main/start.conf`);
    t.equal(await standby.must(`stat -c %a ${RESOURCE}`), '600\n');
    t.match(await active.read(DROP_IN), '# edited');
    for (const host of hosts.all)
      t.equal((await host.run('systemctl is-enabled shop smbd')).out, 'disabled\ndisabled\n');
    t.same(await hosts.each((host) => host.must(PROCESSES)), processes);
    await expectData(hosts);
  });

  // The cluster stops an instance whose secret is missing.
  await t.test('a repair restores a secret, and clears the failure', async (t) => {
    await two.must(`rm ${SECRET}`);
    await two.until('crm status', /Unable to load CIB secrets/);
    t.match(await two.must(SETUP_DATABASE), 'clear the failures');
    t.equal(await two.must(`stat -c %a ${SECRET}`), '600\n');
    await one.until('crm status', /Failover: ready/);
  });

  await t.test('--data new --yes creates nothing while the data is out of reach', async (t) => {
    await one.must('crm --wait resource stop files-volumes db-clone');
    const hide = `mv ${MOCK_DISK} /root/disk; mv /var/lib/postgresql/db /root/db`;
    await one.must(hide);
    t.match(await two.run(SETUP_FILES), { code: 1, err: /haone: / });
    await two.must(hide);
    t.match(await two.run(SETUP_FILES), { code: 1, out: /^(?![^]*\[1\/)/ });
    t.match(await two.run(SETUP_DATABASE), { code: 1, err: /neither node has the data of db/ });
    t.match(await two.crm('setup rebuild --yes'), { code: 1, err: /nothing to rebuild/ });
    await hosts.each((host) =>
      host.must(`mv /root/disk ${MOCK_DISK}; mv -T /root/db /var/lib/postgresql/db`),
    );
    await one.must('crm --wait resource start files-volumes db-clone');
    await expectData(hosts);
    await one.must('systemctl stop ssh');
    t.match(await two.run(SETUP_DATABASE), { code: 1, err: /haone/ });
    await one.must('systemctl start ssh');
  });

  await t.test('both nodes are lost', async (t) => {
    await t.resolves(
      loseAndRebuild(hosts, async () => {
        await hosts.client.must(`cd /run/site/share/drbd/0; rm has-data
          for each in device haone hatwo; do blkdiscard --force $each; done`);
        await hosts.each((host) => host.must(`bash /srv/share/drbd/install.sh ${MOCK_DISK}`));
      }),
    );
  });

  await t.test('one node still has its data', async (t) => {
    await t.resolves(rebuildWithOneCopy(hosts));
  });
});
