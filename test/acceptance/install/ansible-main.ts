/** Entry point of `npm run accept -- ansible`. Runs the playbook of examples/ansible against two fresh hosts. */
import { strict as assert } from 'node:assert';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { runTool } from '@holdfast/harness/command.js';
import {
  builtPackages,
  PDU_ADDRESS,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { CHECKOUT } from '../packages/npm-project.ts';
import { print, typeOn } from './hosts.ts';
import { untilStatus } from './pages.ts';

const USAGE = `npm run accept -- ansible [--packages DIR]

  --packages DIR  install the .deb files in DIR instead of building them

Needs root, npm run setup:peers -- --nightly, and ansible-playbook in PATH.
`;

const ONLINE = '* Online: [ haone hatwo ]';
const WIPE = 'crm --force cluster stop && rm -rf /etc/holdfast/* /var/lib/holdfast/*';

type Play = (
  ...words: readonly string[]
) => Promise<{ isOk: boolean; changed: number; text: string }>;

/** Lets Ansible log in as the user anna, and returns a function that runs the playbook. */
async function preparePlay(
  hosts: SystemdHosts,
  directory: string,
  packages: string,
): Promise<Play> {
  const key = join(directory, 'key');
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const authorized = readFileSync(`${key}.pub`, 'utf8').trim();
  for (const host of hosts.all)
    await host.run(`mkdir ~anna/.ssh; echo '${authorized}' >~anna/.ssh/authorized_keys`);
  const variables = hosts.all.map(({ name, address, outlet }) => {
    const options = { fence: 'pdu', 'fence-address': PDU_ADDRESS, 'fence-plug': outlet };
    return [name, { ansible_host: address, holdfast_options: options }] as const;
  });
  const vars = {
    ansible_user: 'anna',
    ansible_become_password: 'tea',
    ansible_ssh_private_key_file: key,
    ansible_ssh_common_args: '-F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null',
    holdfast_cluster_name: 'shop',
    holdfast_fence_password: 'private',
    holdfast_packages: readdirSync(packages)
      .filter((name) => name.endsWith('.deb'))
      .map((name) => join(packages, name)),
  };
  const inventory = join(directory, 'inventory.json');
  writeFileSync(
    inventory,
    JSON.stringify({ holdfast: { hosts: Object.fromEntries(variables), vars } }),
  );
  const playbook = join(CHECKOUT, 'examples/ansible/playbook.yml');
  const env = {
    PATH: process.env['PATH'],
    HOME: directory,
    LC_ALL: 'C.UTF-8',
    ANSIBLE_HOME: directory,
    ANSIBLE_PIPELINING: '1',
  };
  return async (...words) => {
    print(`ansible-playbook ${words.join(' ')}`);
    const command = [
      ...hosts.client.enter,
      'ansible-playbook',
      '-i',
      inventory,
      playbook,
      ...words,
    ];
    const { code, out, err } = await runProgram(command, { env });
    print(out.slice(out.indexOf('PLAY RECAP')).trim());
    const counts = [...out.matchAll(/ changed=(\d+)/g)].map(([, count]) => Number(count));
    return {
      isOk: code === 0,
      changed: counts.reduce((sum, count) => sum + count, 0),
      text: `${out}${err}`,
    };
  };
}

async function checkRole(hosts: SystemdHosts, play: Play): Promise<void> {
  const limited = await play('--limit=hatwo');
  assert.match(limited.text, /needs exactly the two hosts/);
  assert.ok(!(await hosts.two.exists('/etc/holdfast/corosync.conf')));

  const first = await play();
  assert.ok(first.isOk && first.changed > 0, first.text);
  await untilStatus(hosts.two, ONLINE);
  assert.match((await hosts.one.run('crm configure show')).out, /fence-haone[^]*fence-hatwo/);
  for (const host of hosts.all)
    assert.equal((await host.run('find /run -name "holdfast-ansible*"')).out, '');

  for (const words of [[], ['--check']]) {
    const again = await play(...words);
    assert.ok(again.isOk && again.changed === 0, again.text);
  }

  print('replacing the first host');
  await typeOn(hosts.two, 'crm configure primitive kept ocf:holdfast:dummy');
  await typeOn(hosts.one, WIPE);
  const options = {
    replace: 'haone',
    fence: 'pdu',
    'fence-address': PDU_ADDRESS,
    'fence-plug': 1,
  };
  const replaced = await play('--extra-vars', JSON.stringify({ holdfast_options: options }));
  assert.ok(replaced.isOk, replaced.text);
  await untilStatus(hosts.one, ONLINE);
  assert.match((await hosts.one.run('crm configure show')).out, /primitive kept/);
}

await runTool(USAGE, { '--packages': 'text' }, async (options) => {
  if (spawnSync('ansible-playbook', ['--version']).error !== undefined)
    throw new Error('ansible-playbook is not in PATH; install the Debian package ansible-core');
  const packages = resolve(options.text('--packages') ?? (await builtPackages()));
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-ansible-'));
  try {
    await withHosts({ isInstalled: false, packages }, async (hosts) => {
      await hosts.each((host) => host.install('python3-apt'));
      await checkRole(hosts, await preparePlay(hosts, directory, packages));
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  print('The role created the cluster, changed nothing on a second run, and replaced a node.');
  return true;
});
