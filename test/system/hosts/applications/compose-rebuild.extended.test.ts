/** A Compose project is repaired from its deployed version, and rebuilt from a backup. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { guideProject } from '../../../acceptance/guide/containers.ts';

const FILE = '/opt/shop/compose.yaml';
const SETUP = `crm setup service --compose ${FILE} --address 10.78.0.100 --disk ${MOCK_DISK} --mount /srv/shop --data new --yes`;
const REMOVE_IMAGES = 'docker rmi --force $(docker images --quiet localhost/shop:1)';
const CHECK = `test -f ${FILE}; docker image inspect localhost/shop:1`;

void t.test('a Compose project is repaired and rebuilt', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two } = hosts;
  await installMockDrbd(hosts);
  await startEngine(hosts, 'docker');
  await one.write(FILE, guideProject(hosts).replace('shop:1', 'localhost/shop:1'));
  await one.must(SETUP);
  t.match(await one.must(`${SETUP} --json`), '"changed": false');

  const standby = (await one.must('docker ps --quiet')) === '' ? one : two;
  await standby.must(`rm -r /opt/shop; ${REMOVE_IMAGES}`);
  t.match(await standby.must(`${SETUP} --json`), '"changed": true');
  await standby.must(CHECK);
  t.match(await standby.must(`${SETUP} --json`), '"changed": false');

  await one.must('crm cluster backup /srv/share/cluster.tar.gz; crm --force cluster stop --all');
  await two.must(`docker container prune --force; ${REMOVE_IMAGES}`);
  await hosts.each((host) =>
    host.must(`rm -r /opt/shop /var/lib/holdfast-setup
      crm cluster restore --force /srv/share/cluster.tar.gz`),
  );
  await untilPairOnline(hosts);
  t.match(await two.must('crm setup rebuild --yes'), 'crm resource start shop-service');
  await two.must(CHECK);
  t.same(await hosts.each((host) => host.must('docker ps --quiet')), ['', '']);
  await one.must('crm resource start shop-service');
  await one.until('crm status', /shop-service.*Started/);
  t.match(await one.must(`${SETUP} --json`), '"changed": false');
});
