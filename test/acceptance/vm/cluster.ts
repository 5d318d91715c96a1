/** Helpers shared by all clusters on the emulated machines. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MACHINE_NAMES } from '@holdfast/harness/machines.js';
import { BMC_ADDRESS, bmcPort, labAddress, untilSeen, type VirtualLab } from './lab.ts';

const CHECKOUT = fileURLToPath(new URL('../../../../', import.meta.url));

/** A long token timeout, because emulated machines are slow. */
export const TOKEN_MS = 10_000;
/** Directory of Holdfast's compatible commands. The full path is needed because Pacemaker's own may be in /usr/sbin. */
export const TOOLS = '/usr/lib/holdfast/bin';

/** Powers on both machines and waits until they are members of the same cluster. */
export async function untilMachinesMeet(lab: VirtualLab): Promise<void> {
  for (const name of MACHINE_NAMES) await lab.switchOn(name);
  await untilSeen('both machines are members', async () => {
    for (const name of MACHINE_NAMES) {
      const { said } = await lab.run(name, `${TOOLS}/crm_node -p`);
      // Members are listed in the order in which they joined, so sort them.
      if (said.split(' ').sort().join(' ') !== MACHINE_NAMES.join(' ')) return `${name}: ${said}`;
    }
    return true;
  });
}

export async function untilClusterRests(lab: VirtualLab): Promise<void> {
  await lab.must('haone', `${TOOLS}/crm_resource --wait`);
}

/**
 * Returns `crm configure` lines for the BMC fence devices. hatwo has no fencing delay, so it loses if the cable is
 * cut.
 */
export function bmcFenceDevices(): string {
  const devices = MACHINE_NAMES.map((name) => {
    const login = `ip=${BMC_ADDRESS} ipport=${bmcPort(name)} username=admin password=secret cipher=3`;
    const delay = name === 'haone' ? ' pcmk_delay_base=15s' : '';
    return `primitive bmc-${name} stonith:fence-ipmi params pcmk_host_list=${name} ${login}${delay} op monitor interval=60s timeout=60s`;
  });
  return [...devices, 'property stonith-timeout=120s'].join('\n');
}

/** Copies the bundle of this checkout to the share, for `bundle.sh` to install. */
export function shareBundle({ share }: VirtualLab): void {
  execFileSync(process.execPath, [join(CHECKOUT, 'tools/build/prepare.mjs')]);
  rmSync(join(share, 'holdfast'), { recursive: true, force: true });
  cpSync(join(CHECKOUT, 'build'), join(share, 'holdfast'), {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !/\/build\/cache$|\.map$/.test(path),
  });
  for (const name of ['bundle.sh', 'holdfast.service'])
    copyFileSync(join(CHECKOUT, 'test/acceptance/vm', name), join(share, name));
}

/** Writes a corosync.conf for both machines, and its key, to the share. */
export function shareMembership({ share }: VirtualLab): void {
  const key = join(share, 'authkey');
  rmSync(key, { force: true });
  const keygen = join(CHECKOUT, 'packages/daemon/dist/holdfast-main.js');
  execFileSync(process.execPath, [keygen, 'keygen', '--file', key]);
  writeFileSync(join(share, 'corosync.conf'), corosyncConf());
}

function corosyncConf(): string {
  const nodes = MACHINE_NAMES.map(
    (name, at) =>
      `  node {\n    name: ${name}\n    nodeid: ${at + 1}\n    ring0_addr: ${labAddress(name)}\n  }\n`,
  );
  return `totem {
  version: 2
  cluster_name: machines
  transport: knet
  secauth: on
  token: ${TOKEN_MS}
}
nodelist {
${nodes.join('')}}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
`;
}
