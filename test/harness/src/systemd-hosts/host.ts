/** One Debian host with its own systemd, journal, SSH server, network and disk. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import type { LabStatus } from '@holdfast/lab';
import { SCRIPTS } from './layers.ts';
import { outputOf, Shell } from './shell.ts';
import { bmcAddress, currentAddress, hostAddress, PDU_ADDRESS, type Site } from './site.ts';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';

export class SystemdHost extends Shell {
  readonly outlet: number;
  readonly #site: Site;
  readonly #lab: Shell;

  constructor(site: Site, name: string, number: number) {
    super(name, site.enter(name));
    this.outlet = number;
    this.#site = site;
    this.#lab = new Shell('the lab', site.enter('lab'));
  }

  get hasOwnKernel(): boolean {
    return this.#site.hasOwnKernels;
  }

  get address(): string {
    return currentAddress(this.#site, hostAddress(this.outlet));
  }

  /** The address of the host's IPMI BMC, with the user `admin` and the password `secret`. */
  get bmcAddress(): string {
    return currentAddress(this.#site, bmcAddress(this.outlet));
  }

  /** The options with which `crm cluster init` and `join` configure the PDU for this host. */
  get pduOptions(): string {
    return `--fence pdu --fence-address ${currentAddress(this.#site, PDU_ADDRESS)} --fence-plug ${this.outlet}`;
  }

  crm(words: string, input = ''): Promise<EndedProgram> {
    return this.run(`crm ${words}`, input);
  }

  /** Installs Debian packages that .ci/setup-peers.sh offers, or files such as `/srv/holdfast/*.deb`. */
  async install(...packages: readonly string[]): Promise<void> {
    const install = `apt-get install -qy --no-install-recommends ${packages.join(' ')}`;
    await this.must(`apt-get update -qq; ${install}`);
  }

  /** Lets root log in to the other hosts without a prompt. */
  async authorizeOn(...others: readonly SystemdHost[]): Promise<void> {
    const key = await this.must(`mkdir -p -m 700 .ssh
      [ -e .ssh/id_ed25519 ] || ssh-keygen -q -N '' -t ed25519 -f .ssh/id_ed25519
      cat .ssh/id_ed25519.pub`);
    for (const other of others) {
      await other.must('mkdir -p -m 700 .ssh; cat >>.ssh/authorized_keys', key);
      const hostKey = await other.read('/etc/ssh/ssh_host_ed25519_key.pub');
      await this.must('cat >>.ssh/known_hosts', `${other.name},${other.address} ${hostKey}`);
    }
  }

  async untilBooted(): Promise<void> {
    await this.until('timeout 10 systemctl is-system-running --wait', /^(running|degraded)$/m);
  }

  /** Calls `cause`, which defaults to `systemctl reboot`, and waits until the host has booted again. */
  async reboot(cause: () => Promise<unknown> = () => this.run('systemctl reboot')): Promise<void> {
    const before = (await this.read(BOOT_ID)).trim();
    await cause();
    await this.until(`grep -v ${before} ${BOOT_ID}`);
    await this.untilBooted();
  }

  /** Runs `systemctl poweroff`, and waits until the host is off. */
  async shutDown(): Promise<void> {
    await this.run('systemctl poweroff');
    const options = { ...this.wait, describe: () => this.diagnose() };
    await eventually(`${this.name} is off`, async () => !(await this.isOn()), options);
  }

  async isOn(): Promise<boolean> {
    const { machines } = (await this.#site.request({ do: 'status' })) as LabStatus;
    return machines.some(({ name, power }) => name === this.name && power === 'on');
  }

  /** Switches the outlet off. A cluster that then fences the host switches it on again. */
  async powerOff(): Promise<void> {
    await this.#site.request({ do: 'switch', device: 'pdu', outlet: this.outlet, command: 'off' });
  }

  /** Keeps the host from booting again until `powerOn` is called, even if fencing restores its power. */
  holdBoot(): void {
    writeFileSync(this.#marker('hold'), '');
  }

  /** Takes the link down and freezes all processes, like a kernel that hangs. Only a loss of power ends this. */
  async hang(): Promise<void> {
    const cgroup = `/sys/fs/cgroup/${this.name}/payload`;
    await this.#lab.must(`ip link set ${this.name} down
      ip link set ${this.name}-1 down 2>/dev/null || true
      echo 1 >${cgroup}/cgroup.freeze
      timeout 60 sh -c 'while grep -qs "frozen 0" ${cgroup}/cgroup.events; do sleep 0.01; done'`);
  }

  /** Switches the host on, and waits until it has booted. */
  async powerOn(): Promise<void> {
    rmSync(this.#marker('hold'), { force: true });
    await this.#site.request({ do: 'switch', device: 'pdu', outlet: this.outlet, command: 'on' });
    await this.#site.request({ do: 'press', machine: this.name, button: 'on' });
    await this.untilBooted();
  }

  /** Cuts the power and boots the host with a new disk, which has new SSH host keys. */
  async wipe(): Promise<void> {
    writeFileSync(this.#marker('wipe'), '');
    await this.powerOff();
    await this.powerOn();
  }

  /** Disconnects the host from the network, also across reboots. Its link stays up. */
  async cut(): Promise<void> {
    writeFileSync(this.#marker('cut'), '');
    await this.#setLink('nomaster');
  }

  async mend(): Promise<void> {
    rmSync(this.#marker('cut'), { force: true });
    await this.#setLink('master', 'br0');
  }

  /** Pulls or inserts the cable of eth1, until the next boot. */
  async setClientLink(state: 'up' | 'down'): Promise<void> {
    await this.#lab.must(`ip link set ${this.name}-1 ${state}`);
  }

  /** Blocks all writes to the data disk until the host loses power. */
  async hangDataDisk(): Promise<void> {
    const name = `${this.name}.frozen`;
    await this.#lab.must(`cd /run/site; mount --mkdir -o loop disks/${this.name}.img ${name}`);
    await this.#freeze(join(this.#site.directory, name));
  }

  /** Blocks all writes to the host's filesystem on `device` until the host loses power. */
  async hangFilesystem(device: string): Promise<void> {
    const mountPoint = await this.must(`findmnt -nf -o TARGET --source ${device}`);
    const init = parseInt(
      readFileSync(join(this.#cgroup, 'payload/init.scope/cgroup.procs'), 'utf8'),
      10,
    );
    await this.#freeze(`/proc/${init}/root${mountPoint.trim()}`);
  }

  /** Enables IP forwarding, also across reboots. The host cannot do this itself, because its /proc/sys is read-only. */
  async enableForwarding(): Promise<void> {
    writeFileSync(this.#marker('forward'), '');
    await this.#lab.must(`read -r pid </sys/fs/cgroup/${this.name}/payload/init.scope/cgroup.procs
      nsenter --target $pid --net sysctl -q net.ipv4.ip_forward=1`);
  }

  /** Returns true if the simulated watchdog, which `--watchdog stand-in` selects, has ever expired. */
  async hasWatchdogFired(): Promise<boolean> {
    return (await this.read('/var/log/holdfast/watchdog.log')).includes('stand-in-fired');
  }

  /** Returns the output on the console, from all boots. */
  consoleLog(): string {
    return readFileSync(join(this.#site.directory, `lab/${this.name}.out`), 'utf8');
  }

  protected override async diagnose(): Promise<string> {
    const { code, out } = await this.run('journalctl --lines 40');
    return code === 0 ? out : this.consoleLog();
  }

  get #cgroup(): string {
    const [, , site = ''] = this.enter;
    return join(site, this.name);
  }

  async #freeze(path: string): Promise<void> {
    outputOf(
      'freeze.sh',
      await runProgram(['bash', join(SCRIPTS, 'freeze.sh'), path, this.#cgroup]),
    );
  }

  /** Returns the path of a file that boot.sh looks for. */
  #marker(kind: 'cut' | 'forward' | 'hold' | 'wipe'): string {
    return join(this.#site.directory, `${this.name}.${kind}`);
  }

  /** A host that is off has no link. The marker then takes effect at its next boot. */
  async #setLink(...words: readonly string[]): Promise<void> {
    await runProgram([...this.#site.enter('lab'), 'ip', 'link', 'set', this.name, ...words]);
  }
}
