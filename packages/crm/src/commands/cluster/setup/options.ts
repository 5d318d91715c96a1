/** Options that answer the setup questions, shared by `init` and `join`. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { passwordInFile } from '../../../core/questions/questions.ts';

export const NODE_OPTIONS = [
  {
    name: '--node',
    value: { name: 'NAME', kind: 'text' },
    help: 'name of this node; default: the host name',
  },
  {
    name: '--address',
    value: { name: 'ADDRESS', kind: 'address' },
    isRepeated: true,
    help: 'address of this host; repeat for each link',
  },
  {
    name: '--fence',
    value: {
      name: 'KIND',
      kind: [
        'pdu',
        'ipmi',
        'redfish',
        'smartplug',
        'libvirt',
        'proxmox',
        'vmware',
        'sbd',
        'watchdog',
        'manual',
        'none',
      ],
    },
    help: 'fencing method for this host',
  },
  {
    name: '--fence-address',
    value: { name: 'ADDRESS', kind: 'host' },
    help: 'address of the fence device or hypervisor; for power supplies on two PDUs, both, separated by a comma',
  },
  {
    name: '--fence-plug',
    value: { name: 'OUTLET', kind: 'text' },
    help: 'outlet that powers this host, or name of its virtual machine (Proxmox: VM ID)',
  },
  {
    name: '--fence-second-plug',
    value: { name: 'OUTLET', kind: 'text' },
    help: 'outlet of the second PDU that powers this host',
  },
  {
    name: '--fence-user',
    value: { name: 'USER', kind: 'text' },
    help: 'user name for the fence device',
  },
  {
    name: '--fence-certificate',
    value: { name: 'TRUST', kind: 'file' },
    help: 'SHA-256 fingerprint of the certificate of a Redfish BMC or smart plug, path of a CA file, or insecure; for Proxmox and VMware, system or insecure',
  },
  {
    name: '--fence-identity',
    value: { name: 'FILE', kind: 'file' },
    help: 'private SSH key for a libvirt hypervisor, with the same path on every node; default: /root/.ssh/fence',
  },
  {
    name: '--fence-disk',
    value: { name: 'DISK', kind: 'file' },
    isRepeated: true,
    help: 'shared SBD disk; specify one to three',
  },
  {
    name: '--password-file',
    value: { name: 'FILE', kind: 'file' },
    help: "file with the device's password or SNMP community; - for standard input",
  },
  {
    name: '--second-password-file',
    value: { name: 'FILE', kind: 'file' },
    help: "file with the second PDU's SNMP community, if it differs",
  },
] as const;

export type NodeOptionsInput = {
  readonly node: string | undefined;
  readonly address: readonly string[];
  readonly fence: string | undefined;
  readonly fenceAddress: string | undefined;
  readonly fencePlug: string | undefined;
  readonly fenceUser: string | undefined;
  readonly fenceCertificate: string | undefined;
  readonly fenceDisk: readonly string[];
  readonly passwordFile: string | undefined;
  readonly fenceIdentity?: string | undefined;
  readonly fenceSecondPlug?: string | undefined;
  readonly secondPasswordFile?: string | undefined;
  readonly watchdog?: string | undefined;
};

/** Returns the answers given as options, keyed by question name. The password is read from its file. */
export async function givenSetupAnswers(
  shell: CrmShell,
  input: NodeOptionsInput,
): Promise<Result<SetupAnswers, readonly string[]>> {
  const { address, fenceDisk, passwordFile, secondPasswordFile } = input;
  const given = {
    address: address.length === 0 ? undefined : address.join(','),
    'fence-disk': fenceDisk.length === 0 ? undefined : fenceDisk.join(','),
    fence: input.fence,
    'fence-address': input.fenceAddress,
    'fence-plug': input.fencePlug,
    'fence-second-plug': input.fenceSecondPlug,
    'fence-user': input.fenceUser,
    'fence-certificate': input.fenceCertificate,
    'fence-identity': input.fenceIdentity,
  };
  const answers = Object.fromEntries(
    Object.entries(given).flatMap(([option, answer]) =>
      answer === undefined ? [] : [[option, answer] as const],
    ),
  );
  if (passwordFile === '-' && secondPasswordFile === '-')
    return fail(['only one of --password-file and --second-password-file can read standard input']);
  const files = { 'password-file': passwordFile, 'second-password-file': secondPasswordFile };
  for (const [option, file] of Object.entries(files)) {
    if (file === undefined) continue;
    try {
      answers[option] = passwordInFile(await shell.io.readFile(file));
    } catch (cause) {
      return fail([`--${option} ${file} cannot be read: ${errorMessage(cause)}`]);
    }
  }
  return ok(answers);
}

/** Validates a node name. The name identifies the node throughout the cluster, so `localhost` is not allowed. */
export function setupNodeName(name: string): Result<string, string> {
  return /^[A-Za-z\d][\w.-]*$/.test(name) && !/^localhost\b/.test(name)
    ? ok(name)
    : fail(`"${name}" is not a valid node name; use hostnamectl set-hostname NAME or --node NAME`);
}

export function reportSetupFaults(shell: CrmShell, faults: readonly string[]): ShellExitCode {
  for (const fault of faults) reportShellError(shell, fault);
  return SHELL_EXIT_USAGE;
}
