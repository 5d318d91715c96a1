/** Tests moves, reboots and unit warnings on hosts that have Docker and Podman. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { configure, installUnits, property, service } from '../units/support.ts';

const IMAGE = 'localhost/shop:1';
const ONESHOT = 'Type=oneshot\nRemainAfterExit=yes';
const QUADLET = '/etc/containers/systemd/single.container';

async function idleContainers(t: Test, { one }: SystemdHosts): Promise<void> {
  await one.must(`mkfs.ext4 -q ${MOCK_DISK}`);
  await configure(
    one,
    `primitive data ocf:holdfast:filesystem params device=${MOCK_DISK} directory=/srv/shop op stop timeout=60s`,
    'location data-home data resource-discovery=exclusive inf: haone',
  );
  const run = (options: string): string =>
    `run -d --pull never --network host ${options} ${IMAGE} /bin/sleep 9999`;
  await one.must(`mountpoint /srv/shop; mkdir /srv/shop/sub
    docker ${run('-v /:/host:ro')}
    docker ${run('-v /srv/shop/sub:/sub')}
    docker pause $(docker ${run('-v /srv:/backup:ro')})
    podman ${run('-v /srv:/backup:ro')}
    crm --wait resource stop data`);
  t.equal((await one.run("grep -sh '/shop \\| /sub ' /proc/*/mountinfo")).out, '');
  t.equal(Number(await one.must('(docker ps -q; podman ps -q) | wc -l')), 4, 'all still run');
  await one.must('docker rm -f $(docker ps -q); podman rm -fa -t0');
}

async function unitWarnings(t: Test, hosts: SystemdHosts): Promise<void> {
  const { one } = hosts;
  const container = `[Container]\nImage=${IMAGE}\nPull=never\nEnvironment=PORT=8081\n`;
  await hosts.each((host) =>
    host.write(QUADLET, `${container}[Install]\nWantedBy=multi-user.target\n`),
  );
  await installUnits(hosts, {
    'project.service': service(`${ONESHOT}\nExecStart=/usr/bin/docker compose up -d`),
    'blind.service': service(`${ONESHOT}\nExecStart=/bin/true`),
  });
  await configure(
    one,
    'primitive project systemd:project meta target-role=Stopped',
    ...['blind', 'single'].map((id) => `primitive ${id} systemd:${id} op monitor interval=10s`),
    'group units blind single',
    'location units-home units 100: haone',
  );
  const { out } = await one.crm('verify 2>&1');
  t.match(out, /project.service starts a Compose project.*--compose/);
  t.match(out, /blind.service is unmonitored/);
  await one.must('crm --wait resource meta units set service-check http://127.0.0.1:8081/log');
  t.notMatch((await one.crm('verify 2>&1')).out, /unmonitored/, 'the advice works');
}

async function reboot(t: Test, { one, two }: SystemdHosts): Promise<void> {
  await configure(
    one,
    `primitive web ocf:heartbeat:docker params image=${IMAGE} run_opts=--network=host op start timeout=90s op stop timeout=90s`,
    // Without an ordering, Docker would be gone by the time that this resource has stopped.
    'primitive slow ocf:holdfast:dummy params delay=4',
    'group site web slow',
    'location site-home site 100: haone',
    'rsc_defaults resource-stickiness=1000',
  );
  await one.reboot();
  const journal = await one.must('journalctl -b -1');
  t.match(journal, /web stop on haone: exit code 0[^]*Stopping docker.service/);
  t.notMatch(journal, /ordering cycle/);
  await two.until('crm_mon -1', /Online: . haone hatwo[^]*single.*Started hatwo/);
  t.same(await property(one, 'ActiveState', 'single'), ['inactive'], 'despite its [Install]');
}

async function engineAsResource(t: Test, { one }: SystemdHosts): Promise<void> {
  await configure(
    one,
    'primitive engine systemd:docker op stop timeout=60s',
    'clone engines engine',
  );
  await one.must('systemctl stop holdfast');
  t.same(await property(one, 'ActiveState', 'docker'), ['inactive']);
}

void t.test('hosts with engines', { skip: missingEngines(), timeout: 900_000 }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  await installMockDrbd(hosts);
  await startEngine(hosts, 'docker');
  await startEngine(hosts, 'podman');
  for (const [name, check] of [
    ['a filesystem is unmounted in idle containers', idleContainers],
    ['Compose and unmonitored units are reported', unitWarnings],
    ['a reboot stops the resources before Docker, and starts no Quadlet unit', reboot],
    ['the daemon can stop Docker while it is being stopped itself', engineAsResource],
  ] as const)
    await t.test(name, { timeout: 300_000 }, async (t) => {
      await check(t, hosts);
      t.same(await hosts.fencings(), []);
    });
});
