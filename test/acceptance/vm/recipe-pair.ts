/** The two machines after installation, `crm cluster init` and `crm cluster join`, without any service. */
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TILL_MAIN } from '@holdfast/demo';
import { copyPackages } from '@holdfast/harness/builds.js';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { bmcFenceDevices, TOKEN_MS, untilClusterRests, untilMachinesMeet } from './cluster.ts';
import { labAddress, type Tell, untilSeen, type VirtualLab } from './lab.ts';

const SETUP_MS = 15 * 60_000;

export async function installAndJoin(lab: VirtualLab, log: Tell): Promise<void> {
  log('building the packages');
  await fillShare(lab);
  log('installing the packages on both machines');
  await Promise.all(MACHINE_NAMES.map((name) => lab.must(name, 'sh /host/recipe.sh')));
  await formCluster(lab, log);
}

export async function formCluster(lab: VirtualLab, log: Tell): Promise<void> {
  // An emulated daemon may start more slowly than these commands allow. They continue when they are repeated.
  const repeat = (name: MachineName, command: string): Promise<void> =>
    untilSeen(
      command,
      async () => {
        const { code, said: output } = await lab.run(name, command);
        log(output);
        return code === 0 || output;
      },
      SETUP_MS,
    );
  log('running crm cluster init');
  // The simulated BMCs do not listen on the standard port, which is the only one that init can configure.
  await repeat('haone', 'crm cluster init --fence none');
  await lab.must('haone', `crm corosync set totem.token ${TOKEN_MS} && systemctl restart holdfast`);
  log('running crm cluster join');
  await repeat('hatwo', 'crm cluster join haone --fence none');
  await untilMachinesMeet(lab);
  const lines = ['op_defaults timeout=120s', bmcFenceDevices(), 'property stonith-enabled=true'];
  await lab.must('haone', `crm configure <<'END'\n${lines.join('\n')}\ncommit\nEND`);
}

export async function findPrimary(lab: VirtualLab): Promise<MachineName> {
  return / ro:Primary\//.test(await lab.must('haone', 'cat /proc/drbd')) ? 'haone' : 'hatwo';
}

/** Waits until a failed machine has rejoined, its disk is up to date, and the cluster is idle. */
export async function untilResynchronized(lab: VirtualLab, name: MachineName): Promise<void> {
  await untilMachinesMeet(lab);
  await untilSeen(
    `${name} has resynchronized`,
    async () => / ds:UpToDate\/UpToDate /.test((await lab.run(name, 'cat /proc/drbd')).said),
    SETUP_MS,
  );
  await untilClusterRests(lab);
}

async function fillShare(lab: VirtualLab): Promise<void> {
  const { share } = lab;
  const packages = join(share, 'packages');
  rmSync(packages, { recursive: true, force: true });
  await copyPackages(packages, 'deb', '--uncompressed');
  copyFileSync(join(CHECKOUT, 'test/acceptance/vm/recipe.sh'), join(share, 'recipe.sh'));
  copyFileSync(TILL_MAIN, join(share, 'till.mjs'));
  const hostKeys = await Promise.all(
    MACHINE_NAMES.map(async (name) => {
      const key = await lab.must(name, 'cut -d " " -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub');
      return `${name},${labAddress(name)} ${key}\n`;
    }),
  );
  writeFileSync(join(share, 'known_hosts'), hostKeys.join(''));
}
