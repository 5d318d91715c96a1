/** `crm setup service --with`, beside PostgreSQL and on the volume (mock DRBD) of another service. */
import { drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const skip = missingSystemdHosts(['postgresql']);

const UNIT = `[Service]
DynamicUser=yes
ExecStartPre=/usr/bin/test ! -e /run/broken
ExecStart=/usr/bin/python3 -m http.server 8080
`;
const STARTED_AT = `PGPASSWORD=tiger psql -XAtq -h 10.78.0.110 -U postgres -c 'select pg_postmaster_start_time()'`;
const SETTLED = 'crm_resource --wait; crm_mon -1r';

void t.test('an application follows another resource', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await installMockDrbd(hosts);
  await hosts.each(async (host) => {
    await host.install('postgresql', 'e2fsprogs');
    await host.write('/etc/systemd/system/app.service', UNIT);
  });

  await t.test('the primary moves only for an application that has once worked', async (t) => {
    await one.must(
      'crm setup postgres --address 10.78.0.110 --data new --password-file - --yes',
      'tiger\n',
    );
    const startedAt = await one.must(`touch /run/broken; ${STARTED_AT}`);
    const failed = await one.crm(
      'setup service --with db --service app.service --check http://10.78.0.110:8080/ --yes',
    );
    t.match(failed.err, 'app-service_start_0 failed on haone');
    t.match(await one.must(SETTLED), 'Promoted: [ haone ]');
    await one.must('rm /run/broken; crm setup service --yes; crm --wait resource stop app');
    t.equal(
      await one.must(STARTED_AT),
      startedAt,
      'neither the setup nor a stop affects the database',
    );

    await one.must('touch /run/broken; crm resource start app');
    t.match(await one.until(SETTLED, /app-service.*Started hatwo/), 'Promoted: [ hatwo ]');
    await two.must('touch /run/broken; systemctl kill app');
    t.match(await one.until(SETTLED, /app-service start on hatwo/), 'Promoted: [ hatwo ]');
    await one.must('crm setup remove app --yes');
  });

  await t.test('a second service shares a volume', async (t) => {
    await one.must(`crm setup service --disk ${MOCK_DISK} --data new --mount /srv/shop --address 10.78.0.101 --service 'sleep 1d' --service 'sleep 2d' --yes
      crm setup service --with shop-volume --mount /srv/shop/jobs --name jobs --user nobody --service "sh -c 'hostname >>log; exec sleep 3d'" --yes`);
    const [from, to] = (await one.exists('/srv/shop/jobs')) ? [one, two] : [two, one];
    await one.must(`crm --wait resource move jobs ${to.name}`);
    t.equal(await to.read('/srv/shop/jobs/log'), `${from.name}\n${to.name}\n`);
    await one.must('crm --wait resource stop shop-service');
    t.match(await one.must(SETTLED), /jobs-service.*Started/);
    t.same(drbdRefusals(hosts), []);
  });
});
