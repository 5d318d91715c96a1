/**
 * Two emulated machines, each with systemd, a watchdog device, a disk for DRBD and a BMC on a supply of
 * its own. The scripts of ../shared/lab/fence start them; their working copy, with the image that all
 * disks begin as, stays in a folder of its own.
 */
import { spawn } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventually } from '@holdfast/base/test/eventually.js';
import { SHARED } from '@holdfast/base/test/needs.js';
import { type Ended, MACHINE_NAMES, type MachineName } from '../agents-debian/machines.ts';

const SCRIPTS = 'lab/fence';
/** The scripts' network: the host has the last address of it, and with it the BMCs. */
export const IN_LAB_NETWORK = ['ip', 'netns', 'exec', 'fencelab'] as const;
export const LAB_NETWORK = '10.77.0.0';
export const BMC_ADDRESS = '10.77.0.254';
const DISK_BYTES = 64 * 1024 * 1024;
/** Emulated machines are some ten times slower than real ones: one boots for minutes where the host is busy. */
const PATIENCE_MS = 400_000;
const POLL_MS = 4000;
/** On a busy host a machine that waits for its turn would look dead to the other one. */
const HIGH_PRIORITY = ['nice', '-n', '-10'] as const;
/** An emulated processor takes longer to compile a program than to interpret it. */
const COMMAND_PREFIX = 'exec 2>&1; export NODE_OPTIONS=--jitless';

export type Tell = (progress: string) => void;

/** As the scripts call a machine: by its number. */
function labName(name: MachineName): string {
  return `vm${MACHINE_NAMES.indexOf(name) + 1}`;
}

export function labAddress(name: MachineName): string {
  return `10.77.0.${MACHINE_NAMES.indexOf(name) + 1}`;
}

export function bmcPort(name: MachineName): number {
  return 9011 + MACHINE_NAMES.indexOf(name);
}

/** Asks a machine now and then: each question takes time that it needs for its work. */
export function untilSeen(
  what: string,
  ask: () => Promise<boolean | string>,
  limitMs = PATIENCE_MS,
): Promise<void> {
  return eventually(what, ask, { timeoutMs: limitMs, intervalMs: POLL_MS });
}

export class VirtualLab {
  /** What the machines see as /host. */
  readonly share: string;
  /** Lets root in on every machine. */
  readonly keyFile: string;
  readonly #folder: string;
  /** The program that has booted the machines. */
  readonly #owner: string;
  readonly #tell: Tell;
  #ending: Promise<void> | undefined;

  constructor(folder: string, tell: Tell) {
    this.#folder = folder;
    this.#owner = join(folder, 'owner');
    this.#tell = tell;
    this.share = join(folder, 'vm/share');
    this.keyFile = join(folder, 'vm/keys/id_ed25519');
  }

