/** Tests ocf:holdfast:compose in a cluster, with real Docker on the mock DRBD. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { cutPower, drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { checkSingleContainers, SIDECARS } from './agent-recovery.ts';

const PROJECT = `services:
  web:
    image: localhost/shop:1
    restart: always
    network_mode: host
    command: [/bin/sh, -c, 'test ! -e /node/broken && exec app']
    volumes: [orders:/data, '/etc/shop:/node:ro']
${SIDECARS}
volumes:
  orders:
`;
const RESOURCE = `primitive app ocf:holdfast:compose params file=/opt/shop/compose.yaml project=shop volume_directory=/srv/shop op start timeout=120s op stop timeout=120s op monitor interval=10s timeout=40s
modgroup shop add app
commit
`;
const GET = "curl -fsS -m 5 --noproxy '*' 10.78.0.100:8080/orders";
const READINESS = 'crm cluster health; crm status';

const untilStarted = (host: SystemdHost): Promise<string> =>
  host.until('sleep 1; crm_mon -1', new RegExp(`\\* app\\s.*Started ${host.name}`));

void t.test('a Compose project in a cluster', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two, client } = hosts;
  await startEngine(hosts, 'docker');
  await installMockDrbd(hosts);
  await hosts.each((host) => host.must('mkdir /etc/shop'));
  await hosts.each((host) => host.write('/opt/shop/compose.yaml', PROJECT));
  await one.must(
    `crm setup service --name shop --disk ${MOCK_DISK} --data new --mount /srv/shop --address 10.78.0.100 --service '/bin/sleep infinity' --yes`,
  );
  await one.must('crm --wait configure', RESOURCE);
  const [first, second] = (await one.exists('/srv/shop/volumes')) ? [one, two] : [two, one];
  await first.must('docker exec shop-web-1 sh -c "echo order-1 >/data/orders"; sync -f /srv/shop');

  await t.test('the standby needs the same image', async (t) => {
    await second.must('docker image prune -af');
    t.match(await first.until(READINESS, /NOT ready.*is missing/), 'image localhost/shop:1');
    await second.must('tar -c /etc/hostname | docker import - localhost/shop:1');
    t.match(await first.until(READINESS, /NOT ready.*differ/), 'image localhost/shop:1');
    await second.must('docker load --input /srv/share/shop-docker.tar');
    await first.until(READINESS, /Failover: ready/);
  });

  await checkSingleContainers(t, first);

  await t.test('after a power cut, one node runs the project despite a sidecar', async (t) => {
    await cutPower(hosts, first);
    await untilStarted(second);
    t.equal(await client.until(GET), 'order-1\n');
    await second.until('crm status', /shop-uploader-1 exited with status 1/);
    await second.must('rm /srv/share/uplink-down');
    await second.until('sleep 1; crm_mon -1', new RegExp(`Unpromoted: . ${first.name}`));
    await first.untilBooted();
    t.equal(await first.must('docker ps --quiet; ls -A /srv/shop'), '');
  });

  await t.test('the project moves away from a dead engine without fencing, and back', async (t) => {
    const before = await hosts.fencings();
    await second.must(`sed -i 's/^{/{ "live-restore": true,/' /etc/docker/daemon.json
      systemctl reload docker`);
    await second.until('docker info', /Live Restore Enabled: true/);
    await second.must('systemctl stop docker.socket docker; pgrep -x httpd');
    await first.must(`crm --wait --force resource move shop ${first.name}`);
    await untilStarted(first);
    t.equal((await second.run('pgrep -x httpd')).code, 1);
    await first.must('docker exec shop-web-1 sh -c "echo order-2 >>/data/orders"');
    await second.must(
      `systemctl start docker; crm --wait --force resource move shop ${second.name}`,
    );
    await untilStarted(second);
    t.equal(await client.until(GET), 'order-1\norder-2\n');
    t.same([await hosts.fencings(), drbdRefusals(hosts)], [before, []]);
  });

  await t.test('a project without a check moves if its server cannot run', async (t) => {
    await second.must('crm --wait resource clear shop');
    await second.until('crm status', /Failover: ready/);
    await second.must('touch /etc/shop/broken; docker kill shop-web-1');
    await untilStarted(first);
    t.equal(await client.until(GET), 'order-1\norder-2\n');
  });
});
