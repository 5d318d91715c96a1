/** Checks what a hypervisor's fence agent needs on this host, and explains its failures, because the agents do not. */
import { existsSync, readFileSync } from 'node:fs';
import {
  distributionOf,
  fenceAgentFacts,
  fenceAgentInstallAdvice,
  OS_RELEASE,
  shellLine,
} from '@holdfast/base';
import { type FenceDeviceSetup, fenceKindNamed, type SetupAnswers } from '@holdfast/bootstrap';
import { listLocalAgents } from '../../../../host/local-agents.ts';

const NAMES_SHOWN_MAX = 20;

/** Returns the hypervisors' devices that the sets of answers describe. */
export function hypervisorDevices(
  node: string,
  ...sets: readonly SetupAnswers[]
): readonly FenceDeviceSetup[] {
  return sets
    .flatMap((answers) => fenceKindNamed(answers['fence'])?.devices(node, answers) ?? [])
    .filter(isHypervisorDevice);
}

export function isHypervisorDevice({ agent }: FenceDeviceSetup): boolean {
  return fenceAgentFacts(agent).variant === 'hypervisor';
}

/** Returns an error for each agent or key of the devices that this host lacks. */
export async function missingHypervisorFiles(
  root: string,
  devices: readonly FenceDeviceSetup[],
): Promise<readonly string[]> {
  if (devices.length === 0) return [];
  const installed = await listLocalAgents(root, { class: 'stonith' });
  const errors = devices.flatMap((device) => [
    ...(installed.includes(`stonith:${device.agent}`) ? [] : [missingAgentText(device.agent)]),
    ...missingKey(device),
  ]);
  return [...new Set(errors)];
}

function missingAgentText(agent: string): string {
  const distribution = distributionOf(
    existsSync(OS_RELEASE) ? readFileSync(OS_RELEASE, 'utf8') : '',
  );
  return `the fence agent ${agent} is not installed; on every node, ${fenceAgentInstallAdvice(distribution, agent)}`;
}

function missingKey(device: FenceDeviceSetup): readonly string[] {
  const key = device.parameters['identity_file'];
  if (key === undefined || existsSync(key)) return [];
  return [
    `the SSH key ${key} (--fence-identity) does not exist on this host; create and authorize it, then repeat the command:
    ${shellLine('ssh-keygen', '-t', 'ed25519', '-N', '', '-f', key)}
    ${shellLine('ssh-copy-id', ...sshArguments(device))}`,
  ];
}

function sshArguments({ parameters }: FenceDeviceSetup): readonly string[] {
  const { identity_file: key, ipport, username = '', ip = '' } = parameters;
  return [
    ...(key === undefined ? [] : ['-i', key]),
    ...(ipport === undefined ? [] : ['-p', ipport]),
    `${username}@${ip}`,
  ];
}

/** Returns the steps that find the reason for a failed login. */
export function hypervisorLoginAdvice(device: FenceDeviceSetup): string {
  const { ip = '', plug = '', ssl_secure: isVerified, ssh_options: usesSsh } = device.parameters;
  if (usesSsh !== undefined)
    return `Run this as root on every node. It records the host key of ${ip}, and must list the machine:
    ${shellLine('ssh', ...sshArguments(device), 'virsh', '-c', 'qemu:///system', 'list')}`;
  const trust =
    isVerified === undefined
      ? ''
      : ` The certificate must be issued for ${ip}, by a CA that every node trusts.`;
  return `Check the user, its password and its privileges for the machine ${plug} on ${ip} (docs/operate/fence-devices.md#fencing-virtual-machines).${trust}`;
}

/** Formats the output of the action `list`, whose lines are `PLUG,ALIAS`. Returns undefined if it names no machine. */
export function describeListedMachines(output: string): string | undefined {
  const names = [...output.matchAll(/^(.+),(.*)$/gm)].map(([, plug = '', alias = '']) =>
    alias === '' ? plug : `${plug} (${alias})`,
  );
  if (names.length === 0) return undefined;
  const more = names.length > NAMES_SHOWN_MAX ? ', …' : '';
  return `The login works, and shows these machines: ${names.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`;
}