  /** The scripts as they are today; the image is built once. */
  async prepare(): Promise<void> {
    mkdirSync(this.#folder, { recursive: true });
    cpSync(join(SHARED, SCRIPTS), this.#folder, { recursive: true });
    mkdirSync(this.share, { recursive: true });
    const ready = join(this.#folder, 'vm/images/ready');
    if (existsSync(ready)) return;
    const log = join(this.#folder, 'image.log');
    this.#tell(`builds the image of the machines, which takes 5 minutes once (${log})`);
    const code = await this.#script(['vm/setup.sh'], log);
    if (code !== 0) throw new Error(`the image of the machines could not be built; see ${log}`);
    writeFileSync(ready, '');
  }

  /** The program whose machines were left running. */
  async owner(): Promise<string | undefined> {
    if (!existsSync(this.#owner)) return undefined;
    const answers = await Promise.all(MACHINE_NAMES.map((name) => this.hasPower(name)));
    return answers.includes(true) ? readFileSync(this.#owner, 'utf8') : undefined;
  }

  /** Both, from new disks, for that program. Each has a disk of its own, or both reach one. */
  async boot(program: string, isDiskShared = false): Promise<void> {
    this.#tell('boots both machines');
    writeFileSync(this.#owner, program);
    await this.#vm(['net-up']);
    for (const name of MACHINE_NAMES) {
      const vm = labName(name);
      const disk = join(this.#folder, `${isDiskShared ? 'shared' : vm}.img`);
      if (!isDiskShared || name === 'haone') makeEmptyDisk(disk);
      mkdirSync(join(this.#folder, 'run/power', vm), { recursive: true });
      writeFileSync(join(this.#folder, 'run/power', vm, 'backend'), 'vm\n');
      const login = ['-a', BMC_ADDRESS, '-p', String(bmcPort(name)), '-u', 'admin', '-P', 'secret'];
      const bmc = [...HIGH_PRIORITY, ...IN_LAB_NETWORK, './start-ipmi-sim.sh', '-n', vm, ...login];
      if ((await this.#script(bmc)) !== 0) throw new Error(`the BMC of ${name} did not start`);
      // The last of several names on the kernel's command line counts.
      const machine = ['--init', 'systemd', '--wd', 'i6300esb', '--mem', '768', '--disk', disk];
      await this.#vm(['up', vm, ...machine, '--kopt', `lab.name=${name}`, '--fresh', '--nowait']);
    }
    for (const name of MACHINE_NAMES) await this.untilAnswers(name);
  }

  async untilAnswers(name: MachineName): Promise<void> {
    await untilSeen(`${name} answers`, async () => (await this.run(name, 'true')).code === 0);
  }

  async hasPower(name: MachineName): Promise<boolean> {
    return (await this.#script(['./vm.sh', 'alive', labName(name)])) === 0;
  }

  async cutPower(name: MachineName): Promise<void> {
    await this.#vm(['kill', labName(name)]);
    await this.#closeSsh(name);
  }

  /** Nothing happens where it is on already. */
  async switchOn(name: MachineName): Promise<void> {
    await this.#vm(['up', labName(name), '--nowait']);
  }

  /** The plug of its only network cable. It is back when the power was off. */
  async pullCable(name: MachineName): Promise<void> {
    await this.#vm(['link', labName(name), 'off']);
  }

  /** How often QEMU has told that the machine's watchdog fired. */
  watchdogResets(name: MachineName): number {
    return (this.#read('run/vm', name, 'events').match(/ WATCHDOG /g) ?? []).length;
  }

  /** How often its BMC was told to switch it off. */
  fences(name: MachineName): number {
    return (this.#read('run/power', name, 'events').match(/ request off by=ipmi$/gm) ?? []).length;
  }

  /** What the machine has written to its serial line, over all boots. */
  console(name: MachineName): string {
    return this.#read('run/vm', name, 'console.log');
  }

  /** Runs a command as root; one that does not end in time is given up. */
  async run(name: MachineName, command: string, limitMs = PATIENCE_MS): Promise<Ended> {
    this.#mustGoOn();
    const [program = '', ...login] = this.#login(name);
    const child = spawn(program, [...login, `${COMMAND_PREFIX}; ${command}`], {
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: limitMs,
      killSignal: 'SIGKILL',
    });
    const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
    const said = await text(child.stdout);
    return { code: await ended, said: said.trim() };
  }

  /** The same, and it must succeed. */
  async must(name: MachineName, command: string, limitMs = PATIENCE_MS): Promise<string> {
    const { code, said } = await this.run(name, command, limitMs);
    if (code === 0) return said;
    const how = code === null ? `did not end in ${limitMs / 1000} s` : `exit code ${code}`;
    throw new Error(`${name}: ${command}: ${how}: ${said}`);
  }

  /** A socket of the machine can be talked to at `local` on this host, until the machine ends. */
  async forwardSocket(name: MachineName, remote: string, local: string): Promise<void> {
    await this.must(name, `test -S ${remote}`);
    const words = [...this.#login(name), '-O', 'forward', '-L', `${local}:${remote}`];
    if ((await this.#script(words)) !== 0) throw new Error(`${name}: ${remote} is not forwarded`);
  }

  /** Copies of the machines' logs; answers where they are. */
  async keepLogs(subject: string): Promise<string> {
    const folder = join(this.#folder, 'logs', subject);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const commands = {
      'holdfast.log': 'cat /var/log/holdfast/holdfast.log',
      'kernel.log': 'dmesg',
      'status.txt': 'cat /proc/drbd; crm_mon -1; cibadmin -Q',
      'journal.log': 'journalctl --no-pager --lines=2000',
    };
    for (const name of MACHINE_NAMES)
      for (const [file, command] of Object.entries(commands))
        appendFileSync(join(folder, `${name}-${file}`), (await this.run(name, command)).said);
    return folder;
  }

  /** Ends machines, BMCs and network; the image stays. Nothing can be asked of this lab any more. */
  stop(): Promise<void> {
    this.#ending ??= this.#end();
    return this.#ending;
  }

  async #end(): Promise<void> {
    if (!existsSync(this.#folder)) return;
    for (const name of MACHINE_NAMES) {
      await this.#script(['./start-ipmi-sim.sh', '-n', labName(name), '--stop']);
      await this.#closeSsh(name);
      await this.#script(['./vm.sh', 'kill', labName(name)]);
    }
    await this.#script(['./vm.sh', 'net-down']);
  }

  /** A login takes an emulated machine some seconds, so commands share one. */
  #login(name: MachineName): readonly string[] {
    const options = [
      ...['StrictHostKeyChecking=no', 'UserKnownHostsFile=/dev/null', 'LogLevel=ERROR'],
      ...['ConnectTimeout=20', 'ServerAliveInterval=10', 'BatchMode=yes'],
      ...['ControlMaster=auto', 'ControlPersist=10m', `ControlPath=${this.#folder}/run/ssh-%h`],
    ].flatMap((option) => ['-o', option]);
    return [...IN_LAB_NETWORK, 'ssh', '-i', this.keyFile, ...options, `root@${labAddress(name)}`];
  }

  /** The login of a machine that is gone would be waited for. */
  async #closeSsh(name: MachineName): Promise<void> {
    await this.#script([...this.#login(name), '-O', 'exit']);
  }

  #read(place: string, name: MachineName, file: string): string {
    const path = join(this.#folder, place, labName(name), file);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }

  /** Whoever waits for a machine would boot it again. */
  #mustGoOn(): void {
    if (this.#ending !== undefined) throw new Error('the machines were stopped');
  }

  async #vm(words: readonly string[]): Promise<void> {
    this.#mustGoOn();
    const log = join(this.#folder, 'vm.log');
    if ((await this.#script([...HIGH_PRIORITY, './vm.sh', ...words], log)) !== 0)
      throw new Error(`vm.sh ${words.join(' ')} failed; see ${log}`);
  }

  /** What it starts may outlive it, so its output goes to a file and never to a pipe. */
  #script(words: readonly string[], log = join(this.#folder, 'scripts.log')): Promise<number> {
    const [program = '', ...rest] = words;
    const output = openSync(log, 'a');
    const env = { ...process.env, FENCE_LAB_RUN: join(this.#folder, 'run') };
    const child = spawn(program, rest, {
      ...{ cwd: this.#folder, env },
      stdio: ['ignore', output, output],
    });
    closeSync(output);
    return new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('exit', (code) => {
        resolve(code ?? 1);
      });
    });
  }
}

function makeEmptyDisk(path: string): void {
  rmSync(path, { force: true });
  writeFileSync(path, '');
  truncateSync(path, DISK_BYTES);
}
