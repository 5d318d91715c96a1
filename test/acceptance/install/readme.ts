/** Follows the README's installation with a PDU, and then restores the cluster as the manual describes. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { print, typeOn } from './hosts.ts';
import {
  codeBlocks,
  readSection,
  runTranscripts,
  setupAnswers,
  SSH_ANSWERS,
  untilStatus,
} from './pages.ts';

const BACKUP = 'docs/operate/backup.md';
const ARCHIVE = '/root/cluster.tar.gz';
/** The README of release 0.4.0 has this command. Its service needs no package, and so survives a rebuild. */
const ADD_SHOP =
  'crm configure primitive shop ocf:holdfast:service params command="/usr/bin/sleep infinity" op monitor interval=10s';

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

async function untilServiceRuns(
  hosts: SystemdHosts,
  asked: SystemdHost,
  node = 'ha\\w+',
): Promise<SystemdHost> {
  const pattern = new RegExp(`shop\\s.*Started (${node})\\s*$`, 'm');
  return hosts.host(pattern.exec(await asked.until('crm status', pattern))?.[1] ?? '');
}

async function createProvenPair(hosts: SystemdHosts): Promise<void> {
  await hosts.each((host) => host.install('nginx'));
  const section = readSection('README.md', 'Install a two-node cluster');
  const lines = codeBlocks(section, 'sh').join('').split('\n');
  const startedAt = performance.now();
  for (const line of lines.filter((each) => each.startsWith('crm '))) {
    const host = line.includes('# on haone') ? hosts.one : hosts.two;
    const command = line
      .replace(/ +#.*/, '')
      .replace(/join haone/, `join anna@${hosts.one.address}`);
    // The rehearsal outlasts the command, so only the status shows its result.
    if (command.includes('--power-cycle')) {
      const { out, err } = await host.run(`${command} --yes`);
      print(out + err);
    } else await typeOn(host, command, setupAnswers(host));
    print(`${seconds(performance.now() - startedAt)} since the first command`);
  }
  await runTranscripts(hosts, section);
  print(`the pair is proven after ${seconds(performance.now() - startedAt)}`);
  await hosts.client.must("curl -fsS --noproxy '*' http://10.78.0.100/");
}

/** Throws if a step fails. The times are only reported. */
export async function followReadme(hosts: SystemdHosts): Promise<void> {
  await createProvenPair(hosts);
  await typeOn(hosts.two, 'crm setup remove nginx --yes');
  await typeOn(hosts.two, ADD_SHOP);
  await untilServiceRuns(hosts, hosts.two);
  await runClusterWideCommands(hosts);
  await backUpAndRestore(hosts);

  const lost = await untilServiceRuns(hosts, hosts.two);
  const left = lost === hosts.one ? hosts.two : hosts.one;
  const cutAt = performance.now();
  await lost.powerOff();
  // Fencing switches the host on again, and it must not rejoin before it is removed.
  await lost.cut();
  await untilServiceRuns(hosts, left, left.name);
  print(
    `${lost.name} lost power; ${left.name} runs the service ${seconds(performance.now() - cutAt)} later`,
  );
  await typeOn(left, `crm --force cluster remove ${lost.name}`);
  await typeOn(left, '! grep holdfast-node /root/.ssh/authorized_keys');
}

/** Runs the commands without a terminal, while root's login script prints text. */
async function runClusterWideCommands(hosts: SystemdHosts): Promise<void> {
  for (const host of hosts.all) await typeOn(host, "sed -i '1i echo Welcome' /root/.bashrc");
  for (const host of hosts.all)
    await typeOn(
      host,
      '{ crm corosync push && crm cluster run true && crm cluster diff /etc/holdfast/authkey; } </dev/null',
    );
}

async function backUpAndRestore(hosts: SystemdHosts): Promise<void> {
  await runSection(hosts, 'Making a backup');
  await typeOn(hosts.one, `crm cluster copy ${ARCHIVE}`);
  await typeOn(hosts.one, 'crm --force configure delete shop');
  await runSection(hosts, 'Restoring the configuration');
  await untilServiceRuns(hosts, hosts.one);
  for (const host of hosts.all) await typeOn(host, 'crm --force cluster stop');
  await hosts.each(async (host) => {
    await host.must(`cp ${ARCHIVE} /srv/share/${host.name}`);
    await host.wipe();
    await host.install('/srv/holdfast/*.deb');
    await host.must(`cp /srv/share/${host.name} ${ARCHIVE}`);
  });
  await runSection(hosts, 'Rebuilding both nodes');
}

/** The first line of each block is a comment that names the hosts on which it runs. */
async function runSection(hosts: SystemdHosts, heading: string): Promise<void> {
  // This cluster uses no recipe.
  const section = readSection(BACKUP, heading).replace(
    /^### Services from the recipes[^]*?^###/m,
    '',
  );
  for (const block of codeBlocks(section, 'sh')) {
    if (block.includes('cluster trust')) await untilStatus(hosts.one, '* Online: [ haone hatwo ]');
    const script = block.replace('cluster trust', `cluster trust anna@${hosts.two.address}`).trim();
    const targets = /^# on (each|both)/.test(block) ? hosts.all : [hosts.one];
    for (const host of targets) await typeOn(host, `set -e\n${script}`, SSH_ANSWERS);
  }
}
