/** Entry point of `npm run accept -- ansible`. Runs the playbook of examples/ansible against two fresh hosts. */
import { strict as assert } from 'node:assert';
import { resolve } from 'node:path';
import { runTool } from '@holdfast/harness/command.js';
import {
  builtPackages,
  PDU_ADDRESS,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import {
  assertChanged,
  assertStopped,
  assertUnchanged,
  INVENTORY,
  play,
  prepareAnsible,
} from './ansible.ts';
import { print, typeOn } from './hosts.ts';
import { untilStatus } from './pages.ts';

const USAGE = `npm run accept -- ansible [--packages DIR]

  --packages DIR  install the .deb files in DIR instead of building them

Needs root, npm run setup:peers -- --nightly, and ansible-playbook in PATH.
`;

const ONLINE = '* Online: [ haone hatwo ]';
const WIPE = 'crm --force cluster stop && rm -rf /etc/holdfast/* /var/lib/holdfast/*';

function alertWith(password: string): object {
  const attributes = `attributes smtp_user=ha smtp_password="${password}"`;
  return {
    holdfast_alerts: { mail: `alert_smtp ${attributes} meta incidents=true to root@localhost` },
  };
}

function inventoryOf(hosts: SystemdHosts): string {
  const variables = hosts.all.map(({ name, address, outlet }) => {
    const options = { fence: 'pdu', 'fence-address': PDU_ADDRESS, 'fence-plug': outlet };
    return [name, { ansible_host: address, holdfast_options: options }] as const;
  });
  const vars = {
    holdfast_cluster_name: 'shop',
    holdfast_fence_password: 'private',
    ...alertWith('one $HOME'),
  };
  return JSON.stringify({ holdfast: { hosts: Object.fromEntries(variables), vars } });
}

/** With only the variables of 0.4.0, the role leaves an existing node alone, as it did then. */
async function checkDifferingNodes(hosts: SystemdHosts): Promise<void> {
  const playWith = (variables: object) =>
    play(hosts, 'playbook.yml', '--extra-vars', JSON.stringify(variables));
  const renamed = { holdfast_cluster_name: 'other' };
  const old = { holdfast_alerts: {} };
  assertStopped(await playWith(renamed), /differs in --name/);
  const differing = await playWith({ ...old, ...renamed });
  assertUnchanged(differing);
  assert.match(differing.text, /WARNING[^]*differs\s+in\s+--name/);
  await hosts.two.must('crm --force cluster stop');
  assertUnchanged(await playWith(old));
  await hosts.two.must('crm cluster start');
  await untilStatus(hosts.two, ONLINE);
}

async function checkRole(hosts: SystemdHosts): Promise<void> {
  assertStopped(await play(hosts, 'playbook.yml', '--limit=hatwo'), /needs exactly the two hosts/);
  assertChanged(await play(hosts, 'playbook.yml', '--check'));
  assert.ok(!(await hosts.two.exists('/etc/holdfast/corosync.conf')));

  assertChanged(await play(hosts, 'playbook.yml'));
  await untilStatus(hosts.two, ONLINE);
  assert.match((await hosts.one.run('crm configure show')).out, /fence-haone[^]*fence-hatwo/);
  for (const host of hosts.all)
    assert.equal((await host.run('find /run -name "holdfast-ansible*"')).out, '');

  const otherPassword = JSON.stringify(alertWith('two'));
  assertChanged(await play(hosts, 'playbook.yml', '--check', '--extra-vars', otherPassword));
  for (const words of [[], ['--check']])
    assertUnchanged(await play(hosts, 'playbook.yml', ...words));

  await checkDifferingNodes(hosts);

  print('replacing the first host');
  await typeOn(hosts.two, 'crm configure primitive kept ocf:holdfast:dummy');
  await typeOn(hosts.one, WIPE);
  const options = {
    replace: 'haone',
    fence: 'pdu',
    'fence-address': PDU_ADDRESS,
    'fence-plug': 1,
  };
  const variables = JSON.stringify({ holdfast_options: options });
  assertChanged(await play(hosts, 'playbook.yml', '--extra-vars', variables));
  await untilStatus(hosts.one, ONLINE);
  assert.match((await hosts.one.run('crm configure show')).out, /primitive kept/);
}

await runTool(USAGE, { '--packages': 'text' }, async (options) => {
  const packages = resolve(options.text('--packages') ?? (await builtPackages()));
  await withHosts({ isInstalled: false, packages }, async (hosts) => {
    await prepareAnsible(hosts, packages);
    await hosts.client.write(INVENTORY, inventoryOf(hosts));
    await checkRole(hosts);
  });
  print('The role created the cluster, changed nothing on a second run, and replaced a node.');
  return true;
});
