/** Entry point of `npm run accept -- ansible`. Runs the playbook of examples/ansible against two fresh hosts. */
import { strict as assert } from 'node:assert';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { runTool } from '@holdfast/harness/command.js';
import { networkAddress } from '@holdfast/harness/switch-network.js';
import { CHECKOUT, runBuildProgram } from '../packages/npm-project.ts';
import { DEBIAN_CACHE, HOSTS, type Hosts, print, withFreshHosts } from './hosts.ts';
import { untilStatus } from './pages.ts';

const USAGE = `npm run accept -- ansible [--packages DIR]

  --packages DIR  install the .deb files in DIR instead of building them

Needs what npm run accept -- install needs, and ansible-playbook in PATH.
`;

const ONLINE = '* Online: [ haone hatwo ]';
const WIPE = 'crm --force cluster stop && rm -rf /etc/holdfast/* /var/lib/holdfast/*';

type Play = (
  ...words: readonly string[]
) => Promise<{ isOk: boolean; changed: number; text: string }>;

/** Lets Ansible log in as the user anna, and returns a function that runs the playbook. */
async function preparePlay(hosts: Hosts, directory: string, packages: string): Promise<Play> {
  const key = join(directory, 'key');
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const authorized = readFileSync(`${key}.pub`, 'utf8').trim();
  for (const host of HOSTS)
    await hosts.run(host, `mkdir ~anna/.ssh; echo '${authorized}' >~anna/.ssh/authorized_keys`);
  const variables = HOSTS.map((host, index) => {
    const options = { fence: 'pdu', 'fence-address': hosts.pduAddress, 'fence-plug': index + 1 };
    return [host, { ansible_host: networkAddress(index + 1), holdfast_options: options }] as const;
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
      ...hosts.enterOutside,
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

async function checkRole(hosts: Hosts, play: Play): Promise<void> {
  const limited = await play('--limit=hatwo');
  assert.match(limited.text, /needs exactly the two hosts/);
  assert.ok(!(await hosts.run('hatwo', 'test -e /etc/holdfast/corosync.conf')).isOk);

  const first = await play();
  assert.ok(first.isOk && first.changed > 0, first.text);
  await untilStatus(hosts, 'hatwo', ONLINE);
  assert.match((await hosts.run('haone', 'crm configure show')).text, /fence-haone[^]*fence-hatwo/);
  for (const host of HOSTS)
    assert.equal((await hosts.run(host, 'find /run -name "holdfast-ansible*"')).text, '');

  for (const words of [[], ['--check']]) {
    const again = await play(...words);
    assert.ok(again.isOk && again.changed === 0, again.text);
  }

  print('replacing the first host');
  await hosts.type('hatwo', 'crm configure primitive kept ocf:holdfast:dummy');
  await hosts.type('haone', WIPE);
  const options = {
    replace: 'haone',
    fence: 'pdu',
    'fence-address': hosts.pduAddress,
    'fence-plug': 1,
  };
  const replaced = await play('--extra-vars', JSON.stringify({ holdfast_options: options }));
  assert.ok(replaced.isOk, replaced.text);
  await untilStatus(hosts, 'haone', ONLINE);
  assert.match((await hosts.run('haone', 'crm configure show')).text, /primitive kept/);
}

await runTool(USAGE, { '--packages': 'text' }, async (options) => {
  if (spawnSync('ansible-playbook', ['--version']).error !== undefined)
    throw new Error('ansible-playbook is not in PATH; install the Debian package ansible-core');
  mkdirSync(DEBIAN_CACHE, { recursive: true });
  const directory = mkdtempSync(join(DEBIAN_CACHE, 'ansible.'));
  try {
    const packages = options.text('--packages') ?? directory;
    if (packages === directory) runBuildProgram('package-deb.mjs', ['--to', directory]);
    await withFreshHosts(undefined, async (hosts) => {
      await checkRole(hosts, await preparePlay(hosts, directory, packages));
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  print('The role created the cluster, changed nothing on a second run, and replaced a node.');
  return true;
});
