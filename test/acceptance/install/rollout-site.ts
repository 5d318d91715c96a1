/** The site of examples/ansible/sites/store-3.yml: a pair with an application, an arbitrator, and a writing client. */
import { strict as assert } from 'node:assert';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { readSource } from '../served/setup/application.ts';
import { CONTROL_DIRECTORY, EXAMPLE, INVENTORY, prepareAnsible } from './ansible.ts';
import { print } from './hosts.ts';

const SHOP_UNIT = `[Service]
User=postgres
ExecStartPre=/usr/bin/psql -c 'create table if not exists orders (n int, note text)'
ExecStart=/opt/shop.py postgres
`;

/** Installs version 1 of the package `till`, and offers version 2 in a repository. */
const OFFER_UPDATE = String.raw`mkdir -p /opt/updates/till/DEBIAN; cd /opt/updates
for version in 1 2; do
  printf 'Package: till\nVersion: %s\nArchitecture: all\nMaintainer: root\nDescription: test\n' $version >till/DEBIAN/control
  dpkg-deb --build till $version.deb
done
dpkg --install 1.deb
printf 'Filename: ./2.deb\nSize: %s\nSHA256: %.64s\n' $(stat -c %s 2.deb) "$(sha256sum 2.deb)" |
  cat till/DEBIAN/control - >Packages
echo 'deb [trusted=yes] file:/opt/updates ./' >/etc/apt/sources.list.d/updates.list`;

/** Does what the role leaves to its user, and starts the client, which ends with the site. */
export async function prepareSite(hosts: SystemdHosts, packages: string): Promise<void> {
  const { one, two, three, client } = hosts;
  await Promise.all([prepareAnsible(hosts, packages), three.install('/srv/holdfast/*.deb')]);
  await three.must('systemctl enable --now holdfast-arbiter');
  await one.authorizeOn(three);
  for (const host of [one, two]) {
    await host.write('/opt/shop.py', readSource('shop.py'), 0o755);
    await host.write('/etc/systemd/system/shop.service', SHOP_UNIT);
    await host.must(OFFER_UPDATE);
  }
  await writeSiteFile(hosts);
  const program = shellLine(process.execPath, join(import.meta.dirname, 'rollout-client-main.js'));
  client
    .start(`cd ${CONTROL_DIRECTORY}; touch orders; exec ${program}`)
    .stderr.pipe(process.stderr);
}

/** Gives Ansible and the client the addresses of the current subnet. */
export async function writeSiteFile(
  { client, site }: SystemdHosts,
  edit = (text: string): string => text,
): Promise<void> {
  const text = edit(readFileSync(join(EXAMPLE, 'sites/store-3.yml'), 'utf8'))
    .replaceAll('https://monitor.example.com', 'http://192.0.2.254:9000')
    .replaceAll('192.0.2', site.subnet);
  await client.write(INVENTORY, text);
  await client.must(`cd ${CONTROL_DIRECTORY}; echo ${site.subnet}.110 >next; mv next address`);
}

/** Waits for a new order, and checks that the database has every order that was ever acknowledged. */
export async function checkOrders({ client, one, site }: SystemdHosts): Promise<void> {
  const file = `${CONTROL_DIRECTORY}/orders`;
  await client.until(`[ $(wc -l <${file}) -gt ${Number(await client.must(`wc -l <${file}`))} ]`);
  const acknowledged = (await client.read(file)).trim().split('\n');
  const query = `PGPASSWORD=change-me psql -h ${site.subnet}.110 -U postgres -Atc 'select n from orders'`;
  const stored = new Set((await one.must(query)).split('\n'));
  assert.deepEqual(
    acknowledged.filter((order) => !stored.has(order)),
    [],
  );
  print(`all ${acknowledged.length} acknowledged orders are stored`);
}

/** Checks that an alert arrives, and that both nodes report good health. */
export async function checkReports({ client, one, two }: SystemdHosts): Promise<void> {
  const file = `${CONTROL_DIRECTORY}/received`;
  await client.must(`: >${file}`);
  await one.must('crm alert test');
  assert.match(await client.read(file), /^\/alerts .*test alert/m);
  for (const host of [one, two]) {
    await host.must('crm web heartbeat');
    await client.until(`grep '^/heartbeat .*"node":"${host.name}"' ${file}`, /"ok":true/);
  }
}
