/** Runs the playbook patch.yml on a pair whose updates bring a newer Compose. hatwo has sudo-rs and rust-coreutils. */
import { existsSync } from 'node:fs';
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { builtPackages, missingVariantHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { INVENTORY, play, prepareAnsible } from '../../acceptance/install/ansible.ts';
import { NEWER_COMPOSE, PLUGIN_PATH, PROJECT } from './newer-compose.ts';

const skip =
  missingEngines(['python3-apt']) ||
  missingVariantHosts() ||
  (!existsSync('/usr/bin/ansible-playbook') && 'needs Debian packages: ansible-core');
const UPDATE = `APT::Update::Post-Invoke { "install -D /root/compose ${PLUGIN_PATH}"; };\n`;

void t.test('patch.yml reaches the second node', { skip, timeout: 900_000 }, async (t) => {
  const hosts = await bootEnginePair({ variantHost: 'hatwo' });
  t.teardown(() => hosts.close());
  const { client, one } = hosts;
  await startEngine(hosts, 'docker');
  await one.write('/opt/shop/pages/index.html', 'open\n');
  await one.write('/opt/shop/compose.yaml', PROJECT.replace(', ./data:/data', ''));
  await one.must('crm setup service --yes --compose /opt/shop/compose.yaml --address 10.78.0.100');
  await prepareAnsible(hosts, await builtPackages());
  // Ansible does not recognize the password prompt of sudo-rs.
  await hosts.two.write('/etc/sudoers.d/anna', 'anna ALL=(ALL) NOPASSWD: ALL\n', 0o440);
  const addresses = hosts.all.map(
    ({ name, address }) => [name, { ansible_host: address }] as const,
  );
  await client.write(
    INVENTORY,
    JSON.stringify({ holdfast: { hosts: Object.fromEntries(addresses) } }),
  );
  await hosts.each(async (host) => {
    await host.write('/root/compose', NEWER_COMPOSE);
    await host.write('/etc/apt/apt.conf.d/newer-compose', UPDATE);
  });
  const { isOk, text } = await play(hosts, 'patch.yml', '-e', '{"holdfast_packages": []}');
  t.ok(isOk, text);
  t.same(await hosts.each((host) => host.exists(PLUGIN_PATH)), [true, true]);
  t.same(await hosts.fencings(), []);
});
