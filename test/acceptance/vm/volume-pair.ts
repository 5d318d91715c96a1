/** The cluster from the DRBD guide with Holdfast's agents, configured as in volume.crm. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import { bmcFenceDevices, untilClusterRests, untilMachinesMeet } from './cluster.ts';
import { labAddress, untilSeen } from './lab.ts';
import { GuidePair } from './pair.ts';

const CONFIGURATION = fileURLToPath(
  new URL('../../../../test/acceptance/vm/volume.crm', import.meta.url),
);

export class VolumePair extends GuidePair {
  override async install(): Promise<void> {
    await super.install();
    await this.#letMachinesLogIn();
  }

  /** Sets up SSH between the machines, which `crm volume` uses to query the peer. All machines use the image's key. */
  async #letMachinesLogIn(): Promise<void> {
    const { lab } = this;
    copyFileSync(lab.keyFile, join(lab.share, 'login-key'));
    const keys = await Promise.all(
      MACHINE_NAMES.map(async (name) => {
        const key = await lab.must(name, 'cat /etc/ssh/ssh_host_ed25519_key.pub');
        return `${name},${labAddress(name)} ${key.split(' ').slice(0, 2).join(' ')}`;
      }),
    );
    const known = keys.map((line) => `echo '${line}' >>/root/.ssh/known_hosts`).join(' && ');
    const install = 'install -D -m 600 /host/login-key /root/.ssh/id_ed25519';
    await Promise.all(MACHINE_NAMES.map((name) => lab.must(name, `${install} && ${known}`)));
  }

  /** Applies volume.crm and the settings specific to this lab. */
  async configure(): Promise<void> {
    const { lab } = this;
    await untilMachinesMeet(lab);
    if ((await lab.must('haone', 'crm configure show')).includes('ocf:holdfast:volume')) return;
    for (const name of MACHINE_NAMES)
      await lab.must(name, 'cp /host/r0-fencing.res /etc/drbd.d/r0.res');
    const lines = `op_defaults timeout=120s\n${bmcFenceDevices()}\n${readFileSync(CONFIGURATION, 'utf8')}`;
    this.tell('entering the configuration of volume.crm');
    await lab.must('haone', `crm configure <<'END'\n${lines}\ncommit\nEND`);
  }

  /** Runs `act` while the machine has no power and cannot boot. */
  async whileBroken<Value>(name: MachineName, act: () => Promise<Value>): Promise<Value> {
    this.tell(`${name} fails and does not boot again`);
    await this.lab.setCondition(name, 'broken');
    try {
      return await act();
    } finally {
      await this.lab.setCondition(name, 'repaired');
    }
  }

  untilUnconstrained(on: MachineName): Promise<void> {
    return untilSeen('the fence-peer constraint is removed', async () => {
      const constraints = await this.lab.must(on, 'cibadmin --query --scope constraints');
      return !constraints.includes('drbd-fence-by-handler') || constraints;
    });
  }

  /** Disables or enables all fencing. Without it, a network partition produces two primaries. */
  async setUnsafe(isUnsafe: boolean): Promise<void> {
    const { lab } = this;
    const lines = `property stonith-enabled=${!isUnsafe}`;
    const resource = isUnsafe ? 'r0.res' : 'r0-fencing.res';
    await lab.must('haone', `crm configure ${lines}`);
    await lab.must('haone', `crm resource param disk set allow_data_loss ${isUnsafe}`);
    for (const name of MACHINE_NAMES)
      await lab.must(name, `cp /host/${resource} /etc/drbd.d/r0.res && drbdadm adjust r0`);
    // The parameter change restarts the disk resource, possibly on the other machine.
    await untilClusterRests(lab);
  }
}
