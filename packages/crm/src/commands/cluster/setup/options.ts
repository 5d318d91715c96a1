/** Options that answer the setup questions, shared by `init` and `join`. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../../../core/shell.ts';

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
    value: { name: 'KIND', kind: ['pdu', 'ipmi', 'redfish', 'sbd', 'watchdog', 'manual', 'none'] },
    help: 'fencing method for this host',
  },
  {
    name: '--fence-address',
    value: { name: 'ADDRESS', kind: 'host' },
    help: 'address of the fence device',
  },
  {
    name: '--fence-plug',
    value: { name: 'OUTLET', kind: 'text' },
    help: 'outlet that powers this host',
  },
  {
    name: '--fence-user',
    value: { name: 'USER', kind: 'text' },
    help: 'user name for the fence device',
  },
  {
    name: '--fence-certificate',
    value: { name: 'TRUST', kind: 'file' },
    help: "SHA-256 fingerprint of a Redfish BMC's certificate, path of a CA file, or insecure",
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
  readonly watchdog?: string | undefined;
};

/** Returns the answers given as options, keyed by question name. The password is read from its file. */
export async function givenSetupAnswers(
  shell: CrmShell,
  input: NodeOptionsInput,
): Promise<Result<SetupAnswers, readonly string[]>> {
  const { address, fenceDisk, passwordFile } = input;
  const given = {
    address: address.length === 0 ? undefined : address.join(','),
    'fence-disk': fenceDisk.length === 0 ? undefined : fenceDisk.join(','),
    fence: input.fence,
    'fence-address': input.fenceAddress,
    'fence-plug': input.fencePlug,
    'fence-user': input.fenceUser,
    'fence-certificate': input.fenceCertificate,
  };
  const answers = Object.fromEntries(
    Object.entries(given).flatMap(([option, answer]) =>
      answer === undefined ? [] : [[option, answer] as const],
    ),
  );
  if (passwordFile === undefined) return ok(answers);
  try {
    const [password = ''] = (await shell.io.readFile(passwordFile)).split(/\r?\n/);
    return ok({ ...answers, 'password-file': password });
  } catch (cause) {
    const why = errorMessage(cause);
    return fail([`--password-file ${passwordFile} cannot be read: ${why}`]);
  }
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
