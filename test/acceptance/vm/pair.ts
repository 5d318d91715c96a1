/** Sets up the cluster from the DRBD guide on two emulated machines, following the guide, and queries its state. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MACHINE_NAMES, type MachineName, otherMachine } from '@holdfast/harness/machines.js';
import {
  bmcFenceDevices,
  shareBundle,
  shareMembership,
  TOKEN_MS,
  untilClusterRests,
  untilMachinesMeet,
} from './cluster.ts';
import { drbdSetup, FAILOVER_UNIT, MOUNT_POINT } from './drbd-setup.ts';
import { type Tell, untilSeen, type VirtualLab } from './lab.ts';

const CHECKOUT = fileURLToPath(new URL('../../../../', import.meta.url));
const OWN_FILES = ['machine.sh', 'two-node-ha-k8s.service'];

const HANDLER = '/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd';
/** With these settings, DRBD asks the cluster to prevent the promotion of a lost peer before it resumes I/O. */
const DRBD_FENCING = `resource r0 {
  disk { fencing resource-and-stonith; }
  handlers {
    fence-peer "${HANDLER}/crm-fence-peer.sh";
    after-resync-target "${HANDLER}/crm-unfence-peer.sh";
  }
`;

const EQUAL_DISKS = / ds:UpToDate\/UpToDate [^]* oos:0\b/;
/** Stops at the first failing check, because every command is slow on an emulated machine. */
const ASK_STATE = `grep '^ 0:' /proc/drbd && tail -n 1 ${MOUNT_POINT}/served-by && systemctl is-active ${FAILOVER_UNIT}`;

export class GuidePair {
  readonly lab: VirtualLab;
  readonly tell: Tell;
  readonly setup = drbdSetup();

  constructor(lab: VirtualLab, tell: Tell) {
    this.lab = lab;
    this.tell = tell;
  }

  /** Installs Holdfast, DRBD and the units on both machines. The cluster has no resources yet. */
  async install(): Promise<void> {
    const { lab } = this;
    this.tell('installing the bundle, DRBD and the units on both machines');
    this.tell(`using ${this.setup.source}`);
    this.#fillShare();
    await Promise.all(MACHINE_NAMES.map((name) => lab.must(name, 'sh /host/machine.sh')));
    await Promise.all(MACHINE_NAMES.map((name) => lab.must(name, 'drbdadm up r0')));
    await this.#untilBothSay('DRBD is connected', /cs:Connected .* ds:Inconsistent\/Inconsistent /);
    // Both disks are empty and therefore identical, so skip the initial synchronization.
    await lab.must('haone', 'drbdadm -- --clear-bitmap new-current-uuid r0');
    await this.#untilBothSay('both disks are equal', EQUAL_DISKS);
    await lab.must(
      'haone',
      'drbdadm primary r0 && mkfs.ext4 -q /dev/drbd0 && drbdadm secondary r0',
    );
    await this.#untilBothSay('both disks have the file system', EQUAL_DISKS);
    for (const name of MACHINE_NAMES) await lab.must(name, 'drbdadm down r0');
    for (const name of MACHINE_NAMES) await lab.must(name, 'systemctl start holdfast');
    await untilMachinesMeet(this.lab);
  }

  /** Waits until /proc/drbd matches on both machines, because one may see a change before the other. */
  async #untilBothSay(what: string, wanted: RegExp): Promise<void> {
    await untilSeen(what, async () => {
      const answers = await Promise.all(
        MACHINE_NAMES.map((name) => this.lab.run(name, 'cat /proc/drbd')),
      );
      return (
        answers.every(({ said }) => wanted.test(said)) || answers.map(({ said }) => said).join('\n')
      );
    });
  }

  /** Runs the guide's commands verbatim in a shell, as a reader would. */
  async configureAsGuideSays(): Promise<void> {
    const { lab } = this;
    await untilMachinesMeet(this.lab);
    const before = await lab.must('haone', 'crm configure show');
    if (!before.includes('op_defaults'))
      await lab.must('haone', 'crm configure op_defaults timeout=120s');
    for (const block of this.setup.configure) {
      const [first = block] = /^primitive \S+ /m.exec(block) ?? [];
      if (before.includes(first)) continue;
      this.tell(`entering the block with "${first.trim()}"`);
      await lab.must('haone', `sudo() { "$@"; }\nDRBD_MOUNT_DIR=${MOUNT_POINT}\n${block}`);
    }
  }

  /** Enables fencing through the BMCs, or disables fencing as the guide does. */
  async setFencing(isOn: boolean): Promise<void> {
    const { lab } = this;
    if (isOn && !(await lab.must('haone', 'crm configure show')).includes('bmc-haone')) {
      this.tell("adding the BMCs as fence devices, and DRBD's fencing");
      await lab.must('haone', `crm configure <<'END'\n${bmcFenceDevices()}\ncommit\nEND`);
      for (const name of MACHINE_NAMES)
        await lab.must(name, 'cp /host/r0-fencing.res /etc/drbd.d/r0.res && drbdadm adjust r0');
    }
    await lab.must('haone', `crm configure property stonith-enabled=${isOn}`);
  }

  /**
   * Returns `true` if the machine has the disk promoted and mounted and runs the service's unit, or else a
   * description of its state.
   */
  async serves(name: MachineName): Promise<true | string> {
    const { said } = await this.lab.run(name, ASK_STATE, 20_000);
    const [disk = '', last, unit] = said.split('\n');
    return (/ ro:Primary\//.test(disk) && unit === 'active' && last === name) || `${name}: ${said}`;
  }

  /**
   * Waits until both machines are members, the disks are in sync, one machine runs the service, and the cluster is
   * idle. Returns that machine.
   */
  async settled(): Promise<MachineName> {
    await untilMachinesMeet(this.lab);
    let active: MachineName | undefined;
    await untilSeen('both disks are equal, and one machine serves', async () => {
      const answers = await Promise.all(MACHINE_NAMES.map((name) => this.serves(name)));
      active = MACHINE_NAMES.find((_, at) => answers[at] === true);
      if (active === undefined) return answers.join('\n');
      const { said } = await this.lab.run(otherMachine(active), 'cat /proc/drbd');
      return / ro:Secondary\/Primary ds:UpToDate\/UpToDate /.test(said) || said;
    });
    if (active === undefined) throw new Error('no machine runs the service');
    await untilClusterRests(this.lab);
    return active;
  }

  /** Waits until the machine runs the service, and reports how long that took. */
  async takesOver(name: MachineName, since: string): Promise<void> {
    const from = performance.now();
    await untilSeen(`${name} serves after ${since}`, () => this.serves(name));
    this.tell(`${name} serves ${((performance.now() - from) / 1000).toFixed(0)} s after ${since}`);
  }

  #fillShare(): void {
    const { share } = this.lab;
    shareBundle(this.lab);
    for (const name of OWN_FILES)
      copyFileSync(join(CHECKOUT, 'test/acceptance/vm', name), join(share, name));
    const { corosyncConf, resource, failoverUnit } = this.setup;
    if (corosyncConf === undefined) shareMembership(this.lab);
    else
      writeFileSync(
        join(share, 'corosync.conf'),
        corosyncConf.replace('totem {', `totem {\n  token: ${TOKEN_MS}`),
      );
    writeFileSync(join(share, 'r0.res'), resource);
    writeFileSync(join(share, 'r0-fencing.res'), resource.replace('resource r0 {\n', DRBD_FENCING));
    writeFileSync(join(share, `${FAILOVER_UNIT}.service`), failoverUnit);
  }
}
