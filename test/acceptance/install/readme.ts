/** Follows the README's installation with a PDU, and then restores the cluster as the manual describes. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { networkAddress } from '@holdfast/harness/switch-network.js';
import { type Host, HOSTS, type Hosts, print } from './hosts.ts';
import { codeBlocks, readPage, readSection, SSH_ANSWERS, untilStatus } from './pages.ts';
import type { TypedAnswer } from './terminal.ts';

const TOTAL_MS_MAX = 120_000;
const OWN_MS_MAX = 20_000;
const BACKUP = 'docs/operate/backup.md';
const ARCHIVE = '/root/cluster.tar.gz';
const WIPE = 'rm -rf /etc/holdfast/* /var/lib/holdfast/* /root/.ssh';

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

async function untilServiceRuns(hosts: Hosts, asked: Host, node = 'ha\\w+'): Promise<Host> {
  const pattern = new RegExp(`shop\\s.*Started (${node})\\s*$`, 'm');
  const { text } = await eventuallyValue(
    'the service runs',
    () => hosts.run(asked, 'crm status'),
    (seen) => pattern.test(seen.text),
    MACHINE_WAIT,
  );
  return pattern.exec(text)?.[1] === 'haone' ? 'haone' : 'hatwo';
}

/** Returns true if the installation was within its time limits. */
export async function followReadme(hosts: Hosts): Promise<boolean> {
  const fence = (outlet: number): readonly TypedAnswer[] => [
    [/Addresses .*: $/, ''],
    [/Number or name.*: $/, outlet === 1 ? 'pdu' : ''],
    [/Address of the PDU.*: $/, outlet === 1 ? hosts.pduAddress : ''],
    [/outlets.*: $/, `${outlet}`],
    [/SNMP community.*: $/, ''],
  ];
  const section = readSection('README.md', 'Install a two-node cluster');
  const lines = codeBlocks(section, 'sh').join('').split('\n');
  const startedAt = performance.now();
  let ownMs = 0;
  for (const line of lines.filter((each) => each.startsWith('crm '))) {
    const host = line.includes('# on haone') ? 'haone' : 'hatwo';
    const command = line
      .replace(/ +#.*/, '')
      .replace(/join haone/, `join anna@${networkAddress(1)}`);
    const answers = [...SSH_ANSWERS, ...fence(HOSTS.indexOf(host) + 1)];
    ownMs += (await hosts.type(host, command, answers)).ownMs;
  }
  await untilServiceRuns(hosts, 'hatwo');
  const totalMs = performance.now() - startedAt;
  print(`\nfrom the first command to the running service: ${seconds(totalMs)} (under 120 s)`);
  print(`the commands alone: ${seconds(ownMs)} (under 20 s)`);
  const [status = ''] = codeBlocks(readPage('README.md'), 'console');
  await untilStatus(hosts, 'haone', status.replace(/.*\n/, ''));

  await runClusterWideCommands(hosts);
  await backUpAndRestore(hosts);

  const lost = await untilServiceRuns(hosts, 'hatwo');
  const left = lost === 'haone' ? 'hatwo' : 'haone';
  const cutAt = performance.now();
  await hosts.lab.cutPower(lost);
  await untilServiceRuns(hosts, left, left);
  print(`${lost} lost power; ${left} runs the service ${seconds(performance.now() - cutAt)} later`);
  await hosts.type(left, `crm --force cluster remove ${lost}`);
  await hosts.type(left, '! grep holdfast-node /root/.ssh/authorized_keys');
  return totalMs < TOTAL_MS_MAX && ownMs < OWN_MS_MAX;
}

/** Runs the commands without a terminal, while root's login script prints text. */
async function runClusterWideCommands(hosts: Hosts): Promise<void> {
  for (const host of HOSTS) await hosts.type(host, "sed -i '1i echo Welcome' /root/.bashrc");
  for (const host of HOSTS)
    await hosts.type(
      host,
      '{ crm corosync push && crm cluster run true && crm cluster diff /etc/holdfast/authkey; } </dev/null',
    );
}

async function backUpAndRestore(hosts: Hosts): Promise<void> {
  await runSection(hosts, 'Making a backup');
  await hosts.type('haone', `crm cluster copy ${ARCHIVE}`);
  await hosts.type('haone', 'crm --force configure delete shop');
  await runSection(hosts, 'Restoring the configuration');
  await untilServiceRuns(hosts, 'haone');
  for (const host of HOSTS) await hosts.type(host, `crm --force cluster stop && ${WIPE}`);
  await runSection(hosts, 'Rebuilding both nodes');
}

/** The first line of each block is a comment that names the hosts on which it runs. */
async function runSection(hosts: Hosts, heading: string): Promise<void> {
  for (const block of codeBlocks(readSection(BACKUP, heading), 'sh')) {
    if (block.includes('cluster trust'))
      await untilStatus(hosts, 'haone', '* Online: [ haone hatwo ]');
    // The hosts have no service manager, which the health check reports as a problem.
    const script = block
      .replace(/^crm cluster health$/m, '')
      .replace('cluster trust', `cluster trust anna@${networkAddress(2)}`)
      .trim();
    const names: readonly Host[] = /^# on (each|both)/.test(block) ? HOSTS : ['haone'];
    for (const host of names) await hosts.type(host, `set -e\n${script}`, SSH_ANSWERS);
  }
}
