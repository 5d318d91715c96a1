/**
 * `ocf:lab:filesystem` and `ocf:lab:address`. They run the actions of the real agents, but the commands and the files
 * that those actions use are simulated. They need no privileges and never access the real host's mounts or network.
 */
import { agent as addressAgent } from '@holdfast/address';
import { type Agent, type AgentContext, errorMessage, type Ran } from '@holdfast/agent';
import { agent as filesystemAgent } from '@holdfast/filesystem';
import { addFloatingAddress, removeFloatingAddress } from './addresses.ts';
import { type LabHost, readKernelState } from './lab-host.ts';
import { LAB_FILESYSTEM_TYPE } from './labfs.ts';
import { type BlockDevice, mountVolume, unmountVolume, VOLUME_DEVICE } from './mounts.ts';

export type LabMachine = {
  readonly host: LabHost;
  readonly connectDevice: () => BlockDevice & { disconnect(): void };
};

/** Returns the command's output, or throws its error message. */
type Command = (machine: LabMachine, args: readonly string[], now: number) => string;

const INTERFACE = 'lab0';
const EXIT_NOT_FOUND = 127;

const COMMANDS: ReadonlyMap<string, Command> = new Map<string, Command>([
  ['mount', mount],
  ['umount', unmount],
  ['ip', ip],
  ['readlink', readlink],
  ['blkid', () => `${LAB_FILESYSTEM_TYPE}\n`],
  // A mount point exists only in the mount table.
  ['mkdir', () => ''],
]);

/** The address agent queries the cluster with this command. It does not depend on the kernel, so it runs unchanged. */
const REAL_COMMAND = 'corosync-cmapctl';

export function createLabAgents(machine: LabMachine): { filesystem: Agent; address: Agent } {
  const inLab = (agent: Agent): Agent => ({
    ...agent,
    provider: 'lab',
    perform: (request, context) => agent.perform(request, labContext(machine, context)),
  });
  return { filesystem: inLab(filesystemAgent), address: inLab(addressAgent) };
}

/** The result has no `system`, which would give access to the real /proc and /sys. */
function labContext(machine: LabMachine, real: AgentContext): AgentContext {
  const context = {
    ...real,
    run: (command: readonly string[]) =>
      command[0] === REAL_COMMAND
        ? real.run(command)
        : Promise.resolve(runCommand(machine, command, real.now())),
    files: {
      ...real.files,
      read: (path: string) =>
        path.startsWith(`${real.stateFolder}/`)
          ? real.files.read(path)
          : Promise.resolve(path === '/proc/self/mountinfo' ? mountTable(machine) : undefined),
    },
  };
  delete context.system;
  return context;
}

function runCommand(
  machine: LabMachine,
  [name = '', ...args]: readonly string[],
  now: number,
): Ran {
  const failure = (code: number, message: string): Ran => ({
    code,
    stdout: '',
    stderr: `${name}: ${message}\n`,
    failure: undefined,
  });
  const command = COMMANDS.get(name);
  if (command === undefined)
    return failure(EXIT_NOT_FOUND, 'the lab does not simulate this command');
  try {
    return { code: 0, stdout: command(machine, args, now), stderr: '', failure: undefined };
  } catch (cause) {
    return failure(1, errorMessage(cause));
  }
}

function mountTable({ host }: LabMachine): string {
  const root = '1 1 8:1 / / rw - ext4 /dev/sda1 rw\n';
  const directory = readKernelState(host.root, 'mount')?.directory.replaceAll(' ', '\\040');
  if (directory === undefined) return root;
  return `${root}2 1 147:0 / ${directory} rw - ${LAB_FILESYSTEM_TYPE} ${VOLUME_DEVICE} rw\n`;
}

function readlink(_: LabMachine, [option, path = '']: readonly string[]): string {
  if (option === '-e' && path !== VOLUME_DEVICE) throw new Error('No such file or directory');
  return `${path}\n`;
}

function mount(machine: LabMachine, args: readonly string[]): string {
  const [option, type, device, directory = '', ...rest] = args;
  if (
    option !== '-t' ||
    type !== LAB_FILESYSTEM_TYPE ||
    device !== VOLUME_DEVICE ||
    rest.length > 0
  )
    throw new Error(
      `the lab mounts only ${VOLUME_DEVICE}, as ${LAB_FILESYSTEM_TYPE} without options`,
    );
  const { root } = machine.host;
  if (readKernelState(root, 'mount') !== undefined) throw new Error(`${device} is already mounted`);
  withDevice(machine, (volume) => {
    mountVolume(root, volume, directory);
  });
  return '';
}

function unmount(machine: LabMachine, args: readonly string[]): string {
  const { root } = machine.host;
  if (readKernelState(root, 'mount')?.directory !== args.at(-1)) throw new Error('not mounted');
  withDevice(machine, (volume) => {
    unmountVolume(root, volume);
  });
  return '';
}

function withDevice({ connectDevice }: LabMachine, use: (device: BlockDevice) => void): void {
  const device = connectDevice();
  try {
    use(device);
  } finally {
    device.disconnect();
  }
}

function ip({ host }: LabMachine, args: readonly string[], now: number): string {
  const [object, verb, cidr = ''] = args.filter((arg) => arg !== '-json');
  const [address = ''] = cidr.split('/');
  const floating = readKernelState(host.root, 'address')?.ip;
  switch (`${object ?? ''} ${verb ?? ''}`) {
    case 'address show':
      return describeInterface(host, floating);
    case 'route get':
      return '[]';
    case 'address replace':
      if ((floating ?? address) !== address) throw new Error('the lab has one floating address');
      addFloatingAddress(host, address, now);
      return '';
    case 'address delete':
      if (floating !== address) throw new Error('Address not found');
      removeFloatingAddress(host, now);
      return '';
    default:
      throw new Error(`the lab does not simulate ${args.join(' ')}`);
  }
}

/** The interface has no ARP, because the address journal replaces the probes and the announcements. */
function describeInterface(host: LabHost, floating: string | undefined): string {
  const addresses = [
    { local: host.address, prefixlen: 24 },
    ...(floating === undefined ? [] : [{ local: floating, prefixlen: 32 }]),
  ];
  return JSON.stringify([
    { ifname: INTERFACE, ifindex: 2, flags: ['NOARP', 'UP'], addr_info: addresses },
  ]);
}
