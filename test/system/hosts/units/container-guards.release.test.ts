/** Tests that Docker does not restart the containers of a managed unit when a fenced node boots. */
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { configure, installUnits, untilActive, untilIdle } from './support.ts';

const PROJECT =
  'services:\n  web: { image: localhost/shop:1, network_mode: none, restart: always }\n';
const UNIT = `[Unit]
After=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/opt/shop
ExecStart=/usr/bin/docker compose up -d --pull never
ExecStop=/usr/bin/docker compose stop -t 1`;
const RUNNING = "docker ps --format '{{.Names}}' | sort";

void t.test("a unit's containers do not start at boot", { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two } = hosts;
  await startEngine(hosts, 'docker');
  await hosts.each((host) => host.write('/opt/shop/compose.yaml', PROJECT));
  await installUnits(hosts, { 'shop.service': UNIT });
  await one.must('docker run -d --name own --network none --restart always localhost/shop:1');
  await configure(
    one,
    'primitive shop systemd:shop meta resource-stickiness=100',
    'location home shop 10: haone',
  );
  await one.must('systemctl restart docker');
  await one.until(RUNNING, /^own\nshop-web-1\n$/);

  await one.reboot(() => one.powerOff());
  await untilActive(two, 'shop');
  await untilPairOnline(hosts);
  await untilIdle(two);
  t.equal(await one.until(RUNNING, /own/), 'own\n', "only the host's own container returns");

  await two.must('crm --wait resource move shop haone');
  t.equal(await one.must(RUNNING), 'own\nshop-web-1\n');
  t.match(await one.must('docker inspect shop-web-1'), /"Name": "always"/, 'the policy is kept');
});
