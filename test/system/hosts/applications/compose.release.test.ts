/**
 * Follows docs/guide/containers.md with Docker and Podman, and rolls back a version that fails its check.
 * With HOLDFAST_TEST_KERNELS=1, the project publishes its port and runs on real DRBD.
 */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { installMockDrbd } from '@holdfast/harness/mock-drbd.js';
import t from 'tap';
import { guideProject, guideQuadlet } from '../../../acceptance/guide/containers.ts';
import { provideGuideDisk } from '../../../acceptance/guide/disk.ts';
import { readGuide, stepsOf } from '../../../acceptance/guide/transcript.ts';
import { missingLines } from '../../../acceptance/install/pages.ts';

const CURL = "curl -sS --noproxy '*'";
const FILE = '/opt/shop/compose.yaml';

const BROKEN_BLOG = `services:
  web:
    image: shop:2
    command: [-Z]
    entrypoint: [/bin/httpd, -f, -p, '8082', -h, /public]
    network_mode: host
    volumes: [./public:/public:ro, ./public/uploads:/uploads]
`;

const build = (variable: string): string =>
  `docker commit -c 'ENV ${variable}' $(docker create shop:1) shop:2`;

void t.test('the commands of the guide work', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two, client } = hosts;
  const follow = async (heading: string): Promise<void> => {
    for (const { host, command, expected } of stepsOf(readGuide('containers', heading))) {
      const output = await hosts.host(host).must(command.replace(/^crm .*/, '$& --yes'));
      t.same(missingLines(expected, output), [], command);
    }
  };
  await installMockDrbd(hosts);
  await provideGuideDisk(hosts, 'containers');
  await startEngine(hosts, 'docker');
  await one.must('docker tag localhost/shop:1 shop:1');
  await hosts.each((host) => host.must('docker rmi localhost/shop:1'));
  await one.write(FILE, guideProject(hosts));
  await one.must(`docker compose -f ${FILE} up -d
    docker exec shop-web-1 /bin/sh -c 'echo order-1 >/data/index.html'`);

  await one.must('docker exec shop-web-1 /bin/touch /orders.sqlite');
  const [setup] = stepsOf(readGuide('containers', 'Set up a Compose project')).filter(
    ({ command }) => command.startsWith('crm setup'),
  );
  t.match(await one.run(`${setup?.command} --yes`), {
    code: 107,
    err: /nothing was changed.*--overwrite haone:shop-web-1/,
  });
  await one.must('docker exec shop-web-1 /bin/sh -c "rm /orders.sqlite"');

  await follow('Set up a Compose project');
  t.equal(await client.must(`${CURL} 10.78.0.100:8080`), 'order-1\n');
  // The setup prefers no node, so the project may start on either.
  const isMountedOnOne = async (): Promise<boolean> =>
    (await one.run('mountpoint -q /srv/shop')).code === 0;
  const hasStartedOnOne = await isMountedOnOne();

  const repeated = `setup service --compose ${FILE} --address 10.78.0.100 --json`;
  t.match(await two.crm(repeated), { code: 0, out: /"changed": false/ });
  await two.must(`echo '# edited' >>${FILE}`);
  t.match(await two.crm(repeated), { code: 1, out: /changed: [^]*crm setup deploy shop on hatwo/ });
  await two.must(`sed -i '$d' ${FILE}`);

  await one.must(build('VERSION=2'));
  await follow('Deploy a new version');

  await two.must(`${build('PORT=9090')}; echo '# rejected' >>${FILE}; echo A=1 >/opt/shop/.env`);
  t.match(await two.crm('setup deploy shop --timeout 5s --yes'), {
    code: 1,
    err: /the service check of shop-service did not pass within 5 s/,
    out: /The deployment was rolled back/,
  });
  for (const host of [one, two]) {
    t.equal(await host.must(`cat ${FILE}`), guideProject(hosts).replace('shop:1', 'shop:2'));
    t.equal(await host.must('ls -A /opt/shop'), 'compose.yaml\n');
    t.match(await host.must('docker image inspect shop:2'), /VERSION=2/);
  }
  t.equal(await client.must(`${CURL} 10.78.0.100:8080`), 'order-1\n');
  t.equal(await isMountedOnOne(), hasStartedOnOne, 'deployments do not move the volume');
  if (!hasStartedOnOne)
    await one.must('crm --wait resource move shop haone && crm --wait resource clear shop');
  await one.until('crm status', /Failover: ready/);

  const blog = '/opt/blog/compose.yaml';
  await one.write('/opt/blog/public/uploads/photo', 'photo');
  await one.write(blog, BROKEN_BLOG);
  t.match(await one.crm(`setup service --compose ${blog} --with shop --check 8083 --yes`), {
    code: 1,
    err: /the setup is incomplete.*with a new --check/,
  });
  await one.must(`sed -i /command:/d ${blog}`);
  await two.must('crm setup service --check http://10.78.0.100:8082/uploads/photo --yes');
  t.equal(await two.read(blog), await one.read(blog), 'a resumed setup copies the correction');
  t.match(await two.must('crm setup deploy blog --dry-run'), /This version is already deployed/);
  t.equal(await client.must(`${CURL} 10.78.0.100:8082/uploads/photo`), 'photo');
  t.equal(await one.must('ls /opt/blog/public'), 'uploads\n', 'the original is not published');

  await startEngine(hosts, 'podman');
  await hosts.each((host) => host.write('/etc/containers/systemd/wiki.container', guideQuadlet()));
  await follow('Run a single container with Quadlet');
  for (const [active, standby] of [
    [one, two],
    [two, one],
  ] as const) {
    await one.must(`crm --wait resource move wiki ${active.name}`);
    await client.until(`${CURL} 10.78.0.101:8081/log`, /start/);
    t.equal(await standby.must('podman ps -q'), '');
  }
});
