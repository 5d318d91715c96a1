/**
 * Tests what a Compose project needs from a node, and what it leaves there. Debian 13's Compose has no hooks; to test
 * them too, set HOLDFAST_TEST_COMPOSE to the binary of Compose 2.30 or later.
 */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const FILE = '/opt/shop/compose.yaml';
const SETUP = `setup service --compose ${FILE} --disk ${MOCK_DISK} --data new --mount /srv/shop --address 10.78.0.100 --check http://10.78.0.100:8080/log --yes`;
const BASE = 'image: localhost/shop:1, restart: always';
const PROJECT = `services:
  web: { ${BASE}, network_mode: host, volumes: [./consume:/data, '/var/run/docker.sock:/engine:ro'] }
  queue: { ${BASE}, network_mode: none, runtime: nested, volumes: ['/etc/timezone:/etc/timezone:ro'] }
`;
const TIED = `${PROJECT}  tied: { ${BASE}, devices: [/dev/ttyUSB7], logging: { driver: loki }, runtime: runsc, cpus: 999,
    ports: ['10.78.0.77:81:81', '10.78.0.100:82:82'], security_opt: ['seccomp:rules.json'], networks: [lan],
    blkio_config: { device_read_bps: [{ path: /dev/sdzz, rate: 1mb }] } }
  free: { ${BASE}, devices: [/dev/null], logging: { driver: gelf }, cpus: 0.5 }
networks:
  lan: { driver: macvlan, driver_opts: { parent: lan7 } }
`;
const HOOKED = `${PROJECT}  hooked: { ${BASE}, network_mode: none, hostname: h, volumes: [./hooks:/data],
    post_start: [{ command: [/bin/sh, -c, 'sleep 1; echo post >>/data/log'] }],
    pre_stop: [{ command: [/bin/sh, -c, 'echo pre >>/data/log'] }, { command: /bin/false }] }
`;
const NEEDS = [
  /ttyUSB7/,
  /driver loki/,
  /runtime runsc/,
  /999 CPUs/,
  /10\.78\.0\.77/,
  /rules\.json/,
  /lan7/,
  /sdzz/,
];
const HOSTNAME = 'docker exec shop-queue-1 /bin/hostname';

async function refuseTies(t: Test, { one }: SystemdHosts): Promise<void> {
  await one.write(FILE, TIED);
  const { code, err } = await one.crm(SETUP);
  t.equal(code, 1);
  for (const need of NEEDS) t.match(err, need);
  t.notMatch(err, /service (free|queue)|port on 10\.78\.0\.100/);
}

async function takeOver(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await one.write(FILE, PROJECT);
  await one.must(`docker compose -f ${FILE} up -d --pull never`);
  const name = await one.must(HOSTNAME);
  t.match(await one.must(`crm ${SETUP} 2>&1`), /WARNING.*socket through \/var\/run\/docker\.sock/);
  await one.must('crm --wait resource move shop haone; echo invoice >/opt/shop/consume/scan');
  t.not((await two.run('mkdir -p /opt/shop/consume')).code, 0, 'the standby accepts no file');
  await one.must('crm --wait resource move shop hatwo; crm --wait resource clear shop');
  t.equal(await two.must(HOSTNAME), name);
  t.equal(await two.must('docker exec shop-web-1 /bin/cat /data/scan'), 'invoice\n');
  t.equal((await two.run('test -e /etc/timezone')).code, 1);
  t.match(await one.must('crm setup deploy shop --dry-run'), /already deployed/);
  t.notMatch(
    await one.until('crm status', /Failover: ready/),
    /new files|would stay|begins without/,
  );
}

async function reportLaterState(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await two.must(`set -e; rm /opt/shop/consume; mkdir /opt/shop/consume; touch -d 2001-01-01 /opt/shop/consume/late
    docker run -d --pull never --name child --network none localhost/shop:1
    docker exec shop-queue-1 /bin/touch /data/queue.db`);
  for (const finding of [
    /consume has new files/,
    /with their volumes: child;/,
    /keeps \/data\/queue\.db/,
  ])
    await one.until('crm status', finding);
  t.match(await one.crm('cluster health'), { code: 1, out: /consume has new files/ });
  await two.must(
    'docker rm -f child; rm /opt/shop/consume/late; crm --wait resource restart shop-service',
  );
  t.equal(await two.must('readlink /opt/shop/consume'), '/srv/shop/binds/consume\n');
  await one.write(FILE, TIED);
  const { out, err } = await one.crm('resource preflight shop-service');
  for (const need of NEEDS) t.match(out + err, need);
  await one.write(FILE, PROJECT);
}

async function runHooks(t: Test, hosts: SystemdHosts): Promise<void> {
  const binary = process.env['HOLDFAST_TEST_COMPOSE'];
  if (binary === undefined) return;
  copyFileSync(binary, join(hosts.share, 'docker-compose'));
  await hosts.each((host) =>
    host.must('install -Dt /usr/local/lib/docker/cli-plugins /srv/share/docker-compose'),
  );
  await hosts.two.write(FILE, HOOKED);
  await hosts.two.must('crm setup deploy shop --yes && crm --wait resource stop shop-service');
  t.equal(await hosts.two.must('cat /opt/shop/hooks/log'), 'start h\npost\npre\nstop h\n');
}

async function remove(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await one.must('crm setup remove shop --yes');
  for (const host of [one, two]) t.equal(await host.must('find /opt/shop -type l'), '');
}

void t.test('state follows the project, or is reported', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await startEngine(hosts, 'docker');
  await hosts.each((host) => host.must('rm -f /etc/timezone'));
  for (const stage of [refuseTies, takeOver, reportLaterState, runHooks, remove])
    await stage(t, hosts);
});
